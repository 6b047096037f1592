"""Patroni's `post_bootstrap`: records the first primary, which may stop before it has written a sync state."""
import os

import neighbours
from patroni_state import LAST_PRIMARY


def record(me: str) -> None:
    try:
        neighbours.store(me).patch_config_map('config', {LAST_PRIMARY: me})
    except OSError as error:
        # a failure would discard the bootstrap, which may be a restore of hours
        print('can\'t record the first primary: %s' % error, flush=True)


if __name__ == '__main__':
    record(os.environ['HOSTNAME'])
