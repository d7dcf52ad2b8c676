"""Updates a state under mocks by the code of the oldest release whose stacks today's code takes over."""

import atexit
import contextlib
import functools
import json
import subprocess
import sys

from tests.releases import BASELINE, COMMITS
from tests.support.paths import ROOT
from tests.unit.components.guards.updates import Update
from warren.plan.comparison.versions import checkout

_UPDATE = """
import json, os, sys, warren
from tests.unit.components.guards.updates import Update
from warren.values import reveal_secrets

assert os.path.samefile(warren.__path__[0], "warren")
before, programs = json.load(sys.stdin)
update = Update(outputs=before)
for program in programs:
    update = update.prepare_next().run(program)
print(json.dumps(reveal_secrets(update.outputs)))
"""


@functools.cache
def extract_commit(commit):
    """Returns a commit's files. They stay for the whole run, so that Python compiles them once."""
    removal = contextlib.ExitStack()
    atexit.register(removal.close)
    return removal.enter_context(checkout(ROOT, commit))


def update_by_baseline(before, *programs):
    """Returns the state after an update by each program. `before` is an `Update`."""
    given, root = json.dumps([before.outputs, programs]), extract_commit(COMMITS[BASELINE])
    printed = subprocess.check_output(
        [sys.executable, "-c", _UPDATE], input=given, cwd=root, text=True
    )
    return Update(outputs=json.loads(printed))
