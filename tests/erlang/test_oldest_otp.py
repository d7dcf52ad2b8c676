"""Every Erlang application compiles and passes its tests on the OTP release of RabbitMQ's official images."""

from __future__ import annotations

from dataclasses import replace

import pytest

from tests.erlang.code import Application, run_script
from tests.erlang.programs import every_program
from tests.erlang.toolchain import OLDEST_OTP, Erlang, oldest_toolchain, unavailable_reason

pytestmark = pytest.mark.soak

BEHAVIOURS = {
    name: f"-module({name}).\n-callback {callback} -> term().\n"
    for name, callback in (
        ("rabbit_mgmt_extension", "dispatcher()"),
        ("rabbit_channel_interceptor", "applies_to()"),
        ("rabbit_runtime_parameter", "notify_clear(_, _, _, _)"),
    )
}
"""These stand in for RabbitMQ's modules: OTP 27 can't switch off the warning about an undefined behaviour."""


@pytest.fixture(scope="module")
def oldest() -> Erlang:
    if reason := unavailable_reason():
        pytest.skip(f"skipped: {reason}")
    erlang = oldest_toolchain()
    assert (erlang.root / "usr/lib/erlang/releases" / OLDEST_OTP).is_dir()
    return erlang


@every_program
def test_eunit_tests_pass_on_the_oldest_otp(oldest: Erlang, program: Application) -> None:
    program = replace(program, behaviours=(*program.behaviours, *BEHAVIOURS))
    done = run_script(oldest, program.files(**BEHAVIOURS), program.eunit_command())
    assert done.code == 0, done.output
    assert "tests passed" in done.output
