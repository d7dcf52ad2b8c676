"""Links' settings: identities that can't meet, addresses that can be dialled, patterns that end."""

from __future__ import annotations

import itertools
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.support.dev_values import dev
from warren.components.settings import SettingsError, parse
from warren.components.settings.models.links import (
    FederationLink,
    certificate_file_stem,
    link_user_name,
)
from warren.components.settings.models.links.users import MAX_COMMON_NAME_LENGTH


def regions(*names: str, **link: Any) -> dict[str, Any]:
    """dev with a link from each region to the next."""
    values = dev()
    values["regions"] = {name: {"cloud": "existing", "context": name} for name in names}
    first = values["links"][0]
    values["links"] = [
        {**first, "from": from_, "to": to, **link} for from_, to in itertools.pairwise(names)
    ]
    values["dr"] = {"primary": names[0]}
    return values


LABELS = st.text("abc-", min_size=1, max_size=4).map(lambda text: f"a{text}b")


@given(st.lists(st.tuples(LABELS, LABELS, st.integers(1, 12)), min_size=2, unique=True))
def test_no_two_pairs_or_generations_share_a_user_or_a_file(
    pairs: list[tuple[str, str, int]],
) -> None:
    links = [
        FederationLink.model_construct(from_=from_, to=to, kind="federation")
        for from_, to, _ in pairs
    ]
    generations = [generation for _, _, generation in pairs]
    for name in (link_user_name, certificate_file_stem):
        made = [name(link.pair, number) for link, number in zip(links, generations, strict=True)]
        assert len(set(made)) == len(pairs)


def test_dashed_region_names_give_distinct_link_names() -> None:
    values = regions("a-b", "c")
    values["regions"] |= {name: {"cloud": "existing", "context": name} for name in ("a", "b-c")}
    values["links"].append({**values["links"][0], "from": "a", "to": "b-c"})
    links = parse(values).links
    assert len({link.pair for link in links}) == len({link.name for link in links}) == 2


def test_no_declared_user_can_have_a_links_name() -> None:
    values = dev()
    values["topology"]["users"] = {link_user_name("east.west", 1): {"role": "producer"}}
    with pytest.raises(SettingsError, match=r"topology\.users"):
        parse(values)


def test_a_certificates_name_that_is_too_long_is_refused_with_a_remedy() -> None:
    one, other = "a" * 28, "b" * 28
    assert len(link_user_name(f"{one}.{other}", 1)) == MAX_COMMON_NAME_LENGTH
    parse(regions(one, other))
    values = regions(one, f"{other}b")
    with pytest.raises(SettingsError, match=r"links\[0\]: .* 65 characters.*shorten the regions"):
        parse(values)
    values = regions(one, other)
    values["tls"] = {"link_generations": {other: 10}}
    with pytest.raises(SettingsError, match=r"links\[0\]: .* 65 characters"):
        parse(values)


@pytest.mark.parametrize(
    ("host", "port", "entry"),
    [
        ("192.0.2.7", 443, ("192.0.2.7/32", 443)),
        ("2001:db8::1", 5671, ("2001:db8::1/128", 5671)),
        ("mq.example.com", 5671, ("0.0.0.0/0", 5671)),
    ],
)
def test_advertised_address_narrows_the_link_egress(
    host: str, port: int, entry: tuple[str, int]
) -> None:
    values = regions("east", "west")
    assert parse(values).regions["east"].ingress_range_and_port == ("0.0.0.0/0", 5671)
    values["regions"]["east"]["advertise"] = {"host": host, "port": port}
    assert parse(values).regions["east"].ingress_range_and_port == entry


@pytest.mark.parametrize("kind", ["NodePort", "ClusterIP"])
def test_a_linked_region_that_no_other_cluster_can_dial_is_refused(kind: str) -> None:
    values = regions("east", "west")
    values["regions"]["east"]["broker"] = {"service": {"type": kind}}
    with pytest.raises(SettingsError, match=rf"regions\.east\.advertise: missing.*{kind}"):
        parse(values)
    values["regions"]["east"]["advertise"] = {"host": "192.0.2.1", "port": 30671}
    parse(values)
    # Nobody dials the downstream region.
    values = regions("east", "west")
    values["regions"]["west"]["broker"] = {"service": {"type": kind}}
    parse(values)


def test_a_generation_of_a_region_that_no_link_runs_to_is_refused() -> None:
    values = dev()
    values["tls"] = {"link_generations": {"west": 2}}
    parse(values)
    values["tls"] = {"link_generations": {"east": 2}}
    with pytest.raises(SettingsError, match=r"tls\.link_generations\.east: no link.*west"):
        parse(values)
