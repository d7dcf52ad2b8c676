"""warren finds the login where Pulumi has stored it."""

import json
import pwd
from types import SimpleNamespace

from warren.deploy.engines.pulumi.state import logged_in_backend


def test_login_is_found_while_home_is_not_the_users_folder(tmp_path, monkeypatch):
    for name in ("PULUMI_HOME", "PULUMI_BACKEND_URL", "PULUMI_ACCESS_TOKEN"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("HOME", str(tmp_path / "of a container"))
    monkeypatch.setattr(pwd, "getpwuid", lambda _: SimpleNamespace(pw_dir=str(tmp_path)))
    (tmp_path / ".pulumi").mkdir()
    (tmp_path / ".pulumi/credentials.json").write_text(json.dumps({"current": "file://~"}))
    assert logged_in_backend(SimpleNamespace(directory=tmp_path)) == "file://~"
