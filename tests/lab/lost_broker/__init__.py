"""The loss of one broker of three, in a stack with the automatic failover."""
