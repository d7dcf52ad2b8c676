// Package balancer gives Services of type LoadBalancer an address, as a cloud would: the next free one
// of the region's pool, on the region's own interface, so that the other regions and the host reach it.
// In a region of several nodes, it also forwards connections to the nodes that pass its health checks.
package balancer

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"warren/lab/follow"
)

// Command is the controller of one region; it runs in the region's network namespace.
func Command() *cobra.Command {
	var kubeconfig, pool, device string
	var interval time.Duration
	command := &cobra.Command{
		Use:   "balancer",
		Short: "Give LoadBalancer services addresses from a pool",
		RunE: func(command *cobra.Command, _ []string) error {
			prefix, err := netip.ParsePrefix(pool)
			if err != nil {
				return fmt.Errorf("--pool: %w", err)
			}
			client, factory, err := follow.Connect(kubeconfig)
			if err != nil {
				return err
			}
			assign := func(ctx context.Context) error { return reconcile(ctx, client, prefix, device) }
			services := factory.Core().V1().Services()
			if interval == 0 {
				return follow.Changes(command.Context(), "balancer", factory, assign, services.Informer())
			}
			nodes := factory.Core().V1().Nodes()
			front := &forwarder{services: services.Lister(), nodes: nodes.Lister(), health: map[netip.AddrPort]Health{}}
			go front.watch(command.Context(), interval)
			both := func(ctx context.Context) error { return errors.Join(assign(ctx), front.load()) }
			return follow.Changes(command.Context(), "balancer", factory, both, services.Informer(), nodes.Informer())
		},
	}
	command.Flags().StringVar(&kubeconfig, "kubeconfig", "", "how to reach the region's API server")
	command.Flags().StringVar(&pool, "pool", "", "addresses to give out, in CIDR form")
	command.Flags().StringVar(&device, "device", "", "interface that answers for them")
	command.Flags().DurationVar(&interval, "check-interval", 0, "between health checks of nodes; without it, the one node has the addresses itself")
	return command
}

func reconcile(ctx context.Context, client kubernetes.Interface, pool netip.Prefix, device string) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	// From the API itself: an informer may not know yet what was given out a moment ago.
	services, err := client.CoreV1().Services("").List(ctx, meta.ListOptions{})
	if err != nil {
		return err
	}
	taken := map[netip.Addr]bool{}
	var waiting []core.Service
	for _, service := range services.Items {
		if service.Spec.Type != core.ServiceTypeLoadBalancer {
			continue
		}
		if address, has := given(service); has && pool.Contains(address) {
			taken[address] = true
		} else {
			waiting = append(waiting, service)
		}
	}
	// One service that gets nothing must not keep the others from their addresses.
	var failed error
	for _, service := range waiting {
		address, err := Choose(service.Annotations, pool, taken)
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s/%s: %w", service.Namespace, service.Name, err))
			continue
		}
		vip := core.LoadBalancerIPModeVIP
		service.Status.LoadBalancer.Ingress = []core.LoadBalancerIngress{{IP: address.String(), IPMode: &vip}}
		if _, err := client.CoreV1().Services(service.Namespace).UpdateStatus(ctx, &service, meta.UpdateOptions{}); err != nil {
			failed = errors.Join(failed, err)
			continue
		}
		taken[address] = true
		log.Printf("balancer: %s/%s has %s", service.Namespace, service.Name, address)
	}
	return errors.Join(failed, answer(pool, device, taken))
}

func given(service core.Service) (netip.Addr, bool) {
	for _, ingress := range service.Status.LoadBalancer.Ingress {
		if address, err := netip.ParseAddr(ingress.IP); err == nil {
			return address, true
		}
	}
	return netip.Addr{}, false
}

// By these annotations a Service asks EKS, AKS or GKE for an address that was reserved before.
var reservations = []string{
	"service.beta.kubernetes.io/aws-load-balancer-eip-allocations",
	"service.beta.kubernetes.io/azure-pip-name",
	"networking.gke.io/load-balancer-ip-addresses",
}

// Choose returns the address for a Service with these annotations. The pool's last address stands for
// the reserved one, which Services with different ports may share, as on GKE.
func Choose(annotations map[string]string, pool netip.Prefix, taken map[netip.Addr]bool) (netip.Addr, error) {
	if !slices.ContainsFunc(reservations, func(key string) bool { return annotations[key] != "" }) {
		return Next(pool, taken)
	}
	last := pool.Masked().Addr()
	for pool.Contains(last.Next()) {
		last = last.Next()
	}
	return last, nil
}

// Next is the lowest free address of the pool.
func Next(pool netip.Prefix, taken map[netip.Addr]bool) (netip.Addr, error) {
	for address := pool.Masked().Addr(); pool.Contains(address); address = address.Next() {
		if !taken[address] {
			return address, nil
		}
	}
	return netip.Addr{}, fmt.Errorf("no address is left in the pool %s", pool)
}

// answer puts the taken addresses on the interface, so that it answers ARP for them, and takes off
// those of the pool that no service has any more.
func answer(pool netip.Prefix, device string, taken map[netip.Addr]bool) error {
	out, err := exec.Command("ip", "-o", "-4", "addr", "show", "dev", device).Output()
	if err != nil {
		return fmt.Errorf("ip addr show dev %s: %w", device, err)
	}
	present := map[netip.Addr]bool{}
	for _, line := range strings.Split(string(out), "\n") {
		fields := strings.Fields(line)
		at := slices.Index(fields, "inet")
		if at < 0 || at+1 >= len(fields) {
			continue
		}
		prefix, err := netip.ParsePrefix(fields[at+1])
		if err == nil && prefix.Bits() == 32 && pool.Contains(prefix.Addr()) {
			present[prefix.Addr()] = true
		}
	}
	for address := range taken {
		if !present[address] {
			if out, err := exec.Command("ip", "addr", "add", address.String()+"/32", "dev", device).CombinedOutput(); err != nil {
				return fmt.Errorf("ip addr add %s: %s", address, out)
			}
		}
	}
	for address := range present {
		if !taken[address] {
			if out, err := exec.Command("ip", "addr", "del", address.String()+"/32", "dev", device).CombinedOutput(); err != nil {
				return fmt.Errorf("ip addr del %s: %s", address, out)
			}
		}
	}
	return nil
}
