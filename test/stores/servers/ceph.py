"""Ceph's S3 gateway."""
import secrets
import uuid

from containers import KEY, RUN, Container, folder
from servers import BUCKET, await_port
from servers.s3 import S3

CEPH_CONFIG = """
[global]
fsid = %s
mon host = v2:127.0.0.1:3300
public addr = 127.0.0.1
auth cluster required = none
auth service required = none
auth client required = none
ms mon client mode = crc
run dir = /tmp
mon data = /tmp/mon
mon data avail crit = 0
osd data = /tmp/osd
osd objectstore = memstore
osd crush chooseleaf type = 0
osd pool default size = 1
osd pool default pg num = 1
osd pool default pg autoscale mode = off
osd op queue = wpq
rgw data = /tmp
rgw thread pool size = 16
rgw frontends = beast ssl_endpoint=127.0.0.1:7443 ssl_certificate=/mnt/ca.crt ssl_private_key=/mnt/tls.key
# so that most lists have several pages
rgw max listing results = 3
"""


class Server(S3):
    """One monitor, one OSD in memory, and the gateway."""
    props = {'bucket': BUCKET, 'region': 'us-east-1', 'endpoint': 'https://ceph.test:7443'}
    right, wrong = ({'access-key-id': 'orders', 'secret-access-key': secrets.token_hex()} for _ in range(2))

    def __init__(self, stack):
        home, cluster, osd = folder(RUN / 'ceph'), str(uuid.uuid4()), str(uuid.uuid4())
        (home / 'ceph.conf').write_text(CEPH_CONFIG % cluster)
        folder(home / 'osd')
        ceph = Container('localhost', {'/tmp': home, '/var/log/ceph': home, '/mnt': KEY.parent},
                         {'CEPH_CONF': '/tmp/ceph.conf'})
        ceph.run('monmaptool', '--create', '--fsid', cluster, '--addv', 'a', '[v2:127.0.0.1:3300]', '/tmp/monmap')
        ceph.run('ceph-mon', '-i', 'a', '--mkfs', '--monmap', '/tmp/monmap')
        ceph.start(stack, ['ceph-mon', '-i', 'a', '-f'], RUN / 'ceph.log')
        ceph.run('ceph', 'osd', 'new', osd)
        ceph.run('ceph-osd', '-i', '0', '--mkfs', '--osd-uuid', osd)
        ceph.start(stack, ['ceph-osd', '-i', '0', '-f'], RUN / 'ceph.log')
        key, secret = self.right.values()
        ceph.run('radosgw-admin', 'user', 'create', '--uid=orders', '--display-name=orders', '--access-key=' + key,
                 '--secret=' + secret)
        ceph.start(stack, ['radosgw', '-f'], RUN / 'ceph.log')
        await_port(7443)
        self.create_bucket(7443, key, secret)
