"""The defaults of a known chart are not applied to a team's own."""

import pytest

from tests.unit.warren.setup.importing.brought_files import Import


def test_an_own_chart_gets_no_invented_user_or_sizes():
    found = Import("own-chart.yaml")
    assert not found.users
    assert not found.broker.keys() & {"replicas", "storage"}
    assert "neither Bitnami's nor CloudPirates'" in found.report


@pytest.mark.parametrize("image", ["rabbitmq:3.13", {"repository": "example.com/rabbitmq"}])
def test_the_keys_of_helm_create_identify_no_chart(write, image):
    found = Import(write({"image": image, "replicaCount": 5, "ingress": {"className": ""}}))
    assert (found.users, found.broker["replicas"]) == ({}, 5)


@pytest.mark.parametrize(
    "values",
    [
        {"image": {"repository": "bitnamilegacy/rabbitmq"}},
        {"image": {"repository": "mirror/rabbitmq"}, "auth": {"password": "example"}},
    ],
)
def test_a_user_that_the_values_do_not_name_is_reported_as_the_charts(write, values):
    assert "user 'user' is the default of Bitnami's chart" in Import(write(values)).report


def test_an_unknown_chart_without_an_image_gets_no_invented_user():
    found = Import("ha-chart.yaml")
    assert (found.users, found.broker["replicas"]) == ({}, 3)
    assert "neither Bitnami's nor CloudPirates'" in found.report
    assert "the chart ignores it" not in found.report
    assert "definitions" in found.left_out


def test_bitnamis_image_is_not_advised(write):
    found = Import(write({"image": {"repository": "bitnamilegacy/rabbitmq"}}))
    assert "Bitnami's can't run here" in found.left_out["image"]
