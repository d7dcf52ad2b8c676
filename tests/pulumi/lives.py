"""The life of a program: a mistake and steps that a seed draws, the primary's loss, and the way back."""

import itertools
import random
from datetime import timedelta

from tests.lab.waiting import poll_until
from tests.pulumi.aging import date_certificates
from tests.pulumi.cleaner import NO_JOBS, delete_finished_jobs, run_cleaner
from tests.pulumi.own_stacks import open_channel

_WRONG_VALUES = ({"storage_class": "Premium_LRS"}, {"storage": "1Mi"}, {"replicas": 2})
_MAINTAINED_CHANGES = ({"storage_class": "lab-local"}, {"storage_class": "missing"})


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


def write_wrong_value(shop, region, dice):
    shop.clusters[region] = dice.choice(_WRONG_VALUES)
    shop.update(fails=True)


def kill_maintenance(shop, region, dice):
    """Kills an update once its Job has a pod, or once that Job has replaced the StatefulSet."""
    watched = dice.choice(
        [("pods", "app.kubernetes.io/component=maintenance"), ("statefulsets", "")]
    )

    def list_uids():
        kind, selector = watched
        output = "--output=jsonpath={.items[*].metadata.uid}"
        return set(shop.site.kubectl(region, "get", kind, f"--selector={selector}", output).split())

    before = list_uids()
    shop.clusters[region] = dice.choice(_MAINTAINED_CHANGES)
    with shop.start_update(is_killed=True):
        poll_until(lambda: list_uids() - before)


def make_and_revert_mistake(shop, dice):
    region = dice.choice([shop.primary, shop.standby])
    good = shop.clusters[region]
    mistake = dice.choice([write_wrong_value, kill_maintenance])
    print(f"## {mistake.__name__} in {region}", flush=True)
    mistake(shop, region, dice)
    shop.clusters[region] = good
    shop.update()


STEPS = (change, fail_change, interrupt_change, kill_change, switch_over, refresh)


def draw_steps(dice):
    """Nothing but the failover follows a broken primary."""
    return [*dice.choices(STEPS, k=dice.randint(1, 2)), dice.choice([*STEPS, break_primary])]


def age_certificates(shop):
    date_certificates(shop.stack, timedelta(hours=2))


def forget_jobs(shop):
    for region in shop.clusters:
        delete_finished_jobs(shop.site, region)
    refresh(shop, None)


LAST_STEPS = ([age_certificates], [forget_jobs], [forget_jobs, age_certificates])


def lose_primary(shop, dice, last_steps):
    """Takes the drawn steps and then the given ones, and fails over."""
    backlog = shop.publish_backlog()
    for step in draw_steps(dice):
        print(f"## {step.__name__}", flush=True)
        step(shop, dice)
    for step in last_steps:
        print(f"## {step.__name__}", flush=True)
        step(shop)
    shop.fail_over()
    shop.await_publishers()
    shop.consume_backlog(backlog)
    shop.apply_held_changes()
    # The next update runs the Jobs again that a refresh has found missing.
    shop.stack.assert_no_difference(*NO_JOBS)


def live(shop, seed):
    """A cleaner deletes finished Jobs all along."""
    dice = random.Random(seed)  # noqa: S311
    last_steps = LAST_STEPS[seed % len(LAST_STEPS)]
    with shop.keep_ledger(), run_cleaner(shop.site, list(shop.clusters)):
        make_and_revert_mistake(shop, random.Random(f"mistake {seed}"))  # noqa: S311
        lose_primary(shop, dice, last_steps)
        shop.bring_back()
        shop.fail_back()
        shop.await_publishers()
        shop.stack.await_healthy()
