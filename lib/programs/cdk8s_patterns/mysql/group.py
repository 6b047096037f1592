"""The status of the group as one server reports it, and the statements that change the group."""
import contextlib
import json
import os
from typing import Iterable, Optional

from ..common import logger
from . import gtids, sql
from .member_status import Status

MEMBERS = '/etc/member/members.json'
# Values of group_replication_clone_threshold. With the second, a joining member never clones by itself: it would count for the quorum while its
# server restarts. So members clone outside of the group. A clone deletes the existing data first, and the first value is persisted as a flag that
# it has begun. After a complete clone, the restarted server reports it in clone_status.
CLONE_BEGUN, NEVER_CLONE = 1, (1 << 63) - 1
# The expel timeout while only one member has all data. Joining members are a majority then, and would expel it if it is slow to accept their
# connections. Otherwise the timeout is 0 (config.ts).
SOLE_MEMBER_EXPEL_SECONDS = 5
# Outside of a group, replication_group_members has one row without a host.
STATUS = """
select json_object(
  'uuid', @@server_uuid,
  'name', coalesce(@@group_replication_group_name, ''),
  'executed', @@global.gtid_executed,
  'purged', @@global.gtid_purged,
  'received', (select coalesce(max(received_transaction_set), '') from performance_schema.replication_connection_status
               where channel_name = 'group_replication_applier'),
  'members', (select coalesce(json_arrayagg(json_array(member_id, substring_index(member_host, '.', 1), member_state, member_role)), json_array())
              from performance_schema.replication_group_members where member_host <> ''),
  'versions', (select coalesce(json_objectagg(substring_index(member_host, '.', 1), member_version), json_object())
               from performance_schema.replication_group_members where member_host <> ''),
  'view', (select coalesce(max(view_id), '') from performance_schema.replication_group_member_stats where member_id = @@server_uuid),
  'read_only', @@global.super_read_only,
  'offline', @@global.offline_mode,
  'expel_timeout', @@group_replication_member_expel_timeout,
  'transaction_limit', if(@@global.binlog_transaction_compression, 0, @@group_replication_transaction_size_limit),
  'cache_size', @@max_binlog_cache_size,
  'bootstrap_settings', json_object('lowerCaseTableNames', @@lower_case_table_names = 1, 'innodbPageSize', concat(@@innodb_page_size div 1024, 'Ki')),
  'cloning', @@group_replication_clone_threshold = %d,
  'cloned', (select count(*) from performance_schema.clone_status where state = 'Completed')
)""" % CLONE_BEGUN
# The number of configurations that XCom keeps in an idle group, each with its members and connections: a configuration takes effect ten messages
# after it was agreed on, and the last four effective ones are kept too.
KEPT_CONFIGURATIONS = 14
# STOP GROUP_REPLICATION waits for running transactions, and START for the transfer of data.
STOP_SECONDS, START_SECONDS = 120, 300
# The limit of CHANGE REPLICATION SOURCE.
MAX_PASSWORD_BYTES = {'replication': 32}


def declared() -> dict[str, str]:
    """Returns the host of each declared member, by name."""
    with open(MEMBERS) as file:
        return json.load(file)


def query_status(host: Optional[str] = None) -> Optional[Status]:
    """Returns a member's status, or None if it doesn't respond."""
    try:
        return parse_status(json.loads(sql.run(STATUS, host)))
    except (OSError, ValueError):
        return None


def session_status(session: sql.Session, timeout: float = 4) -> Status:
    """Returns the status of a session's server. Raises OSError if it doesn't respond."""
    return parse_status(json.loads(session.line(STATUS, timeout)))


def is_read_only(session: sql.Session) -> bool:
    """Raises OSError if the server doesn't respond."""
    return session.line('select @@global.super_read_only') == '1'


def parse_status(result: dict) -> Status:
    """Converts the result of the status query to a status."""
    mine: list = next((member for member in result['members'] if member[0] == result['uuid']), [None, None, 'OFFLINE', ''])
    counted = [state in ('ONLINE', 'RECOVERING') for _, _, state, _ in result['members']]
    return {
        'uuid': result['uuid'], 'state': mine[2], 'role': mine[3], 'majority': sum(counted) * 2 > len(counted),
        'group': {name: state for _, name, state, _ in result['members']}, 'ids': {name: uuid for uuid, name, _, _ in result['members']},
        'primary': next((name for _, name, state, role in result['members'] if role == 'PRIMARY' and state == 'ONLINE'), None),
        'name': result['name'], 'executed': result['executed'].replace('\n', ''), 'received': result['received'].replace('\n', ''),
        'purged': result['purged'].replace('\n', ''), 'cloning': bool(result['cloning']), 'expel_timeout': result['expel_timeout'],
        'partial_clone': bool(result['cloning']) and not result['cloned'] and mine[2] != 'ONLINE',
        'view': result['view'], 'read_only': bool(result['read_only']), 'offline': bool(result['offline']),
        'transaction_limit': result['transaction_limit'], 'cache_size': result['cache_size'],
        'bootstrap_settings': result['bootstrap_settings'], 'versions': result['versions'],
    }


def is_primary(status: Optional[Status]) -> bool:
    return status is not None and status['state'] == 'ONLINE' and status['majority'] and status['role'] == 'PRIMARY'


