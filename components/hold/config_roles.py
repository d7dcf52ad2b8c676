"""Holds the roles in `warren:dr` against those that a program has written into its own code."""

from __future__ import annotations

import json
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, cast

import pulumi
from pydantic import ValidationError

from warren.components.settings.models.dr import ROLE_KEYS, Dr
from warren.components.shared.sdk_internals import get_run_values
from warren.components.state.claims import RefusedError, get_claims, get_declarations


def read_config_roles() -> Dr | None:
    """Returns the config's roles; None if it has none, or wrong ones, which the `Failover` reports."""
    with suppress(ValidationError):
        dr = Dr.model_validate_json(pulumi.Config("warren").get("dr") or "")
        # The program may name the standbys itself.
        is_shaped = "shape" in dr.model_fields_set
        return dr if is_shaped else dr.model_copy(update={"shape": "active-passive"})
    return None


def check_config_roles(dr: Dr) -> None:
    """Refuses a config that is ahead of these roles, unless other roles of the program have followed it.

    Raises:
        RefusedError: so it is, and the program has no end at which to say so.
    """
    declared: list[Dr] = get_run_values().setdefault("declared_roles", [])
    is_first_with_standby = bool(dr.standby) and not any(other.standby for other in declared)
    declared.append(dr)
    claims = get_claims()

    def check_at_end() -> None:
        if sys.exception() is None and claims.refusal is None:
            claims.refusal = _compare_roles(declared)

    if not is_first_with_standby or claims.call_at_end(check_at_end):
        return
    if refusal := _compare_roles(declared):
        raise refusal


def _compare_roles(declared: Sequence[Dr]) -> RefusedError | None:
    """Returns the refusal of a higher epoch, and warns of other roles at the same epoch."""
    config = _read_section()
    primary = config.get("primary")
    addressed = [dr for dr in declared if primary in dr.candidates] or declared
    epoch = str(config.get("epoch", 1))
    if not (config and epoch.isdecimal()):
        return None
    own = max(dr.epoch for dr in addressed)
    if int(epoch) > own:
        return RefusedError(f"{_describe_difference(config, own)}\nNothing was changed.")
    # A lost cluster that is no member is not among a Failover's roles.
    is_loss_ignored = bool(config.get("lost")) and not get_declarations().has_lost_region
    is_primary_ignored = primary not in (None, *(dr.primary for dr in addressed))
    if int(epoch) == own and (is_loss_ignored or is_primary_ignored):
        pulumi.log.warn(_describe_difference(config, own))
    return None


def _read_section() -> Mapping[str, Any]:
    with suppress(ValueError):
        section: object = json.loads(pulumi.Config("warren").get("dr") or "")
        if isinstance(section, dict):
            return cast("dict[str, Any]", section)
    return {}


def _describe_difference(config: Mapping[str, Any], epoch: int) -> str:
    roles = ", ".join(f"{key}: {json.dumps(config[key])}" for key in ROLE_KEYS if key in config)
    return (
        f"warren:dr: Pulumi.{pulumi.get_stack()}.yaml has new roles ({roles}), but the program does not read "
        f"them. It has roles of its own, at epoch {epoch}. Do one of these:\n"
        "  - Let the program read the config: write Failover.from_config(), or end an Estate's dr with "
        '**pulumi.Config("warren").require_object("dr").\n'
        "  - Write the new roles into the program, and run "
        f"`pulumi config rm warren:dr --stack {pulumi.get_stack()}`."
    )
