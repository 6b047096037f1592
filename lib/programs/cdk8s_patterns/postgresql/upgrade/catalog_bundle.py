"""Upgrades a replica without copying its tables, as PostgreSQL's manual does with `rsync --hard-links`.

The bundle has the files that pg_upgrade has created on the primary, before any server has changed them, and the names of the relations that
it has linked. A replica that has stopped at the same checkpoint links its own files of these relations.

@see https://www.postgresql.org/docs/current/pgupgrade.html#PGUPGRADE-STEP-REPLICAS
"""
import hashlib
import io
import json
import os
import re
import shutil
import tarfile
from pathlib import Path

from .upgrade_volume import Volume, carry_settings

MANIFEST = 'relations.json'
CHUNK_BYTES = 4 << 20


def relation_of(name: str) -> str:
    """Returns the path of a file without its fork and its segment. pg_upgrade keeps these paths since PostgreSQL 15."""
    return re.sub(r'(_fsm|_vm)?(\.\d+)?$', '', name)


def pack(volume: Volume) -> None:
    relations = set()
    with tarfile.open(volume.bundle, 'w:gz', compresslevel=1) as bundle:
        for path in sorted(volume.partial.rglob('*')):
            name = str(path.relative_to(volume.partial))
            if path.is_file() and path.stat().st_nlink > 1:
                if not path.samefile(volume.data / name):
                    raise OSError('pg_upgrade has linked %s to a file of another name' % name)
                relations.add(relation_of(name))
            elif path.is_dir() or '/' in name or name == 'PG_VERSION':
                bundle.add(path, name, recursive=False)
        content = json.dumps(sorted(relations)).encode()
        entry = tarfile.TarInfo(MANIFEST)
        entry.size = len(content)
        bundle.addfile(entry, io.BytesIO(content))


def digest(volume: Volume) -> str:
    result = hashlib.sha256()
    with open(volume.bundle, 'rb') as file:
        for chunk in iter(lambda: file.read(CHUNK_BYTES), b''):
            result.update(chunk)
    return result.hexdigest()


def unpack(volume: Volume, expected: str) -> None:
    if digest(volume) != expected:
        raise OSError('the copy of the new catalogs has a wrong checksum')
    with tarfile.open(volume.bundle) as bundle:
        for entry in bundle:
            content = bundle.extractfile(entry)
            if content is None:
                (volume.partial / entry.name).mkdir(0o700)
            elif entry.name == MANIFEST:
                link(volume.data, volume.partial, set(json.load(content)))
            else:
                with open(volume.partial / entry.name, 'xb') as file:
                    shutil.copyfileobj(content, file)
                (volume.partial / entry.name).chmod(0o600)
    carry_settings(volume.data, volume.partial)


def link(old: Path, new: Path, relations: set[str]) -> None:
    """A replica may have other forks and segments than the primary, and has only the initial fork of an unlogged relation."""
    for relation in sorted(relations):
        if not (old / relation).exists() and not (old / (relation + '_init')).exists():
            raise OSError('this replica lacks the file %s' % relation)
    for path in old.glob('base/*/*'):
        name = str(path.relative_to(old))
        if relation_of(name) in relations:
            os.link(path, new / name)
