"""No imported annotation points a scraper at a port that the brokers do not serve."""

from tests.unit.warren.setup.importing.brought_files import VALUES, Import


def test_an_annotation_with_the_charts_metrics_port_is_left_out():
    found = Import("metrics-port.yaml")
    assert "pods" not in found.broker
    reason = found.left_out["podAnnotations: ad.datadoghq.com/rabbitmq.instances"]
    assert "9419" in reason
    assert "15691" in reason


def test_no_half_of_a_scrape_configuration_stays(write):
    kept = {"ad.datadoghq.com/rabbitmq.logs": "[{}]", "example.com/cost-center": "9419"}
    annotations = kept | {
        "ad.datadoghq.com/rabbitmq.check_names": '["rabbitmq"]',
        "ad.datadoghq.com/rabbitmq.instances": '[{"url": "http://%%host%%:15672/api/"}]',
        "metrics.dynatrace.com/port": 15692,
        "metrics.dynatrace.com/scrape": "true",
    }
    values = {"podAnnotations": annotations, "service": {"annotations": annotations}}
    broker = Import(write(VALUES | values)).broker
    assert broker["pods"]["annotations"] == broker["service"]["annotations"] == kept
