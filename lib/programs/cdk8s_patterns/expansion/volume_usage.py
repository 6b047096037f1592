"""A sidecar that serves the size and the free space of the volumes in a folder as JSON: volume_usage.py FOLDER PORT.

It runs while the server is down. The kubelet has these numbers too, but only for holders of a ClusterRole.
"""
import http.server
import json
import os
import signal
import socket
import socketserver
import sys
from typing import Dict


def usage(folder: str) -> Dict[str, Dict[str, int]]:
    """Returns bytes by the name of the volume. Blocks that are reserved for root aren't available."""
    found = {name: os.statvfs(os.path.join(folder, name)) for name in os.listdir(folder)}
    return {name: {'total': one.f_blocks * one.f_frsize, 'available': one.f_bavail * one.f_frsize}
            for name, one in found.items()}


class Server(socketserver.ThreadingTCPServer):
    """Unlike an HTTPServer, it starts without a DNS query."""

    address_family = socket.AF_INET6 if socket.has_dualstack_ipv6() else socket.AF_INET
    allow_reuse_address = daemon_threads = True


def server(folder: str, port: int) -> Server:
    class Handler(http.server.BaseHTTPRequestHandler):
        timeout = 10

        def do_GET(self) -> None:
            body = json.dumps(usage(folder)).encode()
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(body)

    return Server(('', port), Handler)


if __name__ == '__main__':
    # process 1 has no default handler
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    server(sys.argv[1], int(sys.argv[2])).serve_forever()
