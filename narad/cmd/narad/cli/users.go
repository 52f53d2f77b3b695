package cli

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"narad.example/narad/client"
	"narad.example/narad/wire"
)

func userCommand(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "user", Short: "Make users and give them grants"}
	cmd.AddCommand(userAdd(g), userGrant(g), userPasswd(g), userList(g), &cobra.Command{
		Use: "rm NAME", Short: "Delete a user", Args: cobra.ExactArgs(1),
		RunE: g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
			return c.Users().Delete(cmd.Context(), args[0])
		}),
	})
	return cmd
}

func userList(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "ls", Short: "List users", Args: cobra.NoArgs}
	asJSON := g.jsonFlag(cmd)
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, _ []string) error {
		users, err := c.Users().List(cmd.Context())
		if err != nil {
			return err
		}
		if asJSON() {
			return printJSON(cmd, users)
		}
		return table(cmd, "NAME\tGRANTS", func(add func(...any)) {
			for _, u := range users {
				add(u.Username, spell(u))
			}
		})
	})
	return cmd
}

// newPassword adds the flags that give a user's new password, and returns what reads it.
func newPassword(g *Global, cmd *cobra.Command) func() (string, error) {
	given := cmd.Flags().String("user-password", "", "the new password, visible to other processes")
	cmd.Flags().Bool("user-password-stdin", false, "read it from the next line of standard input, which is the default")
	cmd.MarkFlagsMutuallyExclusive("user-password", "user-password-stdin")
	return func() (string, error) {
		if cmd.Flags().Changed("user-password") {
			return *given, nil
		}
		password, err := g.secret(cmd, "the new password")
		if err != nil || !g.terminal(cmd.InOrStdin()) {
			return password, err
		}
		again, err := g.secret(cmd, "the new password again")
		if err == nil && again != password {
			err = errors.New("the two passwords differ")
		}
		return password, err
	}
}

func userPasswd(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "passwd [NAME]", Short: "Change your password, or as an admin that of another user", Args: cobra.MaximumNArgs(1)}
	read := newPassword(g, cmd)
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) (err error) {
		name, req := g.user, wire.ChangePassword{CurrentPassword: g.password}
		if len(args) == 1 && args[0] != name {
			name, req.CurrentPassword = args[0], ""
		}
		if name == "" {
			return errors.New("name the user, or say who you are with --user")
		}
		if req.NewPassword, err = read(); err != nil {
			return err
		}
		if err = c.Users().ChangePassword(cmd.Context(), name, req); err != nil {
			return err
		}
		if err = g.keepPassword(cmd, name, req.NewPassword); err != nil {
			return fmt.Errorf("the password is changed, but a context still has the old one: %w", err)
		}
		return nil
	})
	return cmd
}

const grantForms = "admin, or produce:PATTERN,..., consume:..., create:...; may be repeated"

func userAdd(g *Global) *cobra.Command {
	cmd := &cobra.Command{
		Use: "add NAME", Short: "Make a user whose password is the next line of standard input", Args: cobra.ExactArgs(1),
	}
	grants := cmd.Flags().StringArray("grant", nil, grantForms)
	read := newPassword(g, cmd)
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		gs, err := parseGrants(*grants)
		if err != nil {
			return err
		}
		password, err := read()
		if err != nil {
			return err
		}
		u, err := c.Users().Create(cmd.Context(), wire.CreateUser{Username: args[0], Password: password, Grants: gs})
		if err != nil {
			return err
		}
		return printJSON(cmd, u)
	})
	return cmd
}

func userGrant(g *Global) *cobra.Command {
	cmd := &cobra.Command{Use: "grant NAME [GRANT...]", Short: "Replace all grants of a user", Args: cobra.MinimumNArgs(1)}
	grants := cmd.Flags().StringArray("grant", nil, grantForms)
	cmd.RunE = g.run(func(cmd *cobra.Command, c *client.Client, args []string) error {
		gs, err := parseGrants(append(*grants, args[1:]...))
		if err != nil {
			return err
		}
		u, err := c.Users().ReplaceGrants(cmd.Context(), args[0], gs)
		if err != nil {
			return err
		}
		return printJSON(cmd, u)
	})
	return cmd
}

// parseGrants reads `admin` and `action:pattern,pattern`.
func parseGrants(args []string) ([]wire.Grant, error) {
	var out []wire.Grant
	for _, a := range args {
		action, patterns, found := strings.Cut(a, ":")
		switch {
		case a == wire.ActionAdmin:
			out = append(out, wire.Grant{Action: a})
		case found && action != "" && patterns != "":
			out = append(out, wire.Grant{Action: action, Patterns: strings.Split(patterns, ",")})
		default:
			return nil, errors.New("a grant is admin, or an action and patterns such as produce:orders*")
		}
	}
	return out, nil
}

func spell(u wire.User) string {
	var out []string
	if u.Root {
		out = append(out, "root")
	}
	for _, gr := range u.Grants {
		s := gr.Action
		if len(gr.Patterns) > 0 {
			s += ":" + strings.Join(gr.Patterns, ",")
		}
		out = append(out, s)
	}
	return strings.Join(out, " ")
}
