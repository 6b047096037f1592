"""The API server: paths, RBAC by the rendered Roles, patches and preconditions. statefulset.py has the pods and the claims."""
from __future__ import annotations

import base64
import functools
import marshal
import time
import urllib.error
import urllib.parse
from typing import TYPE_CHECKING, Any, NamedTuple

if TYPE_CHECKING:
    from simulation.world import World

NAMESPACE = 'shop'
VERBS = {'GET': 'get', 'POST': 'create', 'PUT': 'update', 'PATCH': 'patch', 'DELETE': 'delete'}


class Request(NamedTuple):
    verb: str
    # with its subresource: 'pods/eviction'
    resource: str
    name: str
    # a list can be restricted by `resourceNames` if it selects a name
    selected: str
    selector: str
    what: str


class Rejection(urllib.error.HTTPError):
    def __init__(self, code: int, message: str) -> None:
        # the base class would open a temporary file
        self.code, self.msg, self.fp = code, message, None  # type: ignore[assignment]


class ApiServer:
    def __init__(self, world: World) -> None:
        self.world = world
        # by resource and name; an object is replaced, never changed
        self.objects: dict[tuple[str, str], dict] = {}
        self.events: list[dict] = []
        self.version = 0

    def get(self, resource: str, name: str) -> dict | None:
        return self.objects.get((resource, name))

    def put(self, resource: str, name: str, content: dict) -> dict:
        """Creates or replaces an object, and sets the metadata that belongs to the server."""
        self.version += 1
        before = self.objects.get((resource, name))
        uid, created = (before['metadata']['uid'], before['metadata']['creationTimestamp']) if before else (self.uid(), timestamp())
        metadata = {**content.get('metadata', {}), 'name': name, 'namespace': NAMESPACE, 'uid': uid, 'creationTimestamp': created,
                    'resourceVersion': str(self.version)}
        stored = {**content, 'metadata': metadata}
        if 'stringData' in stored:
            encoded = {key: base64.b64encode(value.encode()).decode() for key, value in stored.pop('stringData').items()}
            stored['data'] = {**stored.get('data', {}), **encoded}
        self.objects[resource, name] = stored
        return stored

    def patch(self, resource: str, name: str, patch: dict) -> dict:
        """Applies a merge patch. Creates a missing object."""
        return self.put(resource, name, merged(self.objects.get((resource, name), {}), patch))

    def delete(self, resource: str, name: str) -> None:
        self.objects.pop((resource, name), None)

    def secret(self, name: str) -> dict[str, str]:
        """Returns the entries of a Secret; none if it is missing."""
        return {key: decoded(value) for key, value in self.objects.get(('secrets', name), {}).get('data', {}).items()}

    def uid(self) -> str:
        self.version += 1
        return 'uid-%d' % self.version

    def call(self, method: str, path: str, body: Any, content_type: str, timeout: float) -> Any:
        request = parse(method, path)
        return self.world.call('api', request.what, lambda: self.respond(request, body, content_type), timeout)

    def respond(self, request: Request, body: Any, content_type: str) -> Any:
        self.authorize(request)
        if request.verb not in ('get', 'list') and request.resource != 'events':
            self.world.count('request ' + request.what)
        if request.resource.startswith(('pods', 'persistentvolumeclaims')):
            return self.world.cluster.respond(request, body)
        if request.resource == 'events':
            self.events += [body] if request.verb == 'create' else []
            return body or {'items': []}
        return marshal.loads(marshal.dumps(self.change(request, body, content_type)))

    def authorize(self, request: Request) -> None:
        variant, key = self.world.variant, (self.world.actor == 'controller', request)
        if key not in variant.allowed:
            rules = variant.rules['controller' if key[0] else 'member']
            variant.allowed[key] = any(allows(rule, request) for rule in rules)
        if not variant.allowed[key]:
            self.world.count('forbidden ' + request.what)
            raise Rejection(403, '%s %s is forbidden' % (request.what, request.name))

    def change(self, request: Request, body: Any, content_type: str) -> dict:
        resource, _, subresource = request.resource.partition('/')
        name = request.name or (body or {}).get('metadata', {}).get('name', '')
        if request.verb == 'list':
            return {'items': [one for (kind, name), one in self.objects.items() if kind == resource
                              and request.selected in ('', name) and selects(request.selector, one['metadata'].get('labels', {}))]}
        found = self.objects.get((resource, name))
        if request.verb == 'create' or 'apply-patch' in content_type:
            # Secrets and MySQL's marker are applied by a new field manager each time, which conflicts with existing values
            if found and (request.verb == 'create' or resource == 'secrets' or name.endswith('-founded')):
                raise Rejection(409, '%s %s already exists' % (resource, name))
            return self.patch(resource, name, body)
        if found is None:
            raise Rejection(404, '%s %s not found' % (resource, name))
        if request.verb == 'get':
            return found
        check_preconditions(found['metadata'], body)
        if request.verb == 'delete':
            self.world.note('%s deletes %s %s' % (self.world.actor, resource, name))
            return self.objects.pop((resource, name))
        if subresource == 'scale':
            return self.world.cluster.scale(body['spec']['replicas'])
        if request.verb == 'update':
            return self.put(resource, name, body)
        return self.patch(resource, name, {key: value for key, value in body.items() if not (subresource and key == 'spec')})


@functools.lru_cache(maxsize=1024)
def parse(method: str, path: str) -> Request:
    location, _, query = path.partition('?')
    resource, name, subresource = (location.partition('/namespaces/%s/' % NAMESPACE)[2].split('/') + ['', ''])[:3]
    verb = 'list' if method == 'GET' and not name else VERBS[method]
    resource += '/' + subresource if subresource else ''
    options = dict(urllib.parse.parse_qsl(query))
    selected = options.get('fieldSelector', '').partition('metadata.name=')[2]
    what = '%s %s' % (verb, 'reports' if resource == 'configmaps' and name.endswith('-status') else resource)
    return Request(verb, resource, name, selected, options.get('labelSelector', ''), what)


def allows(rule: dict, request: Request) -> bool:
    name = request.name or request.selected
    return request.resource in rule['resources'] and request.verb in rule['verbs'] and name in rule.get('resourceNames', [name])


def selects(selector: str, labels: dict[str, str]) -> bool:
    terms = (term.partition('=') for term in selector.split(',') if term)
    return all(labels.get(key) == value if equals else key in labels for key, equals, value in terms)


def check_preconditions(metadata: dict, body: dict | None) -> None:
    expected = (body or {}).get('preconditions') or (body or {}).get('metadata') or {}
    if any(expected.get(key) not in (None, metadata.get(key)) for key in ('uid', 'resourceVersion')):
        raise Rejection(409, 'the object %s has been modified' % metadata['name'])


def merged(target: Any, patch: Any) -> Any:
    """JSON Merge Patch, without changing the arguments."""
    if not isinstance(patch, dict):
        return patch
    result = dict(target) if isinstance(target, dict) else {}
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        else:
            result[key] = merged(result.get(key), value)
    return result


@functools.lru_cache(maxsize=256)
def decoded(value: str) -> str:
    return base64.b64decode(value).decode()


def timestamp() -> str:
    return time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime(time.time()))
