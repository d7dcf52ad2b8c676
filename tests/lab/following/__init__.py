"""Links that follow the primary, through an automatic failover and a failback."""
