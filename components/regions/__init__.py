"""The one way to create a region, for a `RabbitMQCluster` by itself and for an `Estate`."""
