"""The connections to a store. Loading the CAs and a handshake take much more CPU time than a small request, so both are kept."""
import contextlib
import http.client
import os
import ssl
import threading
import time
import weakref
from typing import List, Optional, Tuple

# The CAs of the image: on Oracle Linux and RHEL, on Debian and Ubuntu, on Alpine, and on SUSE.
CA_BUNDLES = ('/etc/pki/tls/cert.pem', '/etc/ssl/certs/ca-certificates.crt', '/etc/ssl/cert.pem',
              '/etc/ssl/ca-bundle.pem')
# Shorter than the time after which stores and load balancers drop an idle connection.
IDLE_SECONDS = 2

Idle = List[Tuple[http.client.HTTPConnection, float]]


class Connections:
    def __init__(self, host: str, tls: bool, ca_file: Optional[str], timeout: float) -> None:
        self.host, self.tls, self.ca_file, self.timeout = host, tls, ca_file, timeout
        self.context: Optional[ssl.SSLContext] = None
        self.ca_version = b''
        self.loading = threading.Lock()
        # each with the time at which it expires; `pop` and `append` are safe for threads
        self.idle: Idle = []
        weakref.finalize(self, close_all, self.idle)

    def new(self) -> http.client.HTTPConnection:
        if not self.tls:
            return http.client.HTTPConnection(self.host, timeout=self.timeout)
        with self.loading:
            version = version_of(self.ca_file)
            if self.context is None or version != self.ca_version:
                self.context = tls_context(self.ca_file)
                self.ca_version = version
        return http.client.HTTPSConnection(self.host, timeout=self.timeout, context=self.context)

    def keep(self, connection: http.client.HTTPConnection) -> None:
        self.idle.append((connection, time.monotonic() + IDLE_SECONDS))

    def kept(self) -> Optional[http.client.HTTPConnection]:
        with contextlib.suppress(IndexError):
            while True:
                connection, expiry = self.idle.pop()
                if time.monotonic() < expiry:
                    return connection
                connection.close()
        return None


def version_of(ca_file: Optional[str]) -> bytes:
    """The store's own CA may be replaced. `tls_context` reports a missing file."""
    with contextlib.suppress(OSError), open(ca_file or os.devnull, 'rb') as file:
        return file.read()
    return b''


def close_all(idle: Idle) -> None:
    for connection, _ in idle:
        connection.close()


def tls_context(ca_file: Optional[str]) -> ssl.SSLContext:
    """Trusts only `ca_file`, or else the CAs of the image."""
    try:
        context = ssl.create_default_context(cafile=ca_file)
    except OSError as error:
        raise OSError('can\'t load the CA of the store from %s: %s' % (ca_file, error)) from None
    if not ca_file and not context.cert_store_stats()['x509']:
        # a bundled OpenSSL, such as that of mysqlsh, looks for them where the machine that built it had them
        for bundle in filter(os.path.isfile, CA_BUNDLES):
            context.load_verify_locations(bundle)
            break
    # Python 3.13 requires extensions that many private CAs lack
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context
