"""The previews of an ordinary week, with the README's program, say what changes and little else."""

import re

import pytest

from tests.pulumi.conftest import REGIONS, needs_pulumi, needs_root
from tests.pulumi.own_labs import start_site  # noqa: F401
from tests.pulumi.own_stacks import OwnStack, consume, name_messages, publish
from tests.pulumi.readme_stack import DEPLOY, PREVIEW
from tests.pulumi.team import list_preview_lines
from tests.support.pages import read_blocks

pytestmark = [pytest.mark.engine, needs_pulumi, needs_root]

WITH_INVOICES = ("queues={", 'queues={"invoices": {}, ')
KEPT = "No longer declares the queue 'orders.work' of the vhost 'shop'. A queue with messages"
CHANGES = {
    "a new queue": (*WITH_INVOICES, "Adds the queue 'invoices' to the vhost 'shop'."),
    "a new user": (
        "users={",
        'users={"billing": {"role": "consumer"}, ',
        "Adds the user 'billing'.",
    ),
    "a rotation": (
        "users={",
        'password_generations={"worker": 2}, users={',
        "Gives the user 'worker' a new password",
    ),
}
MAX_LINES = 75
MISLEADING = re.compile(
    r"fail|error|Retry|\(delete\)|v1:Secret: \(replace\)"
    r'|^ *- (?!vhost\.)|~ (queue|name) *: "',  # a deleted property, and a renamed one
    re.MULTILINE,
)


def test_each_preview_is_short_and_the_update_names_the_queue_that_it_keeps(start_site):  # noqa: F811
    _, site = start_site(*REGIONS)
    site.environment["PULUMI_SKIP_CONFIRMATIONS"] = "true"
    site.environment["PULUMI_EXPERIMENTAL"] = "true"  # for --plan
    stack = OwnStack(site, "shop", has_stack=False)
    (readme,) = read_blocks("README.md", "python")

    def check_preview(title, program, sentence):
        stack.write_text(program)
        said = site.run("bash", "-e", "-c", f"exec 2>&1\n{PREVIEW}", cwd=stack.directory)
        lines = list_preview_lines(said)
        print(f"{title}: {len(lines)} lines")
        assert sentence in said
        assert not MISLEADING.search(said), said
        assert len(lines) <= MAX_LINES, said

    stack.write_text(readme)
    site.run("bash", "-e", "-c", DEPLOY, cwd=stack.directory)
    for title, (old, new, sentence) in CHANGES.items():
        check_preview(title, readme.replace(old, new), sentence)

    # A producer needs a queue behind its exchange, so the binding moves first.
    both = readme.replace(*WITH_INVOICES).replace('"queue": "orders.work"', '"queue": "invoices"')
    users, orders = stack.read_outputs()["credentials"], name_messages("order")
    publish(users["east"]["shop"], "east", "orders", "new", orders)
    # The new password is unknown in the plan.
    both = both.replace(*CHANGES["a new user"][:2])
    stack.write_text(both)
    stack.pulumi("preview", "--save-plan", "plan.json")
    stack.pulumi("up", "--yes", "--skip-preview", "--plan", "plan.json")
    check_preview("a removed queue", both.replace('"orders.work": {"type": "quorum"}', ""), KEPT)
    assert KEPT in stack.up()
    assert re.search(r"orders\.work +quorum +20 ", stack.warren("queues"))
    consume(users["east"]["worker"], "east", "orders.work", orders)
