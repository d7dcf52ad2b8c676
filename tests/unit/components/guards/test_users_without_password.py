"""A user with `password: none` gets no password, and needs another way to log in."""

import pytest

from tests.unit.components.guards.updates import Update
from warren.components.settings import SettingsError

USERS = {"pump": {"role": "framework", "password": "none"}}
CA = {"client_ca": {"secret_name": "company"}}


def write_stack_file(broker):
    service = {"service": {"allowed_sources": ["10.0.0.0/8"]}}
    stack = {
        "domain": "mq.example.com",
        "regions": {"east": {"cloud": "existing", "context": "east"}},
        "dr": {"primary": "east"},
        "broker": service | broker,
        "topology": {"vhosts": {"shop": {}}, "users": USERS},
    }
    config = {f"warren:{key}": value for key, value in stack.items()}
    return "from warren.components.program import build\nbuild()", config, "east-definitions"


def write_components(broker):
    program = f"""
east = cluster("east", on("east"), **{broker})
shop = mq.VirtualHost("shop", clusters=[east], users={USERS})
pulumi.export("login", shop.credentials("pump", east))
"""
    return program, {}, "shop-east"


in_both_forms = pytest.mark.parametrize("write", [write_stack_file, write_components])


@in_both_forms
def test_no_password_is_made_or_deployed(write):
    program, config, secret = write(CA)
    update = Update().run(program, config=config)
    hashes = {one["name"]: one["password_hash"] for one in update.read_document(secret)["users"]}
    assert hashes["pump"] == ""
    assert not [urn for urn in update.registered if "RandomPassword" in urn and "pump" in urn]


@in_both_forms
def test_user_that_nothing_could_log_in_as_is_refused(write):
    program, config, _ = write({})
    with pytest.raises(SettingsError, match=r"users\.pump\.password: is none.*client_ca"):
        Update().run(program, config=config)
