"""Two regions that hear each other's roles unless one is lost, the stack file, and what the last `up` left.

Commands run against them whole, as they are typed: `warren status` too.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import yaml
from typer.testing import CliRunner, Result

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering
from warren.cli.app import app
from warren.components.shared.stack_outputs import LinkOutputs, serialize_outputs
from warren.observe.status import region_query
from warren.observe.status import status as estate_status
from warren.project.declared_roles import read_declared_roles
from warren.project.project import read_project
from warren.recover.journal import run

OTHER = {"east": "west", "west": "east"}


class FakeRegion(Place):
    """A region whose agents tell each other their roles.

    Attributes:
        lost: nobody reaches it.
        told: the role that the last `up` told its brokers.
        other: the other region.
        echo: the other one counts as heard, as for some seconds after its loss, and nothing comes of it.
    """

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.lost = self.echo = False
        self.told: tuple[int, str] = (1, "east")
        self.beats = 0
        self.other: FakeRegion

    @property
    def answers(self) -> bool:
        return not self.lost

    @answers.setter
    def answers(self, _value: bool) -> None:
        """It follows from `lost`."""

    @property
    def hears(self) -> bool:
        return self.echo or not (self.lost or self.other.lost)

    @property
    def role(self) -> tuple[int, str]:
        known = self.parameters["warren_role"]
        return known["epoch"], known["primary"]

    @role.setter
    def role(self, role: tuple[int, str]) -> None:
        self.parameters["warren_role"] = {"epoch": role[0], "primary": role[1]}

    @property
    def state(self) -> dict[str, Any]:
        if self.hears:
            self.beats += 0 if self.echo else 1000
            self.role = self.other.role = max(self.role, self.other.role)
        epoch, primary = self.role
        found = super().state
        why = f"{'' if primary == self.name else f'{primary} is '}primary at epoch {epoch}"
        peer = {"epoch": epoch, "primary": primary, "open": primary != self.name}
        peers = {self.other.name: {**peer, "heard": self.hears}}
        found["role"] |= {"why": why, "peers": peers, "declared_epoch": self.told[0]}
        told = {self.other.name: 98_000 + self.beats}
        return found | {"peers": {self.other.name: self.hears}, "told": told}


class Estate:
    """The regions, and what is typed about them.

    Attributes:
        outputs: as the last `up` left them.
    """

    def __init__(self, directory: Path, regions: dict[str, FakeRegion]) -> None:
        self.directory, self.regions = directory, regions
        (directory / "Pulumi.yaml").write_text("name: warren\nruntime: python\n", "utf-8")
        self.file = directory / "Pulumi.prod.yaml"
        self.write(primary="east", standby=["west"], epoch=1)
        operators = {name: {"admin": "secret", "monitoring": "seen"} for name in regions}
        self.outputs = replace(KNOWN, operators=operators)

    def write(self, **dr: Any) -> None:
        """The stack file, by hand."""
        config = {"warren:dr": {"shape": "active-passive", "replicate": "queues", **dr}}
        self.file.write_text(yaml.safe_dump({"config": config}), "utf-8")

    @property
    def declared(self) -> tuple[str, int, list[str]]:
        found = read_declared_roles(read_project(self.directory, "prod"))
        assert found is not None
        return found.primary, found.epoch, list(found.lost)

    def up(self) -> None:
        """What `warren up` leaves of roles: in outputs, and in the regions that are not lost."""
        primary, epoch, lost = self.declared
        roles = {name: "primary" if name == primary else "standby" for name in self.regions}
        self.outputs = replace(
            self.outputs,
            primary=primary,
            epoch=epoch,
            lost=lost,
            regions={
                name: replace(region, role=roles[name])
                for name, region in self.outputs.regions.items()
            },
        )
        for name, region in self.regions.items():
            if name not in lost:
                region.told = (epoch, primary)
                region.role = max(region.role, region.told, key=lambda role: role[0])

    def type(self, command: str, typed: str = "") -> Result:
        """A command with its options; `typed` is answered to what it asks."""
        arguments = [*command.split(), "--stack", "prod", "--cwd", str(self.directory)]
        return CliRunner().invoke(app, arguments, input=typed)


@pytest.fixture
def fake_stack(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Estate]:
    """East is primary at epoch 1, and all is well."""
    regions: dict[str, Any] = answering(monkeypatch, "east", "west", make=FakeRegion)
    for name, region in regions.items():
        region.other = regions[OTHER[name]]
    found = Estate(tmp_path, regions)
    monkeypatch.setattr(
        "warren.deploy.outputs.read_stack_outputs", lambda *_: serialize_outputs(found.outputs)
    )
    monkeypatch.setattr("warren.clients.stack.region.list_ready_pods", lambda *_: ["rabbitmq-0"])
    monkeypatch.setattr(region_query, "read_owners", lambda *_: [])
    monkeypatch.setattr(estate_status, "assess_link", _running)

    def asked(*given: Any) -> None:
        given[-1].region.fenced, given[-1].region.version = True, "4.3.6"

    monkeypatch.setattr(region_query, "_query_broker", asked)
    # Who was killed is this very process.
    monkeypatch.setattr(run, "_is_process_running", lambda _process: False)
    yield found


def _running(spec: LinkOutputs, *_: object) -> Any:
    from warren.observe.status.links import LinkStatus

    return LinkStatus(spec.name, spec.kind, spec.from_, spec.to, "running", 0)


__all__ = ["Estate", "FakeRegion", "fake_stack"]
