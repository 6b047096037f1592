"""The major versions in a path. After an upgrade in place, each has its own backups and its own folder of WAL. Pure functions."""
from typing import NamedTuple


class Major(NamedTuple):
    version: str
    system: str
    # Below the stanza's archive.
    folder: str
    backups: list[dict]


def majors_in(info: dict) -> list[Major]:
    """Returns those of pgBackRest's `info`, the oldest first."""
    return [Major(one['version'], str(one['system-id']), '%(version)s-%(id)d' % one,
                  [backup for backup in info['backup'] if backup['database']['id'] == one['id']])
            for one in sorted(info['db'], key=lambda one: one['id'])]


def restorable(majors: list[Major], version: str, only_newest: bool) -> Major:
    """Returns the one for a server of this version, or raises OSError. `only_newest`: a state before an upgrade isn't wanted."""
    usable = majors[-1:] if only_newest else majors
    found = next((major for major in reversed(usable) if major.version == version), None)
    if found is None:
        raise OSError('the backups are of PostgreSQL %s, and the image has %s: restore with version %s'
                      % (majors[-1].version, version, majors[-1].version))
    if not found.backups:
        others = [major.version for major in majors if major.backups]
        advice = ': restoreFrom with version %s restores the others' % ' or '.join(others) if others else ''
        raise OSError('the path has no backup of PostgreSQL %s%s' % (version, advice))
    return found
