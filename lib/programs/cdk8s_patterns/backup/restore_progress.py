"""The current step of the restore in this process. Members publish it (progress_report.py), and drills don't."""
from typing import Callable

# Returns the description of the step. Another thread calls it.
describe: Callable[[], str] = str


def step(description: Callable[[], str]) -> None:
    global describe
    describe = description


def download(backup: str, done: int, total: int) -> str:
    """Describes the download of a backup. `total` is 0 while its bytes are unknown."""
    if not total:
        return 'downloading ' + backup
    done = min(done, total)
    return 'downloading %s, %d of %d MiB (%d%%)' % (backup, done >> 20, total >> 20, 100 * done // total)
