"""Installs the tools, then runs the tests where only loopback can be reached. Arguments go to pytest."""

import subprocess
import sys

from tests.clouds import tools
from tests.support.environments import tool_environment
from warren.lab.errors import LabError

if missing := tools.find_missing():
    sys.exit(f"tests/clouds can't run: {missing}.")
try:
    tools.install()
except LabError as error:
    sys.exit(f"tests/clouds can't run: {error}")
tool_environment("clouds")
pytest = [sys.executable, "-m", "pytest", *(sys.argv[1:] or ["tests/clouds"])]
sys.exit(subprocess.run(tools.isolate(*pytest), check=False).returncode)
