#!/bin/bash
# Background loop that applies the administrator's password and the Erlang cookie to the running server.
#
# The server reads the password only at bootstrap, and the cookie only at startup. The kubelets update the mounted Secret at different times, so a
# member acts only when its own file changes. Otherwise a member with a stale file would set the previous password again.
#
# The server reads new values from files, because arguments are visible in the process list.
set -u
# shellcheck source=lib/engines/rabbitmq/programs/member/broker.sh
. /etc/member/broker.sh

PAUSE_SECONDS=5
# Longer than the kubelets need to update a Secret, so a login that fails for this long is not caused by a rotation in progress.
RECHECK_SECONDS=180
umask 077

# An error message could quote the value, so the output is discarded.
evaluate() { timeout 60 rabbitmqctl eval "{ok, Value} = file:read_file(\"$1\"), $2." > /dev/null 2>&1; }

set_administrator() {
  evaluate "$1" 'ok = rabbit_auth_backend_internal:change_password(<<"administrator">>, Value, <<"administrator">>)'
}

# The cookie is checked only in the handshake, so members stay connected. The server also replaces the file of the CLI tools, so that both agree even
# if this call times out.
set_cookie() {
  write_cookie "$1" $HOME/cookie.new
  evaluate $HOME/cookie.new "ok = file:rename(\"$HOME/cookie.new\", \"$HOME/.erlang.cookie\"), erlang:set_cookie(binary_to_atom(Value))"
}

follow() {
  local key=$1 new=$HOME/$1.next
  if cmp -s "$SECRET/$key" "$HOME/$key.seen" || ! cat "$SECRET/$key" > "$new" 2> /dev/null; then return; fi
  if ! is_valid "$key" "$new"; then
    echo "the key $key of the system Secret is empty or has invalid characters: keeping the current value"
  elif "set_$key" "$new"; then
    cp "$new" "$PASSWORDS/$key"
    echo "applied the key $key of the system Secret"
  else
    echo "could not apply the key $key of the system Secret: retrying"
    return
  fi
  mv "$new" "$HOME/$key.seen"
}

# Restores the password if it changed while all members were stopped, or in the management UI.
check_login() {
  local response
  response=$(api_get 127.0.0.1 whoami)
  case ${response%%$'\r'*} in
    *' 200 '*) may_reset=false next_check=$((SECONDS + RECHECK_SECONDS)) ;;
    *' 401 '*)
      if ! $may_reset; then
        may_reset=true next_check=$((SECONDS + RECHECK_SECONDS))
      elif is_valid administrator $PASSWORDS/administrator; then
        set_administrator $PASSWORDS/administrator
      fi
      ;;
  esac
}

may_reset=true next_check=0
while sleep $PAUSE_SECONDS; do
  follow cookie
  follow administrator
  if ((SECONDS >= next_check)); then check_login; fi
done
