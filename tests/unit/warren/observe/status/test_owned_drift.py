"""Drift of the objects that a `VirtualHost` declares."""

from warren.clients.stack.owners import Owner
from warren.observe.status.owned_drift import describe_owned_drift


def describe_fenced_user(*tags):
    user = {"name": "till", "tags": [], "limits": {"max-connections": 5}}
    owner = Owner("shop/dev/vhost/shop", {"users": [user]}, {}, [])
    live = {"users": [user | {"tags": tags, "limits": {"max-connections": 0}}]}
    return [text for _, text in describe_owned_drift([owner], live, is_fenced=True)]


def test_a_fence_hides_its_own_tag_and_no_other():
    assert describe_fenced_user("warren-fenced-5") == []
    (text,) = describe_fenced_user("warren-fenced-5", "administrator")
    assert 'user till: tags is ["administrator"]' in text
