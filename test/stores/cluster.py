"""Runs the pods of a synthesised cluster with their own commands, variables and volumes, as a kubelet would."""
import base64
import contextlib
import itertools
import json
import re
import shutil
import subprocess

import https
from containers import CERTIFICATE, Container, folder
from fake_api import FakeApi, merged
from local_servers import ROOT

# The only change of the programs: the lease and MySQL's archiver wait seconds instead of minutes.
SHORTER = {
    'backup.lease_keeper.py': {r'OBSERVE_SECONDS ?= ?60, ?10': 'OBSERVE_SECONDS = 5, 2',
                               r'SILENT_SECONDS ?= ?150': 'SILENT_SECONDS = 15'},
    'backup.lost_backups.py': {r'CHECK_SECONDS ?= ?3600': 'CHECK_SECONDS = 20'},
    'mysql.backup.archiver.py': {r'INTERVAL_SECONDS ?= ?30': 'INTERVAL_SECONDS = 3'},
}
TOKEN_FOLDER = '/run/secrets/eks.amazonaws.com/serviceaccount'
REVISION = 'orders-1'


def render(**request):
    command = ['node', '-r', 'ts-node/register/transpile-only', 'test/stores/render.ts', json.dumps(request)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def write(directory, files):
    for name, text in files.items():
        for pattern, new in SHORTER.get(name, {}).items():
            text, count = re.subn(pattern, new, text)
            assert count == 1, '%s has no %s' % (name, pattern)
        file = folder((directory / name).parent) / 'new'
        file.write_text(text)
        file.chmod(0o755)
        file.replace(directory / name)
    return folder(directory)


class Cluster(contextlib.ExitStack):
    """Only one can run at a time, because the pods share their ports."""

    def __init__(self, directory, objects, credentials, identity):
        """`identity`: the variables that lead the pods to the token service of the test."""
        super().__init__()
        self.identity = identity
        self.folder, self.api, self.numbers = folder(directory), FakeApi(), itertools.count(1)
        self.callback(shutil.rmtree, folder(directory / 'pods'), ignore_errors=True)
        self.port, self.volumes = https.serve(self, self.api), {}
        for one in objects:
            address = {'spec': {'clusterIP': '127.0.0.1'}} if one['kind'] == 'Service' else {}
            self.api.put(one['kind'].lower() + 's', merged(address, one))
        self.put_secret('ca', {'ca.crt': CERTIFICATE.read_text()})
        self.put_secret('encryption', {'passphrase': 'a passphrase for tests'})
        self.use(credentials)
        self.run_job(next(one for one in objects if one['kind'] == 'Job'))

    def put_secret(self, name, values):
        data = {key: base64.b64encode(value.encode()).decode() for key, value in values.items()}
        self.api.put('secrets', {'metadata': {'name': name}, 'data': data})

    def secret(self, name):
        found = self.api.objects['secrets', name]
        decoded = {key: base64.b64decode(value).decode() for key, value in found.get('data', {}).items()}
        return {**decoded, **found.get('stringData', {})}

    def use(self, credentials):
        """Replaces the keys of the store or the token of the identity, also in running pods."""
        self.put_secret('keys', credentials)
        for directory, volume in self.volumes.items():
            write(directory, self.files(volume))

    def start_member(self):
        """Returns its containers by name."""
        status = {'observedGeneration': 1, 'replicas': 1, 'readyReplicas': 1, 'updatedReplicas': 1,
                  'currentRevision': REVISION, 'updateRevision': REVISION}
        spec = self.api.put('statefulsets', {**self.api.objects['statefulsets', 'orders'], 'status': status})['spec']
        claim = {'metadata': {'name': 'data-orders-0'}, 'status': {'phase': 'Bound', 'capacity': {'storage': '1Gi'}}}
        self.api.put('persistentvolumeclaims', merged(spec['volumeClaimTemplates'][0], claim))
        labels = {'statefulset.kubernetes.io/pod-name': 'orders-0', 'controller-revision-hash': REVISION}
        return self.start_pod('orders-0', merged(spec['template'], {'metadata': {'labels': labels}}))

    def start_controller(self):
        return self.start_pod('controller', self.api.objects['deployments', 'orders-controller']['spec']['template'])

    def start_pod(self, name, template):
        started = {}
        for spec, container in self.containers(name, template):
            container.start(self, spec['command'], self.folder / (spec['name'] + '.log'))
            started[spec['name']] = container
        return started

    def back_up(self, *arguments):
        return self.run_job(self.api.objects['cronjobs', 'orders-backup']['spec']['jobTemplate'], *arguments)

    def run_in_job(self, code):
        """Runs Python with the modules and the store of a backup Job."""
        job = self.api.objects['cronjobs', 'orders-backup']['spec']['jobTemplate']
        [(_, container)] = self.containers('job-%d' % next(self.numbers), job['spec']['template'])
        return container.run('env', 'PYTHONPATH=/etc/backup-job', 'python3', '-c', code)

    def run_job(self, job, *arguments):
        [(spec, container)] = self.containers('job-%d' % next(self.numbers), job['spec']['template'])
        return container.run(*spec['command'], *arguments)

    def status(self):
        return self.api.objects['configmaps', 'orders-backup-status']

    def logs(self):
        return ''.join(file.read_text(errors='replace') for file in self.folder.glob('*.log'))

    def containers(self, name, template):
        since = self.status()['metadata']['creationTimestamp']
        ready = {'type': 'Ready', 'status': 'True', 'lastTransitionTime': since}
        pod = self.api.put('pods', merged(template, {
            'metadata': {'name': name, 'namespace': 'shop'}, 'spec': {'nodeName': 'node'},
            'status': {'phase': 'Running', 'podIP': '127.0.0.1', 'conditions': [ready]}}))
        spec, home = pod['spec'], self.folder / 'pods' / name
        account = write(home / 'account', {'namespace': 'shop', 'token': 'any', 'ca.crt': CERTIFICATE.read_text()})
        mounts = {'/dev/shm': folder(home / 'shm'), '/run/secrets/kubernetes.io/serviceaccount': account}
        variables = {'KUBERNETES_SERVICE_HOST': '127.0.0.1', 'KUBERNETES_SERVICE_PORT': str(self.port)}
        annotations = self.api.objects['serviceaccounts', spec['serviceAccountName']]['metadata'].get('annotations', {})
        if self.identity:  # like the webhook of EKS
            mounts[TOKEN_FOLDER] = self.mount(home, {'name': 'identity', 'secret': {'name': 'keys'}})
            variables.update(self.identity, AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=TOKEN_FOLDER + '/token')
        if 'eks.amazonaws.com/role-arn' in annotations:
            variables.update(AWS_ROLE_ARN=annotations['eks.amazonaws.com/role-arn'],
                             AWS_WEB_IDENTITY_TOKEN_FILE=TOKEN_FOLDER + '/token')
        for volume in spec['volumes']:
            self.mount(home, volume)
        for one in spec.get('initContainers', []) + spec['containers']:
            own = {mount['mountPath']: folder(home / mount['name']) for mount in one['volumeMounts']}
            yield one, Container(name, {**mounts, **own}, {**variables, **self.variables(pod, one)},
                                 spec['securityContext']['runAsUser'])

    def mount(self, home, volume):
        self.volumes[home / volume['name']] = volume
        return write(home / volume['name'], self.files(volume))

    def files(self, volume):
        files = {}
        for source in volume.get('projected', {}).get('sources', [volume]):
            reference = source.get('configMap') or source.get('secret')
            if reference:
                name = reference.get('name') or reference['secretName']
                data = self.secret(name) if 'secret' in source else self.api.objects['configmaps', name]['data']
                files.update({item['path']: data[item['key']] for item in reference.get('items', [])} or data)
        return files

    def variables(self, pod, container):
        values = {}
        for variable in container.get('env', []):
            source = variable.get('valueFrom', {})
            if 'secretKeyRef' in source:
                value = self.secret(source['secretKeyRef']['name'])[source['secretKeyRef']['key']]
            elif source:
                value = pod
                for field in re.findall(r'[\w/-]+', source['fieldRef']['fieldPath']):
                    value = value[field]
            else:
                value = re.sub(r'\$\((\w+)\)', lambda found: values[found[1]], variable['value'])
            values[variable['name']] = value
        return values
