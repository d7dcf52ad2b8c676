"""Rules for links of all kinds that need the regions and the topology."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.links.base import LinkBase, enumerate_links
from warren.components.settings.models.links.users import MAX_COMMON_NAME_LENGTH, link_user_name
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.topology import is_in_region
from warren.components.settings.rabbitmq.patterns import validate_match_time
from warren.components.settings.rabbitmq.policy_selection import EXCHANGE, list_matching_policies
from warren.components.settings.rules.primary_links import has_primary_end
from warren.components.settings.validation.model import Finding, chain_findings, prefix_findings
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.shared.argument_names import name_key


def validate_links(settings: Settings) -> Iterator[Finding]:
    for number, link in enumerate_links(settings.links):
        yield from chain_findings(validate_link(settings, number, link))


def validate_link(settings: Settings, number: int, link: LinkBase) -> Iterator[Finding]:
    """Reports undeclared regions and vhosts, and what the link's kind finds."""
    if has_primary_end(settings, link):
        return  # `validate_primary_links` has said why it stands for no region
    vhosts, regions = settings.topology.vhosts, settings.regions
    ends = (("from", link.from_, regions), ("to", link.to, regions), ("vhost", link.vhost, vhosts))
    errors = [
        (
            link.key_path(number, key),
            describe_undeclared("vhost" if key == "vhost" else "region", name, declared),
        )
        for key, name, declared in ends
        if name not in declared
    ]
    yield from errors
    if errors:
        return
    vhost = link.find_vhost(vhosts)
    for key, names in link.names_by_pattern_key(vhost).items():
        yield from validate_match_time(link.key_path(number, key), getattr(link, key), names)
    for loc, text in prefix_findings((), link.validate_in_vhost(vhost)):
        yield link.key_path(number, *loc), text


def validate_link_names(settings: Settings) -> Iterator[Finding]:
    """Reports links with the same name, and names that do not fit into a certificate."""
    seen: dict[str, int] = {}
    for number, link in enumerate_links(settings.links):
        user = link_user_name(link.pair, settings.tls.link_generations.get(link.to, 1))
        if len(user) > MAX_COMMON_NAME_LENGTH:
            yield (
                link.key_path(number),
                f"its certificate's common name, {user}, has {len(user)} characters, and a "
                f"certificate allows {MAX_COMMON_NAME_LENGTH}; shorten the regions' names",
            )
        if link.name in seen:
            yield (
                link.key_path(number),
                f"{name_key('links', seen[link.name])} already links {link.from_} to {link.to} in vhost "
                f"'{link.vhost}'; {link.duplicate_hint}",
            )
        seen[link.name] = number


def validate_link_generations(settings: Settings) -> Iterator[Finding]:
    """Reports generations of regions that run no links."""
    downstreams = {link.to for link in settings.links}
    for name in sorted(set(settings.tls.link_generations) - downstreams):
        yield (
            ("tls", "link_generations", name),
            f"no link runs to region '{name}' (links run to: {', '.join(sorted(downstreams)) or 'none'})",
        )


def find_unreachable_upstreams(settings: Settings) -> Iterator[Finding]:
    """Reports upstream regions that other clusters can't reach."""
    for name in sorted({link.from_ for link in settings.links}):
        region = settings.regions[name]
        if region.broker.service.type != "LoadBalancer" and region.advertise is None:
            yield (
                ("regions", name, "advertise"),
                f"missing; links connect to this region, and a Service of type "
                f"{region.broker.service.type} has no address outside its cluster. Write the host and "
                "port at which other regions reach it, or type: LoadBalancer",
            )


def find_overriding_policies(settings: Settings) -> Iterator[Finding]:
    """Reports policies that would disable a link, since only one applies to an exchange."""
    for number, link in enumerate_links(settings.links):
        vhost = link.find_vhost(settings.topology.vhosts)
        for name in link.exchanges_with_policy(vhost):
            for key in list_matching_policies(vhost.policies, EXCHANGE, name):
                # A policy of `all` may have keys of queues only, which the exchange does not miss.
                if "alternate-exchange" in vhost.policies[key].definition:
                    yield (
                        ("topology", "vhosts", link.vhost, "policies", key),
                        f"matches exchange '{name}' of {name_key('links', number)}, and only one policy "
                        "applies to an exchange; use the exchange's arguments instead",
                    )


def find_auto_delete_ends(settings: Settings) -> Iterator[Finding]:
    """Reports links of exchanges and queues that RabbitMQ may delete by itself."""
    for number, link in enumerate_links(settings.links):
        vhost = link.find_vhost(settings.topology.vhosts)
        for what, name in sorted(link.list_declared_ends(vhost)):
            declared = getattr(vhost, f"{what}s")
            if name in declared and declared[name].auto_delete:
                yield (
                    ("topology", "vhosts", link.vhost, f"{what}s", name, "auto_delete"),
                    f"{name_key('links', number)} needs this {what}, and RabbitMQ may delete it; write "
                    "false, or exclude it from the link",
                )


def find_ends_missing_in_region(settings: Settings) -> Iterator[Finding]:
    """Reports links whose exchange or queue is not declared in one of their regions."""
    for number, link in enumerate_links(settings.links):
        vhost = link.find_vhost(settings.topology.vhosts)
        for what, region, names in (
            ("exchange", link.from_, link.source_exchanges(vhost)),
            ("exchange", link.to, link.exchanges_with_policy(vhost)),
            ("queue", link.from_, link.readable_queues(vhost)),
            ("queue", link.to, link.destination_queues(vhost)),
        ):
            declared = getattr(vhost, f"{what}s")
            for name in names:
                if name in declared and not is_in_region(declared[name], region):
                    yield (
                        link.key_path(number),
                        f"it needs {what} '{name}' in region '{region}', and topology.vhosts."
                        f"{link.vhost}.{what}s.{name}.regions does not include it; add the region "
                        "there",
                    )
