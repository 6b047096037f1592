"""Applies changes of the system Secret to a running member.

Environment variables are fixed when a container starts, and the kubelet updates a mounted Secret up to 90 seconds later on one node than on
another. Members with different passwords can't open connections to each other. So all members read the Secret from the API server at the same
moments, and each applies it to its own server. This needs the permission to get the Secret. With that to watch it, an unchanged
Secret takes no request.

The passwords in effect are kept in memory-backed files, for the other processes of the pod. `variables` maps environment variables to keys of the
Secret.
"""
import base64
import contextlib
import itertools
import os
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Callable, Dict, Optional

from ...common import kube_api, logger
from ...common.log_once import LogOnce
from ...common.watches import Watches
from ..password_rules import violation

FOLDER = '/dev/shm/system-passwords'
# A file on the volume: the member has started with passwords that weren't empty.
HAD_PASSWORDS = 'had-passwords'
PERIOD_SECONDS = 5
# Between two comparisons of the server's passwords with the Secret.
REPAIR_SECONDS = 20
# Short, because `poll` can be part of a loop that has more urgent work.
TIMEOUT_SECONDS = 1
# Between the requests for a missing Secret: the first pauses are short, the others are PERIOD_SECONDS.
SHORT_PAUSE_SECONDS, SHORT_PAUSES = 0.2, 50

Passwords = Dict[str, str]


def fetch(secret_name: str, watches: Optional[Watches] = None) -> Dict[str, bytes]:
    path = '/api/v1/namespaces/%s/secrets/%s' % (kube_api.read('namespace'), secret_name)
    watches = watches or Watches()
    data = watches.watched(path, lambda: kube_api.call('GET', path, timeout=TIMEOUT_SECONDS)).get('data') or {}
    return {key: base64.b64decode(value) for key, value in data.items()}


def await_secret(secret_name: str, variables: Dict[str, str], pause: Callable[[float], None]) -> None:
    """Sets optional variables that the container lacks, as soon as the Secret has them all.

    On the first apply, members start together with the Job that generates the Secret. The kubelet would try a required variable again only
    after 10 to 15 seconds.
    """
    log = LogOnce('WARNING')
    for attempt in itertools.count():
        if all(variable in os.environ for variable in variables):
            return
        try:
            entries = fetch(secret_name)
            os.environ.update({variable: os.fsdecode(entries[key]) for variable, key in variables.items()})
        except (OSError, KeyError, ValueError) as error:
            log('waiting for the Secret %s: %s' % (secret_name, 'it has no %s' % error if isinstance(error, KeyError) else error))
            pause(SHORT_PAUSE_SECONDS if attempt < SHORT_PAUSES else PERIOD_SECONDS)


def reset(variables: Dict[str, str], volume: Optional[str] = None, max_bytes: Optional[Dict[str, int]] = None) -> None:
    """Records that the server starts with the passwords of the environment. A restarted container replaces an invalid one by the previous one.

    A new pod has no previous password, so it uses an invalid one instead of staying down. It exits only if a password has become empty, which it
    knows from a file in the directory `volume`.
    """
    load({variable: key for variable, key in variables.items()
          if violation(os.fsencode(os.environ[variable]), max_bytes=(max_bytes or {}).get(key))})
    empty = [key for variable, key in variables.items() if not os.environ[variable]]
    if volume and empty and Path(volume, HAD_PASSWORDS).exists():
        sys.exit('%s in the system Secret is empty: set a password' % empty[0])
    if volume and not empty:
        with contextlib.suppress(OSError):  # the volume may be full
            Path(volume, HAD_PASSWORDS).touch()
    save(variables, {variable: os.environ[variable] for variable in variables})


def load(variables: Dict[str, str]) -> None:
    """Sets the environment of this process to the passwords in effect. A variable without a file keeps its value."""
    for variable, key in variables.items():
        try:
            with open(os.path.join(FOLDER, key), 'rb') as file:
                os.environ[variable] = os.fsdecode(file.read())
        except FileNotFoundError:
            pass


def save(variables: Dict[str, str], passwords: Passwords) -> None:
    os.makedirs(FOLDER, 0o700, exist_ok=True)
    for variable, key in variables.items():
        with tempfile.NamedTemporaryFile(dir=FOLDER, prefix='.', delete=False) as file:
            file.write(passwords[variable].encode(errors='surrogateescape'))
        os.replace(file.name, os.path.join(FOLDER, key))


class Rotation:
    """Calls `apply(old, new)` when the Secret has other valid passwords.

    `apply` must raise OSError unless the passwords are in effect, also while the server is down. It is then called again, so it must be idempotent.

    `repair(passwords)` is called periodically while the Secret has the passwords in effect. It sets those that were changed on the server,
    as by the import of a dump. Only a member can do that, because the controller may be locked out.
    """

    def __init__(self, secret_name: str, variables: Dict[str, str], apply: Callable[[Passwords, Passwords], None],
                 max_bytes: Optional[Dict[str, int]] = None, repair: Callable[[Passwords], None] = lambda _: None) -> None:
        self.repair, self.repair_at = repair, time.monotonic() + REPAIR_SECONDS
        self.secret_name, self.variables, self.apply, self.max_bytes = secret_name, variables, apply, max_bytes or {}
        self.period: Optional[float] = None
        self.incomplete = False
        self.watches = Watches()
        self.log = LogOnce('WARNING')

    def start(self) -> None:
        """Polls in a thread. Not for process 1, which reaps the subprocesses of all threads: pass `poll` to `supervise` there."""
        threading.Thread(target=self.run, daemon=True).start()

    def run(self) -> None:
        while True:
            self.poll()
            time.sleep(PERIOD_SECONDS - time.time() % PERIOD_SECONDS)

    def poll(self) -> None:
        """Checks the Secret, at most once in each period of the clock."""
        previous, self.period = self.period, time.time() // PERIOD_SECONDS
        if self.period == previous:
            return
        try:
            self.rotate()
            self.log(None)
        except (OSError, ValueError, subprocess.SubprocessError) as error:
            self.log('can\'t apply the Secret %s, trying again: %s' % (self.secret_name, error))

    def rotate(self) -> None:
        load(self.variables)
        old = {variable: os.fsencode(os.environ[variable]).decode(errors='surrogateescape') for variable in self.variables}
        self.watches.begin_loop(not self.incomplete)
        new = {**old, **self.read()}
        # a failed attempt may have changed some passwords, so it is repeated even if the Secret was reverted
        if new == old and not self.incomplete:
            self.repair_if_due(new)
            return
        if not self.watches.are_current():
            return
        self.incomplete = True
        self.apply(old, new)
        save(self.variables, new)
        load(self.variables)
        self.incomplete = False
        logger.info('applied the passwords of the Secret %s' % self.secret_name)

    def repair_if_due(self, passwords: Passwords) -> None:
        if time.monotonic() < self.repair_at:
            return
        self.repair_at = time.monotonic() + REPAIR_SECONDS
        try:
            self.repair(passwords)
            self.log(None, 'repair')
        except OSError as error:
            self.log('can\'t compare the server\'s passwords with the Secret %s: %s' % (self.secret_name, error), 'repair')

    def read(self) -> Passwords:
        """Returns the valid passwords of the Secret. The controller reports the others."""
        entries = fetch(self.secret_name, self.watches)
        values = {key: entries.get(key, b'') for key in self.variables.values()}
        return {variable: values[key].decode() for variable, key in self.variables.items()
                if not violation(values[key], max_bytes=self.max_bytes.get(key))}
