"""The certificate for mutual TLS between a backup Job and the pgBackRest servers of the members.

Both sides derive the same self-signed Ed25519 certificate from the superuser's password, which already gives access to all data. So there is no
certificate to distribute or to renew.
"""
import hashlib
import os

from ...credentials import x509

PORT = 8432
NAME = 'backup'
# The key and the certificate, which is also its own CA.
FILE = '/dev/shm/backup-tls.pem'
# The public key would allow guessing the password offline.
ITERATIONS = 200_000


def write(password: str, host: str, path: str = FILE) -> None:
    """`host` is the DNS name of any member. The certificate is valid for all."""
    domain = host.partition('.')[2]
    key = x509.derived_key(hashlib.pbkdf2_hmac('sha256', os.fsencode(password), b'backup certificate ' + domain.encode(), ITERATIONS))
    certificate = x509.certificate(NAME, key, 1, {'subjectAltName': 'DNS:*.' + domain})
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), 'w') as file:
        file.write(x509.certificate_text(certificate) + x509.key_text(key))
