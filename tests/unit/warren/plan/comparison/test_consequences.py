"""Rules on single resources, for changes that no stack of the golden files can make."""

import pytest

from tests.golden.cases import Case, compare_case
from warren.components.shared.kubernetes.load_balancer import build_replacement_options
from warren.plan.comparison.consequences import ResourceChange, list_consequences
from warren.plan.comparison.consequences.access import is_open_to_internet
from warren.plan.comparison.consequences.images import describe_image_change, image_version
from warren.plan.comparison.ignore_changes import apply_ignore_changes
from warren.plan.comparison.property_diff import diff_properties
from warren.plan.replacement import replacement_paths

AKS = "azure-native:containerservice:ManagedCluster"
BROKERS = "kubernetes:apps/v1:StatefulSet"
CONFIGURATION = "kubernetes:core/v1:ConfigMap"
DEFINITIONS = "kubernetes:core/v1:Secret"
EKS = "aws:eks/cluster:Cluster"
GKE = "gcp:container/cluster:Cluster"
SERVICE = "kubernetes:core/v1:Service"
SUBNETWORK = "gcp:compute/subnetwork:Subnetwork"


def said(type_, old, new, kind="changed"):
    """What is told of one resource, and whether something is lost."""
    changes = diff_properties(old, new)
    change = ResourceChange(kind, type_, "x", {"inputs": old}, {"inputs": new}, changes)
    return [(item.text, item.is_dangerous) for item in list_consequences(change)]


def dangers(*change):
    return [text for text, loses in said(*change) if loses]


def service(*ranges, **annotations):
    """A load balancer's, for some addresses or for all."""
    sources = {"loadBalancerSourceRanges": list(ranges)} if ranges else {}
    return {"metadata": {"annotations": annotations}, "spec": {"type": "LoadBalancer", **sources}}


def link(*uris):
    value = {"uri": uris[0] if len(uris) == 1 else [*uris], "ack-mode": "on-confirm"}
    entry = {"component": "federation-upstream", "name": "east", "vhost": "v", "value": value}
    return {"stringData": {"definitions.json": {"parameters[federation-upstream v/east]": entry}}}


def permission(read):
    entry = {"user": "u", "vhost": "v", "configure": "^$", "write": "^$", "read": read}
    return {"stringData": {"definitions.json": {"permissions[u in v]": entry}}}


def conf(text, plugins=""):
    return {"data": {"rabbitmq.conf": text, "enabled_plugins": f"[{plugins}]."}}


