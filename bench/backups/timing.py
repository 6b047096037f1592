"""Measures a task inside a container."""
import json
import os
import re
import time
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path
from typing import Callable

SAMPLE_SECONDS = 0.1


def anonymous_mebibytes() -> float:
    """Of the container, by its cgroup of version 2 or 1. The page cache takes whatever is left."""
    file = next(filter(Path.exists, map(Path, ('/sys/fs/cgroup/memory.stat', '/sys/fs/cgroup/memory/memory.stat'))))
    return int(re.findall(r'(?m)^(?:anon|total_rss) (\d+)', file.read_text())[0]) / 2**20


def measure(task: Callable[[], object], size: int) -> None:
    os.sync()  # what the previous task has written
    peak = 0.0
    began = time.monotonic()
    with ThreadPoolExecutor(1) as pool:
        running = pool.submit(task)
        while wait([running], SAMPLE_SECONDS).not_done:
            peak = max(peak, anonymous_mebibytes())
        running.result()
    print(json.dumps({'seconds': time.monotonic() - began, 'bytes': size, 'mebibytes': peak}))
