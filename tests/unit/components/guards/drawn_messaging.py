"""Draws a vhost with users and links, and writes it as a stack file and as components."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Any

from tests.brokers.changes.topologies import EXCHANGE_TYPES, draw_objects, draw_vhost_values
from tests.brokers.oracle.dice import Dice
from warren.components.settings import SettingsError, parse
from warren.components.settings.rabbitmq.exchange_types import EXCHANGE_PLUGINS
from warren.components.settings.rules.unsafe import find_unsafe

VHOST = "shop"
_HOSTS = {"east": "192.0.2.1", "west": "192.0.2.2", "asia": "192.0.2.3"}
_STACK_FILE = "from warren.components.program import build\nbuild()"
_CLASSES = {"federation": "FederationLink", "shovel": "ShovelLink"}


@dataclass(frozen=True)
class Messaging:
    """East and asia, and with `dr` the standby west.

    Attributes:
        dr: the keys of `dr` besides the roles; None without a standby.
        brokers: the settings of each region's brokers that differ from the default.
    """

    dr: dict[str, Any] | None
    brokers: dict[str, dict[str, Any]]
    vhost: dict[str, Any] = field(default_factory=dict)
    users: dict[str, Any] = field(default_factory=dict)
    links: tuple[dict[str, Any], ...] = ()

    def describe_stack(self) -> dict[str, Any]:
        standby = {"standby": ["west"], "shape": "active-passive", "replicate": "queues"}
        return {
            "domain": "mq.example.com",
            "broker": {"service": {"allowed_sources": ["10.0.0.0/8"]}},
            "regions": {
                name: {"cloud": "existing", "context": name, "advertise": {"host": _HOSTS[name]}}
                | {"broker": broker}
                for name, broker in self.brokers.items()
            },
            "dr": {"primary": "east"} | ({} if self.dr is None else standby | self.dr),
            "topology": {"vhosts": {VHOST: self.vhost}, "users": self.users},
            "links": [link | {"vhost": VHOST} for link in self.links],
        }

    def write_stack_file(self) -> tuple[str, dict[str, Any]]:
        """Returns the program and its config."""
        return _STACK_FILE, {f"warren:{key}": one for key, one in self.describe_stack().items()}

    def write_components(self) -> tuple[str, dict[str, Any]]:
        """Returns the program and its config."""
        roles = f"mq.Failover(primary='east', standby=['west'], **{self.dr})"
        lines = [f"dr = {None if self.dr is None else roles}", "ca = mq.CertificateAuthority('ca')"]
        for name, broker in self.brokers.items():
            role = None if name == "asia" else "dr"
            lines.append(
                f"{name} = cluster({name!r}, on({name!r}), failover={role}, authority=ca, **{broker})"
            )
        lines += [
            "primary = dr or east",
            f"shop = mq.VirtualHost({VHOST!r}, clusters=[{', '.join(self.brokers)}], "
            f"users={self.users}, **{self.vhost})",
            *(_write_link(number, link) for number, link in enumerate(self.links)),
        ]
        return "\n".join(lines), {}

    def is_accepted(self) -> bool:
        """Returns whether the rules let the stack file pass, which is quicker to ask than its program."""
        try:
            return not any(find_unsafe(parse(self.describe_stack())))
        except SettingsError:
            return False


def _write_link(number: int, link: dict[str, Any]) -> str:
    arguments = dict(link)
    kind, source, target = (arguments.pop(key) for key in ("kind", "from", "to"))
    name = arguments.pop("name", f"link{number}")
    for end in ("source", "destination"):
        arguments |= {f"{end}_{key}": value for key, value in arguments.pop(end, {}).items()}
    return f"mq.{_CLASSES[kind]}({name!r}, source={source}, target={target}, vhost=shop, **{arguments})"


def draw_messaging(seed: int) -> tuple[Messaging, list[Messaging]]:
    """Returns what a stack file accepts, and the last vhost, link and user that it has refused on the way."""
    dice = Dice(seed)
    dr = _draw_selections(dice) if seed % 3 else None
    names = ("east", "asia") if dr is None else tuple(_HOSTS)
    drawn = Messaging(dr, {name: _draw_broker(dice) for name in names})
    refused: dict[object, Messaging] = {}
    for step in (_replace_vhost, *[_add_link] * 4, *[_add_user] * 3):
        for _ in range(200):
            if (changed := step(dice, drawn)).is_accepted():
                drawn = changed
                break
            refused[step] = changed
    return drawn, list(refused.values())


def _draw_selections(dice: Dice) -> dict[str, Any]:
    def select(pattern: str) -> list[dict[str, str]]:
        return [{"queues": pattern} | dice.pick_items({"vhost": VHOST}, 0.7)]

    selections = {
        "exclude": select("^q0$"),
        "ordered": select("^q1$"),
        "synchronous": {"queues": select("^q[23]$"), "without_standby": "refuse"},
    }
    return dice.pick_items(selections, 0.4)


def _draw_broker(dice: Dice) -> dict[str, Any]:
    others = dice.pick_items({"storage": "40Gi"}, 0.3)
    others |= dice.pick_items({"configuration": {"max_message_size": 2**20}}, 0.1)
    plugins = sorted(
        {EXCHANGE_PLUGINS[kind] for kind in EXCHANGE_TYPES if kind in EXCHANGE_PLUGINS}
    )
    return {"plugins": plugins} | others


def _replace_vhost(dice: Dice, drawn: Messaging) -> Messaging:
    vhost = draw_vhost_values(dice, draw_objects(dice))
    for policy in vhost["operator_policies"].values():
        policy["pattern"] = "^q"  # One that matches the queues of links would let no link pass.
    vhost["exchanges"] |= {name: {"type": "topic"} for name in ("orders", "news")}
    vhost["queues"] |= {"work": {}, "inbox": dice.pick_items({"delivery_limit": 5})}
    vhost["queues"] |= dice.pick_items(
        {"orders": {}, "odd": {"arguments": {"x-odd": 1}}, "local": {"regions": ["east"]}}, 0.3
    )
    vhost["bindings"] += [{"exchange": "orders", "queue": "work"}]
    others = {
        "default_queue_type": dice.pick_one("quorum", "classic"),
        "convert_classic_queues": dice.is_hit(),
        "limits": {"max_queues": dice.pick_one(9, 100)},
    }
    return replace(drawn, vhost=vhost | dice.pick_items(others, 0.25))


def _add_user(dice: Dice, drawn: Messaging) -> Messaging:
    role = dice.pick_one("producer", "consumer", "service", "framework", "application")
    user: dict[str, Any] = {"role": role}
    if role == "application":
        patterns = ("^$", "^work$", "^(orders|app[.].*)$", ".*")
        rights = {key: dice.choice(patterns) for key in ("configure", "write", "read")}
        user["permissions"] = {VHOST: rights}
        topic = {"read": dice.pick_one("^{username}[.]", r"^\{username\}")}
        user |= dice.pick_items({"topics": {VHOST: {"orders": topic}}, "tags": ["management"]}, 0.3)
    else:
        user |= dice.pick_items({"vhosts": [VHOST]})
    return replace(drawn, users=drawn.users | {f"user{len(drawn.users)}": user})


def _add_link(dice: Dice, drawn: Messaging) -> Messaging:
    near = dice.pick_one("primary", "primary", *(name for name in drawn.brokers if name != "asia"))
    link: dict[str, Any] = dict(zip(("from", "to"), dice.sample([near, "asia"], 2), strict=True))
    link |= dice.pick_items({"prefetch": 50, "message_ttl": "2h", "max_backlog": "100M"}, 0.2)
    if dice.is_hit(0.35):
        link |= {
            "kind": "federation",
            "exchanges": dice.pick_one("^orders$", "^(news|x1)$", "^x0$"),
        }
    else:
        queue, exchange = (dice.choice(list(drawn.vhost[key])) for key in ("queues", "exchanges"))
        mode, source = dice.pick_one(("move", {"queue": queue}), ("copy", {"exchange": exchange}))
        destination = dice.pick_one({"queue": "inbox"}, {"queue": "work"}, {"exchange": "news"})
        link |= {"kind": "shovel", "name": f"shovel{len(drawn.links)}", "mode": mode}
        link |= {"source": source, "destination": destination} | dice.pick_items({"shared": True})
    return replace(drawn, links=(*drawn.links, link))
