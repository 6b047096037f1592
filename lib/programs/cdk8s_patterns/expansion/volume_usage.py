"""A sidecar that serves the size and the free space of the volumes in a folder as JSON: volume_usage.py FOLDER PORT.

It runs while the server is down. The kubelet has these numbers too, but only for holders of a ClusterRole.
"""
import json
import os
import sys
from typing import Dict

from ..daemon import http_server, main_loop


def usage(folder: str) -> Dict[str, Dict[str, int]]:
    """Returns bytes by the name of the volume. Blocks that are reserved for root aren't available."""
    found = {name: os.statvfs(os.path.join(folder, name)) for name in os.listdir(folder)}
    return {name: {'total': one.f_blocks * one.f_frsize, 'available': one.f_bavail * one.f_frsize}
            for name, one in found.items()}


def server(folder: str, port: int) -> http_server.Server:
    return http_server.Server(port, lambda _: (200, json.dumps(usage(folder))))


if __name__ == '__main__':
    main_loop.exit_on_sigterm()
    server(sys.argv[1], int(sys.argv[2])).serve_forever()
