"""Prometheus metrics from queries that run in the background, so that a scrape never waits for a server.

@see https://prometheus.io/docs/instrumenting/exposition_formats/
"""
import math
import threading
import time
from typing import Any, Callable, Dict, Iterable, List, NamedTuple, Optional, Sequence, Tuple

from ..common.log_once import LogOnce

# Queries run only for this long after a scrape.
SCRAPED_SECONDS = 600
# A slow query pauses this many times as long as it took, but at most for this many periods.
PAUSE_FACTOR, MAX_PERIODS = 10, 2
# The longest period after an error. A restart of the server fails every query, which must succeed before an alert fires.
RETRY_SECONDS = 60
# A result that is overdue by this much is dropped: its thread waits for a frozen server.
OVERDUE_SECONDS = 45
TICK_SECONDS = 1

# The type and the description of each metric, by name.
Catalog = Dict[str, Tuple[str, str]]
# The columns that the catalog names are values, and the others are their labels.
Row = Dict[str, Any]


class Query(NamedTuple):
    name: str
    period: float
    read: Callable[[], List[Row]]
    labels: Row = {}


class Result(NamedTuple):
    # None after an error
    rows: Optional[List[Row]]
    duration: float
    due: float


class QueryThread(threading.Thread):
    """Runs queries one after the other, so that they need one connection. It starts with the first scrape."""

    def __init__(self, *queries: Query) -> None:
        super().__init__(daemon=True)
        self.queries, self.log = queries, LogOnce('WARNING')
        self.results: Dict[str, Result] = {}
        self.scraped_at = -math.inf
        self.first_scrape = threading.Lock()

    def run(self) -> None:
        while True:
            self.collect()
            time.sleep(TICK_SECONDS)

    def collect(self) -> None:
        for query in self.queries:
            now, last = time.monotonic(), self.results.get(query.name)
            if now - self.scraped_at <= SCRAPED_SECONDS and (last is None or now >= last.due):
                rows, duration = self.read(query), time.monotonic() - now
                period = min(query.period, RETRY_SECONDS) if rows is None else query.period
                pause = min(max(period, PAUSE_FACTOR * duration), MAX_PERIODS * query.period)
                self.results[query.name] = Result(rows, duration, now + duration + pause)

    def read(self, query: Query) -> Optional[List[Row]]:
        try:
            rows = query.read()
        except Exception as error:  # whatever it is, the other queries continue
            self.log('can\'t collect the metrics %s: %s' % (' of '.join([query.name, *query.labels.values()]), error), query.name)
            return None
        self.log(None, query.name)
        return rows

    def scrape(self, prefix: str) -> List[Row]:
        """Returns the last results, and for each query the metrics of `query_catalog`."""
        now = self.scraped_at = time.monotonic()
        if self.first_scrape.acquire(blocking=False):
            self.start()
        found = []
        for query in self.queries:
            last = self.results.get(query.name)
            rows = last.rows if last and now <= last.due + OVERDUE_SECONDS else None
            health = {'collector': query.name, prefix + '_success': rows is not None, prefix + '_duration_seconds': last and last.duration}
            found += [{**query.labels, **row} for row in [*(rows or []), health]]
        return found


def query_catalog(prefix: str) -> Catalog:
    return {
        prefix + '_success': ('gauge', 'Whether the query has a current result.'),
        prefix + '_duration_seconds': ('gauge', 'Duration of the last run of the query.'),
    }


def exposition(catalog: Catalog, rows: Iterable[Row]) -> str:
    """Returns the text format. A value of None has no sample."""
    samples: Dict[str, List[str]] = {name: [] for name in catalog}
    for row in rows:
        labels = label_set([(name, value) for name, value in row.items() if name not in catalog])
        for name, value in row.items():
            if name in catalog and value is not None:
                samples[name].append('%s%s %s\n' % (name, labels, int(value) if isinstance(value, bool) else value))
    return ''.join('# HELP %s %s\n# TYPE %s %s\n%s' % (name, description, name, kind, ''.join(samples[name]))
                   for name, (kind, description) in catalog.items() if samples[name])


def label_set(labels: Sequence[Tuple[str, Optional[str]]]) -> str:
    pairs = ['%s="%s"' % (name, (value or '').replace('\\', '\\\\').replace('"', '\\"').replace('\n', '\\n')) for name, value in labels]
    return '{%s}' % ','.join(pairs) if pairs else ''
