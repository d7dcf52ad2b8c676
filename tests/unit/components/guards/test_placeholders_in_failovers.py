"""A failover reads what is deployed of an unfinished object, also from the object's placeholder."""

import base64
import json

from tests.unit.components.guards.failovers import (
    FIRST,
    LOST,
    forget_jobs,
    run_after,
    write_program,
)
from tests.unit.components.guards.updates import deploy
from warren.values import reveal_secrets

WEST_AWAY = FIRST | {"lost": ["west"]}


def find_urn(update, ending):
    (urn,) = (urn for urn in update.registered if urn.endswith(ending))
    return urn


def make_placeholder(before, urn, program):
    update = run_after(before, program, resources=[{"urn": urn, "initErrors": ["interrupted"]}])
    assert urn in update.external
    return update


def test_the_new_primary_does_not_open_with_an_expired_certificate():
    first = deploy(write_program(FIRST))
    urn = find_urn(first, ":Secret::west-tls")
    # Kubernetes answers with `data`, which the mocks lack.
    files = reveal_secrets(first.outputs[urn])["stringData"]
    first.outputs[urn]["data"] = {
        name: base64.b64encode(text.encode()).decode() for name, text in files.items()
    }
    update = make_placeholder(first, urn, write_program(WEST_AWAY)).prepare_next(renewed="renewed")
    ended = {"validityEndTime": "2020-01-01T00:00:00Z"}
    update.before = {
        key: one | ended if "LocallySignedCert::" in key else one
        for key, one in update.before.items()
    }
    update.run(write_program(LOST))
    assert update.find_inputs("Secret", "west-tls")["stringData"]["tls.crt"].startswith("renewed")


def test_the_zone_does_not_stay_with_the_lost_primary():
    dns = 'from warren.components import coredns\ncoredns.Dns("names", failover=dr)\n'
    first = deploy(write_program(FIRST, dns))
    urn = find_urn(first, "west-names-zone")
    away = make_placeholder(first, urn, write_program(WEST_AWAY, dns))
    zone = reveal_secrets(away.prepare_next().run(write_program(LOST, dns)).outputs[urn])["data"]
    assert json.loads(zone["regions.json"])["primary"] == "west"


def test_the_jobs_of_a_retry_take_no_undeployed_image():
    first = deploy(write_program(FIRST, replicas=3))
    program = write_program(LOST, replicas=3, image="typo/rabbitmq:4.4")
    tried = make_placeholder(first, find_urn(first, ":StatefulSet::west"), program)
    tried.outputs[find_urn(tried, ":Promotion::west")] = {}  # west has not opened
    retry = forget_jobs(tried).run(program)
    for name in ("west-promotion", "west-topology"):
        assert "typo" not in str(retry.find_inputs("Job", name))
