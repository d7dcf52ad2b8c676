"""Converts shovels and federation upstreams, and the clusters that their URIs name."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, cast
from urllib.parse import SplitResult, parse_qs, unquote, urlsplit

from warren.components.settings.models.topology.parameters import UPSTREAM_KEY, UPSTREAM_PATTERN_KEY
from warren.components.settings.rabbitmq.patterns import find_pattern_error, matches_pattern
from warren.components.settings.validation.model import Loc
from warren.importing.notes import Notes
from warren.importing.users import exclude_link_queues

Item = dict[str, Any]

_UPSTREAM_SET = "federation-upstream-set"
COMPONENTS = ("shovel", UPSTREAM_KEY, _UPSTREAM_SET)
"""The components of the runtime parameters that this module converts."""

_LOCAL_HOSTS = (None, "localhost", "127.0.0.1", "::1")

_ADDRESS = re.compile(
    r"(?:/queues?/|/amq/queue/)?(?P<queue>[^/]+)|/exchanges?/(?P<exchange>[^/]+)(?:/(?P<exchange_key>.*))?"
)
"""Both versions of RabbitMQ's addresses (RabbitMQ, "AMQP 1.0")."""

_SHOVEL_SETTINGS = {
    "prefetch-count": "prefetch",
    "src-prefetch-count": "prefetch",
    "src-consumer-args": "consumer_arguments",
    "publish-properties": "publish_properties",
    "dest-publish-properties": "publish_properties",
    "add-forward-headers": "forward_headers",
    "dest-add-forward-headers": "forward_headers",
    "add-timestamp-header": "timestamp_header",
    "dest-add-timestamp-header": "timestamp_header",
}
_SHOVEL_END_SETTINGS = {"queue": "queue", "exchange": "exchange", "exchange-key": "routing_key"}
_UPSTREAM_SETTINGS = {
    "exchange": "exchange",
    "queue": "queue",
    "prefetch-count": "prefetch",
    "max-hops": "max_hops",
    "trust-user-id": "trust_user_id",
}
"""Names of settings, by RabbitMQ's keys."""

_FIXED_VALUES = {"ack-mode": "on-confirm", "reconnect-delay": 5, "resource-cleanup-mode": "never"}
"""Keys that warren sets, with their values."""


class _LeftOutError(Exception):
    """A parameter can't be converted; the message says why."""


@dataclass
class ExternalClusters:
    """The external clusters that imported shovels and upstreams connect to.

    Attributes:
        settings: the settings under `warren:external`, by cluster name.
        passwords: the password for each cluster, by its name.
    """

    settings: dict[str, Item] = field(default_factory=dict[str, Item])
    passwords: dict[str, str] = field(default_factory=dict[str, str])

    def add(self, name: str, cluster: Item, password: str) -> str:
        """Adds a cluster unless it is there; returns its name, which has a number if `name` is taken."""
        unique_name, number = name, 1
        while self.settings.setdefault(unique_name, cluster) != cluster:
            number += 1
            unique_name = f"{name}-{number}"
        self.passwords[unique_name] = password
        return unique_name


def convert_parameters(
    vhost_parameters: Sequence[Item], loc: Loc, clusters: ExternalClusters, notes: Notes
) -> Item:
    """Converts a vhost's runtime parameters to its settings `shovels` and `upstreams`.

    Args:
        loc: the vhost's path in the settings.
        clusters: collects the external clusters.
    """
    result: Item = {}
    for component, section, convert in (
        ("shovel", "shovels", _convert_shovel),
        (UPSTREAM_KEY, "upstreams", _convert_upstream),
    ):
        for item in (item for item in vhost_parameters if item.get("component") == component):
            name, given = str(item.get("name")), item.get("value")
            value = dict(cast("Item", given)) if isinstance(given, dict) else {}
            parameter_loc = (*loc, section, name)
            try:
                settings = convert(value, parameter_loc, clusters, notes)
            except _LeftOutError as error:
                notes.add_omission(f"{component} '{name}' in vhost '{loc[2]}'", str(error))
                continue
            result.setdefault(section, {})[name] = settings
            if rest := [key for key in value if value[key] != _FIXED_VALUES.get(key)]:
                notes.add_change(
                    parameter_loc,
                    f"with warren's own {', '.join(rest)}: docs/links.md#external-clusters",
                )
            if "external" in settings.get("source", settings):
                policies = ", with the policies that name it," if section == "upstreams" else ""
                notes.add_change(
                    parameter_loc,
                    "fetches messages from the first `warren up` on, beside that of the old cluster; delete "
                    f"that one then, or comment this one out{policies} until its consumers move",
                )
    return result


