"""A pytest plugin for a run that names no path: it takes `testpaths`, and says what that leaves out."""

import pytest

LEFT_OUT = {
    "make test": "more Python tests, lint, and links and a failover on real brokers",
    "make test-all": "those, whole programs, Erlang, alerts, packaging, releases, and a lab with each engine",
    "make test-lab": "the other tests on real brokers, and those with the Pulumi CLI",
    "make test-clouds": "the clouds' resources through their real providers",
    "make soak": "the long variants",
}


def _is_default_run(config: pytest.Config) -> bool:
    return config.args_source is pytest.Config.ArgsSource.TESTPATHS


def pytest_configure(config: pytest.Config) -> None:
    if _is_default_run(config) and not config.option.markexpr:
        config.option.markexpr = "not soak"


def pytest_terminal_summary(
    terminalreporter: pytest.TerminalReporter, config: pytest.Config
) -> None:
    if _is_default_run(config):
        terminalreporter.section("left out")
        terminalreporter.line("Without a path, pytest runs only `testpaths` of pyproject.toml.")
        for command, tests in LEFT_OUT.items():
            terminalreporter.line(f"  {command:<18}{tests}")
        terminalreporter.line("These install tools. Brokers, Erlang and alerts need root on Linux.")
