"""A new project: its files, and settings that fit the clusters of a kubeconfig."""
