"""Spellings that an import must carry over, or speak of."""

from tests.unit.warren.setup.importing.brought_files import Import, manifest


def test_a_shovel_with_a_wildcard_server_name_is_kept(write):
    uri = "amqps://u:sample@b.hosted.example.com/t?server_name_indication=*.hosted.example.com"
    value = {"src-uri": "amqp:///shop", "src-queue": "out", "dest-queue": "in", "dest-uri": uri}
    definitions = {
        "rabbit_version": "3.13.7",
        "vhosts": [{"name": "shop"}],
        "queues": [{"name": "out", "vhost": "shop", "durable": True, "arguments": {}}],
        "parameters": [{"component": "shovel", "vhost": "shop", "name": "b", "value": value}],
    }
    found = Import(write(definitions))
    assert list(found.vhosts["shop"]["shovels"]) == ["b"]
    assert "server_name" not in found.external["b-hosted-example-com"]


def test_a_charts_storage_class_name_is_carried_over(write):
    spellings = [
        Import(write({"replicaCount": 3, "persistence": {key: "fast"}}))
        for key in ("storageClass", "storageClassName")
    ]
    assert spellings[0].values == spellings[1].values
    assert "fast" in spellings[1].text
    assert spellings[1].left_out == {}


def test_the_old_clusters_namespace_is_not_taken_without_a_word(write):
    for namespace in ("rabbitmq", "other"):
        cluster = manifest("RabbitmqCluster", version="rabbitmq.com/v1beta1", spec={"replicas": 3})
        cluster["metadata"]["namespace"] = namespace
        assert ("another warren:namespace" in Import(write(cluster)).report) == (
            namespace == "rabbitmq"
        )
