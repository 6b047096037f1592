"""The client of `prove`. `write` writes consecutive numbers at a constant rate, and logs each result. `read` prints the stored numbers as JSON."""
import itertools
import json
import math
import os
import sys
import threading
import time
from pathlib import Path
from typing import Any, Callable, TextIO

from .key_value_client import KeyValueClient
from .queue_client import QueueClient
from .sql_client import SqlClient

EVENTS = '/tmp/events'
# Writes per second of one connection, which leaves time for a commit across zones.
PER_CONNECTION = 20
RETRY_SECONDS = 0.2
TICK_SECONDS = 0.1


class Events:
    """The log that load.ts reads. Each line is a JSON list: milliseconds since the start, the event, and its value."""

    def __init__(self, file: TextIO) -> None:
        self.file, self.began, self.numbers, self.lock = file, time.monotonic(), itertools.count(), threading.RLock()

    def log(self, event: str, value: object = None) -> None:
        with self.lock:
            print(json.dumps([round((time.monotonic() - self.began) * 1000), event, value]), file=self.file, flush=True)

    def next_number(self) -> int:
        with self.lock:
            self.log('sent')
            return next(self.numbers)


class Writer:
    """One connection at a time. A failed write is never repeated, so its result remains unknown."""

    def __init__(self, connect: Callable[[], Any], ledger: str, events: Events) -> None:
        self.connect, self.ledger, self.events = connect, ledger, events
        self.client: Any = None
        self.is_missing = True

    def attempt(self) -> bool:
        try:
            self.client = self.client or self.connect()
            if self.is_missing:
                self.client.create()
                self.is_missing = False
            number = self.events.next_number()
            self.client.write(number)
        except OSError as error:
            self.events.log('failed', str(error))
            # after a loss of all data, the writes continue, so that the ledger can count the loss
            self.is_missing = self.is_missing or self.ledger in str(error)
            if self.client:
                self.client.close()
            self.client = None
            return False
        self.events.log('acked', number)
        return True

    def run(self, interval: float) -> None:
        while True:
            due = time.monotonic() + interval
            time.sleep(max(0, due - time.monotonic()) if self.attempt() else RETRY_SECONDS)


def write(connect: Callable[[], Any], settings: dict) -> None:
    connections = math.ceil(settings['perSecond'] / PER_CONNECTION)
    with open(EVENTS, 'w') as file:
        events = Events(file)
        threads = [threading.Thread(target=Writer(connect, settings['ledger'], events).run, args=[connections / settings['perSecond']], daemon=True)
                   for _ in range(connections)]
        for thread in threads:
            thread.start()
        while all(thread.is_alive() for thread in threads):
            events.log('tick')
            time.sleep(TICK_SECONDS)
    sys.exit('a writer has crashed')


def main(folder: Path, action: str) -> None:
    settings = {**json.loads((folder / 'settings.json').read_bytes()), 'password': (folder / 'password').read_text(encoding='utf-8')}
    client: Any = {'rabbitmq': QueueClient, 'valkey': KeyValueClient}.get(settings['product'], SqlClient)
    if action == 'write':
        write(lambda: client(settings, timeout=3), settings)
    else:
        reader = client(settings, timeout=60)
        # mysqlsh replaces sys.stdout
        with os.fdopen(1, 'w', closefd=False) as output:
            print(json.dumps(reader.read()), file=output)
        reader.close()


if __name__ == '__main__':
    main(Path(sys.argv[0]).parent, sys.argv[1])
