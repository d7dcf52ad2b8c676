"""What a region needs to become primary: its role, its fence, the agent and the replication plugin."""
