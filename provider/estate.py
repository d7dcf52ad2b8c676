"""`warren:index:Estate`: the estate for other languages, with the URNs and outputs that it has there."""

from __future__ import annotations

from typing import Any

import pulumi

from warren import components
from warren.components.regions.estate_settings import parse_estate_arguments
from warren.components.settings.running import refuse_empty_passphrase
from warren.components.shared.internals import get_internals
from warren.components.shared.stack_outputs import serialize_outputs

_unprefixed: dict[str, str] = {}
"""By stack, the name of its estate without a prefix. A preview and its update construct the same one."""


class Estate(pulumi.ComponentResource):
    """The parent of a Python `Estate`, whose resources have no prefix unless `prefixed` says so."""

    def __init__(self, name: str, opts: pulumi.ResourceOptions | None, **arguments: Any) -> None:
        arguments = {"prefixed": False, **arguments}
        if (
            not arguments["prefixed"]
            and (other := _unprefixed.setdefault(pulumi.get_stack(), name)) != name
        ):
            raise pulumi.RunError(
                f"'{name}' is a second estate besides '{other}', and their resources would have the same "
                "names. Give the new one prefixed: true."
            )
        args = parse_estate_arguments(name, arguments, opts)
        refuse_empty_passphrase(args.settings)
        super().__init__("warren:index:Estate", name, None, opts)
        # By `args`, so that the providers in the state stay: see `keep_deployed_providers`.
        estate = components.Estate(name, args, pulumi.ResourceOptions(parent=self))
        found = get_internals(estate).outputs()
        outputs: dict[str, pulumi.Input[Any]] = {
            "ca": estate.ca,
            "links": serialize_outputs(found.links),
            "names": serialize_outputs(found.names) or {},
            "regions": serialize_outputs(found.regions),
            "users": estate.passwords,
            "passwords": estate.passwords,
            "global_name": estate.global_name,
            "name_servers": estate.name_servers,
            "reference": estate.reference,
        }
        vars(self).update({key: pulumi.Output.from_input(value) for key, value in outputs.items()})
        self.register_outputs(outputs)
