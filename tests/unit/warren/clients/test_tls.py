import ssl

import pytest

from tests.support.faulty_servers import HERE, certificates
from tests.support.handshakes import shake_hands
from warren.clients.tls import create_tls_context


def test_ca_without_key_usage_is_not_refused(tmp_path):
    ca, served = certificates(tmp_path, "")
    with pytest.raises(ssl.SSLCertVerificationError, match="key usage"):
        shake_hands(ssl.create_default_context(cadata=ca), HERE, served)
    assert shake_hands(create_tls_context(ca), HERE, served)


@pytest.mark.parametrize("fault", ["another authority", "another name", "expired"])
def test_wrong_certificate_is_refused(tmp_path, fault):
    ca, served = certificates(tmp_path, fault)
    with pytest.raises(ssl.SSLCertVerificationError):
        shake_hands(create_tls_context(ca), HERE, served)
