"""What all components and the command may import: formats, names, units and Kubernetes' helpers."""
