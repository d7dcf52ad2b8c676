"""Deploys the README's program, and moves messages to its standby."""

from tests.pulumi.own_stacks import OwnStack, consume, name_messages, publish
from tests.support.pages import read_blocks


def deploy_and_switch_over(site, **brokers):
    """Runs the program without its name servers; `brokers` are arguments that replace those of the lab."""
    (program,) = read_blocks("README.md", "python")
    program = program.replace("sources=[", 'sources=["172.16.0.0/12", ')  # Docker's networks
    program = program.replace("authority=ca,", f"authority=ca, **{brokers!r},")
    # Name servers need an image of their own, and a switchover needs no name.
    program = "\n".join(line for line in program.splitlines() if "names" not in line)
    stack = OwnStack(site, "shop")
    stack.write_text(program)
    stack.pulumi("config", "set", "--path", "warren:dr.primary", "east")
    stack.pulumi("config", "set", "--path", "warren:dr.standby[0]", "west")
    stack.up()
    users, bodies = stack.read_outputs()["credentials"], name_messages("order")
    publish(users["east"]["shop"], "east", "orders", "new", bodies)
    stack.await_replica(len(bodies))
    stack.warren("switchover", "--to", "west", "--yes")
    consume(users["west"]["worker"], "west", "orders.work", bodies)
