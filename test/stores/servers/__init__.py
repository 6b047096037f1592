"""Each `Server` has the props of its BackupStore, right and wrong credentials, and a client of its own."""
import os

import local_servers
import requests
from containers import CERTIFICATE, RUN, eventually

BUCKET = 'backups'


def get(url, **query):
    return requests.get(url, query, verify=CERTIFICATE)


def await_port(port):
    eventually(lambda: get('https://127.0.0.1:%d' % port).status_code)


def start(stack, name, command, **variables):
    process = local_servers.start(command, RUN / (name + '.log'), cwd=RUN, env={**os.environ, **variables})
    stack.callback(local_servers.kill, process)
