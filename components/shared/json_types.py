"""Types of parsed JSON and YAML."""

from collections.abc import Mapping
from typing import Any

JsonObject = dict[str, Any]
"""An object that may be changed."""

JsonMapping = Mapping[str, Any]
"""An object that is only read, such as an answer of the management API."""

Definition = JsonObject
"""An object of RabbitMQ's definitions document, such as a queue, a binding or a policy."""
