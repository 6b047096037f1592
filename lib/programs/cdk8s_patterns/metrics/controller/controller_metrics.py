"""The controller's own endpoint for Prometheus. Even without any metric, a scrape shows that the controller runs."""
import base64
import calendar
import re
import time
from pathlib import Path
from typing import Callable, Optional

from ...daemon import http_server

EXPIRY = 'cdk8s_patterns_certificate_expiry_timestamp_seconds'
PEM = re.compile(rb'-----BEGIN CERTIFICATE-----(.*?)-----END', re.DOTALL)
# Python has no public parser of certificates. In DER, the validity is two adjacent times, whose years have two digits
# until 2049 (RFC 5280, 4.1.2.5).
VALIDITY = re.compile(rb'(?:(?:\x17\x0d|\x18\x0f)(\d{12,14})Z){2}')


def expiry(pem: bytes) -> Optional[int]:
    """Returns when the first certificate of a chain expires, which is the server's."""
    block = PEM.search(pem)
    validity = VALIDITY.search(base64.b64decode(block[1])) if block else None
    return calendar.timegm(time.strptime(('20' + validity[1].decode())[-14:], '%Y%m%d%H%M%S')) if validity else None


def of_certificate(path: Optional[str]) -> str:
    """A missing or invalid certificate stops the members, and must not hide the other metrics."""
    try:
        seconds = expiry(Path(path).read_bytes()) if path else None
    except (OSError, ValueError):
        return ''
    return '# TYPE %s gauge\n%s %d\n' % (EXPIRY, EXPIRY, seconds) if seconds else ''


def serve(config: dict, of_backups: Callable[[], str]) -> http_server.Server:
    certificate = config.get('certificate')
    return http_server.Server(config['port'], lambda _: (200, of_backups() + of_certificate(certificate))).start()
