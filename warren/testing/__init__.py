"""Unit tests for your own program, without Pulumi's CLI, a cluster or a cloud account.

stack = testing.run_program("__main__.py")
assert stack.find_one("StatefulSet", "east").inputs["spec"]["replicas"] == 3
"""

from warren.testing.mocks import MissingStackError, Mocks
from warren.testing.run import UNKNOWN, Resource, Stack, run_program

__all__ = ["UNKNOWN", "MissingStackError", "Mocks", "Resource", "Stack", "run_program"]
