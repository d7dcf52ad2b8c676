"""Settings of a user, the names of its Secrets, and its password hash."""

from __future__ import annotations

import base64
import binascii
import hashlib
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Annotated, Literal

from pydantic import Field

from warren.components.settings.models.topology.limits import UserLimits
from warren.components.settings.models.topology.permissions import (
    FRAMEWORK_PERMISSION,
    Permission,
    TopicPermission,
)
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.settings.values import ObjectName, Tag
from warren.components.shared.argument_names import is_stack_shaped

VhostName = ObjectName


class User(Model):
    """A RabbitMQ user of an application, or of an operator."""

    role: Literal[
        "producer", "consumer", "service", "framework", "application", "monitoring", "administrator"
    ] = Field(
        description="producer: publishes to the declared exchanges, and to those of RabbitMQ's own that are "
        "the source of a declared binding. consumer: reads the declared queues. service: does both. "
        "framework: declares, deletes and uses any queue and exchange but those of links, as Celery does. "
        "application: has the given `permissions`. monitoring: reads metrics and the "
        "management API. administrator: may do everything. The last two use the management API "
        "only, not AMQPS, and have a different password in each region."
    )
    vhosts: list[VhostName] | None = Field(
        default=None,
        description="Vhosts of a producer, consumer, service or framework; required if the stack has "
        "several. A monitoring user has all by default.",
    )
    permissions: dict[VhostName, Permission] = Field(
        default_factory=dict, description="Permissions of a user with role application, by vhost."
    )
    topics: dict[VhostName, dict[ObjectName, TopicPermission]] = Field(
        default_factory=dict,
        description="Topic permissions by vhost and topic exchange; no restriction for exchanges that are "
        "not listed.",
    )
    password: Literal["generated", "given", "hashed", "none"] = Field(
        default="generated",
        description="generated: warren creates the password. given: it is in the stack's secret "
        "`warren:password-<user>` (pulumi config set --secret), with %3A for a colon in the name and %25 "
        "for a percent sign. hashed: `warren:password-hash-<user>` has its `password_hash` from a "
        "definitions export, and warren does not know the password. none: it logs in only by a certificate "
        "of `broker.client_ca`, or by a server of `broker.authentication`.",
    )
    # RabbitMQ takes 32 tags, and the role gives one.
    tags: Annotated[list[Tag], Field(max_length=31)] = Field(
        default_factory=list,
        description="Tags in addition to the one that the role gives, such as `management`, `policymaker` or "
        "`monitoring` for access to the management API.",
    )
    limits: UserLimits | None = Field(
        default=None, description="Limits of this user; topology.limits.users by default."
    )

    fenced: bool = Field(
        default=True,
        description="Whether fencing applies to the user, so that a closed region refuses it. Write false "
        "for users that read in a standby. Users that may publish have to be fenced.",
    )

    def find_errors(self) -> Iterator[Finding]:
        """Reports keys that its role does not have or needs."""
        if self.is_operator:
            for key in ("limits", "topics"):
                if getattr(self, key):
                    yield (
                        key,
                        f"has no effect on a user of role {self.role}, which does not use AMQP; remove "
                        "them",
                    )
            if self.password != "generated":  # noqa: S105
                yield (
                    "password",
                    f"a user of role {self.role} has a different password in each region; write "
                    "generated",
                )
        if "administrator" in self.tags and self.role != "administrator":
            yield (
                ("tags", self.tags.index("administrator")),
                f"would let this user of role {self.role} read, change and delete everything; remove it, or "
                "write role: administrator, for a user without AMQP",
            )
        if self.role == "application":
            if not self.permissions:
                example = "{write: ^orders$, read: ^orders[.]work$}"
                if is_stack_shaped():
                    example = f"{{shop: {example}}}"
                yield (
                    "permissions",
                    f"missing; a user of role application needs them, such as {example}",
                )
            if self.vhosts is not None:
                yield (
                    "vhosts",
                    "has no effect with role application, whose vhosts are those of `permissions`; "
                    "remove it",
                )
        elif self.permissions:
            yield (
                "permissions",
                f"role {self.role} has fixed permissions; write role: application to set your own",
            )

    def find_permission(self, vhost: str) -> Permission | None:
        """Returns the patterns of an application or a framework in a vhost; None if it has none there."""
        if self.role == "framework" and (self.vhosts is None or vhost in self.vhosts):
            return FRAMEWORK_PERMISSION
        return self.permissions.get(vhost)

    @property
    def needs_secret(self) -> bool:
        """Whether its password, or the hash, has to be given to the stack."""
        return self.password in ("given", "hashed")

    @property
    def is_operator(self) -> bool:
        """Whether it is an operator's user, with a different password in each region."""
        return self.role in ("administrator", "monitoring")


HASH_KEY_PREFIX = "hash-"
"""Between `warren:password-` and the user's name: the key of the stack's secret with a hash."""

_SALT = 4

