"""What the clouds' APIs answer: the values of `warren.testing`'s mocks, with the lab's addresses."""

import base64
import ipaddress
import json
from typing import NamedTuple

from pulumi.runtime import MockCallArgs, MockResourceArgs

from warren.testing import Mocks

_ADDRESS_OUTPUTS = {
    "aws:ec2/eip:Eip": "publicIp",
    "azure-native:network:PublicIPAddress": "ipAddress",
    "gcp:compute/address:Address": "address",
}


class Call(NamedTuple):
    """A request that the real provider would send to its cloud."""

    package: str
    operation: str
    token: str
    name: str


class CloudError(Exception):
    """A cloud refuses a call, or does not answer."""


class CloudApi:
    """The three clouds. A `Cluster` becomes the lab's region of the same name.

    Attributes:
        calls: every call so far, also those that have failed.
        lost: the packages whose cloud answers no call.
    """

    def __init__(self, lab):
        self.calls = []
        self.lost = set()
        self._lab = lab
        self._mocks = Mocks()

    def receive(self, call):
        self.calls.append(call)
        if call.package in self.lost:
            raise CloudError(f"the cloud does not answer: {call}")

    def build_resource(self, type_, name, inputs):
        """Returns a resource's ID and outputs."""
        arguments = MockResourceArgs(type_, name, inputs, custom=True)
        identifier, outputs = self._mocks.new_resource(arguments)
        if "name" in inputs:
            outputs["name"] = inputs["name"]
        if key := _ADDRESS_OUTPUTS.get(type_):
            outputs[key] = self._find_address(name) or outputs[key]
        return identifier, outputs | self._describe_cluster(type_, name)

    def look_up(self, function, arguments):
        if function == "azure-native:containerservice:listManagedClusterUserCredentials":
            kubeconfig = {"clusters": [{"cluster": self._read_access(arguments["resourceName"])}]}
            value = base64.b64encode(json.dumps(kubeconfig).encode()).decode()
            return {"kubeconfigs": [{"name": "clusterUser", "value": value}]}
        answer, _ = self._mocks.call(MockCallArgs(function, arguments, ""))
        if not answer:
            raise CloudError(f"warren.testing has no answer to {function}")
        return answer

    def _find_address(self, name):
        """Returns the address of a region's load balancer or first NAT gateway; None for another gateway."""
        region, _, purpose = name.partition("-")
        place = self._lab.state().place(region)
        if purpose.startswith("entry"):
            return str(ipaddress.ip_network(place.pool)[-1])
        return place.node_ip if purpose == "1" else None

    def _describe_cluster(self, type_, name):
        if not type_.endswith("Cluster"):
            return {}
        host = self._lab.state().place(name).node_ip
        authority = self._read_access(name)["certificate-authority-data"]
        return {
            "aws:eks/cluster:Cluster": {
                "endpoint": f"https://{host}",
                "certificateAuthority": {"data": authority},
            },
            "azure-native:containerservice:ManagedCluster": {"fqdn": host, "privateFqdn": host},
            "gcp:container/cluster:Cluster": {
                "endpoint": host,
                "masterAuth": {"clusterCaCertificate": authority},
            },
        }[type_]

    def _read_access(self, region):
        return self._lab.region(region).kubeconfig()["clusters"][0]["cluster"]
