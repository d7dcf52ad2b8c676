"""Whether the brokers' load balancer is internal, and whether the program reserves public addresses for it.

A load balancer's own address is lost with its Service. A reserved one stays when the Service is replaced, so
links, certificates, records and clients keep working.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterator, Mapping

from warren.components.settings.models.broker.service import Service
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.region import RegionBase
from warren.components.shared.pending import Pending

_PUBLIC = ("", "false", "external", "internet-facing")
"""The values by which the clouds' annotations ask for a public load balancer."""

_NAMING_WORDS = ("name", "subnet", "subnets", "group", "groups", "access")
"""The last words of real keys that may have `internal` in their name or value, and decide no scheme."""


def needs_reserved_address(service: Service) -> bool:
    """Returns whether the Service is a load balancer with public addresses that the stack does not set
    itself."""
    return is_public_load_balancer(service) and not any(
        key in service.annotations
        for item in _list_facts()
        for key in (*item.addresses, *item.address_sources, *item.placement)
    )


def is_public_load_balancer(service: Service) -> bool:
    """Returns whether the Service is a load balancer with public addresses."""
    return service.type == "LoadBalancer" and not is_internal_load_balancer(service.annotations)


def is_internal_load_balancer(annotations: Mapping[str, str]) -> bool:
    """Returns whether annotations ask any cloud for an internal load balancer, in any case of letters."""
    return any(
        annotations[key].lower() in map(str.lower, values)
        if values
        else annotations[key] not in ("", "false")
        for item in _list_facts()
        for key, values in item.internal.items()
        if key in annotations
    )


def choose_internal_annotations(
    annotations: Mapping[str, str], cloud: str, load_balancer_class: str | None
) -> dict[str, str]:
    """Returns the annotations that a cloud needs, over the given ones, to make a load balancer as internal
    as those ask for. The cloud of an existing cluster is not known, so there only spelling is corrected."""
    own = registry.cloud_facts(cloud).load_balancer
    if not own.internal:
        return _respell(annotations, _list_facts())
    chosen = _respell(annotations, [own])
    read = {**annotations, **chosen}
    has_other_controller = load_balancer_class is not None or own.is_private(read) is not None
    keys = [
        key for key in own.internal if has_other_controller or key not in own.of_other_controllers
    ]
    is_read = is_internal_load_balancer({key: read[key] for key in keys if key in read})
    if is_internal_load_balancer(read) and not is_read and not _list_public_keys(read, own):
        chosen[keys[0]] = next(iter(own.internal[keys[0]]), "true")
    return chosen


def choose_region_annotations(region: RegionBase) -> Mapping[str, str]:
    """Returns what warren writes over the annotations of a region's Service."""
    service = region.broker.service
    if service.type != "LoadBalancer":
        return {}
    return choose_internal_annotations(
        service.annotations, region.cloud, service.load_balancer_class
    )


def has_private_load_balancer(region: RegionBase) -> bool:
    """Returns whether a region's Service is an internal load balancer, with warren's annotations."""
    service = region.broker.service
    annotations = {**service.annotations, **choose_region_annotations(region)}
    return service.type == "LoadBalancer" and has_private_address(annotations)


def find_unclear_annotations(
    annotations: Mapping[str, str], cloud: str, load_balancer_class: str | None
) -> Iterator[tuple[str, str]]:
    """Yields each annotation that may mean `internal` and leaves a load balancer public, with the remedy."""
    lines = {
        key: f'{key}: "{next(iter(values), "true")}"'
        for item in _list_facts()
        for key, values in item.internal.items()
    }
    own = registry.cloud_facts(cloud).load_balancer
    chosen = choose_internal_annotations(annotations, cloud, load_balancer_class)
    is_public = not has_private_address({**annotations, **chosen}) and not any(
        isinstance(annotations.get(key), Pending) for key in lines
    )
    for key, value in annotations.items():
        if isinstance(value, Pending):
            continue
        if key not in lines:
            similar = _find_similar_key(key, value, list(lines))
            # Other providers, such as Oracle, have real keys that differ only in their own word.
            if similar and any(_has_provider_word(key, item) for item in _list_facts()):
                meant = similar
            elif is_public and (
                similar or (_has_provider_word(key, own) and _says_internal(key, value))
            ):
                meant = next(iter(own.internal), None)
            else:
                meant = None
            if meant:
                yield (
                    key,
                    f"the cloud does not read it, and the load balancer is public; write {lines[meant]}",
                )
        elif value.lower() not in _PUBLIC and not is_internal_load_balancer({key: value}):
            yield (
                key,
                f"'{value}' leaves the load balancer public; write {lines[key]}, or remove it",
            )
    for key in dict.fromkeys(_list_overruling_keys(annotations, own, load_balancer_class)):
        yield (
            key,
            "asks for a public load balancer, and another annotation for an internal one; remove one of "
            "them",
        )


