"""The shell that runs a container's Erlang program."""

from warren.components.shared.kubernetes import render_restart_loop

BOOTING = """
trap 'trap "echo ended; exit 0" TERM' TERM
touch booting
while :; do sleep 0.1; done
"""
"""Drops its first SIGTERM, as Erlang does before its signal server runs."""

STOP = """
sh -c "$1" &
until [ -e booting ]; do sleep 0.1; done
kill $!
wait $!
"""


def test_a_container_ends_although_its_booting_program_has_dropped_the_signal(erlang):
    files = {"compile.escript": "#!/usr/bin/env escript\nmain(_) -> ok.\n", "program": BOOTING}
    with erlang.workspace(files) as space:
        done = space.run(STOP, render_restart_loop(".", "compiled", "sh program"))
    assert (done.code, done.output) == (0, "ended\n")
