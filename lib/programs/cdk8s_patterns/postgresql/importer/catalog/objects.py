"""Compares the catalogs of two databases: every object and every column, except those that are listed here.

The catalogs and their columns are read from the servers, so those of a later version are compared too.
Parsed expressions, such as the query of a view, are left to pg_dump, because each version prints them differently.
"""
import json
import re
from typing import Callable, Iterator

# sql(text, **variables) returns the output.
Sql = Callable[..., str]

# These aren't copied, or are compared as rows or by roles.py.
OTHER_CATALOGS = ('pg_publication', 'pg_subscription', 'pg_largeobject', 'pg_default_acl')
OTHER_COLUMNS = {
    # storage, statistics, and hints that are reset lazily
    'relpages', 'reltuples', 'relallvisible', 'relallfrozen', 'reltablespace', 'reltoastrelid', 'relrewrite',
    'relhasindex', 'relhasrules', 'relhastriggers', 'relhassubclass', 'relispopulated', 'indcheckxmin',
    'atthasmissing', 'attoptions', 'attstattarget', 'stxstattarget', 'attstorage', 'attcompression', 'typstorage',
    'attlen', 'attalign', 'attbyval', 'typlen', 'typalign', 'typbyval', 'relreplident',
    # traces of how an object was created, and generated names
    'relnatts', 'attnum', 'adnum', 'attndims', 'typndims', 'attislocal', 'conislocal', 'connoinherit', 'inhseqno',
    'enumsortorder', 'typarray', 'typdefault', 'conindid', 'reltype', 'attinhcount', 'coninhcount',
    # pg_attrdef has the defaults
    'atthasdef',
    # of the image, which also spells locales in its own way
    'extversion', 'extrelocatable', 'extcondition', 'collversion', 'collencoding', 'collcollate', 'collctype',
    'colliculocale', 'colllocale',
    # owners that stay or become the superuser, and whose rights no query uses
    'extowner', 'evtowner', 'fdwowner', 'lanowner', 'opcowner', 'opfowner', 'conowner',
}
# Without what newer versions fill in: the identity of partitions, the access method `heap`, the collation of `name`.
EXPRESSIONS = {
    'attidentity': '(select attidentity from pg_class where oid = attrelid and not relispartition)',
    'relam': "(select amname from pg_am where oid = relam and amname <> 'heap')",
    'attcollation': """(select collname from pg_collation c, pg_type t
      where (c.oid, t.oid) = (attcollation, atttypid) and c.oid <> typcollation and type !~ 'view')""",
    'typcollation': "(select collname from pg_collation where oid = typcollation and collname <> 'C')",
}
# Of the objects of an extension, pg_dump misses any change. Both sides must have the same version of it.
OF_EXTENSIONS = {'pg_proc': ['provolatile', 'prosecdef', 'proconfig'], 'pg_ts_dict': ['dictinitoption']}
# The catalogs that describe a part of an object: the catalog of that object, its column here, and the part's name.
PARTS = {
    'pg_attribute': ('pg_class', 'attrelid', 'attname'), 'pg_index': ('pg_class', 'indexrelid', "'keys'"),
    'pg_sequence': ('pg_class', 'seqrelid', "'range'"), 'pg_foreign_table': ('pg_class', 'ftrelid', "'options'"),
    'pg_inherits': ('pg_class', 'inhrelid', 'inhparent::regclass'), 'pg_enum': ('pg_type', 'enumtypid', 'enumlabel'),
    'pg_partitioned_table': ('pg_class', 'partrelid', "'partitioning'"), 'pg_range': ('pg_type', 'rngtypid', "'range'"),
    'pg_aggregate': ('pg_proc', 'aggfnoid', "'functions'"),
}
CONDITIONS = {
    'pg_attribute': "attnum > 0 and not attisdropped and type !~ 'index'",
    # the server stores DEFAULT NULL only for some types, but keeps it when the type changes
    'pg_attrdef': r"pg_get_expr(adbin, adrelid) !~ '^\(*NULL(::[^:]+)*$'",
    # PostgreSQL 18 has added them beside `attnotnull`
    'pg_constraint': "contype <> 'n'",
    'pg_trigger': "tgname <> 'cdk8s_import'",
    # a mere name, and the locales of the operating system
    'pg_operator': 'oprcode::oid <> 0', 'pg_collation': "schema <> 'pg_catalog'",
    # its defaults depend on the version
    'pg_namespace': "nspname <> 'public'",
}
ACL_KINDS = {'relacl': "case relkind when 'S' then 's' else 'r' end", 'proacl': "'f'", 'typacl': "'T'", 'lanacl': "'l'",
             'nspacl': "'n'", 'fdwacl': "'F'", 'srvacl': "'S'"}
