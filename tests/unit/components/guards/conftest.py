from tests.unit.components.guards.deployed import deployed_stack

__all__ = ["deployed_stack"]
