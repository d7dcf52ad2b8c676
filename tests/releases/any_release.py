"""Functions that run with the code of any release since 0.9.0, and with the checkout's.

This module imports only what all of those have. As a script it serves `release_process.py`.
"""

import os
import pickle
import sys
from dataclasses import replace
from pathlib import Path
from unittest import mock

import warren
from tests.unit.components.guards.argument_rows import list_rows
from tests.unit.components.guards.schema_keys import TABLE, find_change, has_one_value, list_keys
from tests.unit.components.guards.updates import Update
from warren.components.settings import SettingsError, parse
from warren.project import passwords

_READ_SECRETS = passwords.read_secrets
_PEERS = {"south": {"host": "192.0.2.7", "cluster_name": "south"}}
_FAIL_OVER = """
def fail_over(primary="east", standby=("west",), **others):
    return others | dict(primary=standby[0], standby=[primary, *standby[1:]], epoch=9, lost=[primary])
"""


def _use_placeholders(project, environment, **_):
    return _READ_SECRETS(project, environment, needed=False)


def run_update(text, config, state=()):
    """Runs a program on a new stack or on a state. Returns the error, or else the new state."""
    update = Update(*state)
    try:
        with mock.patch.object(passwords, "read_secrets", _use_placeholders):
            update.run(text, config=config)
    except Exception as error:
        return f"{type(error).__name__}: {error}", None
    return "", (update.outputs, dict(update.registered))


def read_settings_error(stack):
    """Returns why the values of a stack file are refused; empty if they are not."""
    try:
        parse(stack, "dev")
    except SettingsError as error:
        return str(error)
    return ""


def list_names():
    """Returns the names of the keys of every_key.yaml, and of the arguments of every_argument.yaml."""
    keys = [name for name in list_keys() if not has_one_value(name)]
    return keys, sorted({str(row) for row in list_rows() if row.decision != "key"})


def find_stack(key):
    """Returns a stack with another value of a key."""
    return find_change(key).after


def write_programs(argument):
    """Returns each row's program with the changed argument, as it is and before and after a failover."""
    # The prelude's CA is another one in each process.
    own_ca, same_ca = (
        "from tests.support.certificates import CA",
        f"CA = {TABLE['values']['ca'][0]!r}",
    )
    programs = [
        (row.write_program(row.change), _add_roles(row, False), _add_roles(row, True))
        for row in list_rows()
        if str(row) == argument
    ]
    return [[text.replace(own_ca, same_ca) for text in texts] for texts in programs]


def _add_roles(row, has_failed_over):
    """A changed cluster is the new primary. Other components stand beside one."""
    if row.component == "Failover":
        change = f"fail_over({row.change})" if has_failed_over else row.change
        return _FAIL_OVER + row.write_program(change)
    own = "east" if row.component == "RabbitMQCluster" else "north"
    roles = {"primary": "south", "standby": [own]}
    if has_failed_over:
        roles = {"primary": own, "standby": ["south"], "epoch": 2, "lost": ["south"]}
    first = (
        f"roles = mq.Failover(**{roles}, peers={_PEERS})\nroot = mq.CertificateAuthority('root')\n"
    )
    member = "failover=roles, authority=root"
    if own == "east":
        return first + replace(row, before=f"{member}, {row.before}").write_program(row.change)
    return f"{first}cluster('north', on('north'), {member})\n{row.write_program(row.change)}"


def serve_calls():
    """Calls the functions that standard input names, until that ends."""
    assert Path(warren.__path__[0]).samefile("warren")
    with os.fdopen(os.dup(1), "wb") as answers:
        os.dup2(2, 1)  # a program may print
        while sys.stdin.buffer.peek():
            name, arguments = pickle.load(sys.stdin.buffer)  # noqa: S301
            pickle.dump(globals()[name](*arguments), answers)
            answers.flush()


if __name__ == "__main__":
    serve_calls()
