"""Gives the declared users what they have in the source, and compares what each may do on both sides.

Privileges that reach beyond the database, such as CREATEROLE or a predefined role, are never copied: they are differences, which block the import.
Only the owner may lose those for the administration of the server, with a note.
"""
import functools
import json
from typing import Iterator, Sequence

from ...common.lists import abridged
from .catalog import objects, roles
from .import_session import Session

# The comment of the group roles of a controller (roles.py). Their members follow the declaration.
MANAGED = 'privileges managed by cdk8s-patterns'
# Everything that the role :'login' may do, as sentences. Objects of extensions depend on their version, so only changed privileges count.
ABILITIES = """
    with me as (select * from pg_roles where rolname = :'login'),
    objects (catalog, id, owner, acl, privileges) as (
      select tableoid, oid, relowner, relacl,
          case relkind when 'S' then 'USAGE SELECT UPDATE' else 'SELECT INSERT UPDATE DELETE TRUNCATE REFERENCES TRIGGER' end
        from pg_class where relkind in ('r', 'p', 'v', 'm', 'f', 'S')
      union all select tableoid, oid, nspowner, nspacl, 'USAGE CREATE' from pg_namespace
      union all select tableoid, oid, proowner, proacl, 'EXECUTE' from pg_proc
      union all select tableoid, oid, typowner, typacl, 'USAGE' from pg_type where typtype in ('d', 'e', 'r')
      union all select tableoid, oid, srvowner, srvacl, 'USAGE' from pg_foreign_server),
    named as (
      select o.*, type, identity, of_extension from (select * from objects where id >= 16384 or id = 2200 offset 0) o,
          pg_identify_object(catalog, id, 0), me,
          lateral (select exists (select from pg_depend where (classid, objid, objsubid) = (catalog, id, 0)
            and (deptype = 'e' or deptype = 'i' and catalog = 'pg_proc'::regclass)) as of_extension) e
        where coalesce(schema, identity) !~ '^(pg_|information_schema$|cdk8s_import$|cron$)'
          and (not of_extension or exists (select from aclexplode(acl) where grantee not in (0, owner) and grantee >= 16384) and not rolsuper))
    select coalesce(json_agg(ability), '[]') from (
      select format('%s on %s', privilege, identity) from me, named, unnest(string_to_array(privileges, ' ')) privilege
        where case when type = 'sequence' then has_sequence_privilege(me.oid, id, privilege)
          when catalog = 'pg_class'::regclass then has_table_privilege(me.oid, id, privilege)
          when type = 'schema' then has_schema_privilege(me.oid, id, privilege)
          when catalog = 'pg_proc'::regclass then has_function_privilege(me.oid, id, privilege)
          when type = 'server' then has_server_privilege(me.oid, id, privilege)
          else has_type_privilege(me.oid, id, privilege) end
      union select format('%s (%I) on %s', privilege, attname, attrelid::regclass)
        from me, pg_attribute, unnest(array['SELECT', 'INSERT', 'UPDATE', 'REFERENCES']) privilege
        where attacl is not null and attrelid >= 16384 and has_column_privilege(me.oid, attrelid, attnum, privilege)
      union select 'the ownership of ' || identity from me, named where pg_has_role(me.oid, owner, 'usage') and not of_extension and id <> 2200
      union select privilege || ' on the database' from me, unnest(array['CONNECT', 'CREATE', 'TEMPORARY']) privilege
        where has_database_privilege(me.oid, current_database(), privilege)
      union select case when is_exempt then 'all rows of ' || identity else format('the policy %I of %s', polname, identity) end
        from me, named join pg_class c on (c.tableoid, c.oid) = (catalog, id) left join pg_policy on polrelid = c.oid,
          lateral (select rolsuper or rolbypassrls or pg_has_role(me.oid, relowner, 'usage') and not relforcerowsecurity as is_exempt) e
        where relrowsecurity and (is_exempt or exists (select from unnest(polroles) role where role = 0 or pg_has_role(me.oid, role, 'usage')))
      union select 'a user mapping for ' || srvname from me, pg_user_mappings where umuser in (0, me.oid)
      union select 'the role ' || quote_ident(r.rolname) from me, pg_roles r where pg_has_role(me.oid, r.oid, 'member') and not me.rolsuper
      union select 'the attribute ' || upper(substr(key, 4)) || case r.oid when me.oid then '' else ' of ' || quote_ident(r.rolname) end
        from me, pg_roles r, jsonb_each_text(to_jsonb(r) - 'rolname' - 'rolcanlogin' - 'rolinherit' - 'rolreplication')
        where value = 'true' and pg_has_role(me.oid, r.oid, 'member') and not me.rolsuper) abilities (ability)
"""
# The policies and views whose rows depend on the name of the owner, also through a function that they call.
BY_NAME = r"""
    select coalesce(json_agg(distinct relation::regclass::text), '[]') from (
        select p.tableoid, p.oid, polrelid, concat(pg_get_expr(polqual, polrelid), ' ', pg_get_expr(polwithcheck, polrelid))
          from pg_policy p join pg_class c on c.oid = polrelid where relforcerowsecurity or not pg_has_role(:'login', relowner, 'usage')
        union all select tableoid, oid, ev_class, pg_get_ruledef(oid) from pg_rewrite where ev_class >= 16384) o (catalog, id, relation, body)
      where relation::regclass::text !~ '^(cron|information_schema)\.'
        and not exists (select from pg_depend where (classid, objid, deptype) = ('pg_class'::regclass, relation, 'e'))
        and concat(body, ' ', (select string_agg(prosrc, ' ') from pg_depend join pg_proc f on (f.tableoid, f.oid) = (refclassid, refobjid)
          where (classid, objid) = (catalog, id))) ~* '\m(current_user|current_role|session_user)\M'
"""
GRANT_ROLES = r"""
    select format('grant %I to %I with inherit %s, set %s, admin %s', role, member, inherits::text, sets::text, admin::text)
      from json_to_recordset(:'memberships') j (role text, member text, inherits boolean, sets boolean, admin boolean)
        join pg_roles r on r.rolname = role join pg_roles m on m.rolname = member
      where not pg_has_role(r.oid, m.oid, 'member') and not pg_has_role(m.oid, r.oid, 'member')
        and not exists (select from pg_roles above where pg_has_role(r.oid, above.oid, 'member') and (above.rolsuper or above.rolreplication))
        and r.rolname !~ '^pg_' \gexec
"""
# The source's PUBLIC may have these privileges, which that of this cluster doesn't get.
GRANT_OF_PUBLIC = {
    'CONNECT on the database': 'connect on database :"DBNAME"', 'TEMPORARY on the database': 'temporary on database :"DBNAME"',
    'CREATE on the database': 'create on database :"DBNAME"', 'CREATE on public': 'create on schema public',
}


