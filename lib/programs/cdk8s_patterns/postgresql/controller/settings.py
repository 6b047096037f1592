"""Reports declared settings that aren't in effect."""
import functools
import json
import locale
from typing import Iterator

from ...engine.hooks import Problem
from ..upgrade_record import CHECKED, REFUSED
from .cluster_state import Seen, Want

# The source of a standby cluster commits a heartbeat every minute.
MAX_REPLAY_AGE_SECONDS = 600
# The column of the ICU locale was renamed in PostgreSQL 17.
INITDB = """
    select json_build_object('encoding', pg_encoding_to_char(encoding), 'locale', datcollate,
        'icuLocale', coalesce(to_json(d) ->> 'datlocale', to_json(d) ->> 'daticulocale'), 'dataChecksums', current_setting('data_checksums')::bool,
        'walSegmentSize', pg_size_bytes(current_setting('wal_segment_size')) / 1048576 || ' MiB')
      from pg_database d where datname = 'template0'"""

OVERRIDDEN = "array(select lower(name) from pg_settings where sourcefile ~ 'postgresql.auto.conf$')"

def problems(want: Want, seen: Seen) -> Iterator[Problem]:
    yield from reported_problems(seen)
    yield from rejected_parameters(want, seen)
    for name in sorted(set(seen['overridden']) & set(want['parameters'])):
        yield Problem('SettingOverridden', 'ALTER SYSTEM overrides the parameter %s on %s: run ALTER SYSTEM RESET there' % (name, seen['leader']))
    for option, actual in sorted(seen['initdb'].items()):
        if want['initdb'].get(option, actual) != actual:
            yield Problem('BootstrapSettingChanged', 'initdb.%s is %s, but the cluster was bootstrapped with %s: revert it, or copy the data to a '
                          'new cluster' % (option, json.dumps(want['initdb'][option]), json.dumps(actual)))
    if want.get('standby') and seen['config'] and 'standby_cluster' not in seen['config']:
        yield Problem('BootstrapSettingChanged', 'restoreFrom.standby is set, but a cluster that accepts writes can\'t become a standby: remove it')
    if want.get('standby') and 'standby_cluster' in seen['config'] and seen['replay_age'] > MAX_REPLAY_AGE_SECONDS:
        yield Problem('StandbyBehind', 'the standby is over ten minutes behind: check the source\'s archiving and the log of %s' % seen['leader'])
    if seen['missing_locale']:
        yield Problem('SettingRejected', 'the image has no locale %s: change initdb.locale, or use initdb.icuLocale' % want['initdb']['locale'])
    if wal_level(want['config']) != 'logical' and any(seen['logical'].values()):
        names = sorted({name for slots in seen['logical'].values() for name in slots})
        yield Problem('SettingRejected', 'wal_level remains logical while logical slots exist (%s): drop them on every member' % ', '.join(names))


def reported_problems(seen: Seen) -> Iterator[Problem]:
    """Yields the problems of bootstraps and restores (member_report.py)."""
    for text in sorted({pod.get('reported') or '' for pod in seen['pods'].values()}):
        reason, _, message = text.partition(': ')
        if reason == 'BootstrapMarkerMissing' and seen.get('is_recall_due'):
            continue  # it advises what the controller is about to do
        # major_upgrade.py reports these two
        if message and reason not in (CHECKED, REFUSED):
            yield Problem(reason, message)


def rejected_parameters(want: Want, seen: Seen) -> Iterator[Problem]:
    """Only values that are still declared count, and no outdated pods, so that a corrected value or image is rolled out."""
    outdated = [name for name, pod in seen['pods'].items() if pod['outdated']]
    rejected = {name: rejection for pod, member in sorted(seen['members'].items()) if member and pod not in outdated
                for name, rejection in member['rejected'].items() if want['parameters'].get(name) == rejection['value']}
    for name, rejection in sorted(rejected.items()):
        yield Problem('SettingRejected', 'the server rejects the parameter %s (%s), and runs with the previous value: correct it' % (
            name, rejection['error']), holds_rollout=True)


def wal_level(config: dict) -> str:
    return config.get('postgresql', {}).get('parameters', {}).get('wal_level', 'replica')


@functools.cache
def has_locale(name: str) -> bool:
    """Whether the members' image, in which the controller runs too, has a locale."""
    try:
        locale.setlocale(locale.LC_COLLATE, name)
    except locale.Error:
        return False
    locale.setlocale(locale.LC_COLLATE, 'C')
    return True
