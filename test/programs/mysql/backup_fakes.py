"""A store in memory, and binary logs."""
import struct
import uuid

from mysql.test_healing import GROUP


class MemoryStore:
    name = 'backups/shop'
    workers = 1

    def __init__(self):
        self.objects = {}
        self.put_json, self.get_json, self.delete = self.objects.__setitem__, self.objects.get, self.objects.pop

    def list(self, prefix='', after=''):
        return sorted(key for key in self.objects if key.startswith(prefix) and key > after)

    def sizes(self, prefix=''):
        return {key: len(self.objects[key]) for key in self.list(prefix)}

    def upload(self, key, content, size=0, folder=None):
        self.objects[key] = b''.join(content)
        return len(self.objects[key])

    def download(self, key):
        return [self.objects[key]]


def event(kind, body):
    return struct.pack('<IBIIIH', 0, kind, 1, 23 + len(body), 0, 0) + body + bytes(4)


def transaction(number, size=10):
    """A replicated transaction, which the primary committed `number` seconds after the epoch."""
    fields = (b'\0' + uuid.UUID(GROUP).bytes + struct.pack('<Q17x', number) + (1 << 55 | 7).to_bytes(7, 'little')
              + (number * 10**6).to_bytes(7, 'little'))
    rows = event(30, bytes(size))
    return event(33, fields + b'\xfd' + (27 + len(fields) + len(rows)).to_bytes(3, 'little')) + rows


def log(previous, *numbers):
    """A file that follows the transactions from 1 to `previous`."""
    before = struct.pack('<Q16s3Q', 1, uuid.UUID(GROUP).bytes, 1, 1, previous + 1) if previous else bytes(8)
    return b'\xfebin' + event(15, bytes(99)) + event(35, before) + b''.join(map(transaction, numbers))