def _pop_settings(value: Item, keys: Mapping[str, str], prefix: str = "") -> Item:
    """Removes `keys` from `value`, and returns those that were set under their settings' names."""
    popped = [(setting, value.pop(f"{prefix}{key}", None)) for key, setting in keys.items()]
    return {setting: given for setting, given in popped if given}


def _convert_shovel(value: Item, loc: Loc, clusters: ExternalClusters, notes: Notes) -> Item:
    for side in ("src", "dest"):
        if value.pop(f"{side}-protocol", "") == "amqp10":
            _translate_amqp_1_0_end(value, side, loc, notes)
    if value.pop("src-delete-after", value.pop("delete-after", "never")) != "never":
        raise _LeftOutError("it deletes itself when it is done; let it finish in the old cluster")
    if value.get("dest-exchange") == "" and value.get("dest-exchange-key"):
        value["dest-queue"] = value.pop("dest-exchange-key")  # through the default exchange
    empty_key = value.get("dest-exchange") and value.get("dest-exchange-key") == ""
    source, destination = (
        _convert_shovel_end(value, side, loc, clusters, notes) for side in ("src", "dest")
    )
    if "exchange" in source:
        source.setdefault("routing_key", "")  # RabbitMQ's default
    if empty_key:
        destination["routing_key"] = ""
    return {"source": source, "destination": destination, **_pop_settings(value, _SHOVEL_SETTINGS)}


def _convert_shovel_end(
    value: Item, side: str, loc: Loc, clusters: ExternalClusters, notes: Notes
) -> Item:
    endpoint = _convert_uri(
        value.pop(f"{side}-uri", None), value.get(f"{side}-vhost") or "/", loc, clusters, notes
    )
    address_settings = _pop_settings(value, {"address": "address", "vhost": "vhost"}, f"{side}-")
    if "address" in address_settings and "external" in endpoint:
        return {"external": endpoint["external"], **address_settings}
    return endpoint | _pop_settings(value, _SHOVEL_END_SETTINGS, f"{side}-")


def _translate_amqp_1_0_end(value: Item, side: str, loc: Loc, notes: Notes) -> None:
    """Adds an AMQP 1.0 end's vhost to `value`, and for a local end its address as queue or exchange."""
    uri, address = _first_uri(value.get(f"{side}-uri")), value.get(f"{side}-address")
    if not address or not isinstance(address, str):
        raise _LeftOutError(f"RabbitMQ requires {side}-address with AMQP 1.0; add it")
    host = parse_qs(uri.query).get("hostname", [""])[0]
    if host.startswith("vhost:"):
        value[f"{side}-vhost"] = host.removeprefix("vhost:")
    elif host not in ("", uri.hostname):
        notes.add_change(
            loc, "without the URI's parameter hostname: brokers send the host of the URI"
        )
    if uri.hostname not in _LOCAL_HOSTS:
        return
    match = _ADDRESS.fullmatch(re.sub(r"^/topic/", "/exchange/amq.topic/", address))
    if match is None:
        raise _LeftOutError(f"RabbitMQ has no such {side}-address; write /queues/NAME")
    for key, text in match.groupdict().items():
        if text is not None:
            value[f"{side}-{key.replace('_', '-')}"] = unquote(text)
    if match["exchange"]:
        value.setdefault(f"{side}-exchange-key", "")
    notes.add_change(
        loc, "reaches its own cluster directly, instead of by AMQP 1.0 with a password"
    )


