import ssl

from tests.support.handshakes import shake_hands
from warren.lab.pki import CertificateAuthority


def test_python_with_its_default_settings_does_not_refuse_the_labs_certificates(tmp_path):
    authority = CertificateAuthority(tmp_path, "east")
    certificate, key = authority.issue("api", "kube-apiserver", addresses=["10.200.0.10"])
    client = ssl.create_default_context(cafile=authority.certificate_file)
    assert shake_hands(client, "10.200.0.10", certificate, key)
