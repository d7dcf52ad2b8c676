"""A region's RabbitMQ cluster on Kubernetes."""

from warren.components.rabbitmq.broker.arguments import BrokerArgs
from warren.components.rabbitmq.broker.broker import Broker
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.rabbitmq.broker.network_policy import CLIENT_NAMESPACE

__all__ = ["CLIENT_NAMESPACE", "Broker", "BrokerArgs", "BrokerNames"]
