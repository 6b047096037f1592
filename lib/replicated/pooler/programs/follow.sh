#!/bin/bash
# follow.sh PID PASSWORD-FILE: pauses PgBouncer while the Service has no primary.
#
# After one failed login to the server, PgBouncer disconnects each client that sends a query. While it is paused, clients wait instead.
set -u
pgbouncer=$1 password=$2 console=${0%/*}/console.sh
# Longer than the failover after a lost node. In a longer outage, clients get the server's errors.
LONGEST_PAUSE_SECONDS=45
# Without a heartbeat for this long, the primary may be frozen. A false alarm only renews the server connections.
SILENCE_SECONDS=5
LOGIN_SECONDS=10
# tcp_user_timeout also ends a connection to a deleted pod, which NetworkPolicies have cut off
CONNECTION='user=_pooler dbname=postgres application_name=pooler target_session_attrs=primary tcp_user_timeout=1000'
# A running query ends at once with the server.
QUERIES="select 'primary', inet_server_addr(), pg_postmaster_start_time();
select 'alive' from pg_sleep(0.5) \\watch 0.001"
primary='' paused_at='' reported=''

pause() {
  kill -USR1 "$pgbouncer"
  paused_at=$SECONDS
}

resume() {
  [ -z "$paused_at" ] || kill -USR2 "$pgbouncer"
  paused_at=''
}

# Their connections to a lost or frozen primary would occupy the pools until TCP gives up.
disconnect_clients_of_old_primary() {
  local column value link=''
  bash "$console" --no-align --expanded --command='show clients' | while IFS='|' read -r column value; do
    case $column in
      link) link=$value ;;
      id) [ -z "$link" ] || echo "kill_client $value;" ;;
    esac
  done | bash "$console" --quiet
}

while true; do
  exec 3< <(PGPASSWORD=$(< "$password") exec psql --no-psqlrc --no-password --no-align --tuples-only "$CONNECTION" <<< "$QUERIES" 2>&1)
  session=$!
  if read -r -t $LOGIN_SECONDS -u 3 line && [[ $line == 'primary|'* ]]; then
    [ -z "$primary" ] || [ "$line" = "$primary" ] || disconnect_clients_of_old_primary
    resume
    primary=$line reported=''
    while read -r -t $SILENCE_SECONDS -u 3 line && [[ $line == alive || -z $line ]]; do :; done
    pause
  fi
  kill -KILL $session 2> /dev/null
  line=${line:-no response}
  [ "$line" = "$reported" ] || echo "no primary: $line"
  reported=$line
  if [ -n "$paused_at" ] && ((SECONDS - paused_at < LONGEST_PAUSE_SECONDS)); then
    sleep 0.1
  else
    resume
    sleep 1
  fi
done