_ALGORITHMS = {
    16: "rabbit_password_hashing_md5",
    32: "rabbit_password_hashing_sha256",
    64: "rabbit_password_hashing_sha512",
}
"""By the digest's length in bytes."""


def detect_hash_algorithm(user: str, value: str) -> str:
    """Returns the module of RabbitMQ that made a user's password hash, by its length.

    Raises:
        ValueError: it is none. The message does not have the value.
    """
    try:
        size = len(base64.b64decode(value, validate=True))
    except binascii.Error, ValueError:
        size = 0
    if size - _SALT not in _ALGORITHMS:
        raise ValueError(
            f"the stack's secret warren:password-{HASH_KEY_PREFIX}{user} is no password hash of "
            "RabbitMQ; write the "
            "user's password_hash from a definitions export (it is not shown, since it is secret)"
        )
    return _ALGORITHMS[size - _SALT]


ADMIN = "admin"
MONITORING = "monitoring"
BUILT_IN_USERS = (ADMIN, MONITORING)
"""Users that exist in every region, with a different password in each."""

LINK_USER_PREFIX = "link:"
"""Begins the names of links' users, which are their certificates' common names."""

OWN_PREFIXES = ("link-", LINK_USER_PREFIX)
"""Begin the names of all users that warren makes for links and shovels."""

_SECRET_NAME = re.compile(
    r"rabbitmq-user-[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*"
)
_LONGEST = 253
"""Characters of a DNS subdomain."""


def user_secret_name(user: str) -> str:
    """Returns the name of the Kubernetes Secret with the user's password. It is a DNS subdomain, without
    capitals and '_'."""
    return _format_secret_name(object_name(user))


def object_name(user: str) -> str:
    """Returns the user's name for Kubernetes' and Pulumi's objects and for environment variables. A name with
    characters that they refuse becomes its readable part and a digest of the whole: the user
    `svc@example.com` is `svc-example.com-e8a1d07b`."""
    if (
        _SECRET_NAME.fullmatch(_format_secret_name(user))
        and len(_format_secret_name(user)) <= _LONGEST
    ):
        return user
    readable = re.sub(r"[^a-z0-9.]+", "-", user.lower())[:40]
    readable = re.sub(r"[-.]*[.][-.]*", ".", readable).strip("-.")
    digest = hashlib.sha256(user.encode()).hexdigest()[:8]
    return f"{readable}-{digest}" if readable else digest


def config_name(user: str) -> str:
    """Returns the user in `warren:password-<user>`, the key of a given password. Pulumi takes no second colon
    in a key, so colons and percent signs are percent-encoded."""
    return user.replace("%", "%25").replace(":", "%3A")


def _format_secret_name(name: str) -> str:
    return f"rabbitmq-user-{name.lower().replace('_', '-')}"


def validate_user_names(users: Iterable[str]) -> Iterator[Finding]:
    """Reports declared users whose name is reserved, or whose Secret's name is taken."""
    taken = {user_secret_name(user): user for user in BUILT_IN_USERS}
    for user in users:
        loc, name = ("users", user), user_secret_name(user)
        if user in BUILT_IN_USERS or user == "guest" or user.lower().startswith(OWN_PREFIXES):
            yield loc, "this name is reserved; write another"
        elif name in taken:
            yield (
                loc,
                f"its Secret would be '{name}', like that of '{taken[name]}'; write names that differ "
                "in more than capitals, '_' and '-'",
            )
        taken.setdefault(name, user)


def validate_operator_name(name: str, user: User) -> Iterator[Finding]:
    """Reports an operator's user that could not log in, since its name has a colon."""
    if user.is_operator and ":" in name:
        yield (
            (),
            f"a user of role {user.role} logs in to the management API over HTTP, where names have no colon; "
            "write a name without one",
        )


def validate_password_generations(
    generations: Iterable[str], users: Mapping[str, User]
) -> Iterator[Finding]:
    """Reports users with a generation whose password warren does not make."""
    for name in generations:
        loc = ("password_generations", name)
        if name not in (*users, *BUILT_IN_USERS):
            yield loc, describe_undeclared("user", name, [*users, *BUILT_IN_USERS])
        elif name in users and users[name].password != "generated":  # noqa: S105
            yield (
                loc,
                f"this user has password: {users[name].password}; "
                + ("change the stack's secret, and " if users[name].needs_secret else "")
                + "remove this key",
            )


def find_hash_key_collisions(users: Mapping[str, User]) -> Iterator[Finding]:
    """Reports users whose given password would be in the secret with another user's hash."""
    for name, user in users.items():
        other = users.get(f"{HASH_KEY_PREFIX}{name}")
        if user.password == "hashed" and other is not None and other.password == "given":  # noqa: S105
            yield (
                ("users", f"{HASH_KEY_PREFIX}{name}"),
                f"the stack's secret with its password would be that with the hash of '{name}'; write "
                "another name",
            )
