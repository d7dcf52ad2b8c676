"""Names that the stack serves itself: the zone file, the pods, who may ask, and what settings refuse; where
regions have roles, the name servers lead the global name to the primary by themselves."""

import dataclasses
import functools
import json
import re

import dns.zone
import pytest

from tests.support.cloud_regions import region, values
from tests.support.dev_program import values as stack_values
from tests.support.recorder import record
from warren.components.clouds.coredns import follower
from warren.components.clouds.coredns.zone_file import Zone, render_corefile
from warren.components.program import build
from warren.components.settings import SettingsError, parse
from warren.testing import UNKNOWN

ZONE = Zone(
    domain="mq.test",
    record="amqp",
    ttl=5,
    regions={"north": "192.0.2.2", "east": "nlb.example.com", "west": "2001:db8::3"},
    servers={"north": "192.0.2.53", "east": "dns.example.com", "west": "2001:db8::53"},
    primary="north",
)


@functools.cache
def record_dev_stack(fence=True, primary="east"):
    """The stack `dev`; its regions have roles where there is a fence."""
    given = stack_values()
    standby = {"east": "west", "west": "east"}[primary]
    given["dr"] |= {"primary": primary, "standby": [standby]}
    given["dr"] |= {} if fence else {"shape": "none", "replicate": None}
    stack = parse(given, "dev")
    return record(lambda: build(stack))


def spec(kind, region="east", *, fence=False):
    return record_dev_stack(fence).find_one(kind, f"{region}-names").inputs["spec"]


def files(region, **given):
    return record_dev_stack(**given).find_one("ConfigMap", f"{region}-names-zone").inputs["data"]


def checksum(*, fence):
    annotations = spec("Deployment", fence=fence)["template"]["metadata"]["annotations"]
    return annotations["warren.dev/config-checksum"]


def parsed(zone):
    return dns.zone.from_text(zone.render(), zone.domain)


def answer(text, name, kind):
    (found,) = dns.zone.from_text(text, "rabbit.lab").find_rdataset(name, kind)
    return found.to_text()


@pytest.mark.parametrize(
    ("name", "kind", "answers"),
    [
        ("north", "A", ["192.0.2.2"]),
        ("east", "CNAME", ["nlb.example.com."]),
        ("west", "AAAA", ["2001:db8::3"]),
        ("amqp", "CNAME", ["north"]),  # the primary
        ("@", "NS", ["dns.example.com.", "ns-north", "ns-west"]),
        ("ns-north", "A", ["192.0.2.53"]),
        ("ns-west", "AAAA", ["2001:db8::53"]),
        ("ns-east", "CNAME", []),  # no server's name may be an alias
    ],
)
def test_the_zone_names_regions_servers_and_the_primary(name, kind, answers):
    found = parsed(ZONE).get_rdataset(name, kind) or []
    assert sorted(item.to_text() for item in found) == answers


def test_records_and_negative_answers_have_a_ttl_of_five_seconds() -> None:
    zone = parsed(ZONE)
    assert {item.ttl for node in zone.values() for item in node} == {5}
    assert zone.get_soa().minimum == 5


def test_zone_serial_changes_only_with_its_content() -> None:
    moved = dataclasses.replace(ZONE, primary="west")
    assert parsed(ZONE).get_soa().serial == parsed(ZONE).get_soa().serial
    assert parsed(moved).get_soa().serial != parsed(ZONE).get_soa().serial


def test_corefile_reloads_the_zone_and_forwards_nothing() -> None:
    text = render_corefile("mq.test")
    assert text.startswith("mq.test:1053 {")
    assert "reload 500ms" in text
    assert "forward" not in text


def test_pods_are_restricted_and_mount_the_zone_without_subpath() -> None:
    pod = spec("Deployment", "west")["template"]["spec"]
    assert pod["securityContext"]["runAsNonRoot"] is True
    assert pod["automountServiceAccountToken"] is False
    (container,) = pod["containers"]
    own = container["securityContext"]
    assert own["readOnlyRootFilesystem"] is True
    assert own["capabilities"] == {"drop": ["ALL"], "add": ["NET_BIND_SERVICE"]}
    assert [mount.get("subPath") for mount in container["volumeMounts"]] == [None, None]
    assert container["image"] == "lab.local/coredns:1"


def test_network_policy_allows_udp_and_tcp_queries_and_no_egress() -> None:
    policy, service = spec("NetworkPolicy"), spec("Service")
    assert policy["policyTypes"] == ["Ingress", "Egress"]
    assert policy.get("egress") in (None, [])
    questions = policy["ingress"][0]
    assert questions["from"][0] == {"ipBlock": {"cidr": "10.0.0.0/8"}}
    assert service["externalTrafficPolicy"] == "Local", "or no address matches"
    for rule, port in ((questions, 1053), (service, 53)):
        found = {(item["protocol"], item["port"]) for item in rule["ports"]}
        assert found == {("UDP", port), ("TCP", port)}


