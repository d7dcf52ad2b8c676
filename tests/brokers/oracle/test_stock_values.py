"""The keys that the docs' table of differences leaves out have the values of stock RabbitMQ."""

import pytest

from tests.support.stock_values import STOCK_KEYS

_READ = "{ok, _} = apply(application, get_env, lists:map(fun erlang:binary_to_atom/1, Names))"


@pytest.mark.parametrize("names", STOCK_KEYS.values(), ids=STOCK_KEYS)
def test_a_key_has_rabbitmqs_own_value(plain, shared_pair, names):
    assert shared_pair.primary.evaluate(_READ, Names=names) == plain.evaluate(_READ, Names=names)
