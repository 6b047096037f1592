"""Patroni's `post_bootstrap`: records the first primary, which may stop before it has written a sync state."""
import os

from ...common import logger
from ..patroni_state import LAST_PRIMARY
from . import neighbours


def record(me: str) -> None:
    try:
        neighbours.store(me).patch_config_map('config', {LAST_PRIMARY: me})
    except OSError as error:
        # a failure would discard the bootstrap, which may be a restore of hours
        logger.warning('can\'t record the first primary: %s' % error)


if __name__ == '__main__':
    record(os.environ['HOSTNAME'])
