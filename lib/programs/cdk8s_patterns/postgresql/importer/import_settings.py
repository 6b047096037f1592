"""Copies the settings that the sessions of the source get: from its server, from the database, and from their user."""
import json
import re
from typing import Sequence

from .import_access import Access
from .import_session import PSQL, Session

# The settings of the server that can change the answer to a query. Custom settings are only in the files, which few users may read.
OF_SERVER = r"""
    select json_object_agg(name, current_setting(name)) from pg_settings
      where context = 'user' and category ~ '^(Client Connection Defaults|Version and Platform)'
        and source in ('default', 'environment variable', 'configuration file', 'command line', 'global')
        and name !~ '^(client_|transaction_|vacuum_)|_timeout$|tablespace|_libraries$|_compression$';
    select has_function_privilege('pg_show_all_file_settings()', 'execute') as reads_files \gset
    \if :reads_files
      select coalesce(json_object_agg(name, setting), '{}') from pg_show_all_file_settings() f
        where applied and name ~ '\.' and not exists (select from pg_settings s where s.name = f.name);
    \endif
"""
# What a session could set itself, the timeouts first.
OF_SESSIONS = """
    select json_agg(json_build_array(name, current_setting(name), source in ('configuration file', 'command line', 'global'))
      order by name !~ '_timeout$', name) from pg_settings where context = 'user'"""
NOT_COPIED = re.compile(r'default_tablespace|temp_tablespaces|cdk8s_patterns\.\w+')
# The values of these settings are lists of names, which the catalog has with quotes. A declared search path has a marker (roles.py).
APPLY = r"""
    select case when name in ('search_path', 'session_preload_libraries', 'local_preload_libraries')
        then format('select set_config(%L, %L, true); alter %s set %I from current', name, value, target, name)
        else format('alter %s set %I = %L', target, name, value) end
      from json_to_recordset(:'settings') s (login text, name text, value text),
        concat('role ' || quote_ident(login) || ' in ', 'database ', quote_ident(current_database())) target
      where not exists (select from pg_roles where rolname = login and format('cdk8s_patterns.%s=declared', name) = any (rolconfig)) \gexec
"""


def copy_settings(access: Access, target: Session, declared: Sequence[str]) -> None:
    """`declared`: the parameters of this cluster, which override those of the source's server."""
    theirs, ours = of_server(access.source), of_server(target)
    different = {name: value for name, value in theirs.items()
                 if (name in ours or '.' in name) and ours.get(name) != value and name.lower() not in declared}
    of_database = {**different, **parsed(access.original['settings'])}
    # the cut-over sets it in the source
    of_database.pop('default_transaction_read_only', None)
    search_path = {**theirs, **of_database}.get('search_path', '')
    scopes = [(None, of_database), *((new, of_user(access, old, new, search_path)) for old, new in access.counterparts())]
    settings = [{'login': login, 'name': name, 'value': value}
                for login, values in scopes for name, value in values.items() if not NOT_COPIED.fullmatch(name)]
    try:
        access.copy.sql(APPLY, settings=json.dumps(settings))
    except OSError as error:
        raise OSError('a setting of the source can\'t be kept (%s): reset it there, or override it with parameters' % error) from None


def left_behind(source: Session, target: Session, declared: Sequence[str]) -> list[str]:
    """Returns the settings of the source's server that are neither copied nor declared, and have another value here."""
    theirs, ours = (json.loads(one.without(*one.settings).run(*PSQL, '--command', OF_SESSIONS)) for one in (source, target))
    copied, values = of_server(source), {name: value for name, value, _ in ours}
    return ['%s = %s' % (name, value) for name, value, is_set in theirs
            if is_set and name not in copied and name.lower() not in declared and values.get(name, value) != value]


def of_server(session: Session) -> dict[str, str]:
    lines = session.without(*session.settings).sql(OF_SERVER).splitlines()
    return {name: value for line in lines for name, value in json.loads(line).items()}


def of_user(access: Access, old: str, new: str, search_path: str) -> dict[str, str]:
    if old != new and access.roles.get(new, {}).get('login'):
        return {}
    settings = parsed(access.roles[old]['settings'])
    if access.managed_groups(old):
        settings.pop('role', None)
    if settings.get('role') == access.former:
        settings['role'] = access.owner
    if old != new and access.roles[old]['has_schema']:
        settings['search_path'] = settings.get('search_path', search_path).replace('"$user"', '"%s"' % old.replace('"', '""'))
    return settings


def parsed(settings: Sequence[str]) -> dict[str, str]:
    return {name: value for name, _, value in (one.partition('=') for one in settings)}
