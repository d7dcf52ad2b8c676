"""The partner of three_clouds.py: a plain RabbitMQ in the lab, with a name and a CA that pass as public."""

import json

from tests.lab.waiting import poll_until
from tests.pulumi.lab_defaults import BROKER
from tests.pulumi.own_stacks import open_channel
from warren.lab.pki import CertificateAuthority

PARTNER = "partner"
PASSWORD = "of-the-partner"

_HOST = "mq.example.net"
_CONFIGURATION = f"""\
listeners.ssl.default = 5671
ssl_options.certfile = /partner/tls.crt
ssl_options.keyfile = /partner/tls.key
default_vhost = shop
default_user = shop
default_pass = {PASSWORD}
"""


def start_partner(site, home, clients):
    """Starts the partner in the region `home`, for the regions `clients`. Returns its user's credentials."""
    authority = CertificateAuthority(site.directory / PARTNER, "public")
    public_ca = authority.certificate_file.read_text()
    address = _start_broker(site, home, authority)
    for region in clients:
        _publish_name(site, region, address)
        _install_public_ca(site, region, public_ca)
    client = {
        "regions": {PARTNER: {"host": address, "port": 5671, "server_name": _HOST}},
        "ca": public_ca,
        "user": "shop",
        "password": PASSWORD,
        "virtual_host": "shop",
    }
    credentials = {"client.json": json.dumps(client)}

    def declare_inbox():
        with open_channel(credentials, PARTNER) as channel:
            # A shovel without a destination publishes to each message's original exchange.
            channel.exchange_declare("orders", "fanout", durable=True)
            channel.queue_declare("inbox", durable=True)
            return channel.queue_bind("inbox", "orders")

    poll_until(declare_inbox)
    return credentials


def _apply(site, region, kind, version="v1", **content):
    metadata = {"name": PARTNER, "labels": {"app": PARTNER}}
    file = site.directory / PARTNER / "object.json"
    file.write_text(
        json.dumps({"apiVersion": version, "kind": kind, "metadata": metadata, **content})
    )
    site.kubectl(region, "apply", "--filename", file, namespace="default")


def _start_broker(site, region, authority):
    """Returns the address of the broker's load balancer."""
    files = {file.name: file.read_text() for file in authority.issue("tls", _HOST, names=[_HOST])}
    _apply(site, region, "Secret", stringData={**files, "rabbitmq.conf": _CONFIGURATION})
    variables = {
        "HOME": "/var/lib/rabbitmq",
        "RABBITMQ_NODENAME": "partner@localhost",
        "RABBITMQ_CONFIG_FILE": "/partner/rabbitmq.conf",
        "RABBITMQ_LOGS": "-",
    }
    container = {
        "name": "rabbitmq",
        "image": BROKER["image"],
        "imagePullPolicy": "Never",
        "command": ["bash", "-c", "ulimit -n 4096; exec rabbitmq-server"],
        "env": [{"name": name, "value": value} for name, value in variables.items()],
        "volumeMounts": [{"name": PARTNER, "mountPath": "/partner"}],
    }
    volume = {"name": PARTNER, "secret": {"secretName": PARTNER}}
    _apply(site, region, "Pod", spec={"containers": [container], "volumes": [volume]})
    service = {"type": "LoadBalancer", "selector": {"app": PARTNER}, "ports": [{"port": 5671}]}
    _apply(site, region, "Service", spec=service)
    address = ("get", "service", PARTNER, "--output", "jsonpath={..ingress[0].ip}")
    return poll_until(lambda: site.kubectl(region, *address, namespace="default"))


def _publish_name(site, region, address):
    def kubectl(*arguments):
        return site.kubectl(region, *arguments, namespace="kube-system")

    corefile = kubectl("get", "configmap", "coredns", "--output", "jsonpath={.data.Corefile}")
    corefile += f"{_HOST}:53 {{\n  hosts {{\n    {address} {_HOST}\n  }}\n}}\n"
    patch = json.dumps({"data": {"Corefile": corefile}})
    kubectl("patch", "configmap", "coredns", "--patch", patch)
    kubectl("rollout", "restart", "deployment/coredns")
    kubectl("rollout", "status", "deployment/coredns")


def _install_public_ca(site, region, certificate):
    """Mounts a CA in new brokers where the official image has the public CAs."""
    source = {"fieldPath": "metadata.annotations['public-ca']"}
    items = [{"path": "ca-certificates.crt", "fieldRef": source}]
    additions = {
        "/metadata/annotations/public-ca": certificate,
        "/spec/volumes/-": {"name": "public-ca", "downwardAPI": {"items": items}},
        "/spec/containers/0/volumeMounts/-": {"name": "public-ca", "mountPath": "/etc/ssl/certs"},
    }
    patches = ", ".join(
        f'JSONPatch{{op: "add", path: "{path}", value: {_render_cel(value)}}}'
        for path, value in additions.items()
    )
    pods = {
        "apiGroups": [""],
        "apiVersions": ["v1"],
        "resources": ["pods"],
        "resourceNames": ["rabbitmq-0"],
        "operations": ["CREATE"],
    }
    policy = {
        "matchConstraints": {"resourceRules": [pods]},
        "reinvocationPolicy": "Never",
        "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": f"[{patches}]"}}],
    }
    version = "admissionregistration.k8s.io/v1beta1"
    _apply(site, region, "MutatingAdmissionPolicy", version, spec=policy)
    _apply(site, region, "MutatingAdmissionPolicyBinding", version, spec={"policyName": PARTNER})


def _render_cel(value):
    """Returns a value in CEL, whose maps need `dyn` for values of several types."""
    if isinstance(value, dict):
        fields = ", ".join(f'"{key}": dyn({_render_cel(item)})' for key, item in value.items())
        return f"{{{fields}}}"
    if isinstance(value, list):
        return f"[{', '.join(map(_render_cel, value))}]"
    return json.dumps(value)
