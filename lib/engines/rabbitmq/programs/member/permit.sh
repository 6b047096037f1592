# shellcheck shell=bash
# Receives the controller's permission to bootstrap (bootstrap_permit.py), because members can't see claims.

PERMITTED=$HOME/may-bootstrap

# Replies "asks" to any request of three bytes, and ends after the request "yes".
RECEIVE_PERMIT='
{ok, Listener} = gen_tcp:listen('$EMPTY', [binary, {active, false}, {reuseaddr, true}, {backlog, 64}]),
Receive = fun Next() ->
  {ok, Socket} = gen_tcp:accept(Listener),
  Request = gen_tcp:recv(Socket, 3, 1000),
  gen_tcp:send(Socket, <<"asks">>),
  gen_tcp:close(Socket),
  Request =:= {ok, <<"yes">>} orelse Next()
end,
Receive(),
gen_tcp:close(Listener),
file:write_file("'$PERMITTED'", <<>>),
halt().'

# Starts the receiver, unless it runs or has finished.
ask_for_permit() {
  if kill -0 "${receiver:-}" 2> /dev/null || [ -e "$PERMITTED" ]; then return 0; fi
  ERL_CRASH_DUMP_SECONDS=0 erl +S 1:1 +sbwt none -noinput -eval "$RECEIVE_PERMIT" 9>&- &
  receiver=$!
}

# Frees the port.
stop_asking() { { kill -KILL "${receiver:-}" && wait "$receiver"; } 2> /dev/null || true; }

may_bootstrap() {
  [ ! -e "$PERMITTED" ] || return 0
  [ -n "${has_asked:-}" ] || echo "waiting for the controller to check that no other claim has data." \
    "To start an empty cluster anyway: kubectl exec $HOSTNAME -- touch $PERMITTED"
  has_asked=true
  return 1
}
