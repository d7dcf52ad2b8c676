"""A program with a primary, a standby and an application, for the tests of what a failover does."""

from dataclasses import replace
from unittest import mock

from warren.components.state import deployed
from warren.components.state.unfinished import parse_unfinished

FIRST = {"primary": "east", "standby": ["west"]}
LOST = {"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east"]}
BACK = LOST | {"lost": []}
ROLES = {
    "ConfigMap west-promotion",
    "Job west-promotion",
    "Secret west-definitions",
    "Job west-topology",
    "Secret west-estate",
}
"""What every failover changes."""

CONSUMER = {"role": "consumer"}


def write_program(roles, more="", vhost=None, **arguments):
    """`vhost` and `arguments` are further arguments of the vhost and of both clusters."""
    vhost = {"queues": {"work": {}}, "users": {"worker": CONSUMER}} | (vhost or {})
    return f"""
dr = mq.Failover(**{roles})
ca = mq.CertificateAuthority("ca")
options = dict(east=on("east"), west=on("west"))
east, west = (cluster(name, options[name], failover=dr, authority=ca, **{arguments}) for name in options)
shop = mq.VirtualHost("shop", clusters=[east, west], **{vhost})
{more}"""


def write_secret(user="worker", vhost="shop"):
    return f"""
login = {vhost}.credentials({user!r}, west)
kubernetes.core.v1.Secret("login", string_data=login, opts=west.resource_options())
"""


def give_up_east(program):
    accepted = '**(dict(accept_loss=["region/east"]) if name == "east" else {})'
    return program.replace("authority=ca, **{}", f"authority=ca, {accepted}")


def run_without_export(before, program):
    """Runs the next update while `pulumi stack export` fails, both without secrets and with them."""
    return before.prepare_next(failing_exports=2).run(program)


def run_after(before, program, **export):
    """Runs a program on a state whose export has these keys."""
    read, unfinished = deployed.read_state, parse_unfinished(export, {})
    with mock.patch.object(deployed, "read_state", lambda: replace(read(), unfinished=unfinished)):
        return before.prepare_next().run(program)


def forget_jobs(update):
    """Returns the next update after a cleaner has deleted all Jobs, and a refresh has seen that."""
    following = update.prepare_next()
    following.before = {urn: one for urn, one in update.outputs.items() if ":Job::" not in urn}
    following.earlier = {urn: one for urn, one in update.registered.items() if ":Job::" not in urn}
    return following
