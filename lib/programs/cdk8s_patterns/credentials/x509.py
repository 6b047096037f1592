"""Keys and certificates, by the libcrypto that Python is linked to: an image may lack the program `openssl`.

The certificates never expire: their keys are stored beside passwords that don't either.
"""
import ctypes
import ssl
from typing import Any, Dict, Optional, Tuple

Pointer = ctypes.c_void_p

NID_P256, NID_ED25519, MBSTRING_ASC, X509_VERSION_3 = 415, 1087, 0x1001, 2
# More than the fields of an X509V3_CTX take.
CONTEXT_BYTES = 256
# Ten times the certificate with the longest names.
MAX_TEXT_BYTES = 1 << 17
MAJOR = ssl.OPENSSL_VERSION_INFO[0]
LIBRARY = ctypes.CDLL('libcrypto.so.%s' % (MAJOR if MAJOR > 1 else '1.1'))


def call(name: str, *arguments: Any, result: Any = ctypes.c_int) -> Any:
    function = LIBRARY[name]
    function.restype = result
    value = function(*arguments)
    if not value:
        raise OSError('can\'t create a certificate: %s failed' % name)
    return result(value)


def pointer(name: str, *arguments: Any) -> Pointer:
    return call(name, *arguments, result=Pointer)


def derived_key(seed: bytes) -> Pointer:
    """Returns the Ed25519 key of a seed. libpq can't log in to a server whose certificate such a key has signed."""
    return pointer('EVP_PKEY_new_raw_private_key', NID_ED25519, None, seed, ctypes.c_size_t(len(seed)))


def random_key() -> Pointer:
    """Returns a new key on the curve P-256, which all drivers accept."""
    curve, key = pointer('EC_KEY_new_by_curve_name', NID_P256), pointer('EVP_PKEY_new')
    call('EC_KEY_generate_key', curve)
    call('EVP_PKEY_set1_EC_KEY', key, curve)
    return key


def certificate(name: str, key: Pointer, serial: int, extensions: Dict[str, str],
                issuer: Optional[Tuple[Pointer, Pointer]] = None) -> Pointer:
    """`issuer` is the certificate and the key of a CA. `extensions` are written as in OpenSSL's configuration."""
    made = pointer('X509_new')
    authority, signing_key = issuer or (made, key)
    call('X509_set_version', made, ctypes.c_long(X509_VERSION_3))
    call('ASN1_INTEGER_set', pointer('X509_get_serialNumber', made), ctypes.c_long(serial))
    subject = pointer('X509_NAME_new')
    call('X509_NAME_add_entry_by_txt', subject, b'CN', MBSTRING_ASC, name.encode(), -1, -1, 0)
    call('X509_set_subject_name', made, subject)
    call('X509_set_issuer_name', made, pointer('X509_get_subject_name', authority))
    call('ASN1_TIME_set_string_X509', pointer('X509_getm_notBefore', made), b'20000101000000Z')
    call('ASN1_TIME_set_string_X509', pointer('X509_getm_notAfter', made), b'99991231235959Z')
    call('X509_set_pubkey', made, key)
    context = ctypes.create_string_buffer(CONTEXT_BYTES)
    LIBRARY.X509V3_set_ctx(context, authority, made, None, None, 0)
    for extension, value in extensions.items():
        call('X509_add_ext', made, pointer('X509V3_EXT_nconf', None, context, extension.encode(), value.encode()), -1)
    # without a digest, the key determines it: SHA-256 for P-256
    call('X509_sign', made, signing_key, None)
    return made


def certificate_text(made: Pointer) -> str:
    return text_of('PEM_write_bio_X509', made)


def key_text(key: Pointer) -> str:
    return text_of('PEM_write_bio_PrivateKey', key, None, None, 0, None, None)


def text_of(writer: str, *arguments: Any) -> str:
    memory, text = pointer('BIO_new', pointer('BIO_s_mem')), ctypes.create_string_buffer(MAX_TEXT_BYTES)
    call(writer, memory, *arguments)
    call('BIO_read', memory, text, MAX_TEXT_BYTES - 1)
    call('BIO_free', memory)
    return text.value.decode()
