"""Deploys the README's program, and moves messages to its standby."""

from tests.pulumi.own_stacks import OwnStack, consume, name_messages, publish
from tests.support.pages import read_blocks


def deploy_and_switch_over(site, **brokers):
    """Runs the program with a producer added; `brokers` are arguments that replace those of the lab."""
    (program,) = read_blocks("README.md", "python")
    program = program.replace("users={", 'users={"shop": {"role": "producer"}, ')
    program = program.replace("ranges = [", 'ranges = ["172.16.0.0/12", ')  # Docker's networks
    program = program.replace("failover=dr,", f"failover=dr, **{brokers!r},")
    stack = OwnStack(site, "shop")
    stack.write_text(f'{program}\npulumi.export("users", shop.user_credentials)\n')
    stack.up()
    users, bodies = stack.read_outputs()["users"], name_messages("order")
    publish(users["east"]["shop"], "east", "orders", "new", bodies)
    stack.await_replica(len(bodies))
    stack.warren("switchover", "--to", "west", "--yes")
    consume(users["west"]["worker"], "west", "orders.work", bodies)
