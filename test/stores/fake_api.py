"""As much of an API server as one member needs: the objects of one namespace in memory, without permissions."""
import json
import threading
import time
import uuid

from werkzeug import Request, Response


def merged(old, patch):
    if not isinstance(patch, dict):
        return patch
    old = old if isinstance(old, dict) else {}
    new = {**old, **{key: merged(old.get(key), value) for key, value in patch.items()}}
    return {key: value for key, value in new.items() if value is not None}


def matches(found, selector):
    labels = found['metadata'].get('labels', {})
    terms = [term.partition('=') for term in selector.split(',') if term]
    return all(key in labels and value in ('', labels[key]) for key, _, value in terms)


class FakeApi:
    def __init__(self):
        self.objects, self.changes, self.changed = {}, [], threading.Condition()

    def put(self, resource, value):
        with self.changed:
            uid, now = str(uuid.uuid4()), time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())
            metadata = {'name': uid, 'uid': uid, 'creationTimestamp': now, 'generation': 1, **value['metadata'],
                        'resourceVersion': str(len(self.changes) + 1)}
            value = self.objects[resource, metadata['name']] = {**value, 'metadata': metadata}
            self.changes.append((resource, value))
            self.changed.notify_all()
            return value

    @Request.application
    def __call__(self, request):
        resource, _, name = request.path.partition('/namespaces/shop/')[2].partition('/')
        selector = request.args.get('labelSelector', '')
        if 'watch' in request.args:
            name = request.args.get('fieldSelector', '').removeprefix('metadata.name=')
            version = (int(self.objects[resource, name]['metadata']['resourceVersion']) - 1 if name
                       else int(request.args['resourceVersion']))
            return Response(self.watch(resource, name, selector, version))
        body = json.loads(request.get_data() or '{}')
        with self.changed:
            status, value = self.answer(request, resource, name, selector, body)
        return Response(json.dumps(value), status, mimetype='application/json')

    def answer(self, request, resource, name, selector, body):
        metadata = body.get('metadata', {})
        found = self.objects.get((resource, name or metadata.get('name')))
        if request.method == 'POST' or (not found and 'apply-patch' in request.mimetype):
            return (409, {'message': 'already exists'}) if found else (201, self.put(resource, body))
        if resource and not name:
            items = [one for (kind, _), one in self.objects.items() if kind == resource and matches(one, selector)]
            return 200, {'metadata': {'resourceVersion': str(len(self.changes))}, 'items': items}
        if not found:
            return 404, {'message': request.path + ' not found'}
        if metadata.get('resourceVersion') not in (None, found['metadata']['resourceVersion']):
            return 409, {'message': 'the object has been modified'}
        if request.method not in ('GET', 'PATCH', 'PUT'):
            return 405, {'message': 'the fake API server has no ' + request.method}
        return 200, self.put(resource, merged(found, body)) if body else found

    def watch(self, resource, name, selector, version):
        """Ends after ten seconds, and the client then watches again."""
        yield b''
        until = time.monotonic() + 10
        while time.monotonic() < until:
            with self.changed:
                if version == len(self.changes) and not self.changed.wait(until - time.monotonic()):
                    return
            kind, value = self.changes[version]
            version += 1
            if kind == resource and name in ('', value['metadata']['name']) and matches(value, selector):
                yield json.dumps({'type': 'MODIFIED', 'object': value}) + '\n'
