"""For tests that run the programs of members with real servers. Each member has a folder, and a loopback address."""
import contextlib
import functools
import json
import os
import random
import re
import signal
import socket
import subprocess
import time
from pathlib import Path
from typing import Any, Callable

from programs import LIB

ROOT = Path(LIB).resolve().parent
NAMES = ['orders-0', 'orders-1', 'orders-2']
# Only a failing test waits this long.
TIMEOUT_SECONDS = 180


@functools.cache
def rendered() -> dict:
    """The `files` of the members and the `want` of the controller, by engine and by size of the memory."""
    command = ['node', '-r', 'ts-node/register/transpile-only', 'test/programs/member-files.ts']
    return json.loads(subprocess.check_output(command, cwd=ROOT))


def address_of(name: str) -> str:
    return '127.0.1.%d' % (int(name[-1]) + 1)


def free_ports(count: int) -> list[int]:
    """They are below the ports that the system gives to outgoing connections."""
    ports: set[int] = set()
    while len(ports) < count:
        port = random.SystemRandom().randrange(16000, 25000)
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(('', port))
            ports.add(port)
    return sorted(ports)


def install(folder: Path, files: dict[str, str], replacements: dict[str, str]) -> None:
    """Writes files with other paths and addresses. Each regular expression has to occur."""
    for pattern, new in replacements.items():
        assert any(re.search(pattern, text) for text in files.values()), 'no file has ' + pattern
        files = {name: re.sub(pattern, new, text) for name, text in files.items()}
    for name, text in files.items():
        (folder / name).write_text(text)


def eventually(condition: Callable[[], Any], seconds: float = TIMEOUT_SECONDS) -> Any:
    """Returns the first true result. A server that doesn't respond counts as false."""
    until = time.monotonic() + seconds
    while True:
        try:
            result = condition()
            if result:
                return result
        except OSError as error:
            result = error
        if time.monotonic() > until:
            raise AssertionError('the condition is still %r after %d s' % (result, seconds))
        time.sleep(0.2)


def start(command: list, log: Path, **options: Any) -> subprocess.Popen:
    with open(log, 'a') as output:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True, **options)


def kill(process: subprocess.Popen) -> None:
    """Ends a process of `start` with its children."""
    if process.returncode is None:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


def documented(page: str, heading: str) -> list[str]:
    """Returns the `sh` blocks of a section of the manual."""
    section = (ROOT / 'docs' / page).read_text().split('\n## %s\n' % heading)[1].split('\n## ')[0]
    return re.findall(r'^```sh\n(.*?)^```', section, re.MULTILINE | re.DOTALL)


# `exec` runs its command here, and `create` prints its input.
KUBECTL = 'kubectl() { if [ "$1" = create ]; then cat; else while [ "$1" != -- ]; do shift; done; shift; "$@"; fi; }\n'
