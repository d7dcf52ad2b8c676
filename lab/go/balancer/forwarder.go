package balancer

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	listers "k8s.io/client-go/listers/core/v1"
)

// forwarder is the load balancer in front of several nodes. Only its health checks tell it where pods are.
type forwarder struct {
	services listers.ServiceLister
	nodes    listers.NodeLister

	lock   sync.Mutex
	health map[netip.AddrPort]Health
	loaded string
}

func (f *forwarder) list() ([]*core.Service, []netip.Addr) {
	// A lister reads from memory, and does not fail.
	services, _ := f.services.List(labels.Everything())
	services = slices.DeleteFunc(services, func(service *core.Service) bool {
		return service.Spec.Type != core.ServiceTypeLoadBalancer
	})
	slices.SortFunc(services, func(a, b *core.Service) int { return strings.Compare(string(a.UID), string(b.UID)) })
	nodes, _ := f.nodes.List(labels.Everything())
	var addresses []netip.Addr
	for _, node := range nodes {
		for _, own := range node.Status.Addresses {
			if address, err := netip.ParseAddr(own.Address); err == nil && own.Type == core.NodeInternalIP {
				addresses = append(addresses, address)
			}
		}
	}
	slices.SortFunc(addresses, netip.Addr.Compare)
	return services, addresses
}

func (f *forwarder) load() error {
	f.lock.Lock()
	defer f.lock.Unlock()
	services, nodes := f.list()
	rules := Rules(services, nodes, f.health)
	if rules == f.loaded {
		return nil
	}
	command := exec.Command("nft", "-f", "-")
	command.Stdin = strings.NewReader(rules)
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("nft: %s", out)
	}
	f.loaded = rules
	return nil
}

// watch checks all targets at each interval, until the context ends.
func (f *forwarder) watch(ctx context.Context, interval time.Duration) {
	client := &http.Client{Timeout: interval / 2, Transport: &http.Transport{DisableKeepAlives: true}}
	for ticks := time.Tick(interval); ; {
		select {
		case <-ctx.Done():
			return
		case <-ticks:
		}
		services, nodes := f.list()
		targets := map[netip.AddrPort]bool{}
		for _, service := range services {
			for _, node := range nodes {
				targets[checkedAt(service, node)] = true
			}
		}
		for target := range targets {
			go f.check(client, target)
		}
	}
}

func (f *forwarder) check(client *http.Client, target netip.AddrPort) {
	answer, err := client.Get("http://" + target.String() + "/healthz")
	if err == nil {
		answer.Body.Close()
	}
	f.lock.Lock()
	before := f.health[target]
	after := before.Record(err == nil && answer.StatusCode == http.StatusOK)
	f.health[target] = after
	f.lock.Unlock()
	if after.healthy != before.healthy {
		log.Printf("balancer: %s is healthy: %t", target, after.healthy)
		if err := f.load(); err != nil {
			log.Printf("balancer: %s", err)
		}
	}
}
