"""A region's definitions have to fit into a Secret; what does not is refused before anything is made."""

import hashlib
import json
from pathlib import Path

import pytest
import yaml
from typer.testing import CliRunner

from tests.support.cloud_regions import region
from tests.support.dev_values import dev
from warren.cli.app import app
from warren.components.link_definitions import Upstream, build_link_definitions
from warren.components.link_definitions.stack import build_link_context
from warren.components.regions import document_size
from warren.components.regions.document_size import measure_size_by_setting, refuse_large
from warren.components.settings import SettingsError, parse
from warren.components.shared import document_compression as packing
from warren.components.shared.context import Context
from warren.components.topology import add_builtin_users, build_definitions
from warren.errors import WarrenError

ROOT = Path(__file__).parents[4]
CONTEXT = Context("warren", "dev", "rabbit.lab", "rabbitmq")


@pytest.fixture
def small_secrets(monkeypatch):
    """Secrets of 20,000 bytes."""
    for module in (packing, document_size):
        monkeypatch.setattr(module, "MAX_OBJECT_BYTES", 20_000)


def crowded(exchanges):
    values = dev()
    shop = values["topology"]["vhosts"]["shop"]
    # Names that can't be compressed much.
    names = [hashlib.sha512(str(number).encode()).hexdigest() for number in range(exchanges)]
    shop["exchanges"] |= {name: {} for name in names}
    return values


def test_size_estimate_matches_the_document() -> None:
    values = crowded(20)
    values["regions"]["east"]["advertise"] = {"host": "h" * 60 + ".test", "port": 65535}
    settings = parse(values, "dev")
    upstreams = {"east": Upstream(("h" * 60 + ".test",), 65535, "east.rabbit.lab")}
    roles = add_builtin_users(settings.topology.users)
    links = build_link_definitions(
        "west", settings.links, build_link_context(CONTEXT, settings, upstreams)
    )
    document = build_definitions(settings.topology, roles, dict.fromkeys(roles, "p" * 32), links)
    whole = len(json.dumps(document, sort_keys=True))
    counted = sum(measure_size_by_setting("west", CONTEXT, settings).values())
    assert whole <= counted <= whole + 50


def test_size_counts_a_uri_per_load_balancer_address() -> None:
    values = crowded(1)
    del values["naming"]
    values["regions"]["east"] = region("aws")
    values["broker"] = {"service": {"allowed_sources": ["198.51.100.0/24"]}}
    own = parse(values, "dev")
    values["regions"]["east"] = region("aws", advertise={"host": "255.255.255.255", "port": 65535})
    one = parse(values, "dev")

    def links(settings):
        upstream = Upstream(("255.255.255.255",), 65535, "east.rabbit.lab")
        (link,) = settings.links
        estate = build_link_context(CONTEXT, settings, {"east": upstream})
        return measure_size_by_setting("west", CONTEXT, settings)["links"], len(
            estate.upstream_uris(link, 10)[0]
        )

    (of_one, uri), (of_three, _) = links(one), links(own)
    assert 2 * uri <= of_three - of_one <= 2 * uri + 20


@pytest.mark.usefixtures("small_secrets")
def test_oversized_definitions_are_refused_naming_the_largest_part() -> None:
    values = {**crowded(100), "links": []}
    assert sum(measure_size_by_setting("west", CONTEXT, parse(values, "dev")).values()) > 20_000
    refuse_large(CONTEXT, parse(values, "dev"))
    users = {f"u{n}": {"role": "producer"} for n in range(400)}
    for exchanges, given, said in (
        (
            400,
            {},
            r"topology\.vhosts\.shop\.exchanges: (?s:.*)allows 20000(?s:.*)shorten their names",
        ),
        (4, users, r"topology\.users: .*limit their vhosts"),
    ):
        values = {**crowded(exchanges), "links": []}
        values["topology"]["users"] = given
        with pytest.raises(SettingsError, match=said):
            refuse_large(CONTEXT, parse(values, "dev"))


@pytest.mark.usefixtures("small_secrets")
def test_plan_refuses_definitions_too_large_for_a_secret(tmp_path: Path) -> None:
    for name in ("Pulumi.yaml", "__main__.py"):
        (tmp_path / name).symlink_to(ROOT / name)
    config = {f"warren:{key}": value for key, value in crowded(400).items()}
    (tmp_path / "Pulumi.big.yaml").write_text(yaml.safe_dump({"config": config}))
    done = CliRunner().invoke(app, ["plan", "--stack", "big", "--cwd", str(tmp_path)])
    assert isinstance(done.exception, SettingsError | WarrenError), done.output
    assert "and a Secret allows" in str(done.exception)


def test_unknown_addresses_do_not_inflate_the_size() -> None:
    """A text for a list of hosts would be a host a character."""
    sizes = measure_size_by_setting("west", CONTEXT, parse(dev(), "dev"))
    assert sizes["links"] < 5000


def test_oversized_agent_configuration_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    values = dev()
    settings = parse(values, "dev")
    monkeypatch.setattr(
        "warren.components.regions.document_size.MAX_AGENT_CONFIGURATION_BYTES", 5000
    )
    refuse_large(CONTEXT, settings)
    values["topology"]["vhosts"]["shop"]["queues"] |= {
        f"work-{number}": {} for number in range(200)
    }
    settings = parse(values, "dev")
    with pytest.raises(
        SettingsError, match=r"warren:topology: the agent configuration of region '"
    ):
        refuse_large(CONTEXT, settings)


def test_only_large_documents_are_compressed_and_deterministically() -> None:
    small_, large = (json.dumps({"queues": ["q"] * count}) for count in (10, 300_000))
    assert packing.pack_document(small_) == small_
    assert len(packing.pack_document(large)) < packing.MAX_OBJECT_BYTES < len(large)
    assert packing.pack_document(large) == packing.pack_document(large)
    assert [packing.unpacked(packing.pack_document(text)) for text in (small_, large)] == [
        small_,
        large,
    ]
