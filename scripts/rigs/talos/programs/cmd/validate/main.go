// Command validate applies patches in turn to a new Talos machine configuration, and checks the result as talosctl does.
package main

import (
	"flag"
	"fmt"
	"net/netip"
	"os"

	"github.com/siderolabs/net"
	"github.com/siderolabs/talos/pkg/machinery/config/configpatcher"
	"github.com/siderolabs/talos/pkg/machinery/config/generate"
	"github.com/siderolabs/talos/pkg/machinery/config/machine"
	"github.com/siderolabs/talos/pkg/machinery/config/validation"
	"github.com/siderolabs/talos/pkg/machinery/constants"
)

// metal is a machine on which Talos is installed.
type metal struct{}

func (metal) String() string        { return "metal" }
func (metal) RequiresInstall() bool { return true }
func (metal) InContainer() bool     { return false }

func main() {
	machineType := machine.TypeControlPlane
	flag.TextVar(&machineType, "type", machineType, "controlplane or worker")
	var addresses []netip.Addr
	flag.Func("address", "an address of the machine; prints those that match the subnets of kubelet and etcd", func(text string) error {
		address, err := netip.ParseAddr(text)
		addresses = append(addresses, address)
		return err
	})
	flag.Parse()
	if flag.NArg() == 0 {
		fmt.Fprintln(os.Stderr, "usage: validate [-type worker] [-address IP]... PATCH...")
		os.Exit(2)
	}
	if err := validate(machineType, addresses, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func validate(machineType machine.Type, addresses []netip.Addr, files []string) error {
	input, err := generate.NewInput("test", "https://10.0.0.1:6443", constants.DefaultKubernetesVersion, generate.WithInstallDisk("/dev/sda"))
	if err != nil {
		return err
	}
	config, err := input.Config(machineType)
	if err != nil {
		return err
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		patch, err := configpatcher.LoadPatch(text)
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		patched, err := configpatcher.Apply(configpatcher.WithConfig(config), []configpatcher.Patch{patch})
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		config, err = patched.Config()
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		warnings, err := config.Validate(metal{}, validation.WithLocal(), validation.WithStrict())
		if err != nil || len(warnings) > 0 {
			return fmt.Errorf("%s: %v %v", file, err, warnings)
		}
		fmt.Println(file, "is valid")
	}
	if err := printMatches("kubelet", addresses, config.Machine().Kubelet().NodeIP().ValidSubnets()); err != nil {
		return err
	}
	return printMatches("etcd", addresses, config.Cluster().Etcd().AdvertisedSubnets())
}

// printMatches uses the filter of Talos' controllers. kubelet takes the first match of each family, etcd all of them.
func printMatches(service string, addresses []netip.Addr, subnets []string) error {
	if len(addresses) == 0 || len(subnets) == 0 {
		return nil
	}
	matches, err := net.FilterIPs(addresses, subnets)
	if err != nil {
		return err
	}
	fmt.Println(service, matches)
	return nil
}
