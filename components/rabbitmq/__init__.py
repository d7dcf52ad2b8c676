"""The parts of one RabbitMQ cluster on Kubernetes: brokers, certificates and the service mesh."""
