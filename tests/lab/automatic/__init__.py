"""The automatic failover and the fence inside the brokers, on three regions."""
