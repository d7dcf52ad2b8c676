"""Refuses empty passwords, which usually come from a variable that is not set."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial

import pulumi

from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.users import User
from warren.components.shared.inputs import apply_inputs


def check_passwords(
    component: str,
    name: str,
    passwords: Mapping[str, pulumi.Input[str]],
    users: Mapping[str, User],
    brokers: Sequence[pulumi.Input[Broker]],
) -> dict[str, pulumi.Output[str]]:
    """Returns the passwords as secrets. One that is an Output fails once it is known to be empty.

    RabbitMQ refuses every login with an empty password. A user may not need one if the brokers take client
    certificates or ask another server, so there it is only a warning.

    Raises:
        ArgumentError: a plain password is empty.
    """

    def judge_empty(user: str, known: Sequence[Broker]) -> str:
        text = (
            "is empty, and RabbitMQ refuses every login with an empty password; pass the password, or "
            "let warren generate one"
        )
        if all(one.client_ca is None and one.authentication is None for one in known):
            refuse_arguments(component, name, [(("passwords", user), text)])
        pulumi.log.warn(f"{component}({name!r}): passwords.{user}: {text}")
        return ""

    def check(user: str, password: str) -> pulumi.Input[str]:
        if password or user not in users or users[user].password != "given":  # noqa: S105
            return password
        return apply_inputs(judge_empty, user, list(brokers))

    return {
        user: pulumi.Output.secret(
            check(user, one)
            if isinstance(one, str)
            else pulumi.Output.from_input(one).apply(partial(check, user))
        )
        for user, one in passwords.items()
    }
