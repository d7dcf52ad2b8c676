"""How pytest-xdist deals tests to processes."""

from xdist.scheduler import LoadFileScheduling

TOGETHER = {
    "the clouds' SDKs and plans": (
        "tests/golden/test_against.py",
        "tests/releases/",
        "tests/unit/components/clouds/",
        "tests/unit/warren/plan/comparison/test_dangers.py",
        "tests/unit/policies/test_stack.py",
        "tests/unit/rendered/",
    ),
    "models of custom resources": (
        "tests/unit/components/rabbitmq/mesh/",
        "tests/unit/components/prometheus/test_operator.py",
    ),
}
"""Files that need the same slow imports or look at the same plans, which each process would pay for."""


class Scheduling(LoadFileScheduling):
    """A file's tests go to one process, and so do those of files that belong together."""

    def _split_scope(self, nodeid: str) -> str:
        file = nodeid.partition("::")[0]
        return next((name for name, files in TOGETHER.items() if file.startswith(files)), file)
