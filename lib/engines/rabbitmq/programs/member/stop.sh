#!/bin/bash
# preStop hook: waits until the other members have a quorum without this member, and transfers the leadership of its queues.
#
# The controller knows whether this is a restart or a scale-down, and the member reads its commands until it stops. Without a command, it
# continues to serve as long as a scale-down may have removed it.
set -u
# shellcheck source=lib/engines/rabbitmq/programs/member/broker.sh
. /etc/member/broker.sh

# Timeouts: for a restarting controller, for replicas to catch up, and for CLI calls, which can need half of their time to start on a busy node.
COMMAND_SECONDS=40
QUORUM_SECONDS=75
DRAIN_SECONDS=60
SHED_SECONDS=60
# Between two requests to member 0, and until a kubelet has updated a mounted ConfigMap.
ASK_SECONDS=20
MOUNT_SECONDS=130
hold_seconds=$1

# Deletes this member's stream replicas when all other replicas have the leader's offset of two seconds ago. Later confirmed messages are on a
# majority of the remaining members. If the deleted replica was the leader, the others elect a new one.
# shellcheck disable=SC2016 # it is Erlang
SHED='
Streams = rabbit_amqqueue:list_stream_queues_on(node()),
Replicas = fun(Q) -> osiris_writer:query_replication_state(amqqueue:get_pid(Q)) end,
Offsets = [element(1, maps:get(node(amqqueue:get_pid(Q)), Replicas(Q))) || Q <- Streams],
timer:sleep(2000),
Has = fun(Node, State, Offset) -> element(1, maps:get(Node, State, {-2, 0})) >= Offset end,
Others = fun(Q) -> maps:get(nodes, amqqueue:get_type_state(Q)) -- [node()] end,
case lists:all(fun({Q, Offset}) -> State = Replicas(Q), lists:all(fun(Node) -> Has(Node, State, Offset) end, Others(Q)) end, lists:zip(Streams, Offsets)) of
  true -> rabbit_stream_queue:delete_all_replicas(node());
  false -> behind
end.'

# Stops the server, and leaves the Raft group that coordinates all streams, which `reset` doesn't. Of two voters, the remaining one can remove the
# other only as the leader, so this fails until another member is the leader. The group adds each running node: a voter that has lost its volume is
# replaced by its removal, and this member is removed only after its stop.
# It also fails if a classic queue has got a message that the controller's statistics don't show yet.
LEAVE='
Name = rabbit_stream_coordinator,
Me = {Name, node()},
Stop = fun() ->
  Classic = [Q || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) =:= rabbit_classic_queue, node(amqqueue:get_pid(Q)) =:= node()],
  [] = [has_messages || Q <- Classic, [{messages, Count}] <- [rabbit_amqqueue:info(Q, [messages])], Count =/= 0],
  rabbit:stop()
end,
case is_pid(whereis(Name)) of
  false -> Stop();
  _ ->
    Servers = [{Name, N} || N <- rabbit_nodes:list_running(), is_pid(erpc:call(N, erlang, whereis, [Name], 5000))],
    {ok, Members, Leader} = ra:members(Servers),
    [{ok, _, _} = ra:remove_member(Leader, Id) || Id <- Members -- Servers],
    Successor = lists:min([Id || Id <- Members -- [Me], lists:member(Id, Servers)]),
    Leader =/= Me orelse error({transferring, ra:transfer_leadership(Me, Successor)}),
    Stop(),
    {removed, rpc:call(element(2, Leader), ra, remove_member, [Leader, Me], 10000)}
end.'

# The kubelet updates no ConfigMap of a terminating pod, so the number of members is that of member 0, which no scale-down removes.
DECLARED='
case filelib:is_file("'$STOPPING'") of
  true -> stopping;
  false -> {ok, Text} = file:read_file("/etc/member/members"), binary_to_integer(string:trim(Text))
end.'

may_be_removed() {
  local ordinal=${HOSTNAME##*-} first=${HOSTNAME%-*}-0 declared
  ((ordinal > 0)) || return 1
  # its pod was force-deleted, and the others wait for it to stop
  [ "$(command_for "$HOSTNAME")" != return ] || return 1
  ((ordinal < $(</etc/member/members))) || return 0
  # without a server, it has no vote
  is_listening "$HOSTNAME" $SERVER || return 1
  declared=$(timeout 30 rabbitmqctl --node "rabbit@$(host "$first")" eval "$DECLARED" 2> /dev/null | tail -n 1)
  case $declared in
    stopping) return 1 ;;
    [1-9]) ((ordinal >= declared || SECONDS < MOUNT_SECONDS)) ;;
    *) has_address "$first" ;;
  esac
}

# Follows the commands of a scale-down, until another command arrives or the time is over.
await_command() {
  while ((SECONDS < limit)) && [ ! -e $AWAITED ]; do
    command=$(command_for "$POD_UID")
    case $command in
      hold) ;;
      # a node that is marked as drained gets no new replicas. It isn't really drained, so its replicas still vote
      drain) timeout $DRAIN_SECONDS rabbitmqctl eval 'rabbit_maintenance:mark_as_being_drained().' ;;
      shed) timeout $SHED_SECONDS rabbitmqctl eval "$SHED" ;;
      leave) if timeout 60 rabbitmqctl eval "$LEAVE"; then break; else command=hold; fi ;;
      ?*) break ;;
    esac
    if [ -n "$command" ]; then
      limit=$hold_seconds ask_at=$hold_seconds
    elif ((SECONDS >= ask_at)); then
      if may_be_removed; then limit=$hold_seconds ask_at=$((SECONDS + ASK_SECONDS)); else limit=$COMMAND_SECONDS ask_at=$hold_seconds; fi
    fi
    sleep 1
  done
}

is_held() { ((SECONDS < hold_seconds)) && [[ $(command_for "$POD_UID") =~ ^(hold|drain|shed|leave)$ ]]; }

# Both fail if a scale-down has removed this member meanwhile.
await_quorum() {
  timeout $((QUORUM_SECONDS + 5)) rabbitmq-upgrade await_online_quorum_plus_one -t $QUORUM_SECONDS &
  while kill -0 $! 2> /dev/null && [ ! -e $AWAITED ]; do
    if is_held; then
      kill $!
      return 1
    fi
    sleep 0.5
  done
}
drain() {
  [ ! -e $AWAITED ] || return 0
  timeout $DRAIN_SECONDS rabbitmq-upgrade drain &
  while kill -0 $! 2> /dev/null && [ ! -e $AWAITED ]; do sleep 0.2; done
  if [ ! -e $AWAITED ] && is_held; then
    timeout $DRAIN_SECONDS rabbitmq-upgrade revive
    return 1
  fi
}

touch $STOPPING
command='' limit=$COMMAND_SECONDS ask_at=$ASK_SECONDS
while :; do
  await_command
  # the pod was force-deleted, and its replacement is waiting for the volume
  [ ! -e $AWAITED ] || exit 0
  case $command in
    # all members stop, so leadership can't be transferred
    end) ;;
    leave)
      # the other members have all its data: leave the cluster
      if timeout 60 rabbitmqctl reset; then
        touch $DATA/left
        flush $DATA/left
      fi
      ;;
    *)
      if ! { await_quorum && drain; }; then
        limit=$hold_seconds ask_at=$hold_seconds
        continue
      fi
      ;;
  esac
  exit 0
done
