"""The certificate for mutual TLS between a backup Job and the pgBackRest servers of the members.

Both sides derive the same self-signed Ed25519 certificate from the superuser's password, which already gives access to all data. So there is no
certificate to distribute or to renew. It is built with libcrypto, which pgBackRest needs too, because an image may lack the program `openssl`.
"""
import ctypes
import hashlib
import os
import ssl
from typing import Any

PORT = 8432
NAME = 'backup'
# The key and the certificate, which is also its own CA.
FILE = '/dev/shm/backup-tls.pem'
# The public key would allow guessing the password offline.
ITERATIONS = 200_000
NID_ED25519, NID_SUBJECT_ALT_NAME, MBSTRING_ASC, X509_VERSION_3 = 1087, 85, 0x1001, 2


def write(password: str, host: str, path: str = FILE) -> None:
    """`host` is the DNS name of any member. The certificate is valid for all."""
    library = ctypes.CDLL('libcrypto.so.' + ('3' if ssl.OPENSSL_VERSION_INFO >= (3,) else '1.1'))

    def call(name: str, *arguments: Any, result: Any = ctypes.c_int) -> Any:
        function = library[name]
        function.restype = result
        value = function(*arguments)
        if not value:
            raise OSError('can\'t create the certificate for backups: %s failed' % name)
        return result(value)

    def pointer(name: str, *arguments: Any) -> ctypes.c_void_p:
        return call(name, *arguments, result=ctypes.c_void_p)

    domain = host.partition('.')[2].encode()
    seed = hashlib.pbkdf2_hmac('sha256', os.fsencode(password), b'backup certificate ' + domain, ITERATIONS)
    key = pointer('EVP_PKEY_new_raw_private_key', NID_ED25519, None, seed, ctypes.c_size_t(len(seed)))
    certificate = pointer('X509_new')
    subject = pointer('X509_get_subject_name', certificate)
    call('X509_set_version', certificate, ctypes.c_long(X509_VERSION_3))
    call('ASN1_INTEGER_set', pointer('X509_get_serialNumber', certificate), ctypes.c_long(1))
    call('X509_NAME_add_entry_by_txt', subject, b'CN', MBSTRING_ASC, NAME.encode(), -1, -1, 0)
    call('X509_set_issuer_name', certificate, subject)
    call('ASN1_TIME_set_string_X509', pointer('X509_getm_notBefore', certificate), b'20000101000000Z')
    call('ASN1_TIME_set_string_X509', pointer('X509_getm_notAfter', certificate), b'99991231235959Z')
    call('X509_set_pubkey', certificate, key)
    call('X509_add_ext', certificate, pointer('X509V3_EXT_conf_nid', None, None, NID_SUBJECT_ALT_NAME, b'DNS:*.' + domain), -1)
    call('X509_sign', certificate, key, None)
    file = pointer('BIO_new_fd', os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), 1)
    call('PEM_write_bio_X509', file, certificate)
    call('PEM_write_bio_PrivateKey', file, key, None, None, 0, None, None)
    call('BIO_free', file)
