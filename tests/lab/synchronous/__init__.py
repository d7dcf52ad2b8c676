"""Synchronous queues under the automatic failover."""
