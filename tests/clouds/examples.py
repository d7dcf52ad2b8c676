"""Runs the programs of `examples/components`, whose providers and networks are the caller's."""

import shutil
from dataclasses import replace

import pulumi

from tests.clouds.translation import Referring, digest
from tests.support.cloud_regions import REGIONS
from tests.support.example_programs import read_stack_file
from tests.support.paths import ROOT
from tests.support.recorder import IDENTITIES
from warren.plan.sdk.monitor import RegistrationResult
from warren.project.project import Project

SUBSCRIPTION = f"/subscriptions/{REGIONS['azure']['subscription']}"
IDS = {
    "aws:ec2/vpc:Vpc": "vpc-{}00000",
    "aws:ec2/subnet:Subnet": "subnet-{}00000",
    "azure-native:network:Subnet": f"{SUBSCRIPTION}/resourceGroups/platform/providers"
    "/Microsoft.Network/virtualNetworks/platform/subnets/{}",
    "gcp:compute/network:Network": "projects/example-messaging/global/networks/n{}",
    "gcp:compute/subnetwork:Subnetwork": "projects/example-messaging/regions/asia-northeast1"
    "/subnetworks/s{}",
}
"""The forms of the IDs that a component validates, so that no reference can stand for them."""

NETWORK_STACK = {
    "offices": ["198.51.100.0/24"],
    **{
        region: {
            "id": f"vpc-0000000{number}",
            "cidr": f"10.4{number}.0.0/16",
            "private_subnets": [f"subnet-00000{number}0{zone}" for zone in "abc"],
            "public_subnets": [f"subnet-00000{number}1{zone}" for zone in "abc"],
            "egress": [f"192.0.2.{number}/32"],
        }
        for number, region in enumerate(("us-east-2", "us-west-2"), start=1)
    },
}


class NetworkStack:
    """Stands for a `StackReference`, which only Pulumi's own engine reads."""

    def __init__(self, name):
        self.name = name

    def require_output(self, key):
        return pulumi.Output.from_input(NETWORK_STACK[key])


class SignedIn(Referring):
    """Also answers what components ask the caller's provider, and gives networks well-formed IDs."""

    def __init__(self, project, schemas):
        super().__init__(project, schemas)
        self._providers = {}

    def register(self, registration):
        seed = digest(registration.urn)
        if registration.type == "kubernetes:core/v1:Service":
            status = {"loadBalancer": {"ingress": [{"hostname": f"{seed}.elb.test"}]}}
            return RegistrationResult("", {**registration.inputs, "status": status})
        result = super().register(registration)
        if registration.type.startswith("pulumi:providers:"):
            self._providers[registration.urn] = registration.inputs
        if registration.type == "aws:route53/zone:Zone":
            return replace(result, outputs={**result.outputs, "zoneId": f"Z{seed.upper()}"})
        form = IDS.get(registration.type)
        return RegistrationResult(form.format(seed), result.outputs) if form else result

    def invoke(self, token, arguments):
        if token == "pulumi:pulumi:getResource":
            return {"state": self._providers[arguments["urn"]]}
        return IDENTITIES.get(token) or super().invoke(token, arguments)


def copy_example(name, directory):
    """Returns a project in `directory` whose program is the example."""
    shutil.copy(ROOT / "examples" / "components" / f"{name}.py", directory / "__main__.py")
    if name == "three_clouds":
        return Project(
            directory,
            "shop",
            "test",
            read_stack_file(ROOT / "examples/components" / name)["config"],
        )
    return Project(directory, "example", "test", {})