def test_regions_serve_the_same_zone_and_a_change_restarts_no_server() -> None:
    east, west = (files(name, fence=False)["zone"] for name in ("east", "west"))
    assert east == west != UNKNOWN
    assert "amqp IN CNAME east" in east
    # What would restart it is the pod's template, and the zone is in none of it.
    assert re.fullmatch("[0-9a-f]{16}", checksum(fence=False))


@pytest.mark.parametrize(
    ("regions", "naming", "said"),
    [
        (["east"], {"health_check": {"kind": "tcp"}}, "health_check: has no effect with cloud: co"),
        (["east"], {"checker_ranges": ["192.0.2.0/24"]}, "checker_ranges: has no effect with"),
        (["east", "ns-east"], {}, "'ns-east' in the zone, which region 'ns-east' already uses"),
        (["east"], {"record": "ns-east"}, "'ns-east' in the zone, which the global name already"),
    ],
)
def test_ineffective_or_conflicting_naming_settings_are_refused(regions, naming, said):
    given = {name: region("existing", context=name) for name in regions}
    with pytest.raises(SettingsError) as caught:
        parse(values(given, naming={"cloud": "coredns", **naming}))
    assert said in str(caught.value)


def test_coredns_is_not_a_valid_region_cloud() -> None:
    with pytest.raises(SettingsError, match="cloud: write one of existing, aws, azure, gcp"):
        parse(values({"east": {"cloud": "coredns"}}))


def test_each_possible_primary_has_a_zone_file() -> None:
    found = files("west")
    for name in ("east", "west"):
        assert answer(found[f"zone.{name}"], "amqp", "CNAME") == name
    assert found["zone"] == found["zone.east"]
    assert files("west", primary="west")["zone"] == found["zone.west"]


def test_follower_polls_its_own_service_and_other_regions_load_balancers() -> None:
    found, own = files("west"), "rabbitmq.rabbitmq.svc"
    host = answer(found["zone"], "east", "A")
    assert json.loads(found["regions.json"]) == {
        "primary": "east",
        "regions": {
            "east": {"url": f"https://{host}:15682/primary", "name": "east.rabbit.lab"},
            "west": {"url": f"https://{own}:15682/primary", "name": own},
        },
    }
    assert found["ca.crt"] == "certPem of ca"


def test_the_process_stands_beside_the_server_in_the_brokers_image() -> None:
    pod = spec("Deployment", fence=True)["template"]["spec"]
    server, process = pod["containers"]
    assert process["image"] == "lab.local/rabbitmq:4.3"
    assert process["imagePullPolicy"] == "Never"
    assert process["securityContext"]["readOnlyRootFilesystem"] is True
    # What one writes and the other reads is one volume, and the server may only read.
    served = next(item for item in server["volumeMounts"] if item["name"] == "served")
    assert served == {"name": "served", "mountPath": "/etc/coredns-zone", "readOnly": True}
    mounted = {item["name"] for each in (server, process) for item in each["volumeMounts"]}
    assert mounted == {item["name"] for item in pod["volumes"]}


def test_follower_program_is_mounted_and_changes_the_pod_checksum() -> None:
    found = record_dev_stack().find_one("ConfigMap", "east-names-follower").inputs["data"]
    assert found == dict(follower.read_follower_program())
    assert "compile.escript" in found
    pod = spec("Deployment", fence=True)["template"]["spec"]
    (names,) = (item for item in pod["volumes"] if item["name"] == "declared")
    sources = [item["configMap"]["name"] for item in names["projected"]["sources"]]
    assert sources == ["coredns-follower", "coredns-zone"]
    assert checksum(fence=True) != checksum(fence=False)


@pytest.mark.parametrize("region", ["east", "west"])
def test_follower_egress_is_limited_to_the_primary_port(region: str) -> None:
    (rule,) = spec("NetworkPolicy", region, fence=True)["egress"]
    assert [port["port"] for port in rule["ports"]] == [15682]


def test_unfenced_stack_has_no_follower() -> None:
    containers = spec("Deployment")["template"]["spec"]["containers"]
    assert [item["name"] for item in containers] == ["coredns"]
    assert set(files("east", fence=False)) == {"zone"}
    assert not [
        item for item in record_dev_stack(False).find("ConfigMap") if "follower" in item.name
    ]
