package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"narad.example/narad/client"
	"narad.example/narad/textfile"
	"narad.example/narad/wire"
)

// errNotJSON is said here because a document that is none would break the request around it.
var errNotJSON = errors.New("is not JSON")

// maxSchema is what is read of a schema's file: more than any server takes.
const maxSchema = 1 << 20

const schemaForms = "the JSON itself, @FILE or FILE, or - for standard input"

// readSchema reads the value of --schema. A name that could be either is a file if there is one.
func (g *Global) readSchema(cmd *cobra.Command, file string) (json.RawMessage, error) {
	var in io.Reader
	switch _, missing := os.Stat(file); {
	case file == "-":
		in = g.input(cmd)
	case missing != nil && (json.Valid([]byte(file)) || strings.HasPrefix(strings.TrimSpace(file), "{")):
		in, file = strings.NewReader(file), "the value"
	default:
		if missing != nil {
			file = strings.TrimPrefix(file, "@")
		}
		f, err := os.Open(file) //nolint:gosec // a file that the caller names
		if err != nil {
			return nil, fmt.Errorf("--schema: %w", err)
		}
		defer func() { _ = f.Close() }() // it was only read
		in = f
	}
	body, err := io.ReadAll(io.LimitReader(in, maxSchema))
	if err != nil {
		return nil, fmt.Errorf("--schema: %w", err)
	}
	text, err := textfile.Decode(body)
	if err != nil {
		return nil, fmt.Errorf("--schema: %s, %w", file, err)
	}
	if err = textfile.JSON(text); err != nil {
		return nil, fmt.Errorf("--schema: %s %w: %w", file, errNotJSON, err)
	}
	return text, nil
}

// editSchema puts a schema's file and the version that it was made from into a change: the version given, else the topic's present one.
func (g *Global) editSchema(cmd *cobra.Command, c *client.Client, topic, file string, base int, req *wire.AlterTopic) error {
	body, err := g.readSchema(cmd, file)
	if err != nil {
		return err
	}
	if base < 0 {
		h, err := c.Schemas(cmd.Context(), topic)
		if err != nil {
			return err
		}
		base = h.Version
	}
	req.Schema, req.SchemaBaseVersion = body, &base
	return nil
}

func topicSchema(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "schema NAME", Short: "Show a topic's JSON Schema, all versions", Args: cobra.ExactArgs(1)}
	current := cmd.Flags().Bool("current", false, "only the newest document")
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		h, err := c.Schemas(cmd.Context(), args[0])
		switch {
		case err != nil:
			return err
		case !*current:
			return printJSON(cmd, h)
		case len(h.Versions) == 0:
			_, err = fmt.Fprintln(cmd.OutOrStdout(), "no schema")
			return err
		}
		return printJSON(cmd, h.Versions[len(h.Versions)-1].Schema)
	})
	return cmd
}
