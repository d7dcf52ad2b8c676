"""What ends an `up` is told by its first cause, and with a remedy."""

from __future__ import annotations

import pytest

from tests.support.projects import Make, run_embedded_up
from warren.errors import WarrenError
from warren.project.stopping import INTERRUPTED, Stop


def test_interrupted_up_reports_only_the_interruption(
    make_project: Make, monkeypatch: pytest.MonkeyPatch
) -> None:
    """What waited for it fails too, by way of the SDK."""

    def check(self: Stop) -> None:
        self.set()
        own(self)

    own = Stop.raise_if_stopped
    monkeypatch.setattr(Stop, "raise_if_stopped", check)
    with pytest.raises(WarrenError, match=r"^Interrupted\.") as caught:
        run_embedded_up(make_project(maps=3))
    assert caught.value.exit_code == INTERRUPTED


def test_unsupported_invoke_suggests_the_pulumi_engine(make_project: Make) -> None:
    program = "import pulumi\npulumi.runtime.invoke('aws:index:ask', {})\n"
    with pytest.raises(
        WarrenError, match="the function aws:index:ask, which the program calls"
    ) as caught:
        run_embedded_up(make_project(program))
    assert "--engine pulumi" in caught.value.remedy
