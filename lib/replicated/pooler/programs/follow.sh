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
LOGIN_SECONDS=3
ATTEMPT_SECONDS=0.2
# From the cancellation of the heartbeat, which announces a switchover (pooler_drain.py), until the server has stopped.
SWITCHOVER_SECONDS=3
# Until kube-proxy's next update, the Service can also lead to the stopped primary. So many connections in a row rule that out.
ACCEPTED_IN_A_ROW=12
PROXY_SECONDS=2
# tcp_user_timeout also ends a connection to a deleted pod, which NetworkPolicies have cut off
CONNECTION='user=_pooler dbname=postgres target_session_attrs=primary tcp_user_timeout=1000'
# A running query ends at once with the server.
QUERIES="select 'primary', inet_server_addr(), pg_postmaster_start_time();
select 'alive' from pg_sleep(0.5) \\watch 0.001
select from pg_sleep($SWITCHOVER_SECONDS);"
primary='' paused_at='' reported=''

query() {
  PGSSLMODE=${PGSSLMODE:-$(< /etc/authority/verification)} PGPASSWORD=$(< "$password") PGCONNECT_TIMEOUT=$LOGIN_SECONDS \
    exec psql --no-psqlrc --no-password --no-align --tuples-only "$@" "$CONNECTION"
}

# Prints a line for each login to a primary. An attempt that reaches the old primary can hang, so the next one waits
# only briefly for its end. Without that wait, logins would pile up, and slow the new primary down.
log_in_repeatedly() {
  exec 4>&1
  while true; do
    # nothing is written to descriptor 5, which closes when the attempt ends
    read -r -t $ATTEMPT_SECONDS _ < <(query --command='select 1' 5>&1 >&4 2> /dev/null)
    sleep 0.1
  done
}

wait_for_primary() { # SECONDS
  read -r -t "$1" _ < <(log_in_repeatedly)
  kill $!
}

connect_until_none_is_refused() {
  local accepted=0
  while ((accepted < ACCEPTED_IN_A_ROW)); do
    if true 2> /dev/null 4<> "/dev/tcp/$PGHOST/$PGPORT"; then
      accepted=$((accepted + 1))
    else
      accepted=0
      sleep 0.05
    fi
  done
}

wait_for_proxy() {
  read -r -t $PROXY_SECONDS _ < <(connect_until_none_is_refused)
  kill -TERM $! 2> /dev/null
}

pause() {
  kill -USR1 "$pgbouncer"
  paused_at=$SECONDS
}

resume() {
  [ -z "$paused_at" ] || kill -USR2 "$pgbouncer"
  paused_at=''
}

# Connections to a lost or frozen primary would occupy the pools until TCP gives up.
resume_with_new_primary() {
  local column value link='' commands=''
  wait_for_proxy
  # from a pipe, bash would read the long list byte by byte
  while IFS='|' read -r column value; do
    case $column in
      link) link=$value ;;
      id) [ -z "$link" ] || commands+="kill_client $value;" ;;
    esac
  done <<< "$(bash "$console" --no-align --expanded --command='show clients')"
  resume
  # after the first new login: PgBouncer forgives a failed one while its pool has any connection
  [ -z "$commands" ] || { sleep 0.2; bash "$console" --quiet <<< "$commands"; }
}

# Sets $line to the identity of the primary, or else fails with the first message. A login can begin with warnings.
read_identity() {
  local first=''
  while read -r -t $LOGIN_SECONDS -u 3 line && [ "$line" != alive ]; do
    [[ $line != 'primary|'* ]] || return 0
    first=${first:-$line}
  done
  line=$first
  return 1
}

while true; do
  exec 3< <(query <<< "$QUERIES" 2>&1)
  session=$!
  if read_identity; then
    [ -z "$primary" ] || [ "$line" = "$primary" ] || resume_with_new_primary
    resume
    primary=$line reported=''
    while read -r -t $SILENCE_SECONDS -u 3 line && [[ $line == alive || -z $line ]]; do :; done
    pause
    # until the session ends
    read -r -t $SWITCHOVER_SECONDS -u 3 -d '' _
  fi
  kill -KILL $session 2> /dev/null
  line=${line:-no response}
  [ "$line" = "$reported" ] || echo "no primary: $line"
  reported=$line
  left=$((paused_at + LONGEST_PAUSE_SECONDS - SECONDS))
  if [ -n "$paused_at" ] && ((left > 0)); then
    wait_for_primary $left
  else
    resume
    sleep 1
  fi
done
