"""Names of users: the Secret of each, and reserved names."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Iterator, Mapping

from components.settings.keys import undeclared
from components.settings.model import Finding
from components.settings.password_hashes import SECRET
from components.settings.user import User

OWN = ("admin", "monitoring")
"""Users that exist in every region, with a different password in each."""

LINK = "link:"
"""Begins the names of links' users, which are their certificates' common names."""

OWN_PREFIXES = ("link-", LINK)
"""Begin the names of all users that warren makes for links and shovels."""

_SECRET = re.compile(
    r"rabbitmq-user-[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*"
)
_LONGEST = 253
"""Characters of a DNS subdomain."""


def secret_name(user: str) -> str:
    """Name of the Kubernetes Secret with the user's password. It is a DNS subdomain, without capitals and
    '_'."""
    return _secret(object_name(user))


def object_name(user: str) -> str:
    """The user in names of Kubernetes' and Pulumi's objects and of environment variables: its own name, or if
    that has other characters than they take, its readable part and a digest of the whole: the user
    `svc@example.com` is `svc-example.com-e8a1d07b`."""
    if _SECRET.fullmatch(_secret(user)) and len(_secret(user)) <= _LONGEST:
        return user
    readable = re.sub(r"[^a-z0-9.]+", "-", user.lower())[:40]
    readable = re.sub(r"[-.]*[.][-.]*", ".", readable).strip("-.")
    digest = hashlib.sha256(user.encode()).hexdigest()[:8]
    return f"{readable}-{digest}" if readable else digest


def config_name(user: str) -> str:
    """The user in `warren:password-<user>`, the key of a given password. Pulumi takes no second colon in a
    key, so colons and percent signs are percent-encoded."""
    return user.replace("%", "%25").replace(":", "%3A")


def _secret(name: str) -> str:
    return f"rabbitmq-user-{name.lower().replace('_', '-')}"


def unusable(users: Iterable[str]) -> Iterator[Finding]:
    """Declared users whose name is reserved, or whose Secret's name is taken."""
    taken = {secret_name(user): user for user in OWN}
    for user in users:
        loc, name = ("users", user), secret_name(user)
        if user in OWN or user == "guest" or user.lower().startswith(OWN_PREFIXES):
            yield loc, "this name is reserved; write another"
        elif name in taken:
            yield (
                loc,
                f"its Secret would be '{name}', like that of '{taken[name]}'; write names that differ "
                "in more than capitals, '_' and '-'",
            )
        taken.setdefault(name, user)


def shut_out(name: str, user: User) -> Iterator[Finding]:
    """Whether an operator's user could not log in by its name."""
    if user.operates and ":" in name:
        yield (
            (),
            f"a user of role {user.role} logs in to the management API over HTTP, where names have no colon; "
            "write a name without one",
        )


def unmade(generations: Iterable[str], users: Mapping[str, User]) -> Iterator[Finding]:
    """Users with a generation whose password warren does not make."""
    for name in generations:
        loc = ("password_generations", name)
        if name not in (*users, *OWN):
            yield loc, undeclared("user", name, [*users, *OWN])
        elif name in users and users[name].password != "generated":  # noqa: S105
            yield (
                loc,
                f"this user has password: {users[name].password}; change the stack's secret, and remove "
                "this key",
            )


def confused(users: Mapping[str, User]) -> Iterator[Finding]:
    """Users whose given password would be in the secret with another user's hash."""
    for name, user in users.items():
        other = users.get(f"{SECRET}{name}")
        if user.password == "hashed" and other is not None and other.password == "given":  # noqa: S105
            yield (
                ("users", f"{SECRET}{name}"),
                f"the stack's secret with its password would be that with the hash of '{name}'; write "
                "another name",
            )
