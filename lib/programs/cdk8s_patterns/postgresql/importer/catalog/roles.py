"""Compares the roles as which something runs: views, rules and some functions have the rights of their owners."""
import json
import re
from typing import Iterator, NamedTuple, Sequence

from .objects import Sql

# These owners, and the roles that the declared :'logins' can become. A cascade fires triggers as the table's owner.
ACTING = """
    select coalesce(json_agg(rolname), '[]') from pg_roles r where rolname !~ '^pg_' and (
      oid in (select relowner from pg_class c join pg_namespace n on n.oid = relnamespace
          where nspname !~ '^(pg_|information_schema$|cdk8s_import$)' and (relhasrules
            or c.oid in (select tgrelid from pg_trigger where not tgisinternal and tgname <> 'cdk8s_import'))
        union select proowner from pg_proc where prosecdef)
      or exists (select from pg_roles m
        where :'logins'::jsonb ? m.rolname and not m.rolsuper and pg_has_role(m.oid, r.oid, 'member')))"""
# All attributes, except those of logging in. The groups include the effect of INHERIT.
RIGHTS = """
    select coalesce(json_object_agg(rolname, array(
        select array['the attribute', upper(substr(key, 4))]
          from jsonb_each_text(to_jsonb(me) - 'rolname' - 'rolcanlogin' - 'rolinherit' - 'rolreplication')
          where value = 'true' and not me.rolsuper
        union all select array['the attribute', 'SUPERUSER'] where me.rolsuper
        union all select array['the privileges of', g.rolname::text] from pg_roles g
          where g.oid <> me.oid and not me.rolsuper and pg_has_role(me.oid, g.oid, 'usage')
        union all select array['a user mapping for', srvname::text] from pg_user_mappings where umuser = me.oid
        %s)), '{}')
      from pg_roles me where %s::jsonb ? rolname"""
OF_PARAMETERS = """
    union all select array['the privilege', privilege || ' ON PARAMETER ' || parname]
      from pg_parameter_acl, unnest(array['SET', 'ALTER SYSTEM']) privilege
      where not me.rolsuper and has_parameter_privilege(me.oid, parname, privilege)"""
# How the default privileges differ from the built-in ones, as the parts of ALTER DEFAULT PRIVILEGES.
DEFAULT_PRIVILEGES = """
    select pg_get_userbyid(defaclrole) as creator, 'in schema ' || nullif(defaclnamespace, 0)::regnamespace as scope,
        action, privilege_type || ' on ' || ('{"r": "tables", "S": "sequences", "f": "functions", "T": "types",
          "n": "schemas", "L": "large objects"}'::json ->> defaclobjtype::text) as privilege,
        case grantee when 0 then 'public' else pg_get_userbyid(grantee) end as grantee, is_grantable
      from pg_default_acl, nullif(defaclacl, '{}') own,
        acldefault(translate(defaclobjtype::text, 'S', 's')::"char", case defaclnamespace when 0 then defaclrole end) d,
        lateral ((select 'grant' as action, * from aclexplode(own) except select 'grant', * from aclexplode(d))
          union all (select 'revoke', * from aclexplode(d)
            except select 'revoke', grantor, grantee, privilege_type, false from aclexplode(own))) changes"""
GROUP = 'the privileges of'
SUPERUSER = ('the attribute', 'SUPERUSER')
# With these, a role sees more rows.
UNRESTRICTED = {SUPERUSER, ('the attribute', 'BYPASSRLS')}
# The owner may lose these, as it may lose SUPERUSER. What a predefined role allows on objects is compared for each.
ADMINISTRATIVE = re.compile(r'the attribute CREATE(DB|ROLE)\b|the (role|privileges of) pg_')

Rights = set[tuple[str, str]]


class Difference(NamedTuple):
    role: str
    lacking: list[str]
    added: list[str]


def rights_of(sql: Sql, names: set[str]) -> dict[str, Rights]:
    of_parameters = OF_PARAMETERS if sql("select to_regclass('pg_parameter_acl')") else ''
    found = json.loads(sql(RIGHTS % (of_parameters, "'%s'" % json.dumps(sorted(names)).replace("'", "''"))))
    return {name: {(kind, what) for kind, what in found.get(name, [])} for name in names}


def differences(source: Sql, copy: Sql, successors: dict[str, str], logins: Sequence[str],
                copied: set[str]) -> Iterator[Difference]:
    """`logins`: the declared users as the source names them, the owner first. import_access.py compares most of theirs.

    `copied`: the roles of the source whose memberships are copied.
    """
    acting = set(json.loads(source(ACTING, logins=json.dumps(logins)))) & copied | set(logins)
    only_for_owner = acting - set(json.loads(source(ACTING, logins=json.dumps(logins[1:]))))
    theirs, ours = rights_of(source, acting), rights_of(copy, acting | set(successors.values()))
    owner = successors.get(logins[0], logins[0])
    for old in sorted(acting):
        new = successors.get(old, old)
        needed = {(kind, successors.get(what, what) if kind == GROUP else what) for kind, what in theirs[old]}
        lacking = {right for right in needed - ours[new] if old not in logins or right[0] == 'the privilege'}
        if old in only_for_owner:
            lacking = {right for right in lacking if not ADMINISTRATIVE.match(' '.join(right))}
        if SUPERUSER in ours[new]:
            lacking = {right for right in lacking if right[0] == 'a user mapping for'}
        # the owner has the groups of all its predecessors
        intended = {(GROUP, owner), *ours[owner]} if new == owner or (GROUP, owner) in ours[new] else set()
        added = {(kind, what) for kind, what in ours[new] - needed - theirs[old] - intended
                 if kind == GROUP and what in copied or (kind, what) in UNRESTRICTED and old not in logins}
        if lacking or added:
            yield Difference(new, sorted(map(' '.join, lacking)), sorted(map(' '.join, added)))


def lost_default_privileges(source: Sql, copy: Sql, successors: dict[str, str]) -> Iterator[str]:
    query = "select coalesce(json_agg(p), '[]') from (%s) p" % DEFAULT_PRIVILEGES
    kept = {tuple(row.values()) for row in json.loads(copy(query))}
    for row in json.loads(source(query)):
        creator = successors.get(row['creator'], row['creator'])
        moved = {**row, 'creator': creator, 'grantee': creator if row['grantee'] == row['creator'] else row['grantee']}
        if tuple(moved.values()) not in kept and (moved['action'], moved['grantee']) != ('grant', creator):
            yield 'the default privileges of {creator} don\'t {action} {privilege} for {grantee}'.format(**moved)