def is_writable(status: Optional[Status]) -> bool:
    """A new primary is read-only until it has applied its queue."""
    return status is not None and is_primary(status) and not status['read_only']


def expel_timeout(mine: Status) -> int:
    """Returns the expel timeout that a member of this group should have."""
    return 0 if sum(state != 'RECOVERING' for state in mine['group'].values()) > 1 else SOLE_MEMBER_EXPEL_SECONDS


def has_shrunk(before: Optional[int], mine: Status) -> bool:
    """Returns whether a member has left since the previous check. `before`: the size of the group then, or None at the first check."""
    now = len(mine['group'])
    return now < before if before is not None else now == 1


def all_online(mine: Status) -> bool:
    """Returns whether no member is unreachable or recovering. Otherwise the group rejects configuration changes."""
    return set(mine['group'].values()) == {'ONLINE'}


def drop_stale_connections() -> None:
    """Drops XCom's connections to members that have left.

    Such a connection backs off for up to ten seconds, and is reused when a member with the same name returns. Until it reconnects, each write waits
    a quarter of a second, or blocks if the quorum needs that member. Each unchanged configuration that this member proposes pushes out the oldest
    one, with its connections.
    """
    sql.run('select group_replication_set_write_concurrency(group_replication_get_write_concurrency());' * KEPT_CONFIGURATIONS, timeout=20)


def join(name: str, hosts: Iterable[str]) -> None:
    """`hosts`: only members that are in the group. A seed that is itself about to join would delay this by ten seconds."""
    # a sidecar that was killed during a bootstrap has left bootstrap_group on
    start(name, hosts, 'set global group_replication_bootstrap_group = off; set persist group_replication_clone_threshold = %d;' % NEVER_CLONE)


def clone(host: str) -> None:
    """Clones the data of a donor, without a timeout. The server restarts afterwards. A donor serves one clone at a time."""
    leave()
    try:
        # super_read_only would keep the clone from dropping existing tables; read_only stays on, and keeps clients from writing
        sql.run('set persist group_replication_clone_threshold = %d; set global super_read_only = off; ' % CLONE_BEGUN
                + clone_from(host, os.environ['REPLICATION_PASSWORD']), timeout=None)
    except OSError:
        with contextlib.suppress(OSError):  # a server that restarts is read-only again
            set_read_only()
        raise


def clone_from(host: str, password: str) -> str:
    return ("set global clone_valid_donor_list = %s;clone instance from 'replication'@%s:3306 identified by %s require ssl"
            % (sql.quoted(host + ':3306'), sql.quoted(host), sql.quoted(password)))


def finish_join(expel_seconds: int) -> None:
    """Ends the offline mode of an expelled member, sets the expel timeout, and clears the flag of a clone."""
    sql.run('set global offline_mode = off; set global group_replication_member_expel_timeout = %d;'
            'set persist group_replication_clone_threshold = %d' % (expel_seconds, NEVER_CLONE))


def reload_tls() -> None:
    """Reloads the certificate files. Open connections aren't affected."""
    sql.run('alter instance reload tls')


def bootstrap(name: str, hosts: Iterable[str]) -> None:
    """Bootstraps a new group, or restarts a group that all members have left."""
    try:
        start(name, hosts, 'set global group_replication_bootstrap_group = on;')
    finally:
        sql.run('set global group_replication_bootstrap_group = off')


def start(name: str, hosts: Iterable[str], setting: str) -> None:
    leave()
    discard_applied_relay_logs()
    # the name is persisted, so that data of another group is recognized after a restart
    sql.run(set_credentials(os.environ['REPLICATION_PASSWORD'])
            + 'set persist group_replication_group_name = %s; set global group_replication_group_seeds = %s; %s'
              'set global group_replication_member_expel_timeout = %d; start group_replication;'
            % (sql.quoted(name), sql.quoted(','.join(host + ':3306' for host in hosts)), setting, SOLE_MEMBER_EXPEL_SECONDS),
            timeout=START_SECONDS)


def discard_applied_relay_logs() -> None:
    """Deletes the relay logs of a member outside of the group, if it has applied all that they hold.

    They aren't synced, so a power failure can end one in the middle of a transaction. The server repairs only the last
    one. With an earlier one, it hangs or crashes at each start of Group Replication.
    """
    mine = query_status()
    if mine and mine['received'] and gtids.contains(mine['executed'], mine['received']):
        try:
            sql.run("reset replica for channel 'group_replication_applier'", timeout=20, user=sql.ROOT)
        except OSError as error:  # they are rarely damaged, so this must not prevent the start
            logger.warning('cannot discard the relay logs: %s' % error)


def set_credentials(password: str) -> str:
    """Returns the statement that stores the login for other members. One that is passed to START can't change while the member is in the group."""
    return ("change replication source to source_user = 'replication', source_password = %s for channel 'group_replication_recovery';"
            % sql.quoted(password))


def leave(seconds: int = STOP_SECONDS) -> None:
    sql.run('stop group_replication', timeout=seconds)


def set_primary(uuid: str) -> None:
    """Switches over to the member with this server UUID."""
    sql.run('select group_replication_set_as_primary(%s)' % sql.quoted(uuid), timeout=30)


def set_read_only() -> None:
    """Rejects further writes. Waits for running commits."""
    sql.run('set global super_read_only = on', timeout=20)
