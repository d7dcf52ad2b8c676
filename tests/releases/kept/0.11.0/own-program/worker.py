"""The worker that takes orders off their queue. It is no part of warren."""

from collections.abc import Mapping

import pulumi
from pulumi_kubernetes import apps, core, meta


def deploy_worker(
    name: str, credentials: pulumi.Input[Mapping[str, str]], opts: pulumi.ResourceOptions
) -> None:
    # The brokers' network policies let in the pods of namespaces with this label.
    namespace = core.v1.Namespace(name, metadata={"labels": {"warren/client": "true"}}, opts=opts)
    inside: meta.v1.ObjectMetaArgsDict = {"namespace": namespace.metadata.name}
    secret = core.v1.Secret(name, metadata=inside, string_data=credentials, opts=opts)
    pod: core.v1.PodSpecArgsDict = {
        "containers": [
            {
                "name": "worker",
                "image": pulumi.Config().require("image"),
                "volume_mounts": [{"name": "rabbitmq", "mount_path": "/bindings/rabbitmq"}],
            }
        ],
        "volumes": [{"name": "rabbitmq", "secret": {"secret_name": secret.metadata.name}}],
    }
    labels = {"app": "worker"}
    spec: apps.v1.DeploymentSpecArgsDict = {
        "selector": {"match_labels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    apps.v1.Deployment(name, metadata=inside, spec=spec, opts=opts)
