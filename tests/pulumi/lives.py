"""The life of a program: a few steps that a seed draws, the loss of the primary, and the way back."""

import itertools
import random

from tests.pulumi.own_stacks import open_channel


def change(shop, _):
    shop.add_queue()
    shop.update()


def fail_change(shop, _):
    """Declares a queue that an application has with other arguments, and takes the change back."""
    name = shop.add_queue()
    with open_channel(shop.users[shop.primary], shop.primary) as channel:
        channel.queue_declare(name, durable=True, arguments={"x-queue-type": "stream"})
    shop.update(fails=True)
    del shop.queues[name]


def interrupt_change(shop, dice, *, is_killed=False):
    shop.add_queue()
    with shop.start_update(is_killed=is_killed) as operations:
        print("".join(itertools.islice(operations, dice.randint(1, 20))))


def kill_change(shop, dice):
    interrupt_change(shop, dice, is_killed=True)


def switch_over(shop, _):
    shop.switch_over()


def refresh(shop, _):
    shop.stack.pulumi("refresh", "--yes", "--skip-preview")


def break_primary(shop, dice):
    shop.break_primary(is_killed=dice.random() < 0.5)


def draw_steps(dice):
    """Nothing but the failover follows a broken primary."""
    steps = [change, fail_change, interrupt_change, kill_change, switch_over, refresh]
    return [*dice.choices(steps, k=dice.randint(1, 2)), dice.choice([*steps, break_primary])]


def lose_primary(shop, dice):
    """Takes the drawn steps, and fails over."""
    backlog = shop.publish_backlog()
    for step in draw_steps(dice):
        print(f"## {step.__name__}", flush=True)
        step(shop, dice)
    shop.fail_over()
    shop.consume_backlog(backlog)
    shop.apply_held_changes()
    shop.stack.assert_no_difference()


def live(shop, seed):
    dice = random.Random(seed)  # noqa: S311
    with shop.keep_ledger():
        lose_primary(shop, dice)
        shop.bring_back()
        shop.fail_back()
        shop.stack.await_healthy()
