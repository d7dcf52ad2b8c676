"""Updates that end early: by Ctrl-C, or with their runner."""

import contextlib
import os
import re
import signal
import subprocess
from pathlib import Path

from tests.pulumi import checkpoints
from tests.pulumi.failures import shorten_output


@contextlib.contextmanager
def start_update(directory: Path, environment: dict, *, is_killed=False):
    """Runs `pulumi up` until the block ends. Yields its lines about operations on Kubernetes objects."""
    with subprocess.Popen(
        ["pulumi", "up", "--yes", "--skip-preview", "--non-interactive"],
        cwd=directory,
        env=environment | checkpoints.AFTER_EACH_STEP,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
    ) as update:
        try:
            yield filter(re.compile(r"kubernetes:.* (creat|updat|delet)ing").search, update.stdout)
        finally:
            if is_killed:
                _kill_session(update.pid)
            else:
                update.send_signal(signal.SIGINT)
            print(
                f"$ pulumi up, ended early\n{shorten_output(update.communicate()[0])}", flush=True
            )
    if is_killed:
        subprocess.run(["pulumi", "cancel", "--yes"], cwd=directory, env=environment, check=True)


def _kill_session(leader: int) -> None:
    """Pulumi gives each plugin a process group of its own."""
    for pid in (leader, *(int(path.name) for path in Path("/proc").glob("[0-9]*"))):
        with contextlib.suppress(ProcessLookupError):
            if os.getsid(pid) == leader:
                os.kill(pid, signal.SIGKILL)
