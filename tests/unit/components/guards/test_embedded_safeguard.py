"""The embedded engine treats a safeguard as Pulumi does in an update, and deletes it in `down`."""

import pytest

from tests.support.projects import ignore_progress
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.errors import WarrenError
from warren.project.project import read_project


def test_a_dropped_ca_is_refused_and_down_deletes_it(tmp_path):
    (tmp_path / "Pulumi.yaml").write_text("name: warren\nruntime: python\n")
    (tmp_path / "Pulumi.dev.yaml").write_text("config: {}\n")
    program = tmp_path / "__main__.py"
    program.write_text('import warren.components as mq\nmq.CertificateAuthority("ca")\n')
    engine = EmbeddedEngine(read_project(tmp_path, "dev"))
    engine.up(ignore_progress)
    program.write_text("")
    with pytest.raises(WarrenError, match="ca-private-key"):
        engine.up(ignore_progress)
    engine.down(ignore_progress)
    assert engine.read_resources() == []
