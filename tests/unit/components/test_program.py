"""The real program on the real stack `dev`, in preview and update mode.

What no stack of this repository may do is said by the policies, and what no secret may (`test_stacks.py`).
"""

import json

import pytest

from tests.support.dev_program import record_dev_program, values
from warren.components.settings import SettingsError, parse
from warren.components.shared.stack_outputs import decode_outputs_copy, serialize_outputs
from warren.testing.mocks import PASSWORD, PRIVATE_KEY, compute_own_outputs

REGIONS = ("east", "west")


@pytest.fixture(params=[True, False], ids=["preview", "update"])
def recording(request):
    return record_dev_program(request.param)


def test_resources_have_a_parent_a_provider_and_their_namespace_dependency(recording):
    """The SDK gives every orphan the stack as its parent: only the estate may have it."""
    known = recording.by_urn()
    orphans = [item.type for item in recording.resources if item.parent not in known]
    assert orphans == ["warren:estate:Estate"]

    def before(urn, found):
        """What is there before it, by itself or as its component waits."""
        for other in (*known[urn].depends_on, known[urn].parent):
            if other in known and other not in found:
                found.add(other)
                before(other, found)
        return {known[other].type for other in found}

    objects = [item for item in recording.custom() if item.type.startswith("kubernetes:")]
    assert len(objects) > 30
    for item in objects:
        assert item.provider == item.name.split("-")[0], item.urn
        if "namespace" in item.inputs.get("metadata", {}):
            assert "kubernetes:core/v1:Namespace" in before(item.urn, set()), item.urn


def pod(recording, region="east"):
    return recording.find_one("StatefulSet", region).inputs["spec"]["template"]["spec"]


def test_pods_cannot_write_to_themselves_and_only_the_rollout_asks_kubernetes(recording):
    jobs = [job.inputs["spec"]["template"]["spec"] for job in recording.find("Job")]
    assert len(jobs) == 6
    for spec in (*jobs, *(pod(recording, region) for region in REGIONS)):
        assert spec["securityContext"]["runAsUser"] == 999
        restarts_brokers = spec.get("serviceAccountName") == "rabbitmq-rollout"
        assert spec["automountServiceAccountToken"] is restarts_brokers
        for container in (*spec.get("initContainers", []), *spec["containers"]):
            assert container["securityContext"]["readOnlyRootFilesystem"] is True


def test_brokers_start_together_stop_one_by_one_and_keep_their_disks(recording):
    spec = recording.find_one("StatefulSet", "east").inputs["spec"]
    assert spec["podManagementPolicy"] == "Parallel"
    kept = {"whenDeleted": "Retain", "whenScaled": "Retain"}
    assert spec["persistentVolumeClaimRetentionPolicy"] == kept
    container = pod(recording)["containers"][0]
    stop = container["lifecycle"]["preStop"]["exec"]["command"][-1]
    steps = ["sleep 25", "await_peers(60)", "await_online_quorum_plus_one", "drain"]
    assert sorted(steps, key=stop.index) == steps
    agent = pod(recording)["containers"][1]
    assert agent["lifecycle"]["preStop"]["exec"]["command"] == ["sleep", "25"]
    assert pod(recording)["terminationGracePeriodSeconds"] == 25 + 2 * 60 + 60
    assert container["readinessProbe"]["tcpSocket"] == {"port": "amqps"}
    assert container["startupProbe"]["failureThreshold"] * 2 >= 600
    assert "livenessProbe" not in container
    budget = recording.find_one("PodDisruptionBudget", "east").inputs["spec"]
    assert budget["maxUnavailable"] == 1


def test_only_amqps_primary_and_dns_ports_are_exposed_to_allowed_sources(recording):
    services = {item.name: item.inputs["spec"] for item in recording.find("Service")}
    outside = {name: x for name, x in services.items() if x.get("type") == "LoadBalancer"}
    ports = {name: {port["port"] for port in spec["ports"]} for name, spec in outside.items()}
    entry, names = {5671, 15682}, {53}
    assert ports == {
        f"{region}-{name}": allowed
        for region in REGIONS
        for name, allowed in (("amqps", entry), ("names", names))
    }
    assert {str(spec["loadBalancerSourceRanges"]) for spec in outside.values()} == {
        "['10.0.0.0/8']"
    }


def test_every_kubernetes_secret_is_marked_also_before_its_values_are_known(recording):
    kept = recording.find("Secret")
    assert len(kept) == 22
    # East dials nobody: the CA certificate alone is in `east-links`, which is public.
    open_ = [item.name for item in kept if not {"data", "stringData"} & item.secrets]
    assert set(open_) <= {"east-links"}


def test_nodes_are_kept_apart_by_host_and_zone(recording):
    """dev prefers another host, since the lab has one; required is what prod says."""
    spec = pod(recording)
    (term,) = spec["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"]
    assert term["podAffinityTerm"]["topologyKey"] == "kubernetes.io/hostname"
    workload = recording.find_one("StatefulSet", "east").inputs["spec"]
    labels = workload["template"]["metadata"]["labels"]
    # A selector of fewer labels would keep away from other pods too, or from none; one more, from none.
    selected = term["podAffinityTerm"]["labelSelector"]["matchLabels"]
    assert selected == workload["selector"]["matchLabels"]
    assert selected.items() <= labels.items()
    assert selected["app.kubernetes.io/instance"] == "warren-test-east"
    assert selected["app.kubernetes.io/component"] == "broker"
    zones = [item["topologyKey"] for item in spec["topologySpreadConstraints"]]
    assert zones == ["topology.kubernetes.io/zone"]


