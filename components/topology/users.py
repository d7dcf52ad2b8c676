"""`warren:topology:Users`: the stack's users and their generated passwords.

An application's user has the same password in all regions, so that clients can follow the primary. Operators'
users (administrators, monitoring) have a different one in each region, so that a compromised region does not
affect others.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

import pulumi
import pulumi_random as random

from warren.components.hold.outage import get_outage
from warren.components.settings.models.topology.users import ADMIN, MONITORING, User, object_name
from warren.components.shared.inputs import mark_missing_as_unknown
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import PASSWORD, USERS, ResourceKey, read_property
from warren.components.topology.passwords import render_boot_definitions


def add_builtin_users(declared: Mapping[str, User]) -> dict[str, User]:
    """Returns all users with their roles, by name: declared ones, admin and monitoring."""
    return {
        ADMIN: User(role="administrator", vhosts=None),
        MONITORING: User(role="monitoring", vhosts=None),
        **declared,
    }


@dataclass(frozen=True)
class UsersArgs:
    """Arguments of the users.

    Attributes:
        declared: declared users, by name; admin and monitoring are added.
        regions: names of the regions.
        given: passwords of users with `password: given`, and password hashes of those with `password:
            hashed`, by name; secret.
        generations: generations of the other passwords, by name; 1 by default. Another generation creates
            another password.
    """

    declared: Mapping[str, User]
    regions: Collection[str]
    given: Mapping[str, pulumi.Input[str]] = field(default_factory=dict)
    generations: Mapping[str, int] = field(default_factory=dict)


class Users(pulumi.ComponentResource):
    """All users with a password. Links use certificates.

    Attributes:
        roles: the users with their roles, by name.
        shared: passwords of application users, by name; secret. Without those of `hashes`.
        hashes: password hashes of users whose password only the applications know, by name; secret. Empty
            for a user without a password.
        operators: passwords of administrators and monitoring, by region and name; secret.
        boot_definitions: RabbitMQ definitions with the administrator, by region; secret.

    Raises:
        ValueError: a user has `password: given` or `hashed`, and none was passed.
    """

    roles: Mapping[str, User]
    shared: Mapping[str, pulumi.Output[str]]
    hashes: Mapping[str, pulumi.Output[str]]
    operators: Mapping[str, Mapping[str, pulumi.Output[str]]]
    boot_definitions: Mapping[str, pulumi.Output[str]]

    def __init__(
        self, name: str, args: UsersArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        given = {name for name, user in args.declared.items() if user.needs_secret}
        if missing := sorted(given - set(args.given)):
            raise ValueError(
                f"topology.users.{missing[0]}.password: is '{args.declared[missing[0]].password}', but "
                "missing in "
                "UsersArgs.given; pass the result of components.settings.running.given_passwords"
            )
        super().__init__(USERS, name, None, opts)
        self.roles = add_builtin_users(args.declared)
        self._generations = args.generations
        self._rotated: set[str] = set()
        self.shared = {
            user: pulumi.Output.secret(args.given[user])
            if role.password == "given"  # noqa: S105
            else self._generate_password(f"{name}-{object_name(user)}", user)
            for user, role in self.roles.items()
            if not role.is_operator and role.password in ("generated", "given")
        }
        self.hashes = {
            user: pulumi.Output.secret(args.given[user] if role.needs_secret else "")
            for user, role in self.roles.items()
            if role.password in ("hashed", "none")
        }
        self.operators = {
            region: {
                # No `object_name` has an '@'.
                user: self._generate_password(f"{name}-{object_name(user)}@{region}", user)
                for user, role in self.roles.items()
                if role.is_operator
            }
            for region in args.regions
        }
        self.boot_definitions = {
            region: pulumi.Output.secret(
                passwords[ADMIN].apply(lambda password: render_boot_definitions(ADMIN, password))
            )
            for region, passwords in self.operators.items()
        }
        for user in () if get_outage().is_failover else sorted(self._rotated):
            pulumi.log.info(
                f"Gives the user {user!r} a new password, which closes any connection that it has."
            )
        self.register_outputs({"users": sorted(self.roles)})

    def passwords_in(self, region: str) -> dict[str, pulumi.Output[str]]:
        """Returns the known passwords of all users in a region, by name."""
        return {**self.shared, **self.operators[region]}

    def _generate_password(self, name: str, user: str) -> pulumi.Output[str]:
        generation = self._generations.get(user, 1)
        deployed = get_known_state().find_outputs(ResourceKey((USERS, PASSWORD), name))
        if deployed and int(read_property(deployed, "keepers", "generation") or 1) != generation:
            self._rotated.add(user)
        password = random.RandomPassword(
            name,
            length=32,
            # Letters and digits only, so that URIs need no escaping; 32 of them are enough.
            special=False,
            keepers={"generation": str(generation)} if generation > 1 else None,
            opts=pulumi.ResourceOptions(parent=self),
        )
        return mark_missing_as_unknown(password.result)
