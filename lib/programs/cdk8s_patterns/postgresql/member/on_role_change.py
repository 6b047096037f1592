"""Patroni's callback: a promoted member sets the primary label on its pod, and removes it from all others (role_label.py).

Patroni would do that only in its next loop. The promoted member holds the leader lock, so there is no other primary. The callback may run late
though, so it checks that the member still holds the lock.

It then sets the passwords of the system users (system_passwords.py). Arguments: psql, the socket directory, and those that Patroni appends.
"""
import os
import sys
import urllib.error

from ...common import kube_api
from ...engine.member import role_label
from .. import patroni_api, patroni_state
from . import service_label, system_passwords


def is_primary():
    """Whether this member holds the leader lock. A timeout counts as yes, because Patroni has just reported the promotion."""
    try:
        patroni_api.call('localhost', 'GET', '/primary')
    except urllib.error.HTTPError:
        return False
    except OSError:
        pass
    return True


def main():
    _, psql, socket, _, role, scope = sys.argv
    if not patroni_state.is_primary(role):
        return
    try:
        role_label.take(kube_api.read('namespace'), scope, os.environ['HOSTNAME'], is_primary, service_label.BOTH)
    finally:
        system_passwords.after_promotion(system_passwords.local_sql(psql, socket))


if __name__ == '__main__':
    main()
