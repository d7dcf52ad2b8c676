"""Roles in the config that a program does not read are never ignored in silence."""

import pytest

from tests.unit.components.guards.failovers import FIRST, LOST
from tests.unit.components.guards.updates import deploy
from warren import testing

BACK = FIRST | {"epoch": 3}


def write_program(roles, more=""):
    """The CA comes first, and so knows only the config's roles."""
    return f"""
ca = mq.CertificateAuthority("ca")
dr = mq.Failover{roles if isinstance(roles, str) else f"(**{roles})"}
members = [cluster(name, on(name), failover=dr, authority=ca, {more}) for name in ("east", "west")]
"""


@pytest.mark.parametrize(
    "program", [write_program(FIRST), 'estate("shop")'], ids=["Failover", "Estate"]
)
@pytest.mark.parametrize("config", [LOST, {"epoch": "2"}, LOST | {"primary": "wset"}], ids=str)
def test_a_config_that_is_ahead_of_the_programs_roles_is_refused_with_both_remedies(
    program, config
):
    update = deploy(program).prepare_next()
    with pytest.raises(Exception, match=r"(?s)from_config\(\).*pulumi config rm warren:dr"):
        update.run(program, config={"warren:dr": config})
    assert not [urn for urn in update.registered if "$kubernetes:" in urn]


def test_a_test_under_mocks_gets_the_same_refusal():
    def program():
        exec(f"import warren.components as mq\nmq.Failover(**{FIRST})")  # noqa: S102

    with pytest.raises(Exception, match="does not read them"):
        testing.run_program(program, config={"warren:dr": LOST})


@pytest.mark.parametrize("roles", [".from_config()", LOST], ids=["config", "code"])
def test_either_remedy_fails_over(roles):
    update = deploy(write_program(FIRST)).prepare_next()
    update.run(write_program(roles), config={"warren:dr": LOST})
    assert "west has opened" in update.read_summary()


def test_the_remedy_for_an_estate_fails_over():
    program = """
mq.Estate(
    "shop", domain="mq.example.com", providers=dict(east=provider("east"), west=provider("west")),
    regions=dict(east=dict(cloud="existing"), west=dict(cloud="existing")),
    broker=dict(service=dict(allowed_sources=SOURCES)),
    dr={"primary": "east", "standby": ["west"], "shape": "active-passive", "replicate": "queues", CONFIG},
)"""
    update = deploy(program.replace("CONFIG", "")).prepare_next()
    reading = program.replace("CONFIG", '**pulumi.Config("warren").require_object("dr")')
    assert "west has opened" in update.run(reading, config={"warren:dr": LOST}).read_summary()


def test_a_lost_standby_that_only_the_config_names_gets_a_warning():
    update = deploy(write_program(FIRST)).prepare_next()
    update.run(write_program(FIRST), config={"warren:dr": FIRST | {"lost": ["west"]}})
    assert "does not read them" in str(update.warnings)


def test_a_stale_config_neither_holds_a_change_nor_skips_a_region():
    programs = [write_program(roles) for roles in (FIRST, LOST, BACK)]
    larger = write_program(BACK, "replicas=5")
    update = deploy(*programs).prepare_next().run(larger, config={"warren:dr": LOST})
    assert update.list_inputs() == deploy(*programs, larger).list_inputs()
    assert update.warnings == deploy(*programs, larger).warnings


def test_hold_changes_of_from_config_counts_although_the_ca_comes_first():
    program = write_program(".from_config(hold_changes=False)", "replicas=5")
    update = deploy(write_program(FIRST)).prepare_next().run(program, config={"warren:dr": LOST})
    assert "StatefulSet west" in update.list_changes()
