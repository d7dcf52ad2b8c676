"""The steps of `RabbitMQCluster`."""
