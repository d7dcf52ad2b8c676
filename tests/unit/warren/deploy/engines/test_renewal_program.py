"""`warren renew` with a Pulumi that ends while the SDK still runs the program."""

import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[5]

SCRIPT = """
import asyncio, logging
from types import SimpleNamespace
from pulumi.runtime import run_in_stack
from warren.deploy.engines.pulumi import renewal

class Faulty:
    def __del__(self):
        raise ValueError("another fault")

async def stop_loop():
    asyncio.get_running_loop().stop()
    await asyncio.Future()

def up(**_):
    # As the SDK's language server does when a call to the engine fails.
    logging.getLogger("asyncio").setLevel(logging.CRITICAL)
    loop = asyncio.new_event_loop()
    task = loop.create_task(run_in_stack(stop_loop))
    loop.run_forever()

secret = SimpleNamespace(urn="secret")
renewal.export_resources = lambda _: []
renewal.plan_renewal = lambda *_: SimpleNamespace(secrets=[secret], due=[], certificates=[], cluster="east")
renewal.renew_certificates(SimpleNamespace(up=up), "provider", "settings", None)
Faulty()
"""


def test_abandoned_program_prints_no_traceback_and_other_faults_still_do():
    done = subprocess.run(
        [sys.executable, "-c", SCRIPT], cwd=ROOT, capture_output=True, text=True, check=True
    )
    assert "no running event loop" not in done.stderr
    assert "another fault" in done.stderr
