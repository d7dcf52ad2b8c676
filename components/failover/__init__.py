"""`Failover`, and what makes a `RabbitMQCluster` one of its members."""
