"""An OTP application that a broker's image compiles by itself, and the commands that look at it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from tests.erlang.toolchain import PLT, Erlang, Finished
from warren.components.backup.backup import SHARED_MODULES
from warren.components.rabbitmq.broker import maintenance
from warren.components.shared.kubernetes import ERLANG, pack_erlang_program

APPS = ERLANG / "apps"

DOCUMENTS = Path(__file__).parents[1] / "golden" / "erlang"
"""What the programs exchange with Python, for their tests."""

TIMEOUT_FACTOR = 20
"""Factor for the 5 s that EUnit gives each test, which are too short on a busy machine."""

DIALYZER = f"dialyzer --plt {PLT} -Wunmatched_returns -Werror_handling --src src"


@dataclass(frozen=True)
class Application:
    """One application, with its folders `src` and `test`.

    Attributes:
        behaviours: modules that others name as their behaviour, compiled first.
        shared: modules of another application that it uses.
    """

    folder: Path
    behaviours: Sequence[str] = field(default_factory=tuple)
    shared: Sequence[Path] = field(default_factory=tuple)

    def list_files(self, folder: str) -> list[Path]:
        """Returns the modules in `src` or `test`."""
        return list(self.folder.glob(f"{folder}/*.erl"))

    def files(self, **changed: str) -> dict[str, str]:
        """Its files; a keyword replaces the text of `src/<keyword>.erl`, or adds such a module."""
        modules = {
            f"{folder}/{file.name}": file.read_text()
            for folder in ("src", "test")
            for file in self.list_files(folder)
        }
        modules |= {f"src/{file.name}": file.read_text() for file in self.shared}
        files = modules | {
            f"documents/{file.name}": file.read_text() for file in DOCUMENTS.glob("*.json")
        }
        return files | {f"src/{name}.erl": text for name, text in changed.items()}

    def pack(self, **changed: str) -> dict[str, str]:
        """Returns the files that a pod mounts; keywords are those of `files`."""
        sources = {
            name: text for name, text in self.files(**changed).items() if name.startswith("src/")
        }
        return pack_erlang_program(
            self.folder.name, {Path(name).name: text for name, text in sources.items()}
        )

    @property
    def compile_command(self) -> str:
        """The command that compiles it; a warning or a function without a spec fails it."""
        erlc = "erlc -Werror +debug_info +warn_missing_spec_all -pa ebin -o ebin"
        first = "".join(f"{erlc} src/{name}.erl; " for name in self.behaviours)
        return f"mkdir ebin; {first}{erlc} src/*.erl"

    def eunit_command(self, module: str = "*") -> str:
        """Returns the command that runs all tests, or those of one module."""
        tests = f"test/{module}_tests.erl"
        helpers = "$(ls test/*.erl | grep -v _tests.erl)"
        modules = f'[list_to_atom(filename:basename(File, ".erl")) || File <- filelib:wildcard("{tests}")]'
        tested = f"eunit:test({modules}, [{{scale_timeouts, {TIMEOUT_FACTOR}}}])"
        program = f"case {tested} of ok -> halt(0); _ -> halt(1) end."
        return (
            f"{self.compile_command}; erlc -Werror -pa ebin -o ebin {helpers} {tests}; "
            f"erl -noshell -pa ebin -eval '{program}'"
        )

    def modules(self) -> set[str]:
        """Names of its modules."""
        return {file.stem for file in self.list_files("src")}

    def tested_modules(self) -> set[str]:
        """Names of the modules that have tests."""
        return {
            Path(name).stem.removesuffix("_tests") for name in self.files() if "_tests." in name
        }


TOPOLOGY = Application(APPS / "warren_topology")
AGENT = Application(APPS / "warren_agent", behaviours=("warren_agent_worker",))
BACKUP = Application(
    APPS / "warren_backup", shared=[TOPOLOGY.folder / "src" / name for name in SHARED_MODULES]
)
REPLICATION = Application(APPS / "warren_replication")
WATCHDOG = Application(
    APPS / "warren_watchdog",
    shared=[
        REPLICATION.folder / f"src/warren_replication_{name}.erl"
        for name in ("alarms", "logins", "stomp")
    ],
)
BROKER = Application(APPS / "warren_broker")
ROLLOUT = Application(APPS / "warren_rollout")
CLUSTER = Application(APPS / "warren_cluster")
MAINTENANCE = Application(
    APPS / "warren_maintenance",
    shared=[ROLLOUT.folder / "src" / name for name in maintenance.SHARED_MODULES],
)
QUEUES = Application(APPS / "warren_queues")
DNS = Application(APPS / "warren_dns")


def run_script(erlang: Erlang, files: dict[str, str], script: str) -> Finished:
    """Runs a script among these files."""
    with erlang.workspace(files) as space:
        return space.run(script)
