"""The emulator of Azure Blob Storage."""
import base64
import os

from azure.storage.blob import ContainerClient
from containers import CERTIFICATE, KEY, WORK
from servers import BUCKET, await_port, start


class Server:
    type, role = 'azure', None
    props = {'storageAccount': 'acme', 'container': BUCKET, 'endpoint': 'https://acme.blob.azurite.test:10000'}
    right, wrong = ({'account-key': base64.b64encode(os.urandom(64)).decode()} for _ in range(2))

    def __init__(self, stack):
        programs, key = WORK / 'azurite/node_modules/.bin', self.right['account-key']
        start(stack, 'azurite', [programs / 'node', programs / 'azurite-blob', '--disableTelemetry',
                                 '--inMemoryPersistence', '--cert', CERTIFICATE, '--key', KEY],
              AZURITE_ACCOUNTS='acme:' + key)
        await_port(10000)
        login = {'account_name': 'acme', 'account_key': key}
        self.client = ContainerClient('https://127.0.0.1:10000/acme', BUCKET, login,
                                      api_version='2021-08-06', connection_verify=str(CERTIFICATE))
        stack.enter_context(self.client).create_container()

    def keys(self, prefix):
        return list(self.client.list_blob_names(name_starts_with=prefix))

    def read(self, key):
        return self.client.download_blob(key).readall()
