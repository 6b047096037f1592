"""Decides the variables by which drivers verify PostgreSQL, for a pod with bindings of other namespaces.

server-trust.ts does the same for other pods, whose servers are known at synthesis.
"""
from pathlib import Path
from typing import Dict

BINDINGS = Path('/bindings')
CA = 'ca.crt'


def text(file: Path) -> str:
    return file.read_text() if file.is_file() else ''


def variables(bundle: Path) -> Dict[str, str]:
    """Writes the CAs of all bindings to `bundle`. Returns only variables that lock the pod out of no database."""
    folders = sorted(BINDINGS.iterdir())
    bundle.write_text('\n'.join(text(folder / CA) for folder in folders))
    databases = [folder for folder in folders if text(folder / 'type') == 'postgresql']
    with_ca = [folder for folder in databases if text(folder / CA)]
    if not with_ca:
        return {}
    found = {'NODE_EXTRA_CA_CERTS': str(bundle)}
    if with_ca == databases:
        found['PGSSLROOTCERT'] = str(bundle)
        if all(text(folder / 'sslmode') != 'disable' for folder in databases):
            found['PGSSLMODE'] = 'verify-full'
    return found
