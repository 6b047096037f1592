"""The argument `list`: prints the backups of a path, and the times to which it can be restored. It writes nothing."""
import calendar
import ctypes
import glob
import json
import os
import re
import subprocess
import tempfile
import time
from pathlib import Path
from typing import Callable, Optional

from ..majors import Major, majors_in
from ..repository import Damaged, Repository, config, is_flagged
from ..wal_archive import Archive

# The search for the last commit reads at most these segments. The heartbeat commits every minute.
MAX_SEGMENTS = 20
# A larger segment doesn't fit into the pod's /tmp.
MAX_SEGMENT_SIZE = 32 << 20


def timestamp(seconds: float) -> str:
    return time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(seconds))


def missing_file(label: str, manifest: str, files: dict[str, dict]) -> Optional[str]:
    """Returns a file that a backup needs, and that is missing or too short. Only a restore finds changed bytes."""
    section = manifest.partition('\n[target:file]\n')[2].partition('\n\n')[0]
    for name, value in re.findall(r'(?m)^(.+?)=(\{.*)$', section):
        entry = json.loads(value)
        folder = entry.get('reference', label)
        file = '%s/bundle/%d' % (folder, entry['bni']) if 'bni' in entry else '%s/%s.zst' % (folder, name)
        if entry['size'] and files.get(file, {}).get('size', -1) < entry.get('bno', 0) + entry.get('repo-size', 0):
            return file
    return None


def damage(repository: Repository, label: str, files: dict[str, dict]) -> Optional[str]:
    for name in ('%s/backup.manifest' % label, '%s/backup.manifest.copy' % label):
        try:
            manifest = repository.run('repo-get', 'backup/%s/%s' % (repository.stanza, name)) if name in files else ''
            # the checksum is at the end
            if 'backrest-checksum=' in manifest:
                file = missing_file(label, manifest, files)
                return file and 'the file %s is missing or incomplete' % file
        except (Damaged, ValueError, KeyError):
            continue
    return 'its manifest is missing or damaged'


def last_commit(repository: Repository, programs: str, archive: Archive, names: list[str]) -> Optional[int]:
    """Returns the time of the last commit in these segments, 0 if they have none, or None if that is unknown.

    A recovery to a time needs a commit after it.
    """
    zstd = ctypes.CDLL('libzstd.so.1')  # pgBackRest links it
    zstd.ZSTD_decompress.restype = ctypes.c_ssize_t
    for name in reversed(names[-MAX_SEGMENTS:]):
        with tempfile.TemporaryDirectory() as folder:
            file = Path(folder, name)
            packed = repository.content(archive.stored(repository, name)['file'])
            content = ctypes.create_string_buffer(archive.size)
            size = zstd.ZSTD_decompress(content, ctypes.c_size_t(archive.size), packed, ctypes.c_size_t(len(packed)))
            if size != archive.size:
                raise Damaged('the WAL segment %s is damaged' % name)
            file.write_bytes(content)
            # fails at the end of the file
            dump = subprocess.run([programs + '/pg_waldump', '--rmgr=Transaction', str(file)], capture_output=True,
                                  encoding='utf-8', errors='replace', env={**os.environ, 'TZ': 'UTC'})
        if 'could not find a valid record' in dump.stderr:  # of another major version
            return None
        times = re.findall(r'desc: COMMIT (\d+-\d+-\d+ \d+:\d+:\d+)', dump.stdout)
        if times:
            return calendar.timegm(time.strptime(max(times), '%Y-%m-%d %H:%M:%S'))
    return 0 if len(names) <= MAX_SEGMENTS else None


def windows(backups: list[dict], archive: Archive, end_of: Callable[[list[str]], int]) -> list[dict]:
    """Returns a window for each part of the archive without holes, from the end of its first backup."""
    found: dict[str, tuple[int, int]] = {}
    for backup in backups:
        names = archive.replayable(backup)
        if names and names[-1] not in found:
            # the times of backups are rounded down
            found[names[-1]] = backup['timestamp']['stop'] + 1, end_of(names)
    return [{'from': timestamp(start), 'to': timestamp(end)} for start, end in found.values() if start <= end]


def read(repository: Repository, given: str) -> dict:
    info = repository.discover(repository.all_stanzas()).info()
    # the command passes the directory of its own default version
    folders = [given, *glob.glob('/usr/pgsql-*/bin'), *glob.glob('/usr/lib/postgresql/*/bin')]
    programs = next(filter(os.path.isdir, folders), given)
    majors, files = majors_in(info), repository.files('backup/' + repository.stanza)
    result: dict = {'backups': [], 'windows': [], 'problems': []}
    for major in majors:
        if not major.backups:
            continue
        found = read_major(repository, programs if major is majors[-1] else None, major, files)
        if len(majors) > 1:
            found['backups'] = [{**backup, 'version': major.version} for backup in found['backups']]
        for field in result:
            result[field] += found[field]
    return result


def read_major(repository: Repository, programs: Optional[str], major: Major, files: dict[str, dict]) -> dict:
    """Without `programs` that read the WAL of this version, a window ends with its last upload."""
    backups, archive = major.backups, Archive.read(repository, major)
    unusable = {backup['label']: damage(repository, backup['label'], files)
                or (None if archive.replayable(backup) else archive.hole(backup)) for backup in backups}
    usable = [backup for backup in backups if not unusable[backup['label']]]
    problems = {'after the backup %s, %s' % (backup['label'], hole): None for hole, backup in
                {archive.hole(backup): backup for backup in usable}.items() if hole}
    if all(archive.hole(backup) for backup in usable):
        problems['no backup reaches the end of the archive'] = None

    def end_of(names: list[str]) -> int:
        if programs is None:
            return archive.stored(repository, names[-1])['time']
        try:
            commit = last_commit(repository, programs, archive, names) if archive.size <= MAX_SEGMENT_SIZE else None
        except Damaged as error:
            problems[str(error)] = None
            return end_of(names[:-1]) if names[1:] else 0
        except OSError:
            commit = None
        if commit is None:
            problems['the last commit up to %s is unknown: its window ends with the upload' % names[-1]] = None
        return archive.stored(repository, names[-1])['time'] if commit is None else commit

    def entry(backup: dict) -> dict:
        problem = unusable[backup['label']] or is_flagged(backup) and 'it has pages with invalid checksums'
        return {'name': backup['label'], 'finished': timestamp(backup['timestamp']['stop']),
                'bytes': backup['info']['repository']['delta'], **({'problem': problem} if problem else {})}

    return {'backups': list(map(entry, backups)), 'windows': windows(usable, archive, end_of),
            'problems': list(problems)}


def main(programs: str, prop: str = 'backup') -> int:
    result: dict = {'path': '', 'backups': [], 'windows': [], 'problems': []}
    try:
        if prop not in ('backup', 'restoreFrom') or prop not in config():
            raise OSError('the cluster has no %s' % prop)
        repository = Repository(prop)
        result['path'] = repository.location['path']
        result.update(read(repository, programs))
    except OSError as error:
        result['problems'] = [str(error)]
    print(json.dumps(result), flush=True)
    return 0 if result['backups'] else 1
