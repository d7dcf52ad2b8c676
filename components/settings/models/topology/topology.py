"""Settings of all vhosts and users, and the part of them that one region has."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

from pydantic import Field

from warren.components.settings.models.topology.limits import Limits, VhostLimits
from warren.components.settings.models.topology.parameters import VhostShovel, VhostUpstream
from warren.components.settings.models.topology.permissions import LINK_OBJECT_EXAMPLES
from warren.components.settings.models.topology.users import (
    User,
    VhostName,
    find_hash_key_collisions,
    validate_operator_name,
    validate_password_generations,
    validate_user_names,
)
from warren.components.settings.models.topology.vhost import (
    SECTIONS,
    Vhost,
    VhostObject,
    exchange_type,
)
from warren.components.settings.rabbitmq.patterns import validate_match_time
from warren.components.settings.validation.model import (
    Finding,
    Model,
    chain_findings,
    prefix_findings,
)
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.settings.values import ObjectName


class Topology(Model):
    """Vhosts and users. They are the same in every region, except objects with the key `regions`.

    Names of vhosts, exchanges, queues, policies and users are as in RabbitMQ: up to 255 bytes, with any
    characters except control characters. Those that begin with `amq.`, `warren.` or `federation: ` are
    reserved.
    """

    vhosts: dict[VhostName, Vhost] = Field(default_factory=dict, description="By name.")
    users: dict[ObjectName, User] = Field(
        default_factory=lambda: {
            "producer": User(role="producer"),
            "consumer": User(role="consumer"),
        },
        description="By name. The users admin and monitoring always exist.",
        json_schema_extra={
            "default": {"producer": {"role": "producer"}, "consumer": {"role": "consumer"}}
        },
    )
    # Generations only count upwards; the maximum catches a mistyped one.
    password_generations: dict[ObjectName, Annotated[int, Field(ge=1, le=9999)]] = Field(
        default_factory=dict,
        description="Generation of users' passwords, by user, including admin and monitoring; 1 by "
        "default. Raise it by one if a password may have leaked: the next `up` creates a new "
        "one, and closes the user's connections. See docs/security.md#leaked-secrets.",
    )
    limits: Limits = Field(
        default_factory=Limits, description="Default limits of users and vhosts."
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports unusable names of users, and users that refer to undeclared objects."""
        yield from chain_findings(
            validate_user_names(self.users),
            find_hash_key_collisions(self.users),
            *(
                prefix_findings(("users", name), self._validate_user_references(user))
                for name, user in self.users.items()
            ),
            *(
                prefix_findings(("users", name), validate_operator_name(name, user))
                for name, user in self.users.items()
            ),
            validate_password_generations(self.password_generations, self.users),
        )

    def vhosts_by_application_user(self) -> dict[str, list[str]]:
        """Returns the vhosts that each application's user has permissions in, by user."""
        return {
            name: self._list_user_vhosts(user)
            for name, user in self.users.items()
            if not user.is_operator
        }

    def _list_user_vhosts(self, user: User) -> list[str]:
        if user.role == "application":
            return [vhost for vhost in self.vhosts if vhost in user.permissions]
        return list(self.vhosts if user.vhosts is None else user.vhosts)

    def _validate_user_references(self, user: User) -> Iterator[Finding]:
        named = [
            *((("vhosts", number), name) for number, name in enumerate(user.vhosts or [])),
            *(
                ((key, name), name)
                for key in ("permissions", "topics")
                for name in getattr(user, key)
            ),
        ]
        for loc, name in named:
            if name not in self.vhosts:
                yield loc, describe_undeclared("vhost", name, self.vhosts)
        for name, permission in user.permissions.items():
            queues = self.vhosts[name].queues if name in self.vhosts else ()
            for key in ("configure", "write", "read"):
                loc = ("permissions", name, key)
                yield from validate_match_time(
                    loc, getattr(permission, key), (*LINK_OBJECT_EXAMPLES, *queues)
                )
        # RabbitMQ checks topic permissions for topic exchanges only.
        for name, topics in user.topics.items():
            vhost = self.vhosts.get(name, Vhost())
            for exchange in topics if name in self.vhosts else ():
                loc, kind = ("topics", name, exchange), exchange_type(vhost, exchange)
                if kind is None:
                    yield loc, describe_undeclared("exchange", exchange, vhost.exchanges)
                elif kind != "topic":
                    yield (
                        loc,
                        f"a {kind} exchange has no topic permissions; remove it, or write type: topic "
                        "for the exchange",
                    )


def vhost_limits(topology: Topology, name: str) -> VhostLimits:
    """Returns the limits of a vhost: its own, or the defaults."""
    return topology.vhosts[name].limits or topology.limits.vhosts


def is_in_region(item: VhostObject, region: str) -> bool:
    return item.regions is None or region in item.regions


def topology_in_region(topology: Topology, region: str) -> Topology:
    return topology.model_copy(
        update={
            "vhosts": {
                name: vhost_in_region(vhost, region) for name, vhost in topology.vhosts.items()
            }
        }
    )


def vhost_in_region(vhost: Vhost, region: str) -> Vhost:
    """Returns the vhost with only the objects that a region has."""
    sections = {
        section: {
            name: item
            for name, item in getattr(vhost, section).items()
            if is_in_region(item, region)
        }
        for section in SECTIONS
    }
    bindings = [binding for binding in vhost.bindings if is_in_region(binding, region)]
    return vhost.model_copy(update={**sections, "bindings": bindings})


def list_parameters_in_region(
    topology: Topology, region: str, primary: str
) -> Iterator[tuple[str, str, VhostShovel | VhostUpstream]]:
    """Yields the shovels and upstreams of one region, with their vhost and name."""
    for name, vhost in topology.vhosts.items():
        for key, item in (*vhost.shovels.items(), *vhost.upstreams.items()):
            if (
                region == primary
                if item.has_external_source and item.regions is None
                else is_in_region(item, region)
            ):
                yield name, key, item


def list_local_backlogs(
    topology: Topology, region: str
) -> Iterator[tuple[str, str, VhostShovel | VhostUpstream]]:
    """Yields the upstreams within a region's cluster, and the shovels that copy an exchange within it."""
    for vhost, name, item in list_parameters_in_region(topology, region, primary=""):
        if isinstance(item, VhostUpstream):
            if not item.has_external_source:
                yield vhost, name, item
        elif item.has_outbound_queue and not item.is_outside_link:
            yield vhost, name, item


def needs_template(item: VhostShovel | VhostUpstream, *, can_be_primary: bool) -> bool:
    """Returns whether a region runs a shovel or upstream only while it is open.

    An upstream within the cluster always runs: it gets nothing in a closed region, and would miss the first
    messages after a promotion.
    """
    is_local_upstream = isinstance(item, VhostUpstream) and not item.has_external_source
    return can_be_primary and item.follows_primary and not is_local_upstream


def has_classic_queues(topology: Topology, region: str) -> bool:
    return any(
        queue.type == "classic"
        for vhost in topology_in_region(topology, region).vhosts.values()
        for queue in vhost.queues.values()
    )
