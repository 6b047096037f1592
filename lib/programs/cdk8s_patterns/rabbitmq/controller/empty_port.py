"""Finds the members that wait without data, by their spare epmd (start.sh)."""
import socket
from typing import Dict, List

from ...engine.controller.state import Pod
from ...engine.observation import poll
from ...engine.scale_down import ordinal

PORT = 4370
TIMEOUT_SECONDS = 2
# Its response begins with the port. A service mesh accepts any connection. @see https://www.erlang.org/doc/apps/erts/erl_dist_protocol.html
NAMES_REQUEST = b'\x00\x01n'


def exchange(host: str, request: bytes = NAMES_REQUEST) -> bytes:
    """Returns the start of the response, or nothing."""
    try:
        with socket.create_connection((host, PORT), TIMEOUT_SECONDS) as connection:
            connection.sendall(request)
            return connection.recv(4)
    except OSError:
        return b''


def responds(host: str) -> bool:
    return exchange(host) == PORT.to_bytes(4, 'big')


def empty_members(pods: Dict[str, Pod], hosts: Dict[str, str]) -> List[str]:
    """Checks only while a pod can't be scheduled (placement.py). The first member keeps the port open while it bootstraps."""
    if not any(pod['pending'] for pod in pods.values()):
        return []
    waiting = {name: hosts[name] for name, pod in pods.items() if ordinal(name) and pod['node'] and not pod['ready']}
    return [name for name, is_empty in poll(lambda _, host: responds(host), waiting).items() if is_empty]
