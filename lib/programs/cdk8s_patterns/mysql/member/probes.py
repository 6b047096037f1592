"""The sidecar's HTTP server for the readiness probe and for Prometheus.

It responds from the last status of the local server, because a login for each request would keep the server busy. If the sidecar is frozen or
gone, the probe fails, so a member with a possibly stale role label gets no traffic. A heartbeat file lets the kubelet restart a frozen sidecar
before that happens.
"""
import os
from typing import Callable

from ...daemon import http_server

PORT = 8008
METRICS_PATH = '/metrics'
HEARTBEAT = '/tmp/actor-beat'  # checked by the liveness probe


class ProbeServer(http_server.Server):
    def __init__(self, readiness: Callable[[], tuple[bool, str]], metrics: Callable[[], str], port: int = PORT,
                 heartbeat: str = HEARTBEAT) -> None:
        """`readiness()` returns whether the member is ready, and its state. `metrics()` returns the metrics (metrics.py)."""
        super().__init__(port, self.get)
        self.readiness, self.metrics, self.heartbeat = readiness, metrics, heartbeat

    def service_actions(self) -> None:
        """Touches the heartbeat file. Called at least twice a second."""
        with open(self.heartbeat, 'a'):
            os.utime(self.heartbeat)

    def get(self, path: str) -> tuple[int, str]:
        if path == METRICS_PATH:
            return 200, self.metrics()
        ready, state = self.readiness()
        return 200 if ready else 503, state + '\n'