def _convert_upstream(value: Item, loc: Loc, clusters: ExternalClusters, notes: Notes) -> Item:
    settings = _convert_uri(value.pop("uri", None), str(loc[2]), loc, clusters, notes)
    if isinstance(value.get("expires"), int):
        settings["expires"] = f"{value.pop('expires')}ms"
    return settings | _pop_settings(value, _UPSTREAM_SETTINGS)


def _first_uri(given: Any) -> SplitResult:
    """Parses a URI, or the first of a list."""
    uris = cast("list[Any]", given) if isinstance(given, list) else [given]
    if not uris or not isinstance(uris[0], str):
        raise _LeftOutError(
            "RabbitMQ requires a URI, and the file has none; add the Secret with it there"
        )
    try:
        return urlsplit(uris[0])
    except ValueError:
        raise _LeftOutError("its URI is not valid") from None


def _convert_uri(
    given: Any, default_vhost: str, loc: Loc, clusters: ExternalClusters, notes: Notes
) -> Item:
    """Returns the settings `external` and `vhost` for a URI or a list of URIs."""
    uri = _first_uri(given)
    vhost = unquote(uri.path[1:]) or default_vhost
    settings: Item = {} if vhost == loc[2] else {"vhost": vhost}
    if uri.hostname in _LOCAL_HOSTS:
        return settings
    if not uri.username or not uri.password:
        raise _LeftOutError(
            "its URI has no user and password; declare it with them: docs/links.md#external-clusters"
        )
    cluster = {
        "uri": f"{uri.scheme}://{uri.netloc.rpartition('@')[2]}",
        "user": unquote(uri.username),
    }
    query = parse_qs(uri.query)
    if (server := query.get("server_name_indication", ["disable"])[0]) != "disable":
        cluster["server_name"] = server
    label = re.sub(r"[^a-z0-9]+", "-", str(uri.hostname))[:30].strip("-")
    name = clusters.add(
        label if label[:1].isalpha() else f"host-{label}", cluster, unquote(uri.password)
    )
    if uri.scheme == "amqps":
        notes.add_change(
            ("external", name), "its certificate is verified; write ca unless its CA is public"
        )
    if "certfile" in query:
        notes.add_change(
            ("external", name), "logs in by password alone, without a client certificate"
        )
    if isinstance(given, list) and given[1:]:
        notes.add_change(
            ("external", name), "the first of several URIs; write a name that leads to all nodes"
        )
    return {"external": name, **settings}


def rewrite_federation_keys(
    policy: Item, vhost_parameters: Sequence[Item], upstreams: Sequence[str], notes: Notes
) -> Item:
    """Rewrites a policy to name only the converted upstreams, since `all` would include those of links.

    Args:
        upstreams: names of the converted upstreams.
    """
    definition = dict(policy.get("definition") or {})
    one, group, pattern = (
        definition.pop(key, None) for key in (UPSTREAM_KEY, _UPSTREAM_SET, UPSTREAM_PATTERN_KEY)
    )
    if (one, group, pattern) == (None, None, None):
        return policy
    members = [
        member.get("upstream")
        for item in vhost_parameters
        if (item.get("component"), item.get("name")) == (_UPSTREAM_SET, group)
        and isinstance(item.get("value"), list)
        for member in item["value"]
        if isinstance(member, dict)
    ]
    selected = [
        name
        for name in upstreams
        if group == "all"
        or name in (one, *members)
        or (
            isinstance(pattern, str)
            and find_pattern_error(pattern) is None
            and matches_pattern(pattern, name)
        )
    ]
    if not selected:
        notes.add_omission(
            f"federation of policy '{policy.get('name')}' in vhost '{policy.get('vhost', '/')}'",
            "RabbitMQ federates nothing without an upstream, and none of its upstreams came over",
        )
        return {**policy, "definition": definition}
    several = {UPSTREAM_PATTERN_KEY: f"^({'|'.join(map(re.escape, selected))})$"}
    definition |= several if len(selected) > 1 else {UPSTREAM_KEY: selected[0]}
    return {
        **policy,
        "pattern": exclude_link_queues(policy["pattern"] or ".*"),
        "definition": definition,
    }
