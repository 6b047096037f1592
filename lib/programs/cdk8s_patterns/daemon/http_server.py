"""Serves probes and metrics. http.server would take several megabytes more, and a DNS query at its start."""
import contextlib
import http.client
import socket
import socketserver
import ssl
import threading
from typing import Callable, Tuple

from ..common import logger

MAX_LINE = 8192
HEAD = 'HTTP/1.0 %d %s\r\nContent-Type: text/plain; version=0.0.4; charset=utf-8\r\nContent-Length: %d\r\n\r\n'


class Server(socketserver.ThreadingTCPServer):
    address_family = socket.AF_INET6 if socket.has_dualstack_ipv6() else socket.AF_INET
    allow_reuse_address = daemon_threads = True
    request_queue_size = 64

    def __init__(self, port: int, respond: Callable[[str], Tuple[int, str]]) -> None:
        """`respond(path)` returns the status and the body."""
        super().__init__(('', port), Handler)
        self.respond = respond

    def server_bind(self) -> None:
        if self.address_family == socket.AF_INET6:
            self.socket.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        super().server_bind()

    def encrypt(self, folder: str) -> None:
        """Serves HTTPS with the certificate in a folder. Each handshake takes place in the thread of its request."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(folder + '/tls.crt', folder + '/tls.key')
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)

    def start(self, poll_seconds: float = 0.5) -> 'Server':
        threading.Thread(target=self.serve_forever, args=(poll_seconds,), daemon=True).start()
        return self


class Handler(socketserver.StreamRequestHandler):
    server: Server
    timeout = 5

    def handle(self) -> None:
        # a client has given up, or doesn't use HTTP
        with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
            method, target, _ = self.rfile.readline(MAX_LINE).decode().split()
            http.client.parse_headers(self.rfile)
            status, text = self.get(target.partition('?')[0]) if method == 'GET' else (501, '')
            body = text.encode()
            self.wfile.write((HEAD % (status, http.client.responses[status], len(body))).encode() + body)

    def get(self, path: str) -> Tuple[int, str]:
        try:
            return self.server.respond(path)
        except Exception as error:
            logger.warning('can\'t respond to %r: %r' % (path, error))
            return 500, ''