class Access:
    """`original` is the result of import_catalog.DATABASE."""

    def __init__(self, source: Session, copy: Session, original: dict, owner: str, logins: Sequence[str]) -> None:
        self.source, self.copy, self.original, self.owner, self.logins = source, copy, original, owner, logins
        self.former: str = original['owner']
        self.roles = {role['name']: role for role in original['roles']}

    def counterparts(self) -> list[tuple[str, str]]:
        """Returns each declared user's role in the source, and its name here. The owner also succeeds the source's owner."""
        pairs = [(self.former, self.owner), *((name, name) for name in self.logins if name in self.roles)]
        return list(dict.fromkeys(pairs))

    def managed_groups(self, login: str) -> list[str]:
        return [one['role'] for one in self.original['memberships'] if one['member'] == login and self.is_managed(one['role'])]

    def is_managed(self, role: str) -> bool:
        return self.roles.get(role, {}).get('comment') == MANAGED

    def grant_roles(self) -> None:
        memberships = [one for one in self.original['memberships'] if not self.is_managed(one['role']) and not self.is_managed(one['member'])]
        # the objects of the previous owner have moved, and its policies and privileges haven't
        moved = [{**one, 'role': self.owner} for one in memberships if one['role'] == self.former]
        # this cluster's `postgres` is a superuser, so the owner can't get the groups of such an owner through it
        if self.former == 'postgres' and not self.roles[self.former]['is_superuser']:
            moved += [{**one, 'member': self.owner} for one in memberships if one['member'] == self.former]
        inherited = [self.former, *(self.original['owners'] if self.roles[self.former]['is_superuser'] else [])]
        succeeded = [{'role': role, 'member': self.owner, 'inherits': True, 'sets': True, 'admin': False}
                     for role in inherited if role != self.former or role not in self.logins]
        # one after the other, so that none closes a cycle
        for grants in (memberships, moved, succeeded):
            if grants:
                self.copy.sql(GRANT_ROLES, memberships=json.dumps(grants))

    def equalise(self) -> None:
        """Raises OSError with the differences that remain."""
        self.grant_roles()
        differences = [text for old, new in self.counterparts() for text in self.differences(old, new)]
        if differences:
            raise OSError('; '.join(differences))

    def compare(self, successors: dict[str, str]) -> None:
        """Raises OSError unless the objects, and the roles that they depend on, are equal."""
        source, copy = (functools.partial(session.sql, timeout=None) for session in (self.source, self.copy))
        copied = {name for name in self.roles if not self.is_managed(name)}
        messages = []
        for role, lacking, added in roles.differences(source, copy, successors, [old for old, _ in self.counterparts()], copied):
            if lacking:
                messages.append('%s would lack %s: grant that in this cluster, or revoke it in the source' % (role, abridged(lacking)))
            if added:
                messages.append('%s would get %s: give its objects another owner in the source, or give it the same rights on both sides'
                                % (role, abridged(added)))
        unequal = [*objects.differences(source, copy, successors), *roles.lost_default_privileges(source, copy, successors)]
        if unequal:
            messages.append('in the copy, %s: undo that change in the source, and repeat it after the import' % abridged(unequal))
        if messages:
            raise OSError(abridged(messages, separator='; '))

    def differences(self, old: str, new: str) -> Iterator[str]:
        before = abilities(self.source, old)
        needed = before - {'the role ' + old, 'the role "%s"' % old}
        for group in self.managed_groups(old):
            needed -= abilities(self.source, group)
        if (old, new) == (self.former, self.owner):
            needed = {one for one in needed if not roles.ADMINISTRATIVE.match(one)}
        grants = ['grant %s to :"login";' % GRANT_OF_PUBLIC[one] for one in sorted(needed & GRANT_OF_PUBLIC.keys())]
        if grants and new != self.owner:
            self.copy.sql('\n'.join(grants), login=new)
        after = abilities(self.copy, new)
        if needed - after:
            yield '%s would lack %s, which %s has in the source: grant that in this cluster, or revoke it in the source' % (
                new, abridged(sorted(needed - after)), old)
        more_rows = sorted(one for one in after - before if one.startswith(('all rows of ', 'the policy ')))
        if more_rows and not needed - after and (old == new or new not in self.roles):
            yield '%s would get %s, which %s lacks in the source: give the roles the same memberships on both sides' % (new, abridged(more_rows), old)
        by_name = self.source.json(BY_NAME, login=old) if old != new and not self.roles[old]['is_superuser'] and new not in self.roles else []
        if by_name:
            yield 'the rows of %s depend on the name of the user: declare %s as the owner, instead of %s' % (abridged(by_name), old, new)


def abilities(session: Session, login: str) -> set[str]:
    return set(session.json(ABILITIES, timeout=None, login=login))
