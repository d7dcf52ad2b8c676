"""Finds the queues whose dead letters no declared binding takes."""

from __future__ import annotations

from collections.abc import Iterator
from difflib import SequenceMatcher, get_close_matches
from functools import cache, partial

from warren.components.settings.models.topology.deployed_policies import (
    compute_queue_settings,
    select_safe_policies,
)
from warren.components.settings.models.topology.routing import bindings_from, route_dead_letters
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rules.ignored.finding import Ignored
from warren.components.settings.validation.model import Loc
from warren.components.settings.validation.suggestions import suggest_similar

_EXCHANGE, _KEY = "dead-letter-exchange", "dead-letter-routing-key"


def find_unrouted_dead_letters(vhost: Vhost) -> Iterator[Ignored]:
    """Yields each dead-letter routing key that leads to no declared queue.

    Applications and links may bind more, and an exchange without any declared binding is taken to be theirs.
    A quorum queue keeps its dead letters meanwhile, so its key is refused only if it looks mistyped.
    """
    describe = cache(partial(_describe_missing_route, vhost))
    for name in vhost.queues:
        in_effect = compute_queue_settings(vhost, name)
        if _EXCHANGE in in_effect and _KEY in in_effect:
            text, is_typo = describe(in_effect[_EXCHANGE], in_effect[_KEY])
            is_unsafe = is_typo or vhost.queues[name].type == "classic"
            if text:
                yield Ignored(_locate_key(vhost, name), text, "no route", is_unsafe)


def _describe_missing_route(vhost: Vhost, exchange: str, key: str) -> tuple[str, bool]:
    """Returns what is wrong with a route, or "", and whether a declared key differs by only one letter."""
    bound = [binding.routing_key for binding in bindings_from(vhost, exchange)]
    keys = list(vhost.queues) if exchange == "" else bound
    if not keys or key in keys or route_dead_letters(vhost, exchange, key):
        return "", False
    meant = suggest_similar(key, keys) or ";"
    if exchange == "":
        text = f"dead letters go to the queue '{key}', which is not declared{meant} write a queue's name"
    else:
        text = f"no declared binding of '{exchange}' takes the key '{key}'{meant} write a bound key"
    is_typo = any(_is_one_letter_away(key, other) for other in get_close_matches(key, keys))
    return f"{text}, or declare that route", is_typo


def _is_one_letter_away(key: str, other: str) -> bool:
    shared = sum(block.size for block in SequenceMatcher(None, key, other).get_matching_blocks())
    return shared + 1 >= max(len(key), len(other))


def _locate_key(vhost: Vhost, name: str) -> Loc:
    queue = vhost.queues[name]
    if f"x-{_KEY}" in queue.arguments:
        return "queues", name, "arguments", f"x-{_KEY}"
    if _KEY in queue.policy_keys:
        return "queues", name, "dead_letter_routing_key"
    policy = select_safe_policies(vhost, queue.type, name)[0]
    return "policies", str(policy.origin), "definition", _KEY
