"""The reader of Erlang's term format. `tests/brokers/deployed` compares it with RabbitMQ's JSON."""

import pytest

from warren.clients.erlang_terms import decode_terms

# term_to_binary([{name, <<"caf", 233>>}, {policy, ''}, {more, #{n => [-1, 1.5, -1 bsl 40, "a", []]}}])
ANSWER = bytes.fromhex(
    "836c00000003 6802 77046e616d65 6d00000004636166e9 6802 7706706f6c696379 7700"
    "6802 77046d6f7265 7400000001 77016e 6c00000005 62ffffffff 463ff8000000000000"
    "6e0601000000000001 6b000161 6a 6a 6a"
)


def test_terms_are_read_as_their_json():
    value = decode_terms(ANSWER)
    assert value == {
        "name": r"caf\xE9",
        "policy": None,
        "more": {"n": [-1, 1.5, -(2**40), [97], []]},
    }
    assert value["name"].raw == b"caf\xe9"


def test_an_answer_that_is_cut_off_is_refused():
    for size in range(len(ANSWER)):
        with pytest.raises(ValueError, match="cut off"):
            decode_terms(ANSWER[:size])
