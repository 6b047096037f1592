# shellcheck shell=bash
# Holds a member that has lost its volume until the other members have its messages.
#
# The server starts its replicas of quorum queues empty, and they vote at once. With an outdated replica, they could elect a leader that lacks
# confirmed messages. So the member joins only when every possible majority includes a replica that has them.

FORCE_JOIN=$HOME/force-join
REJOIN_PAUSE_SECONDS=2

# Returns safe, or the first queue whose other voters haven't applied the longest log of two seconds ago. Of two voters, each has all messages,
# but the other one has to run: if it is empty too, both would elect each other.
UNSAFE_QUEUE='
true = rabbit:is_running(),
Running = rabbit_nodes:list_running() -- [Empty],
Nodes = fun(Q) -> case maps:get(nodes, amqqueue:get_type_state(Q)) of Map when is_map(Map) -> maps:keys(Map); List -> List end end,
Metric = fun(Key, Id) -> maps:get(Key, ra:key_metrics(Id), 0) end,
Sample = fun(Q) ->
  Roles = [{Id, Metric(membership, Id)} || N <- Nodes(Q), lists:member(N, Running), Id <- [{element(1, amqqueue:get_pid(Q)), N}]],
  Voters = [Id || {Id, voter} <- Roles],
  Size = length(Nodes(Q)) - length([Id || {Id, Role} <- Roles, lists:member(Role, [promotable, non_voter])]),
  {Q, Size, Voters, lists:max([0 | [Metric(last_index, Id) || Id <- Voters]])}
end,
Samples = [Sample(Q) || Q <- rabbit_amqqueue:list_by_type(quorum), lists:member(Empty, Nodes(Q))],
Samples =:= [] orelse timer:sleep(2000),
case [Q || {Q, Size, Voters, Last} <- Samples, Size > 1,
           2 * length([Id || Id <- Voters, Size =:= 2 orelse Metric(last_applied, Id) >= Last]) < Size] of
  [] -> safe;
  [First | _] -> unicode:characters_to_list(rabbit_misc:rs(amqqueue:get_name(First)))
end.'

# Sets `verdict` to the response of a member. The CLI gets its own home with the mounted cookie, which can be rotated during the wait.
ask_about_replicas() {
  local home=$HOME/rejoin file=$SECRET/cookie
  is_valid cookie "$file" || file=$PASSWORDS/cookie
  (umask 077 && mkdir -p "$home" && write_cookie "$file" "$home/.erlang.cookie")
  # in the background, so that a signal ends the wait
  HOME=$home timeout 60 rabbitmqctl --node "rabbit@$(host "$1")" eval "Empty = '$RABBITMQ_NODENAME', $UNSAFE_QUEUE" > "$home/out" 2> "$home/err" &
  if wait $! && [ -s "$home/out" ]; then verdict=$(tail -n 1 "$home/out"); else verdict="no response from $1: $(head -n 1 "$home/err")"; fi
}

# may_join SEED
may_join() {
  local before=${verdict:-}
  [ ! -e "$FORCE_JOIN" ] || return 0
  ask_about_replicas "$1"
  [ "$verdict" != safe ] || return 0
  [ "$verdict" = "$before" ] || echo "waiting for the other replicas ($verdict): start the other members." \
    "To join anyway, which can lose confirmed messages: kubectl exec $HOSTNAME -- touch $FORCE_JOIN"
  sleep $REJOIN_PAUSE_SECONDS
  return 1
}
