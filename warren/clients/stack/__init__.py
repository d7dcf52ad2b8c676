"""Access to a running stack: its outputs, and the clusters, brokers and agents of its regions."""
