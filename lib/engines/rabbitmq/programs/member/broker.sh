# shellcheck shell=bash
# Functions and paths that the member's scripts share.

HOME=/run/rabbitmq
DATA=/data
# Exists while the next pod of the same name waits for this pod to stop.
# shellcheck disable=SC2034 # used by the scripts that source this file
AWAITED=$DATA/awaited
# The mounted system Secret, and the values that the server currently uses.
# shellcheck disable=SC2034
SECRET=/etc/member-system
PASSWORDS=/dev/shm/system-passwords
# Mounted with `tls`.
AUTHORITY=/etc/authority
# Exists from the start of the preStop hook.
# shellcheck disable=SC2034
STOPPING=$HOME/stopping
# shellcheck disable=SC2034
SERVER=25672
EMPTY=4370
export HOME

# Ends the spare epmd that marks a member as empty (start.sh).
close_empty_port() { epmd -port $EMPTY -kill > /dev/null 2>&1 || true; }

# The DNS name of a member.
host() { echo "$1.$DOMAIN"; }
is_listening() { timeout 2 bash -c "exec 3<>/dev/tcp/$(host "$1")/$2" 2>/dev/null; }
has_address() { timeout 2 getent hosts "$(host "$1")" > /dev/null 2>&1; }

# api_get HOST PATH prints the HTTP response of the management API. It uses only the shell, because each CLI call starts an Erlang VM.
api_get() {
  # the password leaves the pod only by TLS, once all members have it (certificates.py)
  if [ "$1" != 127.0.0.1 ] && grep -qs verify $AUTHORITY/verification; then
    api_request "$2" | timeout 5 openssl s_client -quiet -verify_return_error -CAfile $AUTHORITY/ca.crt -connect "$1:15671"
  else
    # shellcheck disable=SC2016 # expanded by the inner shell
    api_request "$2" | timeout 5 bash -c 'exec 3<>"/dev/tcp/$0/15672" && cat >&3 && cat <&3' "$1"
  fi 2> /dev/null
}

api_request() {
  printf 'GET /api/%s HTTP/1.0\r\nAuthorization: Basic %s\r\n\r\n' "$1" "$(printf 'administrator:%s' "$(< $PASSWORDS/administrator)" | base64 | tr -d '\n')"
}

# Prints the controller's command for a pod UID or member name, from the replicated global parameter "orders". A drained member has no listener, so
# the other members are the fallback.
command_for() {
  local response i members
  members=$(</etc/member/members)
  response=$(api_get 127.0.0.1 global-parameters/orders)
  for ((i = 0; i < members; i++)); do
    [ -z "$response" ] || break
    response=$(api_get "$(host "${HOSTNAME%-*}-$i")" global-parameters/orders)
  done
  # during a password rotation, another member can have set a password that this member doesn't have yet
  if [[ $1 = "$POD_UID" && ${response%%$'\r'*} = *' 401 '* ]]; then response=$(timeout 30 rabbitmqctl list_global_parameters); fi
  [[ $response =~ \"$1\":\"([^\"]*)\" ]] && echo "${BASH_REMATCH[1]}"
  return 0
}

# Flushes files to disk. Otherwise they can be missing or empty after a power failure. Without -d, uutils flushes all file systems of the node.
flush() { sync -d "$@" && sync -d "$DATA"; }

# write_cookie SOURCE TARGET. Erlang accepts at most 255 printable ASCII characters, so any other value is replaced with its digest.
write_cookie() {
  local LC_ALL=C value printable='^[ -~]{0,255}$'
  value=$(tr -d '\r\n\0' < "$1")
  [[ $value =~ $printable ]] || value=$(sha256sum < "$1" | cut -d ' ' -f 1)
  printf %s "$value" > "$2"
}

# The same rule as the controller's: not empty, UTF-8, and no control characters. Any cookie that isn't empty is valid.
is_valid() { [ -s "$2" ] && { [ "$1" = cookie ] || ! tr '\n' '\t' < "$2" | LC_ALL=C.UTF-8 grep -aqvx '[^[:cntrl:]]*'; }; }
