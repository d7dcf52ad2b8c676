"""`warren init` and `warren import` fit a stack to the clusters of a kubeconfig."""

import json
import sys

import pytest
import yaml
from typer.testing import CliRunner

from tests.support.api_server import ApiServer
from tests.support.deployer_role import is_request_allowed
from warren import testing
from warren.cli.app import app
from warren.components.settings.rules.warnings import list_warnings
from warren.project.project import read_project
from warren.project.settings import validate_settings

NODES, SERVICES = "/api/v1/nodes", "/api/v1/services"
CLASSES = "/apis/storage.k8s.io/v1/storageclasses"


def node(address, provider="kind", taint=None, cpu="8", external=None):
    addresses = [("InternalIP", "fd00::1"), ("InternalIP", address), ("ExternalIP", external)]
    taints = [{"key": taint, "effect": "NoSchedule"}] if taint else []
    return {
        "spec": {"providerID": f"{provider}://x", "taints": taints, "podCIDR": "10.244.1.0/24"},
        "status": {
            "addresses": [{"type": kind, "address": text} for kind, text in addresses if text],
            "allocatable": {"cpu": cpu, "memory": "16000000Ki"},
        },
    }


def kubeconfig(file, servers):
    clusters = [{"name": name, "cluster": {"server": url}} for name, url in servers.items()]
    contexts = [{"name": name, "context": {"cluster": name}} for name in servers]
    file.write_text(json.dumps({"clusters": clusters, "contexts": contexts}))
    return str(file)


@pytest.fixture(scope="module")
def servers():
    both = ApiServer(), ApiServer()
    yield both
    for server in both:
        server.close()


@pytest.fixture(autouse=True)
def east(servers, tmp_path, monkeypatch):
    """The objects of the first of two new kind clusters."""
    default = {"storageclass.kubernetes.io/is-default-class": "true"}
    classes = [{"name": "slow"}, {"name": "standard", "annotations": default}]
    for number, server in enumerate(servers, 2):
        server.objects = {
            NODES: {"items": [node(f"172.18.0.{number}", taint="node.kubernetes.io/not-ready")]},
            CLASSES: {"items": [{"metadata": item} for item in classes]},
            SERVICES: {"items": []},
            "/apis": {"groups": []},
        }
    urls = {"work": servers[0].url, "kind-east": servers[0].url, "kind-west": servers[1].url}
    monkeypatch.setenv("KUBECONFIG", kubeconfig(tmp_path / "config", urls))
    yield servers[0].objects
    assert [server.requests for server in servers] == [[], []], "nothing is changed"


@pytest.fixture
def run(tmp_path):
    def settings_and_output(*arguments):
        form = ["--stack-file"] * (arguments[0] == "init")
        done = CliRunner().invoke(
            app, [*map(str, arguments), *form, "--cwd", str(tmp_path / "new")]
        )
        if done.exit_code:
            return None, str(done.exception)
        return validate_settings(read_project(tmp_path / "new", "dev")), done.output

    return settings_and_output


def test_two_kind_clusters_need_no_argument(run, east):
    east[SERVICES]["items"] = [{"spec": {"ports": [{"nodePort": 30671}]}}]
    settings, _ = run("init")
    assert (settings.dr.candidates, settings.dr.replicates_queues) == (("east", "west"), True)
    assert list_warnings(settings) == []
    region = settings.regions["east"]
    service, advertise = region.broker.service, region.advertise
    assert (advertise.host, advertise.port, advertise.primary_port) == ("172.18.0.2", 30672, 30673)
    assert (service.node_port, service.primary_node_port) == (30672, 30673)
    assert (service.allowed_sources, region.egress) == (["172.18.0.0/24"], ["172.18.0.2/32"])
    assert (region.broker.replicas, region.broker.resources.memory) == (1, "1Gi")
    assert region.storage_class.name == "standard"


