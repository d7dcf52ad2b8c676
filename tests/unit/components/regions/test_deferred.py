"""Regions take one another's addresses as deferred Outputs."""

import pulumi
import pulumi_random as random
import pytest

from warren import testing
from warren.components.regions.deferred import DeferredOutputs


def test_a_resource_gets_a_value_that_is_resolved_after_its_creation():
    def program():
        with DeferredOutputs() as later:
            length = later.create()
            random.RandomPassword("early", length=length)
            later.resolve(length, pulumi.Output.from_input(20))

    assert testing.run_program(program).find_one("RandomPassword").inputs["length"] == 20


def test_a_program_that_fails_between_two_regions_does_not_wait_for_the_second():
    def program():
        with DeferredOutputs() as later:
            random.RandomPassword("early", length=later.create())
            raise LookupError("the second region")

    with pytest.raises(Exception, match="the second region"):
        testing.run_program(program)
