"""The certificate that is generated for the servers of a cluster, and its CA.

The CA's key signs this one certificate, and is then forgotten. So a client that trusts the CA for all its connections,
as Node.js does, trusts nothing but these names. Other names take a new CA.
"""
import secrets
from typing import Dict, List

from . import x509

KEYS = ('tls.crt', 'tls.key', 'ca.crt')
# The key that lists the DNS names of the certificate.
HOSTS = 'hosts'
OF_AUTHORITY = {
    'basicConstraints': 'critical,CA:TRUE,pathlen:0', 'keyUsage': 'critical,keyCertSign',
    'subjectKeyIdentifier': 'hash',
}
# a member also presents it as the client of another one
OF_SERVER = {
    'basicConstraints': 'critical,CA:FALSE', 'keyUsage': 'critical,digitalSignature',
    'extendedKeyUsage': 'serverAuth,clientAuth', 'subjectKeyIdentifier': 'hash', 'authorityKeyIdentifier': 'keyid',
}
SERIAL_BITS = 62


def issue(name: str, hosts: List[str]) -> Dict[str, str]:
    """Returns the entries of the Secret."""
    serial = 1 + secrets.randbits(SERIAL_BITS)
    authority_key, key = x509.random_key(), x509.random_key()
    # clients look a CA up by its name, and may have those of several clusters
    authority = x509.certificate('%s CA %x' % (name, serial), authority_key, serial, OF_AUTHORITY)
    extensions = {**OF_SERVER, 'subjectAltName': ','.join('DNS:' + host for host in hosts)}
    certificate = x509.certificate(name, key, serial + 1, extensions, (authority, authority_key))
    return {
        'tls.crt': x509.certificate_text(certificate), 'tls.key': x509.key_text(key),
        'ca.crt': x509.certificate_text(authority), HOSTS: ' '.join(hosts),
    }


def serves(entries: Dict[str, str], hosts: List[str]) -> bool:
    """Whether the entries are complete, and have these names. A copy from another namespace hasn't."""
    return all(entries.get(key) for key in KEYS) and set(entries.get(HOSTS, '').split()).issuperset(hosts)
