"""The code that runs inside a broker passes xref and Dialyzer against RabbitMQ's own modules."""

from __future__ import annotations

import hashlib
import shutil
import subprocess
import tempfile
from collections.abc import Mapping
from pathlib import Path

import pytest

from tests.brokers.image import build_command, unpack_image
from tests.erlang.code import BROKER, CLUSTER, DIALYZER, QUEUES, REPLICATION, WATCHDOG, Application
from tests.erlang.toolchain import PLT, PLT_MODULES, Erlang, Finished, unavailable_reason
from warren.lab.parts import build_cached, cache_root

SCRIPT = Path(__file__).with_name("broker_calls.escript")

pytestmark = pytest.mark.skipif(
    bool(unavailable_reason()), reason=f"skipped: {unavailable_reason()}"
)
in_a_broker = pytest.mark.parametrize(
    "program", [REPLICATION, WATCHDOG], ids=["replication", "watchdog"]
)


def list_findings(command: str, files: Mapping[str, str]) -> list[str]:
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        for file, text in {**files, SCRIPT.name: SCRIPT.read_text()}.items():
            (directory / file).parent.mkdir(exist_ok=True)
            (directory / file).write_text(text)
        arguments = build_command(directory, "escript", SCRIPT.name, command)
        done = subprocess.run(arguments, capture_output=True, text=True, timeout=300, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout.splitlines()


def build_module(body: str) -> dict[str, str]:
    return {"src/wrong.erl": f"-module(wrong).\n-export([call/0]).\ncall() -> {body}.\n"}


@pytest.fixture(scope="module")
def broker_plt(erlang: Erlang) -> Path:
    """Returns the toolchain's PLT, extended by those of the image's modules that the code uses."""
    used = list_findings("beams", REPLICATION.files() | WATCHDOG.files())
    beams = [unpack_image() / one.lstrip("/") for one in used if Path(one).stem not in PLT_MODULES]

    def build_plt(target: Path, _log: Path) -> None:
        with erlang.workspace({}) as space:
            for beam in beams:
                shutil.copy(beam, space.path)
            command = f"dialyzer --add_to_plt --plt {PLT} --output_plt plt *.beam"
            done = space.run(command, timeout=1800)
            assert (space.path / "plt").exists(), done.output[-2000:]
            shutil.copy(space.path / "plt", target)

    key = hashlib.sha256(repr((erlang.root, beams)).encode()).hexdigest()[:16]
    return build_cached(cache_root(), f"plt-{key}", build_plt, print, "RabbitMQ's PLT") / "plt"


def run_dialyzer(erlang: Erlang, plt: Path, files: Mapping[str, str]) -> Finished:
    with erlang.workspace(files) as space:
        shutil.copy(plt, space.path)
        # The files that the PLT was built from are gone, so it can't be checked against them. RabbitMQ's
        # opaque records are matched on purpose.
        return space.run(DIALYZER.replace(PLT, f"{plt.name} --no_check_plt -Wno_opaque"))


@pytest.mark.parametrize(
    "program", [BROKER, CLUSTER, QUEUES, REPLICATION, WATCHDOG], ids=lambda one: one.folder.name
)
def test_no_undefined_or_deprecated_function_is_called(program: Application) -> None:
    assert list_findings("xref", program.files()) == []


def test_xref_finds_undefined_and_deprecated_calls() -> None:
    files = build_module("{rabbit:is_running(), rabbit:gone(), gone:call(), erlang:now()}")
    assert list_findings("xref", files) == [
        "wrong:call/0 calls undefined gone:call/0",
        "wrong:call/0 calls undefined rabbit:gone/0",
        "wrong:call/0 calls deprecated erlang:now/0",
    ]


@pytest.mark.soak
@in_a_broker
def test_dialyzer_passes_with_the_brokers_types(
    erlang: Erlang, broker_plt: Path, program: Application
) -> None:
    done = run_dialyzer(erlang, broker_plt, program.files())
    assert done.code == 0, done.output


@pytest.mark.soak
def test_dialyzer_finds_a_wrong_argument_to_the_broker(erlang: Erlang, broker_plt: Path) -> None:
    done = run_dialyzer(erlang, broker_plt, build_module("amqqueue:get_name(42)"))
    assert done.code == 2, done.output
    assert "The call amqqueue:get_name" in done.output