@pytest.mark.parametrize("provider", ["kind", "aws"])
def test_a_program_gets_the_settings_and_comments_of_a_stack_file(tmp_path, east, provider):
    east[NODES]["items"] = [node("172.18.0.2", provider)]
    plans = []
    for form in ("--stack-file", "--components"):
        directory = tmp_path / form.strip("-") / "shop"
        options = [form, "--allow", "203.0.113.0/24", "--cwd", str(directory)]
        assert CliRunner().invoke(app, ["init", *options]).exit_code == 0
        text = (directory / "Pulumi.dev.yaml").read_text("utf-8")
        assert "# small brokers for a small cluster" in text
        config = yaml.safe_load(text)["config"]
        stack = testing.run_program(directory / "__main__.py", config=config)
        specs = (one.inputs["spec"] for one in stack.resources if one.type.endswith(":StatefulSet"))
        plans.append(
            [(spec["replicas"], spec["volumeClaimTemplates"][0]["spec"]) for spec in specs]
        )
        sys.modules.pop("clusters", None)
    assert plans[0] == plans[1] != []
    assert "raise brokers.resources" in text


def test_a_node_without_a_broker_forwards_connections(run, east):
    control = node("172.18.0.9", taint="node-role.kubernetes.io/control-plane")
    east[NODES]["items"] = [control, *(node(f"172.18.0.{number}") for number in range(4, 8))]
    region = run("init", "--allow", "203.0.113.0/24")[0].regions["east"]
    service = region.broker.service
    assert (region.advertise.host, region.broker.replicas) == ("172.18.0.4", 3)
    assert service.external_traffic_policy == "Cluster"
    assert service.allowed_sources == ["10.244.1.0/24", "172.18.0.4/32", "203.0.113.0/24"]


@pytest.mark.parametrize(("cpu", "memory"), [("3920m", "4Gi"), ("1930m", "1Gi")])
def test_a_cloud_has_load_balancers_and_needs_the_clients_ranges(run, east, cpu, memory):
    east[NODES]["items"] = [node(f"10.0.0.{n}", "aws", None, cpu, f"192.0.2.{n}") for n in range(4)]
    assert "--allow" in run("init")[1]
    settings, text = run("init", "--allow", "203.0.113.0/24")
    region = settings.regions["east"]
    assert (region.advertise, region.egress, "NAT" in text) == (None, ["192.0.2.0/30"], True)
    assert (region.broker.replicas, region.broker.resources.memory) == (3, memory)


def balanced(**ingress):
    return {SERVICES: {"items": [{"spec": {}, "status": {"loadBalancer": {"ingress": [ingress]}}}]}}


@pytest.mark.parametrize(
    ("objects", "options", "kind"),
    [
        ({"/apis": {"groups": [{"name": "metallb.io"}]}}, (), "LoadBalancer"),
        (balanced(ip="172.18.0.99"), (), "LoadBalancer"),
        (balanced(hostname="localhost"), (), "NodePort"),
        (balanced(ip="172.18.0.99"), ("--service-type", "NodePort"), "NodePort"),
        ({}, ("--service-type", "LoadBalancer"), "LoadBalancer"),
    ],
)
def test_service_type_follows_the_clusters_load_balancer_support(run, east, objects, options, kind):
    east.update(objects)
    assert run("init", *options)[0].regions["east"].broker.service.type == kind


@pytest.mark.parametrize(
    ("objects", "said"),
    [
        ({CLASSES: {"items": []}}, "no storage class"),
        ({NODES: {"items": [node("172.18.0.2", taint="gpu")]}}, "placement.tolerations"),
        ({NODES: {"items": []}}, "has no nodes"),
        ({NODES: None}, "could not be asked"),
    ],
)
def test_init_warns_of_what_a_cluster_lacks(run, east, objects, said):
    east.update(objects)
    settings, text = run("init")
    assert settings is not None
    assert said in text


def test_old_kubernetes_warns_and_the_image_sets_the_version(run, monkeypatch):
    monkeypatch.setattr(
        "warren.clients.kubernetes.Cluster.check_reachable", lambda *_, **__: "v1.27.3+k3s1"
    )
    settings, text = run("init", "--image", "example.com/rabbitmq:4.2.1")
    assert (settings.broker.version, "Kubernetes 1.27 is older" in text) == ("4.2", True)


