"""Health checks of every broker and of the Kubernetes objects around them, and the support bundle."""
