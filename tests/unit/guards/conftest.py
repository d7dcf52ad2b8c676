from tests.unit.guards.deployed import deployed

__all__ = ["deployed"]
