"""An `ExternalBroker` takes what a hoster hands out, also in the update that creates the hosted broker."""

import json

import pytest

from tests.unit.components.guards.updates import Update, deploy
from warren.components import ArgumentError
from warren.components.shared.erlang_archive import compute_digest
from warren.values import mask_secrets, reveal_secrets

PROGRAM = """
import pulumi_random

secret = pulumi.Output.secret
made = pulumi_random.RandomPassword("hosted", length=9).urn
later = lambda value: made.apply(lambda _: pulumi.UNKNOWN if pulumi.runtime.is_dry_run() else value)
east = cluster("east", on("east"))
shop = mq.VirtualHost(
    "shop", clusters=[east], queues=dict(work=dict()), users=dict(app=dict(role="consumer")),
    passwords=dict(app="chosen by a person"),
)
hosted = mq.ExternalBroker("hosted", {})
link = mq.ShovelLink(
    "in", source=hosted, target=east, vhost=shop, mode="move", source_queue="work", destination_queue="work"
)
pulumi.export("user", link.user)
"""
URL = "amqps://tenant:made%2Fup@mq.hosted.example/tenant"


@pytest.mark.parametrize(
    "arguments",
    [
        f"url={URL!r}",
        f"url=later({URL!r})",
        'uri="amqps://mq.hosted.example", user=later("tenant"), vhost=later("tenant"), password="made/up"',
    ],
)
def test_the_link_logs_in_as_the_hoster_says(arguments):
    preview = Update().run(PROGRAM.format(arguments), dry_run=True)
    update = deploy(PROGRAM.format(arguments))
    assert preview.registered.keys() == update.registered.keys()
    (shovel,) = update.read_document("in-east")["parameters"]
    assert shovel["value"]["src-uri"].startswith(f"{URL}?")
    assert reveal_secrets(update.exported)["user"] == "tenant"
    assert "made%2Fup" not in json.dumps(mask_secrets(update.list_inputs()))


@pytest.mark.parametrize(
    ("arguments", "text"),
    [
        (f"uri={URL!r}", "pass the whole URL as url, or user, password and vhost apart"),
        (f"uri=secret({URL!r}), user='u', password='p'", "pass the whole URL as url"),
        (f"url={URL!r}, vhost='v'", "vhost: is a part of url"),
        ("url='amqps://mq.hosted.example'", "url: has no login"),
        ("url=secret('amqps://tenant:made/up@mq.hosted.example')", "percent-encoding"),
        (f"url='{URL}?verify=verify_none'", "url: has options"),
    ],
)
def test_a_wrong_url_is_refused_without_its_password(arguments, text):
    with pytest.raises(ArgumentError, match=text) as refusal:
        Update().run(PROGRAM.format(arguments))
    assert "made" not in str(refusal.value)


@pytest.mark.parametrize("owner", ["in-east", "shop-east"])
def test_a_password_cannot_be_tried_against_the_jobs_public_digest(owner):
    update = deploy(PROGRAM.format(f"url={URL!r}"))
    document = update.read_document(owner)
    annotations = update.find_inputs("Job", owner)["spec"]["template"]["metadata"]["annotations"]
    assert annotations["warren.dev/digest"] == compute_digest(json.dumps(document, sort_keys=True))
    assert document["owner"]["salt"] == f"password-of-{owner}-digest-salt"
