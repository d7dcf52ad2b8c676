"""The same links with a broker outside, as link objects and as a stack file's shovels and upstreams."""

import json
import subprocess
import sys

from tests.support.baseline import extract_commit
from tests.unit.components.guards.updates import Update

FORMS = ("components", "stack file")
VHOST = {
    "exchanges": {"orders": {"type": "topic"}, "jobs": {"type": "direct"}},
    "queues": {"work": {"delivery_limit": -1}},
    "bindings": [
        {"exchange": "orders", "queue": "work", "routing_key": "new"},
        {"exchange": "jobs", "queue": "work", "routing_key": "new"},
    ],
}

_COMPONENTS = """
roles = {roles!r}
dr = mq.Failover(**roles) if "standby" in roles else None
ca = mq.CertificateAuthority("ca")
clusters = [cluster(name, on(name), authority=ca, failover=dr) for name in {regions!r}]
own = dr or clusters[0]
shop = mq.VirtualHost("shop", vhost="/", clusters=clusters, users={users!r}, **{vhost!r})
hosted = mq.ExternalBroker("hosted", uri={uri!r}, user="guest", password="guest", vhost={remote!r})
{links}
mq.Monitoring("east", cluster=clusters[0], kind="operator")
"""
_STACK_FILE = """
roles = {roles!r}
mq.Estate(
    "estate",
    domain="mq.example.com",
    providers={{name: provider(name) for name in {regions!r}}},
    regions={{name: dict(cloud="existing", advertise=dict(host=name + ".test")) for name in {regions!r}}},
    broker=dict(service=dict(allowed_sources=SOURCES)),
    dr=dict(roles, shape="active-passive", replicate="queues") if "standby" in roles else roles,
    external=dict(hosted=dict(uri={uri!r}, user="guest")),
    external_passwords=dict(hosted="guest"),
    topology=dict(vhosts={{"/": {vhost!r}}}, users={users!r}),
    monitoring=dict(kind="operator"),
)
"""
_DEPLOY = """
import json, os, sys, warren
from tests.unit.components.guards.updates import deploy
from warren.values import reveal_secrets

assert os.path.samefile(warren.__path__[0], "warren")
print(json.dumps(reveal_secrets(deploy(sys.stdin.read()).outputs)))
"""


def send(**arguments):
    return "send", arguments


def fetch(**arguments):
    accepted = {"on_restart": "skip"} if "source_exchange" in arguments else {}
    return "fetch", accepted | arguments


def federate(exchanges="^orders$", **arguments):
    return "federate", {"exchanges": exchanges, **arguments}


def write_program(form, links, **more):
    """`links` has results of `send`, `fetch` and `federate`, by name. `vhost` adds to `VHOST`."""
    values = {
        "uri": "amqps://mq.hosted.example",
        "remote": "/",
        "users": {},
        "roles": {"primary": "east"},
        **more,
        "vhost": VHOST | more.get("vhost", {}),
    }
    values["regions"] = ["east", "west"] if "standby" in values["roles"] else ["east"]
    if form == "components":
        lines = [_write_link(name, *link) for name, link in links.items()]
        return _COMPONENTS.format(links="\n".join(lines), **values)
    for name, (kind, arguments) in links.items():
        _add_parameter(values["vhost"], name, kind, dict(arguments), values["remote"])
    return _STACK_FILE.format(**values)


def _write_link(name, kind, arguments):
    ends = "source=own, target=hosted" if kind == "send" else "source=hosted, target=own"
    if kind == "federate":
        return f"mq.FederationLink({name!r}, {ends}, vhost=shop, **{arguments!r})"
    mode = "copy" if "source_exchange" in arguments else "move"
    return f"mq.ShovelLink({name!r}, {ends}, vhost=shop, mode={mode!r}, **{arguments!r})"


def _add_parameter(vhost, name, kind, arguments, remote):
    far_end = {"external": "hosted", "vhost": remote}
    if kind == "federate":
        vhost.setdefault("policies", {})[name] = {
            "pattern": arguments.pop("exchanges"),
            "apply_to": "exchanges",
            "definition": {"federation-upstream": name},
        }
        vhost.setdefault("upstreams", {})[name] = far_end | arguments
        return
    shovel = {"destination" if kind == "send" else "source": far_end}
    for key, value in arguments.items():
        end, _, inner = key.partition("_")
        if end in ("source", "destination"):
            shovel.setdefault(end, {})[inner] = value
        else:
            shovel[key] = value
    vhost.setdefault("shovels", {})[name] = shovel


def deploy_by_release(commit, program):
    """Returns the state that an earlier release leaves."""
    printed = subprocess.check_output(
        [sys.executable, "-c", _DEPLOY], input=program, cwd=extract_commit(commit), text=True
    )
    return Update(outputs=json.loads(printed))


def read_rule_groups(update):
    rules = (
        outputs for urn, outputs in sorted(update.outputs.items()) if ":PrometheusRule::" in urn
    )
    return next(rules)["spec"]["groups"]
