// The lab's own programs in one binary, which is linked once: its first argument says which runs.
package main

import (
	"os"

	"github.com/spf13/cobra"

	"warren/lab/balancer"
	"warren/lab/cable"
	"warren/lab/firewall"
	"warren/lab/provisioner"
)

func main() {
	root := &cobra.Command{Use: "lab", SilenceUsage: true}
	root.AddCommand(balancer.Command(), cable.Command(), firewall.Command(), provisioner.Command())
	if root.Execute() != nil {
		os.Exit(1)
	}
}
