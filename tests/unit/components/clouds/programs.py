"""Runs programs that use the clouds' components, also such as fail."""

import asyncio
import contextvars
import json
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from importlib import import_module

import pulumi
from pulumi.runtime import mocks

from tests.support.cloud_regions import OPERATORS, REGIONS, SDKS
from tests.support.recorder import PROJECT, STACK, Monitor, Recording
from tests.unit.components.clouds.existing_networks import AWS, AZURE, FOUND, GCP

API = {"authorized": [OPERATORS]}
SUBSCRIPTION, TENANT = REGIONS["azure"]["subscription"], REGIONS["azure"]["tenant"]
VIRTUAL_NETWORK = (
    f"/subscriptions/{SUBSCRIPTION}/resourceGroups/{AZURE['resource_group']}"
    f"/providers/Microsoft.Network/virtualNetworks/{AZURE['virtual_network']}"
)
REQUIRED = {"aws": {}, "azure": {"admin_groups": REGIONS["azure"]["admin_groups"]}, "gcp": {}}
"""The arguments that no provider gives a cluster, besides `api`."""

OWN_NETWORKS = {
    "aws": {"vpc_id": AWS["vpc"], "subnet_ids": AWS["private_subnets"]},
    "azure": {"subnet_ids": [f"{VIRTUAL_NETWORK}/subnets/{x}" for x in ("rabbitmq", "b", "c")]},
    "gcp": {
        "vpc_id": f"projects/{GCP['host_project']}/global/networks/{GCP['vpc']}",
        "subnet_id": f"projects/{GCP['host_project']}/regions/us-west1/subnetworks/{GCP['subnet']}",
        "pods_range": GCP["pods_range"],
    },
}
"""The arguments of a cluster in the networks that `FOUND` describes."""

PROVIDERS = {
    "aws": {"region": "us-east-2"},
    "azure": {"location": "West Europe"},
    "gcp": {"project": "example-messaging", "region": "us-west1"},
}
NAMINGS = {
    "aws": {"cloud": "aws", "account": REGIONS["aws"]["account"]},
    "azure": {
        "cloud": "azure",
        "subscription": SUBSCRIPTION,
        "tenant": TENANT,
        "checker_ranges": [OPERATORS],
    },
    "gcp": {
        "cloud": "gcp",
        "project": REGIONS["gcp"]["project"],
        "checker_ranges": [OPERATORS],
        "health_check": {"interval": 30},
    },
}


@dataclass
class Run:
    """What a program registered and looked up, and the text of its error, or ""."""

    recording: Recording
    calls: list
    error: str = ""


def import_components(cloud):
    return import_module(f"warren.components.{cloud}")


def create_provider(cloud, **settings):
    """Returns options with a provider that is called `mine`."""
    provider = import_module(SDKS[cloud]).Provider("mine", **PROVIDERS[cloud] | settings)
    return pulumi.ResourceOptions(providers=[provider])


def create_cluster(cloud, name="here", opts=None, **arguments):
    arguments = {"api": API, **REQUIRED[cloud], **arguments}
    return import_components(cloud).Cluster(name, **arguments, opts=opts or create_provider(cloud))


def read_login(recording):
    """Returns the `exec` of the only cluster's kubeconfig."""
    kubeconfig = recording.find_one("pulumi:providers:kubernetes").inputs["kubeconfig"]
    return json.loads(kubeconfig)["users"][0]["user"]["exec"]


def run(program, *, preview=False, found=FOUND, outputs=None, project=PROJECT, may_fail=False):
    """Runs a program in a thread of its own, so that a failed one leaves nothing to later tests.

    Args:
        found: the answers of lookups, by ID or by package.
        outputs: returns the ID of a resource that an update creates, by its type and name; or None.
    """
    monitor = Monitor(
        preview=preview, lookup=lambda x: found[x.args.get("id") or x.token.partition(":")[0]]
    )
    result = Run(monitor.recording, [])
    call, create = monitor.mocks.call, monitor.mocks.new_resource

    def create_with_id(args):
        identifier, state = create(args)
        return (outputs(args.typ, args.name) or identifier if identifier else identifier), state

    monitor.mocks.call = lambda args: result.calls.append(args) or call(args)
    if outputs:
        monitor.mocks.new_resource = create_with_id

    def run_in_new_loop():
        loop = asyncio.new_event_loop()
        # Each resource that waited for a failed Output fails too.
        loop.set_exception_handler(lambda *_: None)
        asyncio.set_event_loop(loop)
        mocks.set_mocks(monitor.mocks, project, STACK, preview=preview, monitor=monitor)
        try:
            mocks.test(lambda: program() and None)()
        except pulumi.RunError as error:
            if not may_fail:
                raise
            result.error = str(error)
        finally:
            _finish_tasks(loop)

    with ThreadPoolExecutor(1) as thread:
        thread.submit(contextvars.Context().run, run_in_new_loop).result()
    return result


fail = partial(run, may_fail=True)


def _finish_tasks(loop):
    while tasks := asyncio.all_tasks(loop):
        for task in tasks:
            task.cancel()
        loop.run_until_complete(asyncio.gather(*tasks, return_exceptions=True))
    loop.run_until_complete(loop.shutdown_default_executor())
    loop.close()
