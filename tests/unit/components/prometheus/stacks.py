"""A stack of two regions that is watched, and what it registers."""

import pulumi

from tests.support.cloud_regions import region, values
from tests.support.monitored_estate import BACK, TOPOLOGY
from tests.support.recorder import record
from warren.components.estate import Estate, EstateArgs, build_context
from warren.components.settings import parse

MAIL = {"kind": "email", "to": "ops@example.com", "sender": "mq@example.com"}
RECEIVERS = [
    {"name": "hook", "kind": "webhook", "url": "https://alerts.example.com/hook"},
    {"name": "secret-hook", "kind": "webhook", "severities": ["none"]},
    {"name": "chat", "kind": "slack", "channel": "#messaging", "severities": ["warning"]},
    {"name": "oncall", "kind": "pagerduty", "severities": ["critical", "none"]},
    {"name": "mail", **MAIL, "smarthost": "smtp.example.com:587", "username": "mq"},
    {"name": "relay", **MAIL, "smarthost": "relay.example.com:25"},
]
SECRETS = {name: f"what is secret of {name}" for name in ("secret-hook", "chat", "oncall", "mail")}


def stack(broker=None, **monitoring):
    """The stack; without `monitoring` nothing watches it."""
    three = {"replicas": 3, **(broker or {})}
    regions = {name: region("existing", context=name, broker=three) for name in ("east", "west")}
    more = {"monitoring": monitoring} if monitoring else {}
    dr = {"primary": "east", "standby": ["west"], "exclude": [{"vhost": "news"}]}
    return parse(values(regions, topology=TOPOLOGY, dr=dr, links=[BACK], **more))


def registered(settings, secrets=None):
    """What it registers, with these secrets of its receivers."""
    given = secrets or {}

    def program() -> None:
        outputs = {key: pulumi.Output.secret(value) for key, value in given.items()}
        Estate("estate", EstateArgs(build_context(settings), settings, receivers=outputs))

    return record(program)