def security(level):
    return {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": level}}}


OPEN_API = "The Kubernetes API is opened to the public internet"
VERIFIED = "amqps://{}?verify=verify_peer"
SEVERAL = link(VERIFIED.format("a"), VERIFIED.format("b"))


@pytest.mark.parametrize(
    ("type_", "old", "new", "sentence"),
    [
        (EKS, {"vpcConfig": {"endpointPublicAccess": True, "publicAccessCidrs": ["192.0.2.0/24"]}},
         {"vpcConfig": {"endpointPublicAccess": True}}, OPEN_API),
        (AKS, {"apiServerAccessProfile": {"authorizedIPRanges": ["192.0.2.0/24"]}},
         {"apiServerAccessProfile": {"authorizedIPRanges": []}}, OPEN_API),
        (GKE, {"masterAuthorizedNetworksConfig": {"cidrBlocks": [{"cidrBlock": "192.0.2.0/24"}]}},
         {"masterAuthorizedNetworksConfig": {"cidrBlocks": [{"cidrBlock": "0.0.0.0/0"}]}}, OPEN_API),
        (EKS, {"deletionProtection": True}, {"deletionProtection": False},
         "deletion protection is turned off"),
        (SUBNETWORK, {"ipCidrRange": "10.0.0.0/19"}, {"ipCidrRange": "10.0.0.0/20"},
         "can't be changed while it is in use"),
        # Kubernetes: without loadBalancerSourceRanges traffic from every address is allowed.
        (SERVICE, service("192.0.2.0/24"), service(), "opened to the public internet"),
        ("kubernetes:policy/v1:PodDisruptionBudget", {"spec": {"maxUnavailable": 1}},
         {"spec": {"maxUnavailable": 2}}, "evict 2 brokers at once"),
        ("kubernetes:core/v1:Namespace", security("restricted"), security("privileged"),
         "Pod Security is weaker, restricted -> privileged"),
        (CONFIGURATION, conf("", "rabbitmq_federation,rabbitmq_stream"), conf("", "rabbitmq_federation"),
         "Plugins are removed: rabbitmq_stream"),
        (CONFIGURATION, conf("listeners.tcp = none"), conf("listeners.tcp.default = 5672"), "without TLS"),
        (CONFIGURATION, conf(""), conf("management.tcp.port = 15672"), "a port without TLS is opened"),
        (CONFIGURATION, conf("ssl_options.verify = verify_peer"), conf("ssl_options.verify = verify_none"),
         "no longer verified"),
        (CONFIGURATION, conf(""), conf("ssl_options.versions.2 = tlsv1.1"), "is insecure"),
        (CONFIGURATION, conf(""), conf("loopback_users = none"), "guest can log in"),
        (CONFIGURATION, conf(""), conf("anonymous_login_user = guest"), "logged in as this user"),
        (CONFIGURATION, conf(""), conf("auth_mechanisms.3 = ANONYMOUS"),
         "clients can connect without credentials"),
        (CONFIGURATION, conf("cluster_partition_handling = pause_minority"),
         conf("cluster_partition_handling = ignore"), "diverge"),
        (DEFINITIONS, link(VERIFIED.format("a")), link("amqps://a?verify=verify_none"),
         "no longer verifies"),
        (DEFINITIONS, link(VERIFIED.format("a")), link("amqp://a"), "no longer encrypted"),
        (DEFINITIONS, SEVERAL, link(VERIFIED.format("a"), "amqps://b?verify=verify_none"),
         "no longer verifies"),
        (DEFINITIONS, permission("^orders$"), permission(".*"),
         "User 'u' may read everything in vhost 'v'."),
    ],
)  # fmt: skip
def test_dangerous_change_is_flagged_and_its_reverse_is_not(type_, old, new, sentence):
    assert sentence in "".join(dangers(type_, old, new))
    assert dangers(type_, new, old) == []


def test_changed_cluster_name_is_a_danger():
    (found,) = dangers(CONFIGURATION, conf("cluster_name = a"), conf("cluster_name = b"))
    assert "start over" in found


def test_adding_upstream_addresses_is_no_danger():
    assert dangers(DEFINITIONS, link(VERIFIED.format("a")), SEVERAL) == []


@pytest.mark.parametrize(
    ("image", "expected"),
    [
        ("rabbitmq:4.3-management", (4, 3)),
        ("registry.example:5000/mq/rabbitmq:4.3.6@sha256:00", (4, 3, 6)),
        ("lab.local/rabbitmq:4.0", (4, 0)),
        ("registry.example:5000/rabbitmq", None),
        ("rabbitmq:latest", None),
        ("rabbitmq@sha256:4.3", None),
    ],
)
def test_version_is_parsed_from_the_image_tag(image, expected):
    assert image_version(image) == expected


@pytest.mark.parametrize(
    ("old", "new", "advice"),
    [
        ("4.0", "4.3", "Upgrade to 4.2 first"),
        ("3.13", "4.3", "Upgrade to 4.0 first"),
        ("4.0", "4.1", "RabbitMQ is upgraded"),
        ("4.0", "4.2", "RabbitMQ is upgraded"),
    ],
)
def test_a_skipped_series_names_the_shortest_path(old, new, advice):
    assert advice in describe_image_change(f"rabbitmq:{old}", f"rabbitmq:{new}").text


@pytest.mark.parametrize(
    ("ranges", "expected"),
    [
        ([], False),
        (["10.0.0.0/8", "192.0.2.0/24"], False),
        (["0.0.0.0/0"], True),
        (["::/0"], True),
        (["*"], True),
        (["0.0.0.0/1", "128.0.0.0/1"], True),
        ([f"{first}.0.0.0/8" for first in range(1, 224)], True),
        (["2000::/3"], True),
        (["(address of west)/32"], False),
    ],
)
def test_ranges_that_cover_the_internet_count_as_public(ranges, expected):
    assert is_open_to_internet(ranges) is expected


FIXED = {"replicas": 7}
UP_TO_FIVE = {"replicas": 3, "autoscaling": {"max_replicas": 5}}
UP_TO_SEVEN = {"replicas": 5, "autoscaling": {"max_replicas": 7}}


@pytest.mark.parametrize(
    ("old", "new", "removed"),
    [
        (FIXED, {"replicas": 3}, ["4 of 7 brokers"]),
        (FIXED, UP_TO_FIVE, ["2 of 7 brokers"]),
        (FIXED, UP_TO_SEVEN, []),
        (UP_TO_SEVEN, UP_TO_FIVE, ["Brokers beyond 5 that the autoscaler added"]),
        (UP_TO_FIVE, {"replicas": 3}, ["Brokers beyond 3 that the autoscaler added"]),
        (UP_TO_SEVEN, FIXED, []),
    ],
)
def test_a_lower_maximum_of_brokers_warns_once_of_their_removal(old, new, removed):
    def set_broker(broker):
        return lambda config: config["warren:regions"]["west"].update(broker=broker)

    comparison = compare_case(Case("shop", set_broker(new)), set_broker(old))
    texts = [
        text for item in comparison.differences if item.dangerous for text in item.consequences
    ]
    assert [
        text.partition(" are removed")[0] for text in texts if " are removed" in text
    ] == removed


def balanced(**annotations):
    prefix = "service.beta.kubernetes.io/aws-load-balancer-"
    return service(**{f"{prefix}{key}": value for key, value in annotations.items()})


GIVEN = balanced(**{"eip-allocations": "eipalloc-1"})


def test_replaced_load_balancer_keeps_its_static_addresses():
    for old, sentence in ((GIVEN, "addresses stay"), (balanced(), "address is lost")):
        (found,) = dangers(SERVICE, old, GIVEN, "replaced")
        assert sentence in found


def test_aws_takes_other_addresses_for_another_balancer_only():
    named = build_replacement_options(list(GIVEN["metadata"]["annotations"])).replace_on_changes
    addresses, other = (diff_properties(balanced(), new) for new in (GIVEN, balanced(type="nlb")))
    assert len(replacement_paths(SERVICE, addresses, replacing=named)) == 1
    assert replacement_paths(SERVICE, other, replacing=named) == []
    assert replacement_paths(SERVICE, addresses) == [], "the provider knows no cloud's annotation"


def upgraded_by(channel, version):
    return {"kubernetesVersion": version, "autoUpgradeProfile": {"upgradeChannel": channel}}


def pool(size):
    return {"agentPoolProfiles": [{"name": "system", "vmSize": size}]}


@pytest.mark.parametrize(
    ("old", "new", "words"),
    [
        ({"apiServerAccessProfile": {"enablePrivateCluster": False}},
         {"apiServerAccessProfile": {"enablePrivateCluster": True}}, "leave api.public true"),
        (pool("Standard_D2s_v5"), pool("Standard_D4s_v5"), "remove nodes.system_machine_type"),
        ({"kubernetesVersion": "1.35"}, {"kubernetesVersion": "1.36"}, "az aks nodepool upgrade"),
        (upgraded_by("patch", "1.34"), upgraded_by("patch", "1.35"), "upgrade_channel: none"),
    ],
)  # fmt: skip
def test_changes_that_aks_ignores_are_explained(old, new, words):
    assert words in "".join(text for text, _ in said(AKS, old, new))
    assert said(AKS, old, old) == []


def test_aks_upgrade_without_a_channel_needs_no_hint():
    told = said(AKS, upgraded_by("none", "1.34"), upgraded_by("none", "1.35"))
    assert "upgrade_channel: none" not in "".join(text for text, _ in told)


@pytest.mark.parametrize("kind", ["changed", "removed", "replaced"])
def test_monitoring_stateful_set_is_not_described_as_brokers(kind):
    def texts(component):
        def side(checksum):
            annotations = {"warren.dev/config-checksum": checksum}
            template = {"metadata": {"annotations": annotations}, "spec": {"containers": []}}
            labels = {"app.kubernetes.io/component": component}
            return {"metadata": {"labels": labels}, "spec": {"replicas": 1, "template": template}}

        return said(BROKERS, side("a"), side("b"), kind)

    ((text, loses),) = texts("monitoring")
    assert loses is (kind != "changed")
    assert "clients" not in text
    assert texts("broker") != [(text, loses)]


CLUSTER = {"version": "1.35", "pools": [{"name": "system", "size": "small"}], "tags": {"a": "b"}}
LARGE = {**CLUSTER, "pools": [{"name": "system", "size": "large"}]}


@pytest.mark.parametrize(
    ("new", "ignored", "result"),
    [
        ({**CLUSTER, "version": "1.36"}, ["version"], CLUSTER),
        ({**CLUSTER, "version": "1.36"}, [], {**CLUSTER, "version": "1.36"}),
        ({"version": "1.36"}, ["tags"], {"version": "1.36", "tags": {"a": "b"}}),
        ({**CLUSTER, "more": 1}, ["more"], CLUSTER),
        (LARGE, ["pools[0].size"], CLUSTER),
        ({**CLUSTER, "pools": []}, ["pools[0].size"], {**CLUSTER, "pools": []}),
        ({**CLUSTER, "tags": "x"}, ["tags.a"], {**CLUSTER, "tags": "x"}),
    ],
)
def test_ignored_properties_keep_their_old_values(new, ignored, result):
    assert apply_ignore_changes(CLUSTER, new, ignored) == result


def document(entries):
    return {"stringData": {"definitions.json": {"vhosts[v]": {"name": "v"}, **entries}}}


def test_removed_queue_gets_no_dead_letter_warning():
    keys = {"dead-letter-exchange": "dlx", "delivery-limit": 99, "federation-upstream-set": "west"}
    policy = {"vhost": "v", "name": "warren.queue.q", "pattern": "^q$", "definition": keys}
    binding = {"vhost": "v", "destination": "dead", "destination_type": "queue"}
    queue = {"queues[v/q]": {"vhost": "v", "name": "q"}}
    before = document({**queue, "policies[v/warren.queue.q]": policy, "bindings[b]": binding})
    kept_queue, unlinked, unbound = dangers(DEFINITIONS, before, document({}))
    assert "it stays, with its policy and the route of its dead letters" in kept_queue
    assert unlinked.endswith("this is no longer linked.")
    assert unbound.endswith("unless dead letters of a kept queue need it.")
    assert "dead-letter-exchange dlx -> none" in str(dangers(DEFINITIONS, before, document(queue)))
