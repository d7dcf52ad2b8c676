"""Small projects on an API server of the test's own."""

from tests.support.projects import make_project, server

__all__ = ["make_project", "server"]
