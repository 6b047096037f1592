"""Finds the tables with which a server of 8.4 wouldn't start after its upgrade.

From 9.6 on, MD5() and SHA1() come from a component (classic_hashing.py), and the definition of a table can't call one.
"""
from typing import List

from ...common.lists import abridged
from ...engine.hooks import Problem
from .mysql_state import Members, Seen, Want

# The first series without these functions.
WITHOUT_HASHES = (9, 6)
SEARCH = """select coalesce(json_arrayagg(name), json_array()) from (
  select concat_ws('.', table_schema, table_name, column_name) name from information_schema.columns
    where generation_expression regexp {0} or (extra like '%DEFAULT_GENERATED%' and column_default regexp {0})
  union select concat_ws('.', table_schema, table_name, index_name) from information_schema.statistics
    where expression regexp {0}
  union select concat_ws('.', constraint_schema, constraint_name) from information_schema.check_constraints
    where check_clause regexp {0}
) found""".format("'(^|[^a-z0-9_])(md5|sha1?)[(]'")


def has_hashes(version: str) -> bool:
    return tuple(map(int, version.split('.')[:2])) < WITHOUT_HASHES


def is_due(want: Want, members: Members) -> bool:
    """Whether the declared version lacks the functions, and a member of the group still has them."""
    versions = (version for member in members.values() if member for version in member['versions'].values())
    return 'series' in want and not has_hashes(want['series']) and any(map(has_hashes, filter(None, versions)))


def problems(want: Want, seen: Seen) -> List[Problem]:
    """Until the search has succeeded, no member is replaced either."""
    if 'hashing_tables' not in seen:
        return []
    names = seen['hashing_tables']
    if names is None:
        return [Problem('UpgradeUnchecked', 'the upgrade waits for the check of the tables', holds_rollout=True)]
    message = ('MySQL %s doesn\'t start with MD5() or SHA1() in a generated column, a default, an index or a check '
               'constraint: use SHA2() in %s, or declare the previous version again')
    listed = abridged(sorted(names))
    return [Problem('UpgradeRefused', message % (want['series'], listed), holds_rollout=True)] if names else []
