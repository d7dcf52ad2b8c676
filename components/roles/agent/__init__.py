"""The agent beside each broker, which measures what RabbitMQ's APIs do not report."""

from warren.components.roles.agent.agent import Agent, AgentArgs
from warren.components.roles.agent.configuration import (
    FenceConfiguration,
    build_agent_configuration,
    certificate_files,
)

__all__ = [
    "Agent",
    "AgentArgs",
    "FenceConfiguration",
    "build_agent_configuration",
    "certificate_files",
]
