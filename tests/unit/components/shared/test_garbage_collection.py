"""A program that Pulumi runs skips garbage collections, but none that would save a file."""

import subprocess
import sys

import pytest

_PROGRAM = """
import atexit, gc, pulumi
from unittest import mock
from pulumi.runtime.proto.resource_pb2_grpc import ResourceMonitorStub
atexit.register(lambda: print(gc.get_threshold()[0] > 10_000, gc.get_freeze_count() > 10_000))
pulumi.runtime.configure(pulumi.runtime.Settings("shop", "dev", monitor={monitor}))
import warren.components
{more}
"""
_ENGINE = "ResourceMonitorStub(mock.Mock())"


def run_python(directory, monitor, more=""):
    command = [sys.executable, "-c", _PROGRAM.format(monitor=monitor, more=more)]
    return subprocess.check_output(command, cwd=directory, text=True).strip()


@pytest.mark.parametrize(("monitor", "printed"), [(_ENGINE, "True True"), (None, "False False")])
def test_collections_are_reduced_only_under_pulumi(tmp_path, monitor, printed):
    assert run_python(tmp_path, monitor) == printed


def test_temporary_file_in_a_reference_cycle_is_still_deleted(tmp_path):
    more = "import tempfile; cycle = [tempfile.NamedTemporaryFile(dir='.')]; cycle.append(cycle)"
    assert run_python(tmp_path, _ENGINE, more) == "True False"
    assert not list(tmp_path.iterdir())
