"""Compares the client's rates by each cloud identity with those by keys, against mocks on loopback.

    PYTHONPATH=test/programs python3 bench/backups/identities.py
"""
import contextlib
import os
import statistics
import tempfile
import time
import types
from pathlib import Path
from unittest import mock

from backups.cloud_store import POD_TOKEN, CloudStore
from cdk8s_patterns.backup.store import cloud_session
from cdk8s_patterns.backup.store.object_store import Store

KINDS = {'keys': 's3', 'irsa': 's3', 'pod-identity': 's3', 'google': 'gcs'}
CONTENT, ROUNDS = [os.urandom(1 << 20)] * 32, 12


def transfer(identity: str) -> float:
    """Returns the seconds of an upload and a download, including the request for credentials."""
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        server = CloudStore(types.SimpleNamespace(addCleanup=stack.callback), KINDS[identity])
        server.sessions[None] = 1  # admits keys
        stack.callback(server.objects.clear)
        for name in ('access-key-id', 'secret-access-key', 'token'):
            Path(folder, name).write_text(POD_TOKEN)
        stack.enter_context(mock.patch.dict(os.environ, server.variables(identity, folder + '/token'), clear=True))
        cloud_session.session_for.cache_clear()
        keys = {'credentialsFolder': folder} if identity == 'keys' else {}
        store = Store({'type': KINDS[identity], 'endpoint': server.endpoint, 'region': 'auto', 'bucket': 'backups',
                       'path': 'orders', 'pathStyle': True, **keys}, workers=2)
        began = time.monotonic()
        size = store.upload('a', CONTENT)
        assert size == sum(map(len, store.download('a')))
        return time.monotonic() - began


# each identity is the first equally often
orders = [(list(KINDS) * ROUNDS)[start:start + len(KINDS)] for start in range(ROUNDS)]
rounds = [{identity: transfer(identity) for identity in order} for order in orders]
for identity in list(KINDS)[1:]:
    print('%s: %.2f of the rate with keys' % (identity, statistics.median(r['keys'] / r[identity] for r in rounds)))
