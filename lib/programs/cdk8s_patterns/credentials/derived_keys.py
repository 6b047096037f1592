"""Keys of a Secret that contain its password, such as `uri`. Pure functions."""
import re
from typing import Dict, Sequence
from urllib.parse import quote, unquote

# Where a URI can have the password of a user. Each pattern has the groups `user` and `password`.
CREDENTIALS = (
    re.compile(r'[a-zA-Z][\w+.:-]*://(?P<user>[^:/?#@]*):(?P<password>[^/?#]*)@'),
    # libpq and JDBC
    re.compile(r'(?=.*[?&]user=(?P<user>[^&#]*)).*[?&]password=(?P<password>[^&#]*)'),
    # a password that isn't percent-encoded, although it has to be
    re.compile(r'[a-zA-Z][\w+.:-]*://(?P<user>[^:/?#@]*):(?!\d+[/?])(?P<password>.*)@'),
)
URI = re.compile(r'(?P<scheme>[\w+.-]+)://(?P<login>[^/?#]*)@(?P<host>[\w.-]+):(?P<port>\d+)'
                 r'(?P<path>(/[^?#]*)?)(?P<query>.*)')
PLACEHOLDER = '{password}'


def render(templates: Dict[str, str], namespace: str, passwords: Dict[str, str]) -> Dict[str, str]:
    """Fills in templates. Only URIs contain passwords, so passwords are percent-encoded."""
    encoded = {key: quote(password, safe='') for key, password in passwords.items()}
    return {key: template.format(namespace=namespace, **encoded) for key, template in templates.items()}


def stale(entries: Dict[str, str], templates: Dict[str, str], namespace: str) -> Dict[str, str]:
    """Returns the new values of the keys that have another password than the key `password`.

    `templates` are those of a generated Secret, and empty for a user's Secret. A URI that a user wrote keeps everything but its password.
    """
    password, updated = entries['password'], {}
    if 'uri' in entries:
        updated['uri'] = with_password(entries['uri'], entries['username'], password)
    for key, template in templates.items():
        if PLACEHOLDER in template and (key not in entries or is_rendered(entries[key], template, namespace)):
            updated.update(render({key: template}, namespace, {'password': password}))
    return {key: value for key, value in updated.items() if value != entries.get(key)}


def moved(entries: Dict[str, str], declared: Dict[str, str], paths: Sequence[str] = ()) -> Dict[str, str]:
    """Returns the new port, database and `uri` of a generated Secret, after TLS or another database was declared.

    `uri` keeps its query. It keeps its port and its path too, unless they are the keys `port` and `database`.
    `paths` are the only ones that work for the account, if it is limited.
    """
    updated = {key: declared[key] for key in ('port', 'database') if key in entries and key in declared}
    old, new = (URI.fullmatch(one.get('uri', '')) for one in (entries, declared))
    if old and new and (old['host'], old['port']) == (new['host'], entries.get('port')):
        is_tls_variant = old['scheme'].rstrip('s') == new['scheme'].rstrip('s')
        path = new['path'] if 'database' in updated and old['path'] == '/' + entries['database'] else old['path']
        if paths and unquote(path) not in map(unquote, paths):
            path = new['path']
        updated['uri'] = '%s://%s@%s:%s%s%s' % (  # type: ignore[index]
            (new if is_tls_variant else old)['scheme'], old['login'], old['host'], new['port'], path, old['query'])
    return {key: value for key, value in updated.items() if value != entries[key]}


def stale_urls(entries: Dict[str, str], cluster: str) -> Dict[str, str]:
    """The same for keys of any name, such as DATABASE_URL, whose host is a Service of the cluster. Other servers can have a user of the same name."""
    service = re.compile(r'(@|://)%s-(primary|replicas|client|pooler)(?![\w-])' % re.escape(cluster))
    updated = {key: with_password(value, entries['username'], entries['password']) for key, value in entries.items()
               if key != 'password' and service.search(value) and len(value.split()) == 1}
    return {key: value for key, value in updated.items() if value != entries[key]}


def with_password(uri: str, user: str, password: str) -> str:
    """Replaces the password in a URI. A URI of another user, or without a password, is returned unchanged."""
    match = next(filter(None, (pattern.match(uri) for pattern in CREDENTIALS)), None)
    if match is None or unquote(match['user']) != user or unquote(match['password']) == password:
        return uri
    return uri[:match.start('password')] + quote(password, safe='') + uri[match.end('password'):]


def is_rendered(value: str, template: str, namespace: str) -> bool:
    """Whether a value is the template with any password."""
    parts = template.replace('{namespace}', namespace).split(PLACEHOLDER)
    return re.fullmatch('[^&]*'.join(map(re.escape, parts)), value) is not None
