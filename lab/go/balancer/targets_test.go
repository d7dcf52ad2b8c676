package balancer

import (
	"net/netip"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
)

func TestHealthChangesAfterTwoResultsInARow(t *testing.T) {
	var health Health
	for step, check := range []struct{ passed, want bool }{
		{true, false}, {true, true}, {false, true}, {true, true}, {false, true}, {false, false},
	} {
		if health = health.Record(check.passed); health.healthy != check.want {
			t.Fatalf("after check %d: %v", step, health)
		}
	}
}

func TestConnectionsGoToHealthyNodesOrElseToAll(t *testing.T) {
	service := &core.Service{Spec: core.ServiceSpec{
		HealthCheckNodePort:      31000,
		LoadBalancerSourceRanges: []string{"10.0.0.0/8"},
		Ports:                    []core.ServicePort{{Protocol: core.ProtocolTCP, Port: 5671, NodePort: 30001}},
	}}
	service.Status.LoadBalancer.Ingress = []core.LoadBalancerIngress{{IP: "10.200.0.64"}}
	nodes := []netip.Addr{netip.MustParseAddr("10.240.0.11"), netip.MustParseAddr("10.240.0.12")}
	for want, health := range map[string]map[netip.AddrPort]Health{
		"mod 1 map { 0 : 10.240.0.12 } : 30001":                  {netip.AddrPortFrom(nodes[1], 31000): {healthy: true}},
		"mod 2 map { 0 : 10.240.0.11, 1 : 10.240.0.12 } : 30001": nil,
		"ip daddr 10.200.0.64 drop":                              nil,
	} {
		if rules := Rules([]*core.Service{service}, nodes, health); !strings.Contains(rules, want) {
			t.Errorf("no %q in\n%s", want, rules)
		}
	}
}
