"""Serves a WSGI application on loopback, with the certificate of the tests."""
import contextlib
import logging
import threading

from containers import CERTIFICATE, KEY
from werkzeug.serving import make_server


def close(connection):
    """pgBackRest fails if a connection ends without the alert of TLS."""
    with connection, contextlib.suppress(OSError):
        connection.settimeout(1)
        connection.unwrap()


def serve(stack, application, port=0, tls=True):
    """Returns the port."""
    logging.getLogger('werkzeug').setLevel(logging.ERROR)
    server = make_server('127.0.0.1', port, application, threaded=True, ssl_context=(CERTIFICATE, KEY) if tls else None)
    if tls:
        server.shutdown_request = close
    threading.Thread(target=server.serve_forever, daemon=True).start()
    stack.callback(server.shutdown)
    return server.port
