"""The program of the Job that tests a restore of volumes."""
import time

from ..job import backup_job
from . import history, settings
from .repository import Repository

SCRATCH = '/scratch'


def restore(config: dict, claim: str) -> str:
    repository = Repository(config['backup']['location'], claim)
    snapshot = history.as_of(repository)
    if time.time() - snapshot.at > config['maximumAgeSeconds']['backup']:
        raise OSError('%s of %s is older than its schedule allows: check the CronJob of the backups'
                      % (history.describe(snapshot), claim))
    repository.run('restore', snapshot.id, '--verify', '--quiet', *history.RESTORE,
                   '--target', '%s/%s' % (SCRATCH, claim))
    return 'restored and verified %d files of %s from %s' % (snapshot.files - 1, claim, history.describe(snapshot))


def main() -> None:
    config, index = settings.read(), settings.own_group()
    backup_job.run(config['name'], settings.task_of(config, 'drill', index),
                   lambda: ', '.join(restore(config, claim) for claim in config['groups'][index]))


if __name__ == '__main__':
    main()
