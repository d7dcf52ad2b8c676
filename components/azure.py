"""The components on Azure: `from warren.components import azure`. They need `warren[azure]`."""

from warren.components.clouds.contract import import_cloud_module

# First, since its error says what to install.
import_cloud_module("azure")

from warren.components.clouds.azure.cluster import Cluster  # noqa: E402
from warren.components.clouds.azure.cluster_dns import Dns  # noqa: E402
from warren.components.clouds.azure.storage_class import StorageClass  # noqa: E402

__all__ = ["Cluster", "Dns", "StorageClass"]
