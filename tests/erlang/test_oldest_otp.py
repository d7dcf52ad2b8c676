"""Every Erlang application compiles and passes its tests on the OTP release of RabbitMQ's official images."""

from __future__ import annotations

from dataclasses import replace

import pytest

from tests.erlang.code import Application, run_script
from tests.erlang.test_every_program import every_program
from tests.erlang.toolchain import OLDEST_OTP, Erlang, oldest_toolchain, unavailable_reason

pytestmark = pytest.mark.soak

BEHAVIOUR = "-module(rabbit_mgmt_extension).\n-callback dispatcher() -> list().\n"
"""This stands in for RabbitMQ's module: OTP 27 can't switch off the warning about an undefined behaviour."""


@pytest.fixture(scope="module")
def oldest() -> Erlang:
    if reason := unavailable_reason():
        pytest.skip(f"skipped: {reason}")
    erlang = oldest_toolchain()
    assert (erlang.root / "usr/lib/erlang/releases" / OLDEST_OTP).is_dir()
    return erlang


@every_program
def test_eunit_tests_pass_on_the_oldest_otp(oldest: Erlang, program: Application) -> None:
    program = replace(program, behaviours=(*program.behaviours, "rabbit_mgmt_extension"))
    done = run_script(
        oldest, program.files(rabbit_mgmt_extension=BEHAVIOUR), program.eunit_command()
    )
    assert done.code == 0, done.output
    assert "tests passed" in done.output
