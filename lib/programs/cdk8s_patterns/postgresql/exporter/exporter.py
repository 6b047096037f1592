"""A sidecar of the controller that queries each member for Prometheus: exporter.py CONFIGURATION PORT.

It logs in as the superuser, because only reserved connections remain when `max_connections` is exhausted. It uses at most two on each member.
"""
import functools
import json
import os
import sys
from pathlib import Path
from typing import Callable

from ...daemon import http_server, main_loop
from ...metrics.query_metrics import Query, QueryThread, Row, exposition, query_catalog
from .. import psql
from .metric_queries import CATALOG, DATABASES, SEQUENCES, SIZES, STATISTICS

PREFIX = 'pg_scrape_collector'
PASSWORD = 'PATRONI_SUPERUSER_PASSWORD'
# The periods of the queries, and their timeouts, in seconds.
OFTEN, SHORT = 15, 3
RARELY, LONG = 60, 25
SEQUENCE_PERIOD = 600


def read(sql: Callable[[str], str], statements: list[str], timeout: int) -> list[Row]:
    text = ''.join('select row_to_json(found) from (%s) found;' % statement for statement in statements)
    return [json.loads(line) for line in sql("set statement_timeout = '%ds';%s" % (timeout, text)).split('\n') if line]


class Exporter:
    def __init__(self, config: dict) -> None:
        self.config = config
        self.threads = [thread for member, host in zip(config['members'], config['hosts']) for thread in self.threads_of(member, host)]

    def threads_of(self, member: str, host: str) -> list[QueryThread]:
        def queries(statements: dict[str, list[str]], period: int, timeout: int) -> list[Query]:
            return [Query(name, period, functools.partial(read, functools.partial(self.sql, host), texts, timeout), {'pod': member})
                    for name, texts in statements.items()]

        sequences = Query('sequences', SEQUENCE_PERIOD, functools.partial(self.sequences, host), {'pod': member})
        return [QueryThread(*queries(STATISTICS, OFTEN, SHORT)), QueryThread(*queries(SIZES, RARELY, LONG), sequences)]

    def sequences(self, host: str) -> list[Row]:
        """Only the primary reads them, in each database."""
        return [row for found in read(functools.partial(self.sql, host), [DATABASES], SHORT)
                for row in read(functools.partial(self.sql, host, database=found['datname']), SEQUENCES, LONG)]

    def sql(self, host: str, text: str, database: str = 'postgres') -> str:
        # the kubelet updates the file after a rotation
        system = self.config['system']
        os.environ[PASSWORD] = os.fsdecode(Path(system['folder'], system['variables'][PASSWORD]).read_bytes())
        name = database.replace('\\', '\\\\').replace("'", "\\'")
        return psql.run(self.config['psql'], "host=%s user=postgres dbname='%s' connect_timeout=3 application_name=exporter" % (host, name), text)

    def text(self) -> str:
        return exposition({**CATALOG, **query_catalog(PREFIX)}, [row for thread in self.threads for row in thread.scrape(PREFIX)])


if __name__ == '__main__':
    main_loop.exit_on_sigterm()
    exporter = Exporter(json.loads(Path(sys.argv[1]).read_bytes()))
    http_server.Server(int(sys.argv[2]), lambda _: (200, exporter.text())).serve_forever()
