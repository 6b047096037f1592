"""Serves the status of backups (backup_status.py) as Prometheus metrics."""
import http.server
import socket
import threading
import time
from typing import Callable, Dict, Optional

import backup_status

KILLED_AFTER_SECONDS = 4 * backup_status.HEARTBEAT_SECONDS


def is_alive(heartbeat: Optional[dict]) -> bool:
    return heartbeat is not None and time.time() - heartbeat['at'] <= KILLED_AFTER_SECONDS


def gauges(task: str, success: Optional[dict], failed: bool) -> str:
    return exposition({task + '_last_success_timestamp_seconds': int((success or {}).get('at', 0)), task + '_failed': int(failed)})


def exposition(values: Dict[str, float]) -> str:
    return ''.join('# TYPE cdk8s_patterns_%s gauge\ncdk8s_patterns_%s %s\n' % (name, name, value) for name, value in values.items())


class Server(http.server.ThreadingHTTPServer):
    address_family = socket.AF_INET6 if socket.has_dualstack_ipv6() else socket.AF_INET


def serve(port: int, metrics: Callable[[], str]) -> Server:
    class Handler(http.server.BaseHTTPRequestHandler):
        timeout = 10

        def do_GET(self) -> None:
            body = metrics().encode()
            self.send_response_only(200)
            self.send_header('Content-Type', 'text/plain; version=0.0.4')
            self.end_headers()
            self.wfile.write(body)

    server = Server(('', port), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server
