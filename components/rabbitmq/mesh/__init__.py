"""Objects for a service mesh."""

from warren.components.rabbitmq.mesh.istio import IstioMesh, IstioMeshArgs, mesh_namespace_labels

__all__ = ["IstioMesh", "IstioMeshArgs", "mesh_namespace_labels"]
