"""Runs in the pod of a backup Job. The arguments are the number of files, their size, and `compare` or `alone`."""
import json
import os
import shutil
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import List, Optional, Tuple

VOLUME = Path('/volumes/0')
MARKER = VOLUME / '.cdk8s-patterns-backup'
JOB = ['python3', '/etc/backup-job/volume_job.py']
FILES_IN_FOLDER, CHUNK_BYTES, REPEATS = 1000, 1 << 20, 3
# Seconds, and the peak of the resident memory in MiB.
Result = Tuple[float, float]


def create_files(count: int, size: int) -> None:
    for index in range(count):
        folder = VOLUME / 'files' / str(index // FILES_IN_FOLDER)
        if index % FILES_IN_FOLDER == 0:
            folder.mkdir(parents=True)
        with open(folder / ('%032x.jpg' % index), 'wb') as file:
            for offset in range(0, size, CHUNK_BYTES):
                file.write(os.urandom(min(CHUNK_BYTES, size - offset)))


def bare_environment() -> dict:
    location = json.loads(Path('/etc/backup/config.json').read_text())['backup']['location']
    keys = Path(location['credentialsFolder'])
    return {'RESTIC_REPOSITORY': 's3:%(endpoint)s/%(bucket)s/%(path)s/bare' % location, 'TMPDIR': '/restic',
            'RESTIC_PASSWORD': 'bare', 'RESTIC_CACERT': location['caFile'], 'RESTIC_CACHE_DIR': '/restic/cache',
            'AWS_ACCESS_KEY_ID': (keys / 'access-key-id').read_text(),
            'AWS_SECRET_ACCESS_KEY': (keys / 'secret-access-key').read_text()}


def timed(command: List[str], environment: Optional[dict] = None, until: Optional[Path] = None) -> Result:
    """Each run has an empty cache, like a new pod. A restore counts until its files are on the disk."""
    shutil.rmtree('/restic/cache', ignore_errors=True)
    os.sync()
    started = time.monotonic()
    process = subprocess.Popen(command, env=environment, cwd=VOLUME, stdout=sys.stderr)
    while until and not until.exists():
        time.sleep(0.02)
    if until:
        process.terminate()
    _, status, usage = os.wait4(process.pid, 0)
    assert status == 0, command
    os.sync()
    return time.monotonic() - started, usage.ru_maxrss / 1024


def bare(*args: str) -> Result:
    return timed(['/restic/restic', '--quiet', *args], bare_environment())


def first_backups(count: int, size: int, compares: bool) -> Tuple[Result, Optional[Result]]:
    """All files are new, so nothing of an earlier backup is used."""
    shutil.rmtree(VOLUME / 'files', ignore_errors=True)
    create_files(count, size)
    return timed(JOB), bare('backup', 'files') if compares else None


def restore(is_ours: bool) -> Result:
    shutil.rmtree(VOLUME / 'files')
    if not is_ours:
        return bare('restore', 'latest', '--target', '.')
    MARKER.unlink()
    return timed([*JOB, 'first'], until=MARKER)


def report(task: str, pairs: List[Tuple[Result, Optional[Result]]]) -> None:
    text = '%s: %.1f s and %d MiB' % (task, statistics.median(ours[0] for ours, _ in pairs),
                                      max(ours[1] for ours, _ in pairs))
    ratios = [theirs[0] / ours[0] for ours, theirs in pairs if theirs]
    print(text + (', %.2f of the rate of bare restic' % statistics.median(ratios) if ratios else ''))


def main(count: int, size: int, compares: bool) -> None:
    if compares:
        bare('init')
    repeats = range(REPEATS if compares else 1)
    report('first backup', [first_backups(count, size, compares) for _ in repeats])
    report('unchanged backup', [(timed(JOB), bare('backup', 'files') if compares else None) for _ in repeats])
    report('restore', [(restore(True), restore(False) if compares else None) for _ in repeats])
    assert sum(len(files) for _, _, files in os.walk(VOLUME / 'files')) == count


main(int(sys.argv[1]), int(sys.argv[2]), sys.argv[3] == 'compare')
