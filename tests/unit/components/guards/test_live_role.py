"""`warren up` tells the guards who is primary only if it knows."""

from types import SimpleNamespace
from typing import Any

import pytest

from warren.clients.stack.region import make_silent_error
from warren.components.settings.models.dr import Dr
from warren.deploy import live_role

DR = Dr.model_validate({"primary": "east", "standby": ["west"], "automatic": {}})


@pytest.mark.parametrize(
    ("answer", "role"),
    [
        (SimpleNamespace(epoch=1, primary="east", open=True), (1, "east")),
        (SimpleNamespace(epoch=2, primary="west", open=False), (2, "west")),
        (SimpleNamespace(epoch=1, primary="east", open=False), None),
        (None, None),
        (make_silent_error("east", "timed out"), None),
    ],
    ids=["primary", "replaced", "cut off", "no agent", "no cluster"],
)
def test_only_the_declared_primary_is_asked(answer, role, monkeypatch, tmp_path):
    def fetch_role(region):
        assert region == "east"
        if isinstance(answer, Exception):
            raise answer
        return answer

    monkeypatch.setattr(live_role, "LiveRegion", lambda _outputs, name, _directory: name)
    monkeypatch.setattr(live_role, "fetch_role", fetch_role)
    outputs: Any = SimpleNamespace(epoch=1, regions=["east", "west"])
    settings: Any = SimpleNamespace(dr=DR)
    assert live_role.fetch_live_role(outputs, settings, tmp_path) == role