def test_certificates_have_the_expected_names_and_key_usages() -> None:
    recording = record_dev_program(False)
    server = recording.find_one("CertRequest", "east-server").inputs
    wanted = {"east.rabbit.lab", "amqp.rabbit.lab", "rabbitmq.rabbitmq.svc"}
    assert wanted <= set(server["dnsNames"])
    assert len(server["ipAddresses"]) == 1, "the load balancer's own"
    for item in recording.find("CertRequest"):
        # RabbitMQ logs whoever shows it in as the user of that name: no user may be called so.
        user = {item.inputs["subject"]["commonName"]: {"role": "producer"}}
        with pytest.raises(SettingsError, match=r"reserved|could log in as this user"):
            parse(values() | {"topology": {**values()["topology"], "users": user}}, "dev")
    signed = {x.name: set(x.inputs["allowedUses"]) for x in recording.find("LocallySignedCert")}
    assert {"server_auth", "client_auth"} <= signed["east-server"]
    links = [uses for name, uses in signed.items() if name.startswith("links-")]
    assert len(links) == 2, "each region keeps a copy of the other"
    for uses in links:
        assert "client_auth" in uses
        assert not uses & {"server_auth", "cert_signing"}, "a link's certificate serves nobody"


def test_each_region_has_its_own_distribution_ca() -> None:
    """It signs one certificate: a link's and another region's, with the cookie, join no distribution."""
    recording = record_dev_program(False)
    signers = {}
    for name in ("ca", *(f"{region}-distribution-ca" for region in REGIONS)):
        own = recording.find_one("SelfSignedCert", name)
        assert own.inputs["isCaCertificate"] is True
        signers[own.inputs["privateKeyPem"], compute_own_outputs(own.type, name)["certPem"]] = name
    assert len(signers) == 3, "each has a key and a certificate of its own"
    by = {
        item.name: signers[item.inputs["caPrivateKeyPem"], item.inputs["caCertPem"]]
        for item in recording.find("LocallySignedCert")
    }
    for region in REGIONS:
        assert by.pop(f"{region}-distribution") == f"{region}-distribution-ca"
    assert {"east-server", "west-server"} < by.keys()
    assert any(name.startswith("links-") for name in by)
    assert set(by.values()) == {"ca"}


def distributed(recording):
    secret = recording.find_one("Secret", "east-distribution").inputs
    assert secret["metadata"]["name"] == "rabbitmq-distribution"
    return secret["stringData"]


def test_nodes_trust_what_is_in_the_distributions_secret(recording):
    for region in REGIONS:
        config = recording.find_one("ConfigMap", f"{region}-config").inputs["data"]
        spec = pod(recording, region)
        (volume,) = [item for item in spec["volumes"] if item["name"] == "distribution"]
        assert volume["secret"]["secretName"] == "rabbitmq-distribution"
        mounts = spec["containers"][0]["volumeMounts"]
        (path,) = [item["mountPath"] for item in mounts if item["name"] == "distribution"]
        files = {"cacertfile": "ca.crt", "certfile": "tls.crt", "keyfile": "tls.key"}
        for option, file in files.items():
            told = f'{{{option},"{path}/{file}"}}'
            assert config["inter_node_tls.config"].count(told) == 2, option
    # In a preview its content is one unknown.
    assert distributed(record_dev_program(False)) == {
        "ca.crt": "certPem of east-distribution-ca",
        "tls.crt": "certPem of east-distribution",
        "tls.key": f"{PRIVATE_KEY} of east-distribution",
    }
    names = recording.find_one("CertRequest", "east-distribution").inputs["dnsNames"]
    nodes = {f"rabbitmq-{node}.rabbitmq-nodes.rabbitmq.svc.cluster.local" for node in range(9)}
    assert nodes <= set(names)


def test_the_nodes_certificate_serves_both_ends_and_is_renewed(recording):
    """A node that joins shows it too; one that is never renewed ends the cluster when it expires."""
    for region in REGIONS:
        own = recording.find_one("LocallySignedCert", f"{region}-distribution").inputs
        assert {"server_auth", "client_auth"} <= set(own["allowedUses"])
        assert (own["validityPeriodHours"], own["earlyRenewalHours"]) == (365 * 24, 90 * 24)


def test_only_declared_traffic_is_let_in_and_out(recording):
    found = {item.name: item.inputs["spec"] for item in recording.find("NetworkPolicy")}
    suffixes = ("default-deny", "brokers", "tools", "names", "rollout")
    assert found.keys() == {f"{region}-{suffix}" for region in REGIONS for suffix in suffixes}
    for region in REGIONS:
        clients = found[f"{region}-brokers"]["ingress"][1]
        inside = {"cidr": "10.0.0.0/8", "except": ["10.244.0.0/16"]}
        assert clients["from"][0] == {"ipBlock": inside}, "a pod is no client by its address"
        dialled = found[f"{region}-brokers"]["egress"][-1]
        assert [port["port"] for port in dialled["ports"]] == [5671]
        entry = recording.find_one("Service", f"{region}-amqps").inputs["spec"]
        assert entry["externalTrafficPolicy"] == "Local", "or no address matches"


def test_cluster_names_differ_or_regions_would_share_an_upstream_queue(recording):
    for region in REGIONS:
        text = recording.find_one("ConfigMap", f"{region}-config").inputs["data"]["rabbitmq.conf"]
        assert f"cluster_name = warren-test-{region}" in text.splitlines()


def test_break_glass_secret_describes_the_stack_without_passwords() -> None:
    for region in REGIONS:
        kept = record_dev_program(False).find_one("Secret", f"{region}-estate").inputs["stringData"]
        known = decode_outputs_copy(kept["estate.json.gz.base64"])
        assert set(known.regions) == set(REGIONS)
        assert known.links
        assert (known.users, known.operators, known.client) == ({}, {}, None)
        assert PASSWORD not in json.dumps(serialize_outputs(known))