def _list_overruling_keys(
    annotations: Mapping[str, str], own: registry.LoadBalancerFacts, load_balancer_class: str | None
) -> Iterator[str]:
    """Yields the annotations that keep a load balancer public, although another asks for an internal one."""

    def is_read(facts: registry.LoadBalancerFacts) -> bool:
        keys = (facts.internal.keys() & annotations.keys()).difference(facts.of_other_controllers)
        return is_internal_load_balancer({key: annotations[key] for key in keys})

    if is_internal_load_balancer(annotations) and not is_read(own):
        yield from _list_public_keys(annotations, own)
    for facts in [own] if own.internal else _list_facts():
        has_other_controller = (
            load_balancer_class is not None or facts.is_private(annotations) is not None
        )
        # Such a controller reads its own annotation first.
        if has_other_controller and is_read(facts):
            public = _list_public_keys(annotations, facts)
            yield from (key for key in public if key in facts.of_other_controllers)


def _has_provider_word(key: str, facts: registry.LoadBalancerFacts) -> bool:
    return any(word in facts.provider_words for word in re.split(r"[./-]", key.lower()))


def _says_internal(key: str, value: str) -> bool:
    if key.rpartition("-")[2].lower() in _NAMING_WORDS or value.lower() in _PUBLIC:
        return False
    return "internal" in key.lower() or value.lower() == "internal"


def _list_public_keys(
    annotations: Mapping[str, str], facts: registry.LoadBalancerFacts
) -> list[str]:
    return [key for key in facts.internal if annotations.get(key, "").lower() in _PUBLIC[1:]]


def _find_similar_key(key: str, value: str, known: list[str]) -> str | None:
    """Keys of one cloud share a long prefix, so the last word or the value has to say `internal` too."""
    word = key.rpartition("-")[2].lower()
    is_value = value.lower() == "internal" and word not in _NAMING_WORDS
    is_flag = value.lower() == "true" and difflib.get_close_matches(word, ["internal"], cutoff=0.75)
    similar = difflib.get_close_matches(key, known, n=1, cutoff=0.9) if is_value or is_flag else []
    return next(iter(similar), None)


def _respell(
    annotations: Mapping[str, str], facts: list[registry.LoadBalancerFacts]
) -> dict[str, str]:
    """Returns the right value of each annotation that has it in another case of letters."""
    return {
        key: values[0]
        for item in facts
        for key, values in item.internal.items()
        if (given := annotations.get(key, "")) not in values
        and given.lower() in map(str.lower, values)
    }


def has_private_address(annotations: Mapping[str, str]) -> bool:
    """Returns whether a load balancer is internal, also by the default of the controller that serves it."""
    answers = (item.is_private(annotations) for item in _list_facts())
    answer = next((answer for answer in answers if answer is not None), None)
    misspelt = _respell(annotations, _list_facts())
    read = {key: value for key, value in annotations.items() if key not in misspelt}
    return is_internal_load_balancer(read) if answer is None else answer


def list_replacing_changes(old: Mapping[str, str], new: Mapping[str, str]) -> list[str]:
    """Returns the changed annotations that take another load balancer, or another address."""
    return [
        key
        for item in _list_facts()
        for key in (*item.addresses, *item.address_sources, *item.placement, *item.replacing)
        if old.get(key) != new.get(key)
    ]


def list_scheme_annotations() -> list[str]:
    """Returns the annotations that decide whether a load balancer is internal or public."""
    return [key for item in _list_facts() for key in item.internal]


def list_internal_address_annotations() -> list[str]:
    """Returns the annotations that choose the address of an internal load balancer."""
    return [key for item in _list_facts() for key in item.internal_addresses]


def has_same_scheme(old: Mapping[str, str], new: Mapping[str, str]) -> bool:
    """Returns whether a load balancer stays internal, or stays public. With an Output, that is not known."""
    return (
        not any(isinstance(new.get(key), Pending) for key in list_scheme_annotations())
        and has_private_address(old) == has_private_address(new)
        and all(item.read_scheme(old) == item.read_scheme(new) for item in _list_facts())
    )


def has_same_addresses(old: Mapping[str, str], new: Mapping[str, str]) -> bool:
    """Returns whether both sets of annotations give a load balancer the same fixed addresses."""
    return any(key in old for item in _list_facts() for key in item.addresses) and all(
        old.get(key) == new.get(key)
        for item in _list_facts()
        for key in (*item.addresses, *item.address_sources)
    )


def _list_facts() -> list[registry.LoadBalancerFacts]:
    """An existing cluster may be on any cloud, so the annotations of all clouds count."""
    return [item.load_balancer for item in registry.list_clouds()]
