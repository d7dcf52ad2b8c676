"""The status of a stack's regions and links, and repairs that `up` makes in running brokers."""
