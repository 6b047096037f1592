"""How the programs of a cluster verify its members: by the entries of the Secret with its CAs (certificates.py)."""
import contextlib
import os
import ssl
from pathlib import Path
from typing import Dict

# Members and Jobs mount the Secret (generated-certificate.ts). The controller creates it, and keeps a copy.
MOUNTED, COPIED = '/etc/authority', '/tmp/authority'
BUNDLE = 'ca.crt'
# The key with libpq's `sslmode`, and its values. A CA that signs one certificate proves more than a host name does.
MODE = 'verification'
VERIFIED, UNVERIFIED = 'verify-ca', 'prefer'


def path_of(key: str) -> str:
    return os.path.join(MOUNTED if os.path.isdir(MOUNTED) else COPIED, key)


def mode() -> str:
    """UNVERIFIED only while the controller knows of a member without the certificate."""
    with contextlib.suppress(FileNotFoundError):
        return Path(path_of(MODE)).read_text()
    return VERIFIED


def libpq_parameters() -> Dict[str, str]:
    return {'sslmode': mode(), 'sslrootcert': path_of(BUNDLE)}


def context() -> ssl.SSLContext:
    """Verifies the CA alone, because members also reach each other by IP address."""
    verifying = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    verifying.check_hostname = False
    verifying.load_verify_locations(path_of(BUNDLE))
    return verifying


def keep_copy(entries: Dict[str, str]) -> None:
    """A mounted Secret would be up to 90 seconds late. Other containers of the pod read the copy too."""
    os.makedirs(COPIED, exist_ok=True)
    for key in (BUNDLE, MODE):
        Path(COPIED, 'new').write_text(entries[key])
        Path(COPIED, 'new').replace(Path(COPIED, key))