PLAIN_TYPES = ('bool', 'char', '_char', 'int2', 'int4', 'int8', 'name', 'regproc')

COLUMNS = """
    select json_object_agg(relname, (select json_object_agg(attname, typname)
        from pg_attribute join pg_type t on t.oid = atttypid where attrelid = c.oid and attnum > 0))
      from pg_class c
      where relnamespace = 'pg_catalog'::regnamespace and relkind = 'r' and has_table_privilege(oid, 'select')"""
USED = """
    select classid::regclass from pg_depend where objid >= 16384 union select 'pg_namespace'
    union select 'pg_foreign_data_wrapper'"""
REFERENCES = """
    select json_object_agg(fkcols[1], pktable) from pg_get_catalog_foreign_keys()
      where pkcols = '{oid}' and not is_array"""
# What belongs to the import, to a session, to an extension or to another object, and indexes that aren't dumped.
LEFT_OUT = """
    with recursive left_out (catalog, id) as (
      select tableoid, oid from pg_namespace where nspname ~ '^(pg_(temp|toast)|information_schema$|cdk8s_import$)'
        or nspname = 'cron' and exists (select from pg_extension where extname = 'pg_cron')
      union select tableoid, oid from pg_extension where extname in ('pg_cron', 'plpgsql')
      union select classid, objid from pg_depend where deptype in ('e', 'i', 'I', 'P') and objsubid = 0
      union select 'pg_class'::regclass, indexrelid from pg_index where not indisvalid
      union select 'pg_constraint'::regclass, c.oid from pg_constraint c join pg_index on indexrelid = conindid
        where not indisvalid
      union select classid, objid from pg_depend join left_out on (catalog, id) = (refclassid, refobjid)
        where deptype = 'a' or catalog = 'pg_namespace'::regclass)
"""
# A managed service can have its own objects in pg_catalog, which only a superuser could remove.
OBJECTS = """
    select json_build_array('{catalog}', concat(type, ' ', identity, ' (' || {part} || ')'), {values})
      from (select {key} as own_id, * from {catalog} c where {key}::oid >= 16384
          and not exists (select from left_out where (catalog, id) = ('{parent}'::regclass, c.{key}::oid)) offset 0) o,
        pg_identify_object('{parent}'::regclass, own_id, 0)
      where {condition} and (schema is distinct from 'pg_catalog' or current_setting('is_superuser')::bool)"""
DIGEST = "left(md5(convert_to(%s::text, 'UTF8')), 8)"
# pg_dump sorts options, and reformats lists of names.
OPTIONS = """array(select translate(one, ' "', '') collate "C" from unnest(%s) one order by 1)"""
# The grantor has no effect on answers, and PostgreSQL 17 has added MAINTAIN.
ACL = """array(select distinct concat(privilege_type, ' to ', coalesce(:'merged'::jsonb ->> grantee, grantee),
        case when is_grantable then ' with grant option' end) collate "C"
      from (select privilege_type, is_grantable, case grantee when 0 then 'public' else pg_get_userbyid(grantee) end
        from aclexplode(nullif(%s, '{}'))) a (privilege_type, is_grantable, grantee)
      where privilege_type <> 'MAINTAIN' order by 1)"""
# Objects that the server or an extension creates, and that can be changed afterwards.
PREDEFINED = """
    select json_object_agg(name, state) from (
      select 'text search configuration ' || mapcfg::regconfig,
          md5(string_agg(maptokentype || ' ' || mapdict::regdictionary, ' ' order by maptokentype, mapseqno))
        from pg_ts_config_map group by mapcfg
      union all select 'text search dictionary ' || oid::regdictionary, dictinitoption from pg_ts_dict
        where oid < 16384
      %s) predefined (name, state)""" % ''.join("""
      union all select concat_ws(' ', type, identity, 'of', extname, extversion), row(%s)::text
        from %s o join pg_depend on (classid, objid, deptype) = (o.tableoid, o.oid, 'e')
          join pg_extension e on e.oid = refobjid, pg_identify_object(classid, objid, 0)""" % (', '.join(columns), name)
                                                for name, columns in OF_EXTENSIONS.items())


