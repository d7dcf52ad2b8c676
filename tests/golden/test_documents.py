"""The documents that are exchanged with the programs in Erlang, as Python writes and reads them."""

from tests.golden.documents import REWRITE, answers, read
from warren.recover.detection.agent_reports import Lag, parse_agent_report, read_link_lag
from warren.recover.detection.roles import parse_role
from warren.recover.detection.unprotected import (
    Inventory,
    UnprotectedQueue,
    read_own_inventory,
    read_received_inventory,
)
from warren.recover.journal.records import read_records


def test_documents_for_erlang_match_the_golden_files():
    for path, text in answers().items():
        assert text == path.read_text("utf-8"), REWRITE


def test_python_parses_every_field_of_the_agents_documents():
    """A key with another name would leave its value empty."""
    state = read("state")
    found, told = parse_agent_report(state), parse_role(state)
    assert all(vars(found).values())
    assert told is not None
    assert (told.epoch, told.primary, told.boot, told.connections) == (2, "east", "b", 3)
    assert (told.heard, told.serving) == ({"east": True}, {"east": True})
    assert read_link_lag("east.west:shop", "east", "west", {"west": state}) == Lag(4.0)
    own, received = read_own_inventory(state, "east"), read_received_inventory(state, "east")
    assert own == Inventory(94_000, 1.0, [UnprotectedQueue("shop/tasks", "classic", 3)])
    assert received == Inventory(93_000, 1.0, [UnprotectedQueue("shop/tasks", "classic", 100)])
    (promotion,) = read_records("west", read("promotions"))
    assert (promotion.kind, promotion.lost, promotion.to) == ("failover", "east", "west")
    assert (promotion.steps[-1].name, promotion.given) == ("restored", {"east": {}})


def test_python_reads_a_stored_replay_of_standby_copies():
    (promotion,) = read_records("west", read("promotions-with-copies"))
    assert promotion.replayed == 200
    assert (promotion.clock, promotion.given) == (100_000, {"east": {"shop/orders.work": 80_000}})
