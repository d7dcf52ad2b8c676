"""The components on Google Cloud: `from warren.components import gcp`. They need `warren[gcp]`."""

from warren.components.clouds.contract import import_cloud_module

# First, since its error says what to install.
import_cloud_module("gcp")

from warren.components.clouds.gcp.cluster import Cluster  # noqa: E402
from warren.components.clouds.gcp.cluster_dns import Dns  # noqa: E402
from warren.components.clouds.gcp.storage_class import StorageClass  # noqa: E402

__all__ = ["Cluster", "Dns", "StorageClass"]
