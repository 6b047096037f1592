"""Builds the statuses of members for the tables of the tests."""
from cdk8s_patterns.valkey.member import start_rule


def position(epoch=5, beat=100, history='a', offset=1000):
    return {'epoch': epoch, 'beat': beat, 'history': history, 'offset': offset}


def member(state='waiting', names=0, epoch=5, **fields):
    """By default it has the data of epoch 5, in which kv-0 is the primary."""
    return {
        'state': state, 'view': {'epoch': epoch, 'primary': 'kv-%d' % names}, 'position': position(), 'members': 3,
        'upstream': 'kv-%d' % names if state == 'replica' else None, 'linked': False, 'promotable': False,
        'replicas': [], 'origin': 'o', 'sentinel': True, 'tls': False, 'accepts': '1', 'uses': '1', 'revision': 'r',
        'rejected': {}, 'needs_restart': False, 'why': None, 'write_fails': False, 'counted': True,
        'declared': 3, 'may_have_keys': False, 'start_fails': False, 'rewrite_fails': False, 'free_bytes': None,
        'used_bytes': 0, 'memory_limit': 0, 'maxmemory': 0, 'full_syncs': 0, 'buffer_overflows': 0, **fields}


def named(*members):
    return {'kv-%d' % number: one and {**one, 'name': 'kv-%d' % number} for number, one in enumerate(members)}


def group(me, *members, persistent=True):
    peers = named(*members)
    return start_rule.Group(peers.pop('kv-%d' % me), peers, persistent, 'shop')
