"""Consequences of changes to rabbitmq.conf and plugins.

Source of the keys: https://www.rabbitmq.com/docs/configure, /docs/ssl, /docs/memory, /docs/disk-alarms.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping

from warren.plan.comparison.consequences.model import Consequence, ResourceChange

ValueRule = Callable[[str, str], str]
"""Takes the old and new value, "" if not set; returns what is dangerous about the change, or ""."""


_OLD_KEY_NAMES = {"max_connections": "connection_max", "max_channels_per_connection": "channel_max"}
"""Keys that were renamed in 4.3.1, by their new name (rabbit.schema)."""


def describe_configuration_change(change: ResourceChange) -> Iterator[Consequence]:
    """Yields the consequences of a change to the ConfigMap with a broker's files."""
    if change.kind not in ("changed", "replaced"):
        return
    old, new = ((side.get("data") or {}) for side in (change.old, change.new))
    before, after = (_parse_keys(str(side.get("rabbitmq.conf", ""))) for side in (old, new))
    for key in sorted({*before, *after}):
        was, now = before.get(key, ""), after.get(key, "")
        for pattern, rule in _RULES.items():
            if was != now and re.fullmatch(pattern, key) and (text := rule(was, now)):
                yield Consequence(
                    f"{key} {was or 'none'} -> {now or 'none'}: {text}", is_dangerous=True
                )
    removed_plugins = _enabled_plugins(old) - _enabled_plugins(new)
    if removed_plugins:
        yield Consequence(
            f"Plugins are removed: {', '.join(sorted(removed_plugins))}. What uses them (links, exchange "
            "types, authentication) stops working when the brokers restart.",
            is_dangerous=True,
        )


def _parse_keys(text: str) -> dict[str, str]:
    pairs = (line.partition("=") for line in text.splitlines() if "=" in line)
    return {_OLD_KEY_NAMES.get(key.strip(), key.strip()): value.strip() for key, _, value in pairs}


def _enabled_plugins(data: Mapping[str, object]) -> set[str]:
    return set(re.findall(r"rabbitmq_\w+", str(data.get("enabled_plugins", ""))))


def _warn_if_set_to(value: str, text: str) -> ValueRule:
    return lambda _was, now: text if now == value else ""


def _warn_if_changed_from(value: str, text: str) -> ValueRule:
    """Returns a rule that warns if `value`, which is also the default, is replaced by another."""
    return lambda was, now: text if was in ("", value) and now not in ("", value) else ""


def _warn_if_lowered(text: str) -> ValueRule:
    return lambda was, now: text if _parse_integer(now) is not None and _is_lower(now, was) else ""


def _is_lower(now: str, was: str) -> bool:
    first, second = _parse_integer(now), _parse_integer(was)
    return first is not None and second is not None and first < second


def _parse_integer(text: str) -> int | None:
    return int(text) if re.fullmatch(r"\d+", text) else None


_RULES: Mapping[str, ValueRule] = {
    r"listeners\.tcp(\..*)?": lambda _was, now: (
        "" if now in ("", "none") else "brokers accept AMQP without TLS."
    ),
    r"(management|stream|mqtt|stomp)\.(tcp|listeners\.tcp)\..*": lambda was, now: (
        "a port without TLS is opened." if now and not was else ""
    ),
    r".*ssl_options\.verify|ssl_options\.verify": _warn_if_set_to(
        "verify_none", "peer certificates are no longer verified."
    ),
    r"(.*\.)?ssl_options\.fail_if_no_peer_cert": _warn_if_set_to(
        "false", "clients without a certificate can connect."
    ),
    r"(.*\.)?ssl_options\.versions\..*": lambda _was, now: (
        "this version of TLS is insecure." if now in ("tlsv1", "tlsv1.1") else ""
    ),
    r"loopback_users(\..*)?": _warn_if_set_to("none", "guest can log in from any host."),
    r"anonymous_login_user": _warn_if_changed_from(
        "none", "anonymous clients are logged in as this user."
    ),
    r"auth_mechanisms\..*": _warn_if_set_to(
        "ANONYMOUS", "clients can connect without credentials."
    ),
    r"cluster_partition_handling": _warn_if_set_to(
        "ignore",
        "after a network partition both sides of a cluster continue separately, and diverge.",
    ),
    r"cluster_name": lambda was, now: (
        "links identify the cluster by its name, and start over." if was and now else ""
    ),
    # With fencing it is 0, and the agent raises it once it has applied the region's role.
    r"connection_max": lambda was, now: (
        "fencing is turned on: applications can connect only while the region is primary."
        if now == "0"
        else "fencing is turned off: applications can connect whatever the region's "
        "role, so two regions may accept messages at once."
        if was == "0"
        else _warn_if_lowered("clients that open more are refused.")(was, now)
    ),
    r"max_message_size": _warn_if_lowered("publishing a larger message closes the channel."),
    r"consumer_timeout": _warn_if_lowered(
        "consumers that take longer to acknowledge are cancelled."
    ),
    r"channel_max": lambda was, now: (
        ""  # 0 is no limit, and AMQP has 65535 channels.
        if now == "0"
        else _warn_if_lowered("clients that open more are refused.")(
            "65535" if was == "0" else was, now
        )
    ),
    r"total_memory_available_override_value": _warn_if_lowered(
        "the memory alarm, which blocks all publishers, triggers earlier."
    ),
    r"disk_free_limit\.absolute": _warn_if_lowered(
        "the disk alarm triggers later: a full disk stops the broker, and may corrupt its data."
    ),
}
