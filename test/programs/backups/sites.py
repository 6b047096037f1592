"""Clusters that share a backup path, each with its own API server. The lease and its keeper are the real ones."""
import contextlib
import copy
import io
import itertools
import time
import types
import urllib.error
from unittest import mock

from cdk8s_patterns.backup import lease_keeper, path_lease
from cdk8s_patterns.common import kube_api

LOCATION = {'endpoint': 'https://store', 'bucket': 'backups', 'path': 'shop/orders'}
CONFIG = {'name': 'shop', 'hosts': ['shop-0.shop.svc'], 'backup': {'location': LOCATION, 'autoRecover': True}}


class MemoryLease:
    def __init__(self):
        self.content, self.uploads, self.writes = None, 0, 0
        self.request, self.backups = None, 1

    def read(self, name=path_lease.FILE):
        return self.content if name == path_lease.FILE else self.request

    def write(self, content, name=path_lease.FILE):
        setattr(self, 'content' if name == path_lease.FILE else 'request', content)
        self.writes += 1

    def has_backup(self):
        return self.backups > 0

    def newest(self):
        return str(self.uploads)

    def has_stanza(self):
        return True


class Site:
    def __init__(self, sites, namespace, copy_of):
        self.sites, self.namespace, self.replicas, self.api_error, self.is_cut_off = sites, namespace, 1, None, False
        self.status = copy.deepcopy(copy_of.status) if copy_of else {'metadata': {'annotations': {}}, 'data': {}}
        self.status['metadata'].update(uid='uid-%d' % next(sites.ids), creationTimestamp='1970-01-01T01:00:00Z')
        self.restart()

    def restart(self, members=1):
        self.keepers = [lease_keeper.LeaseKeeper(lambda: self.sites.config, self.file) for _ in range(members)]

    def file(self, _=None):
        if self.is_cut_off:
            raise OSError('no route')
        return self.sites.file

    def lease(self):
        self.sites.current = self
        return path_lease.Lease(self.sites.config, self.file())

    def call(self, _method, path, body=None, *_, **__):
        if self.api_error:
            raise urllib.error.HTTPError(path, self.api_error, 'refused', {}, io.BytesIO())
        if '/statefulsets/' in path:
            return {'spec': {'replicas': self.replicas}}
        self.status['metadata']['annotations'].update(body.get('metadata', {}).get('annotations', {}))
        data = {**self.status['data'], **body.get('data', {})}
        self.status['data'] = {key: value for key, value in data.items() if value}
        return self.status


class Sites:
    """The programs under test run in the site `current`."""

    def __init__(self, file, config=CONFIG):
        self.file, self.config, self.ids, self.now, self.running = file, config, itertools.count(), 0, []
        self.current = None

    def add(self, namespace='shop', copy_of=None):
        self.current = Site(self, namespace, copy_of)
        self.running.append(self.current)
        return self.current

    def replace_all(self, copy_of=None):
        """Returns the only site after a disaster, when it has observed the path."""
        self.running.clear()
        self.add(copy_of=copy_of)
        self.elapse(360, 180)
        return self.current

    def elapse(self, seconds, interval=30):
        before = self.current
        for _ in range(seconds // interval):
            self.now += interval
            for site in self.running:
                self.current = site
                for keeper in site.keepers:
                    keeper.step()
        self.current = before

    def call(self, *arguments, **options):
        return self.current.call(*arguments, **options)

    @contextlib.contextmanager
    def patched(self):
        clock = types.SimpleNamespace(monotonic=lambda: self.now, time=lambda: self.now, sleep=str,
                                      strptime=time.strptime)
        with mock.patch.multiple(kube_api, call=self.call, read=lambda _: self.current.namespace), \
                mock.patch.object(path_lease, 'time', clock), mock.patch.object(lease_keeper, 'time', clock), \
                contextlib.redirect_stdout(io.StringIO()):
            yield self


def only_cluster():
    """For tests in which no other cluster runs."""
    return mock.patch.multiple(path_lease.Lease, __init__=lambda *_: None, require=lambda *_: None,
                               before_bootstrap=lambda _, start: start)
