"""Finds the objects that store results which the new version computes differently. pg_upgrade keeps them as they are.

@see https://www.postgresql.org/docs/release/17.0/
@see https://www.postgresql.org/docs/release/18.0/
"""
from typing import Iterator, NamedTuple, Sequence

from ...common import logger
from ...common.lists import MAX_NAMES, abridged
from .upgrade_servers import Servers

# The objects of a query whose `definition` has one of the :'words', also through calls of an immutable function.
# The catalog doesn't record what the body of a function uses, so this goes by names.
USING = """
    set jit = off;
    with recursive functions as materialized (
      select regexp_split_to_array(lower(proname::text collate "C"), :'gap') as name, provolatile = 'i' as is_immutable,
          regexp_split_to_array(lower(coalesce(pg_get_function_sqlbody(oid), prosrc) collate "C"), :'gap') as body
        from pg_proc where oid >= 16384),
    objects as materialized (
      select name, regexp_split_to_array(lower(definition collate "C"), :'gap') as body from (%s) o (name, definition)),
    affected (name, is_immutable) as (
      select array[word collate "C"], true from string_to_table(:'words', ' ') word
      union select f.name, f.is_immutable from functions f join affected a on f.body @> a.name)
    select distinct format('%%I.%%s', current_database(), o.name)
      from objects o join affected a on o.body @> a.name and is_immutable order by 1"""
# Between two names: ASCII's spaces and punctuation, except the underscore.
GAP = r'[\s!-/:-@\[-^`{-~]+'
INDEXES = """
    select indexrelid::regclass::text, concat_ws(' ', pg_get_expr(indexprs, indrelid), pg_get_expr(indpred, indrelid),
        array(select opcname from pg_opclass where oid = any (indclass)))
      from pg_index join pg_class c on c.oid = indexrelid
      where c.oid >= 16384 and relpersistence = 'p' and (indisvalid or relkind = 'I') and not relispartition"""
# A domain has the output function of its base type, such as `tsvectorout`.
VALUES = """
    select format('%s.%I', attrelid::regclass, attname),
        concat_ws(' ', atttypid::regtype, left(typoutput::text, -3), pg_get_expr(adbin, adrelid))
      from pg_attribute join pg_class c on c.oid = attrelid join pg_type t on t.oid = atttypid
        left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum) and attgenerated <> ''
      where c.oid >= 16384 and relkind in ('r', 'p') and relpersistence = 'p' and not relispartition and attnum > 0
    union all select oid::regclass::text, pg_get_viewdef(oid) from pg_class where relkind = 'm'
    union all select oid::regclass::text, pg_get_partkeydef(oid) from pg_class where relkind = 'p'"""
VIEWS_WITHOUT_SEARCH_PATH = """
    select distinct format('%I.%s', current_database(), c.oid::regclass)
      from pg_class c join pg_rewrite r on ev_class = c.oid join pg_depend on (classid, objid) = (r.tableoid, r.oid)
        join pg_proc f on (f.tableoid, f.oid) = (refclassid, refobjid) join pg_language l on l.oid = prolang
      where relkind = 'm' and lanname not in ('c', 'internal') and prosqlbody is null
        and concat(proconfig) !~ 'search_path='
        and not exists (select from pg_depend where (classid, objid, deptype) = (f.tableoid, f.oid, 'e')) order by 1"""
TEXT_SEARCH = ('to_tsvector json_to_tsvector jsonb_to_tsvector to_tsquery plainto_tsquery phraseto_tsquery '
               'websearch_to_tsquery ts_lexize gin_trgm_ops gist_trgm_ops show_trgm word_similarity')
REBUILD = ('the indexes %s would miss rows, because PostgreSQL 18 folds the case of their text differently: '
           'drop them, and create them again after the upgrade')
NEW_CHARACTERS = 'rebuild %s if their text has characters that are new in Unicode 16'


class Change(NamedTuple):
    # the first version that has it
    major: int
    # the locale providers of the databases that it affects: builtin, libc (c) and ICU
    providers: str
    query: str
    words: str
    message: str


REFUSED = [
    Change(18, 'bi', USING % INDEXES, TEXT_SEARCH, REBUILD),
    Change(18, 'bci', USING % INDEXES, 'gist_ltree_ops gist__ltree_ops', REBUILD),
]
# Only the new version can correct these, or they are rarely wrong.
WARNED = [
    Change(18, 'bi', USING % VALUES, TEXT_SEARCH + ' tsvector tsquery',
           'searches in %s can miss words with letters beyond ASCII, until you compute these values again'),
    Change(18, 'bci', USING % (INDEXES + ' union all ' + VALUES), 'normalize normalized unicode_assigned pg_c_utf8',
           NEW_CHARACTERS),
    Change(18, 'b', USING % (INDEXES + ' union all ' + VALUES), 'lower upper initcap citext_ops', NEW_CHARACTERS),
    Change(17, 'bci', VIEWS_WITHOUT_SEARCH_PATH, '',
           'a refresh of %s fails if their functions rely on the search path: run ALTER FUNCTION with SET search_path'),
]


def findings(servers: Servers, changes: Sequence[Change]) -> Iterator[str]:
    """Yields a message for each change between the two versions that affects objects of the running server."""
    old = servers.old_major()
    names: dict[str, list[str]] = {}
    for database in servers.databases():
        provider = servers.query(servers.socket, 'select datlocprovider from pg_database where datname = :\'DBNAME\'',
                                 database=database)
        for change in changes:
            if old < change.major <= servers.major and provider in change.providers:
                found = servers.query(servers.socket, change.query, {'WORDS': change.words, 'GAP': GAP}, database)
                names.setdefault(change.message, []).extend(found.splitlines())
    for message, objects in names.items():
        if objects[MAX_NAMES:]:
            logger.warning(message % ', '.join(objects))
        if objects:
            yield message % listed(objects)


def listed(names: Sequence[str]) -> str:
    return abridged(names) + (' (see the log of the member)' if names[MAX_NAMES:] else '')
