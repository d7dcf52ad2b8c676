"""Rules know each value that a plan or the mocks make up, and so do not judge it."""

from types import SimpleNamespace

import pulumi
import pulumi_tls as tls

from warren import testing
from warren.components.shared.pending import is_plans_dummy
from warren.plan.comparison.description import DummyHandler
from warren.project.passwords import UNKNOWN


def describe(type_):
    registration = SimpleNamespace(custom=True, type=type_, name="east", inputs={})
    return DummyHandler({"cloud:Address": "ip"}).register(registration).outputs


def test_dummy_values_of_a_comparison_are_recognized():
    (ingress,) = describe("kubernetes:core/v1:Service")["status"]["loadBalancer"]["ingress"]
    assert is_plans_dummy(ingress["ip"])
    assert is_plans_dummy(describe("cloud:Address")["ip"] + "/32")
    assert is_plans_dummy(describe("tls:index/selfSignedCert:SelfSignedCert")["certPem"])


def test_password_of_an_offline_plan_is_recognized():
    assert is_plans_dummy(UNKNOWN)


def test_certificate_of_the_mocks_is_recognized():
    def program():
        certificate = tls.SelfSignedCert(
            "ca", private_key_pem="key", allowed_uses=[], validity_period_hours=1
        )
        pulumi.export("certificate", certificate.cert_pem)

    assert is_plans_dummy(testing.run_program(program).outputs["certificate"])
