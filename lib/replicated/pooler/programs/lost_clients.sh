#!/bin/bash
# lost_clients.sh TABLE…: disconnects the clients that acknowledge no reply, by the rule of lost_clients.py.
#
# The kernel's tables and PgBouncer write addresses differently. So a client is known by its port, and stays connected
# while a living client has the same port.
set -u
console=${0%/*}/console.sh
ports=$(awk -v listening="$(printf ':%04X$' "$PGPORT")" '
  $2 ~ listening && $4 == "01" {
    sub(/.*:/, "", $3)
    if ($5 !~ /^0+:/ && ($7 !~ /^0+[0-6]$/ || $9 >= 7)) lost[$3]; else living[$3]
  }
  END { for (port in lost) if (!(port in living)) print port }' "$@")
[ -n "$ports" ] || exit 0

bash "$console" --no-align --expanded --command='show clients' | while IFS='|' read -r column value; do
  case $column in
    port) printf -v port %04X "$value" ;;
    id) [[ $ports != *$port* ]] || echo "kill_client $value;" ;;
  esac
done | bash "$console" --quiet
