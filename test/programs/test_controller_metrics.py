import ssl
import subprocess
import tempfile
import unittest
import urllib.request
from pathlib import Path

from cdk8s_patterns.metrics.controller import controller_metrics


def certificate(days: int) -> bytes:
    command = 'openssl req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=260101000000Z -days %d' % days
    return subprocess.run(command.split(), capture_output=True, check=True).stdout


def not_after(pem: bytes) -> int:
    line = subprocess.check_output(['openssl', 'x509', '-noout', '-enddate'], input=pem).decode()
    return ssl.cert_time_to_seconds(line.strip().partition('=')[2])


class Certificate(unittest.TestCase):
    def test_expires_when_openssl_reports_it_for_the_first_of_a_chain(self) -> None:
        for days in (3, 40000):
            chain = certificate(days) + certificate(90)
            self.assertEqual(not_after(chain), controller_metrics.expiry(chain))

    def test_is_read_for_each_scrape_and_hides_no_other_metric(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, 'tls.crt')
            server = controller_metrics.serve({'port': 0, 'certificate': str(path)}, lambda: 'backups 1\n')
            self.addCleanup(server.server_close)
            self.addCleanup(server.shutdown)

            def scrape() -> str:
                with urllib.request.urlopen('http://127.0.0.1:%d/metrics' % server.server_address[1]) as response:
                    return response.read().decode()

            self.assertEqual('backups 1\n', scrape())
            for invalid in ('', '-----BEGIN CERTIFICATE-----a-----END'):
                path.write_text(invalid)
                self.assertEqual('backups 1\n', scrape())
            path.write_bytes(certificate(3))
            self.assertIn('\n%s %d\n' % (controller_metrics.EXPIRY, not_after(path.read_bytes())), scrape())
