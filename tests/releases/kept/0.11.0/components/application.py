"""Brokers on a new EKS cluster, and a Deployment that logs in with a password of yours."""

import pulumi
from pulumi_kubernetes import apps, core

from warren.components import RabbitMQCluster, VirtualHost, aws

config = pulumi.Config()
cluster = aws.Cluster("east", region="us-east-2", api={"authorized": ["203.0.113.0/26"]})
on_cluster = pulumi.ResourceOptions(providers=[cluster.provider])
disks = aws.StorageClass("fast", iops=6000, key=cluster.volume_key, opts=on_cluster)

east = RabbitMQCluster(
    "east", storage_class=disks.name, service={"type": "ClusterIP"}, opts=on_cluster
)
shop = VirtualHost(
    "shop",
    clusters=[east],
    queues={"orders.work": {}},
    users={"worker": {"role": "consumer"}},
    passwords={"worker": config.require_secret("password")},
)

# These options have the cluster's provider, and leave the objects alone while east is lost.
in_east = east.resource_options()
# The brokers' network policies let in the pods of namespaces with the first label.
labels = {"warren/client": "true", "pod-security.kubernetes.io/enforce": "restricted"}
namespace = core.v1.Namespace("orders", metadata={"labels": labels}, opts=in_east)
secret = core.v1.Secret(
    "rabbitmq",
    metadata={"namespace": namespace.metadata.name},
    string_data=shop.credentials("worker", east),
    opts=in_east,
)
container: core.v1.ContainerArgsDict = {
    "name": "worker",
    "image": config.require("image"),
    "volume_mounts": [{"name": "rabbitmq", "mount_path": "/bindings/rabbitmq"}],
    "resources": {"requests": {"cpu": "10m", "memory": "64Mi"}, "limits": {"memory": "64Mi"}},
    "security_context": {
        "run_as_user": 65534,
        "run_as_non_root": True,
        "allow_privilege_escalation": False,
        "read_only_root_filesystem": True,
        "capabilities": {"drop": ["ALL"]},
        "seccomp_profile": {"type": "RuntimeDefault"},
    },
}
apps.v1.Deployment(
    "worker",
    metadata={"namespace": namespace.metadata.name},
    spec={
        "selector": {"match_labels": {"app": "worker"}},
        "template": {
            "metadata": {"labels": {"app": "worker"}},
            "spec": {
                "containers": [container],
                "volumes": [{"name": "rabbitmq", "secret": {"secret_name": secret.metadata.name}}],
            },
        },
    },
    opts=in_east,
)
