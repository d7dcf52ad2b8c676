"""Adds a made-up cloud or kind of link for the time of a test."""

from contextlib import contextmanager

from warren.components.settings.models.clouds import registry as clouds
from warren.components.settings.models.links import registry as links


@contextmanager
def register_cloud_temporarily(facts):
    clouds.register_cloud(facts)
    try:
        yield
    finally:
        del clouds._clouds[facts.key]


@contextmanager
def register_link_kind_temporarily(kind):
    links.register_link_kind(kind)
    try:
        yield
    finally:
        del links._KINDS[kind.key]