def differences(source: Sql, copy: Sql, successors: dict[str, str]) -> Iterator[str]:
    """`successors`: the role in the copy that gets the objects of a role of the source."""
    columns = compared_columns(source, copy)
    query = LEFT_OUT + ' union all '.join(query_of(catalog, values) for catalog, values in columns.items())
    # a successor inherits the privileges that its predecessor keeps
    merged = json.dumps({old: successors.get(new, new) for old, new in successors.items()})
    before = lines_of(source(query, owners=json.dumps(successors), merged=merged))
    after = lines_of(copy(query, owners='{}', merged=merged))
    lacking, added = by_object(before - after), by_object(after - before)
    for key in sorted({*lacking, *added}):
        catalog, name = key
        if key in lacking and key in added:
            unequal = [column for column, old, new in zip(columns[catalog], lacking[key], added[key]) if old != new]
            yield '%s has another %s' % (name, ' and '.join(unequal))
        else:
            yield name + (' is missing' if key in lacking else ' is added')
    theirs, ours = json.loads(source(PREDEFINED)), json.loads(copy(PREDEFINED))
    yield from (name + ' has other options' for name in sorted(theirs) if theirs[name] != ours.get(name, theirs[name]))


def lines_of(output: str) -> set[str]:
    """Removes quotes and the system's schema from the names in the JSON: both depend on the keywords of a version."""
    return set(re.sub(r'(\\\\)|\\"|pg_catalog\.', r'\1', output).split('\n'))


def by_object(lines: set[str]) -> dict[tuple[str, str], list]:
    return {(catalog, name): values for catalog, name, *values in map(json.loads, filter(None, lines))}


def compared_columns(source: Sql, copy: Sql) -> dict[str, dict[str, str]]:
    """Returns an expression for each column that both versions have, by catalog."""
    theirs, ours, references = json.loads(source(COLUMNS)), json.loads(copy(COLUMNS)), json.loads(copy(REFERENCES))
    used = {*source(USED).split(), *PARTS}
    return {
        catalog: {column: value for column, kind in ours[catalog].items()
                  if column in theirs[catalog] and column not in OTHER_COLUMNS
                  and (value := expression(column, kind, references.get(column, '')))}
        for catalog in sorted(used & theirs.keys() & ours.keys()) if not catalog.startswith(OTHER_CATALOGS)}


def expression(column: str, kind: str, referenced: str) -> str:
    """Returns a value that is the same on any server, or nothing for numbers of objects and columns."""
    if column in EXPRESSIONS or kind in PLAIN_TYPES:
        return EXPRESSIONS.get(column, column)
    if kind in ('text', '_text'):
        return DIGEST % (column if kind == 'text' else OPTIONS % column)
    if kind == 'float4':
        return column + '::numeric'
    if kind == 'pg_node_tree':
        return column + ' is null'
    if kind == '_aclitem':
        default = 'acldefault((%s)::"char", %sowner)' % (ACL_KINDS[column], column[:3]) if column in ACL_KINDS else None
        return DIGEST % ACL % ('coalesce(%s, %s)' % (column, default) if default else column)
    if referenced == 'pg_authid' and column.endswith('owner'):
        return "coalesce(:'owners'::jsonb ->> pg_get_userbyid({0}), pg_get_userbyid({0}))".format(column)
    return referenced and "(pg_identify_object('%s'::regclass, nullif(%s, 0), 0)).identity" % (referenced, column)


def query_of(catalog: str, values: dict[str, str]) -> str:
    parent, key, part = PARTS.get(catalog, (catalog, 'oid', 'null'))
    return OBJECTS.format(catalog=catalog, parent=parent, key=key, part=part, values=', '.join(values.values()),
                          condition=CONDITIONS.get(catalog, 'true'))
