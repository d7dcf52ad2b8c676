package balancer

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
)

const (
	// As many results in a row change a target's health.
	threshold = 2
	// kube-proxy answers here for Services that any node may serve.
	proxyHealthPort = 10256
)

// Health is what the checks of a target have shown. A new target is unhealthy, as in clouds.
type Health struct {
	healthy  bool
	contrary int
}

// Record returns the health after one more check.
func (h Health) Record(passed bool) Health {
	if passed == h.healthy {
		return Health{healthy: h.healthy}
	}
	if h.contrary+1 >= threshold {
		return Health{healthy: passed}
	}
	return Health{healthy: h.healthy, contrary: h.contrary + 1}
}

// checkedAt is where a node says whether it serves the Service.
func checkedAt(service *core.Service, node netip.Addr) netip.AddrPort {
	if port := service.Spec.HealthCheckNodePort; port != 0 {
		return netip.AddrPortFrom(node, uint16(port))
	}
	return netip.AddrPortFrom(node, proxyHealthPort)
}

// Rules is the nftables table that sends each new connection to the node port of a healthy node, with
// the client's own address. If no node is healthy, all get connections, as with AWS' load balancers.
func Rules(services []*core.Service, nodes []netip.Addr, health map[netip.AddrPort]Health) string {
	var lines []string
	for _, service := range services {
		address, has := given(*service)
		if !has || len(nodes) == 0 {
			continue
		}
		targets := slices.DeleteFunc(slices.Clone(nodes), func(node netip.Addr) bool {
			return !health[checkedAt(service, node)].healthy
		})
		if len(targets) == 0 {
			targets = nodes
		}
		var choices []string
		for number, node := range targets {
			choices = append(choices, fmt.Sprintf("%d : %s", number, node))
		}
		match := "ip daddr " + address.String()
		if ranges := service.Spec.LoadBalancerSourceRanges; len(ranges) > 0 {
			for _, allowed := range ranges {
				if prefix, err := netip.ParsePrefix(allowed); err == nil && prefix.Addr().Is4() {
					lines = append(lines, forward(service, match+" ip saddr "+prefix.Masked().String(), choices)...)
				}
			}
			lines = append(lines, match+" drop")
		} else {
			lines = append(lines, forward(service, match, choices)...)
		}
	}
	return "table ip lab_balancer\ndelete table ip lab_balancer\ntable ip lab_balancer {\n" +
		" chain services {\n  " + strings.Join(lines, "\n  ") + "\n }\n" +
		" chain arriving {\n  type nat hook prerouting priority -100;\n  jump services\n }\n" +
		" chain own {\n  type nat hook output priority -100;\n  jump services\n }\n}\n"
}

func forward(service *core.Service, match string, choices []string) []string {
	var lines []string
	for _, port := range service.Spec.Ports {
		lines = append(lines, fmt.Sprintf("%s %s dport %d dnat to numgen random mod %d map { %s } : %d",
			match, strings.ToLower(string(port.Protocol)), port.Port, len(choices),
			strings.Join(choices, ", "), port.NodePort))
	}
	return lines
}
