import pytest

from tests.brokers.changes.lone_broker import forget_deployment, run_lone_broker


@pytest.fixture(scope="session")
def shared_lone_broker(tmp_path_factory):
    with run_lone_broker(tmp_path_factory.mktemp("lone")) as cluster:
        yield cluster


@pytest.fixture
def broker(shared_lone_broker):
    """A broker to which nothing was deployed."""
    forget_deployment(shared_lone_broker)
    return shared_lone_broker
