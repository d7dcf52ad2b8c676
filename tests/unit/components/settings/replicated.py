"""The stack `dev` with replicated queues."""

import json

from tests.support.dev_values import stack_with_shape
from tests.support.recorder import record
from warren.components.program import build
from warren.components.settings import parse


def build_replicating_stack(**dr):
    values = stack_with_shape()
    values["dr"] |= dr
    return values


def read_plugin_configuration(**dr):
    stack = record(lambda: build(parse(build_replicating_stack(**dr), "dev")))
    secret = stack.find_one("kubernetes:core/v1:Secret", "west-definitions").inputs["stringData"]
    parameters = json.loads(secret["definitions.json"])["global_parameters"]
    return json.loads({one["name"]: one["value"] for one in parameters}["warren_replication"])
