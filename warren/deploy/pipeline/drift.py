"""Finds and repairs drift inside the brokers, which a refresh does not read."""

from __future__ import annotations

from pathlib import Path

from warren.clients.stack.records import Access
from warren.deploy.outputs import load_program
from warren.deploy.repair import BrokerRepair
from warren.errors import WarrenError
from warren.observe.status.program import fetch_program_status
from warren.observe.status.status_model import RegionStatus
from warren.project.listing import join_first


def check_brokers(stack: str) -> None:
    """Raises a `WarrenError` if brokers differ from their declaration, or could not be compared with it."""
    program = load_program(Path.cwd(), stack, "auto", Access())
    status = fetch_program_status(stack, program.stacks, program.unread, Path.cwd())
    regions = {name: region for name, region in status.regions.items() if not region.lost}
    if found := [f"{name}: {text}" for name, one in regions.items() for text in _list_drift(one)]:
        raise WarrenError(
            f"The brokers of {stack} are not as declared: {join_first(found, separator='; ')}.",
            f"To repair that: gh workflow run up.yaml --field refresh=true --field stack={stack}",
        )
    unread = {name: str(error) for name, error in program.unread.items()}
    unread |= {name: "; ".join(one.problems) for name, one in regions.items() if not one.compared}
    if unread:
        raise WarrenError(
            f"The brokers of {', '.join(unread)} were not compared: {next(iter(unread.values()))}",
            "The reading role needs pods/portforward on the brokers' pods (docs/clouds.md#reading-roles).",
        )


def repair_brokers(stack: str) -> None:
    program = load_program(Path.cwd(), stack, "auto", Access())
    BrokerRepair(Path.cwd(), print).repair_program(program.stacks)


def _list_drift(region: RegionStatus) -> list[str]:
    return [*map(str, region.drift), *region.owned_drift.values(), *region.short_queues]
