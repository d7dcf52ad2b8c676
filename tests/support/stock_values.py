"""The keys that warren writes with RabbitMQ's own values, each with its application and its variable."""

STOCK_KEYS = {
    "heartbeat": ("rabbit", "heartbeat"),
    "consumer_timeout": ("rabbit", "consumer_timeout"),
    "max_message_size": ("rabbit", "max_message_size"),
    "vm_memory_high_watermark.relative": ("rabbit", "vm_memory_high_watermark"),
    "mqtt.max_packet_size_authenticated": ("rabbitmq_mqtt", "max_packet_size_authenticated"),
}