def test_contexts_of_several_files_are_used_unless_they_are_many(
    run, servers, tmp_path, monkeypatch
):
    files = [
        kubeconfig(tmp_path / name, {name: servers[name == "us-1"].url})
        for name in ("eu-1", "us-1", "x")
    ]
    monkeypatch.setenv("KUBECONFIG", ":".join(files))
    assert "3 contexts: eu-1, us-1, x" in run("init")[1]
    monkeypatch.setenv("KUBECONFIG", ":".join(files[:2]))
    found = {name: region.kubeconfig for name, region in run("init")[0].regions.items()}
    assert found == {"region1": None, "region2": files[1]}


def test_an_import_keeps_its_sizes_and_fits_the_clusters(run, tmp_path):
    values = tmp_path / "values.yaml"
    values.write_text(
        "replicaCount: 3\npersistence: {storageClass: ssd}\nservice: {type: ClusterIP}"
    )
    options = ("--region", "a=kind-east", "--kubeconfig", tmp_path / "config")
    settings, text = run("import", values, *options)
    region = settings.regions["a"]
    assert (region.broker.replicas, region.broker.placement.host) == (3, "preferred")
    assert (region.broker.service.type, region.kubeconfig) == ("NodePort", str(tmp_path / "config"))
    assert "storage class standard, since the cluster has no class ssd" in text


def service(namespace, name, **spec):
    return {"metadata": {"namespace": namespace, "name": name}, "spec": spec}


def test_a_tenant_gets_its_namespace_with_the_limits_of_its_quota(
    run, servers, east, tmp_path, monkeypatch
):
    def handle_as_tenant(method, path, body, handle=servers[0].handle):
        if not is_request_allowed(method, path, "messaging"):
            return 403, {"reason": "Forbidden", "message": path}
        quotas = {"items": [{"spec": {"hard": {"limits.cpu": "20"}}}]}
        return (200, quotas) if path.endswith("/resourcequotas") else handle(method, path, body)

    monkeypatch.setattr(servers[0], "handle", handle_as_tenant)
    east["/api/v1/namespaces/messaging"] = {"metadata": {"name": "messaging"}}
    config = json.loads((tmp_path / "config").read_text())
    config["contexts"][0]["context"]["namespace"] = "messaging"
    (tmp_path / "config").write_text(json.dumps(config))
    settings, text = run("init", "--region", "east=work", "--allow", "203.0.113.0/24")
    region = settings.regions["east"]
    assert (settings.namespace, region.existing_namespace) == ("messaging", True)
    assert (region.broker.resources.cpu_limit, region.broker.pods.cpu_limit) == ("2", "1")
    assert (region.broker.service.type, list_warnings(settings)) == ("LoadBalancer", [])
    assert "write broker.cluster_domain" in text


@pytest.mark.parametrize(("component", "is_existing"), [("platform", True), ("namespace", False)])
def test_a_namespace_counts_as_existing_unless_warren_created_it(run, east, component, is_existing):
    labels = {"app.kubernetes.io/component": component}
    east["/api/v1/namespaces/rabbitmq"] = {"metadata": {"labels": labels}}
    assert run("init")[0].regions["east"].existing_namespace is is_existing


def test_init_reads_the_domain_the_resolver_of_auto_mode_and_the_classes(run, east):
    corefile = ".:53 {\n    kubernetes k8s.corp.example in-addr.arpa ip6.arpa {\n    }\n}"
    east["/api/v1/namespaces/kube-system/configmaps/coredns"] = {"data": {"Corefile": corefile}}
    east["/apis"] = {"groups": [{"name": "eks.amazonaws.com"}]}
    east[SERVICES]["items"] = [
        service("default", "kubernetes", clusterIP="172.20.0.1"),
        service("shop", "web", loadBalancerClass="eks.amazonaws.com/nlb"),
    ]
    settings, text = run("init")
    east, west = (settings.regions[name].broker for name in ("east", "west"))
    assert (east.cluster_domain, east.resolvers) == ("k8s.corp.example", ["172.20.0.10/32"])
    assert (west.cluster_domain, west.resolvers) == ("cluster.local", [])
    assert "eks.amazonaws.com/nlb" in text
