"""Lets a failover's update change roles, and nothing that can wait."""
