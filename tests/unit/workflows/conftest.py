"""A repository with the shipped workflows, whose programs only record how they were called."""

import shutil

import pytest

from benchmarks.pipeline import Repository
from tests.support.paths import ROOT

PYTHON = """#!/bin/bash
printf '%s\\n' "python$(printf ' <%s>' "$@")" >> "$(dirname "$0")/calls.log"
case "$*" in
"-m venv .venv") mkdir -p .venv/bin && touch .venv/bin/activate
  printf '#!/bin/sh\\n' > .venv/bin/pip && chmod +x .venv/bin/pip;;
*--to=nowhere*) exit 2;;
*--file-only) echo "new roles" >> Pulumi.prod.yaml;;
esac
"""
PULUMI = """#!/bin/bash
echo "pulumi $*" >> "$(dirname "$0")/calls.log"
"""


@pytest.fixture
def repository(tmp_path):
    # GitHub's token service is a closed port of this machine, unless a test starts one.
    token_service = {"ACTIONS_ID_TOKEN_REQUEST_URL": "http://127.0.0.1:1/?run=1"}
    found = Repository(tmp_path, token_service | {"HOME": str(tmp_path), "NO_PROXY": "127.0.0.1"})
    shutil.copytree(ROOT / ".github", found.project / ".github")
    (found.project / "Pulumi.prod.yaml").write_text("config: {}\n")
    found.add_program("python", PYTHON)
    found.add_program("pulumi", PULUMI)
    found.add_program("az", "#!/bin/sh\nexit 1\n")
    found.push()
    return found
