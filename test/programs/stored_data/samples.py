"""The data that releases have stored. test/stored-data/README.md says how each sample was written."""
import json
from pathlib import Path

from backups.strict_store import StrictStore
from backups.test_strict_store import StoreTest
from cdk8s_patterns.backup.store import encryption

SAMPLES = Path(__file__).parents[2] / 'stored-data' / 'samples'
PASSPHRASE = 'only for the end-to-end tests'


def sample(name):
    return json.loads((SAMPLES / name).read_bytes())


class BucketTest(StoreTest):
    def bucket_of(self, name):
        """Returns a store whose path has the objects of a sample."""
        # other tests derive keys with one iteration
        encryption.master_key.cache_clear()
        folder, server = SAMPLES / name, StrictStore(self)
        for file in filter(Path.is_file, folder.rglob('*')):
            server.objects['orders/' + file.relative_to(folder).as_posix()] = file.read_bytes()
        self.assertTrue(server.objects)
        Path(self.folder, 'passphrase').write_text(PASSPHRASE)
        return self.store(server, passphraseFile=self.folder + '/passphrase')
