"""One client and the tests' API server, under as many threads as an engine has."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

from tests.support.api_server import ApiServer
from warren.clients.kubernetes import Cluster
from warren.plan.sdk.program import WORKERS


def test_no_write_of_a_burst_is_dropped(tmp_path):
    paths = [f"/api/v1/namespaces/a/configmaps/c{number}" for number in range(1000)]
    body = {"kind": "ConfigMap", "metadata": {}}
    with closing(ApiServer()) as server, ThreadPoolExecutor(WORKERS) as pool:
        cluster = Cluster(server.kubeconfig(), "test", tmp_path)
        list(pool.map(lambda path: cluster.request("PATCH", path, body), paths))
    assert set(server.objects) == set(paths)
