package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// input is what is left of standard input.
func (g *Global) input(cmd *cobra.Command) *bufio.Reader {
	if g.lines == nil {
		g.lines = bufio.NewReader(cmd.InOrStdin())
	}
	return g.lines
}

// secret reads the next line of standard input, without its end. On a terminal it asks for it and hides what is typed.
func (g *Global) secret(cmd *cobra.Command, what string) (string, error) {
	if f, ok := cmd.InOrStdin().(*os.File); ok && isTerminal(f) {
		fd := int(f.Fd())
		before, err := term.GetState(fd)
		if err != nil {
			return "", err
		}
		cmd.PrintErrf("Enter %s: ", what)
		s, err := typed(cmd.Context(), func() ([]byte, error) { return term.ReadPassword(fd) })
		cmd.PrintErrln()
		return s, errors.Join(err, term.Restore(fd, before))
	}
	s, err := g.input(cmd).ReadString('\n')
	if err != nil && (!errors.Is(err, io.EOF) || s == "") {
		return "", fmt.Errorf("%s is expected on standard input", what)
	}
	if strings.HasPrefix(s, "\xff\xfe") || strings.HasPrefix(s, "\xfe\xff") {
		return "", fmt.Errorf("%s is in UTF-16: save it as UTF-8", what)
	}
	return strings.TrimRight(strings.TrimPrefix(s, "\ufeff"), "\r\n"), nil
}

// confirmed asks a person. A script is not asked.
func (g *Global) confirmed(cmd *cobra.Command, question string) bool {
	if !g.terminal(cmd.InOrStdin()) {
		return true
	}
	cmd.PrintErr(question, " [y/N] ")
	answer, err := typed(cmd.Context(), func() ([]byte, error) { return g.input(cmd).ReadBytes('\n') })
	answer = strings.ToLower(strings.TrimSpace(answer))
	return err == nil && (answer == "y" || answer == "yes")
}

// typed waits for a line or for Ctrl-C. A read from a terminal cannot be canceled, so after Ctrl-C it ends with the process.
func typed(ctx context.Context, read func() ([]byte, error)) (string, error) {
	var line []byte
	ended := make(chan error, 1)
	go func() {
		var err error
		line, err = read()
		ended <- err
	}()
	select {
	case err := <-ended:
		return string(line), err
	case <-ctx.Done():
		return "", context.Cause(ctx)
	}
}
