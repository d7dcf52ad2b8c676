"""Reads the owners of a region's definitions from their Secrets."""

import base64
import json
from unittest.mock import Mock

from warren.clients.stack.owners import read_owners


def build_secret(name, *users):
    document = {"owner": {"id": "shop"}, "users": [{"name": user} for user in users]}
    text = base64.b64encode(json.dumps(document).encode()).decode()
    return {"metadata": {"name": name}, "data": {"definitions.json": text}}


def test_an_owner_to_which_a_failover_has_added_a_user_is_read_once_with_that_user():
    cluster = Mock()
    secrets = [build_secret("added", "worker", "late"), build_secret("first", "worker")]
    cluster.request.return_value = {"items": secrets}
    assert [owner.secret for owner in read_owners(cluster, "rabbitmq")] == ["added"]
