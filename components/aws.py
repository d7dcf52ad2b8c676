"""The components on AWS: `from warren.components import aws`. They need `warren[aws]`."""

from warren.components.clouds.contract import import_cloud_module

# First, since its error says what to install.
import_cloud_module("aws")

from warren.components.clouds.aws.cluster import Cluster  # noqa: E402
from warren.components.clouds.aws.cluster_dns import Dns  # noqa: E402
from warren.components.clouds.aws.storage_class import StorageClass  # noqa: E402

__all__ = ["Cluster", "Dns", "StorageClass"]
