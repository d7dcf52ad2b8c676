"""Converts an existing RabbitMQ's definitions, rabbitmq.conf, Helm values or operator objects to the
settings of a stack."""
