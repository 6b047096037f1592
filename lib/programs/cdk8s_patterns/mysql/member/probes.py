"""The sidecar's HTTP server for the readiness probe and for Prometheus.

It responds from the last status of the local server, because a login for each request would keep the server busy. If the sidecar is frozen or
gone, the probe fails, so a member with a possibly stale role label gets no traffic. A heartbeat file lets the kubelet restart a frozen sidecar
before that happens.
"""
import http.server
import os
import socket
import threading
from typing import Callable

PORT = 8008
METRICS_PATH = '/metrics'
HEARTBEAT = '/tmp/actor-beat'  # checked by the liveness probe


class ProbeServer(http.server.HTTPServer):
    def __init__(self, readiness: Callable[[], tuple[bool, str]], metrics: Callable[[], str], port: int = PORT,
                 heartbeat: str = HEARTBEAT) -> None:
        """`readiness()` returns whether the member is ready, and its state. `metrics()` returns the metrics (metrics.py)."""
        super().__init__(('', port), Handler, bind_and_activate=False)
        self.readiness, self.metrics, self.heartbeat = readiness, metrics, heartbeat
        self.socket.close()
        self.socket = listening(port)

    def start(self) -> None:
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def service_actions(self) -> None:
        """Touches the heartbeat file. Called at least twice a second."""
        with open(self.heartbeat, 'a'):
            os.utime(self.heartbeat)

    def handle_error(self, request: object, client_address: object) -> None:
        """Ignores clients that disconnect, as the kubelet does after its timeout."""


class Handler(http.server.BaseHTTPRequestHandler):
    server: ProbeServer
    # an idle connection must not block other requests
    timeout = 2

    def do_GET(self) -> None:
        if self.path.partition('?')[0] == METRICS_PATH:
            self.respond(200, self.server.metrics())
        else:
            ready, state = self.server.readiness()
            self.respond(200 if ready else 503, state + '\n')

    def respond(self, status: int, text: str) -> None:
        self.send_response(status)
        self.send_header('Content-Type', 'text/plain; version=0.0.4')
        self.end_headers()
        self.wfile.write(text.encode())

    def log_message(self, format: str, *_: object) -> None:
        """Disables the access log."""


def listening(port: int) -> socket.socket:
    """Returns a socket that listens on IPv4, and on IPv6 if the pod has it."""
    both = socket.has_dualstack_ipv6()
    return socket.create_server(('', port), family=socket.AF_INET6 if both else socket.AF_INET, dualstack_ipv6=both)
