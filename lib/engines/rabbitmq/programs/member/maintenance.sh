#!/bin/bash
# Background loop for tasks that neither the server nor the controller can do.
#
# It backs up the feature flags file: the server writes it without fsync, and doesn't start if it is empty. It also runs the controller's commands
# that need a CLI tool: forgetting a node, and adding stream replicas. And it ends a server that a full disk has left without Raft.
set -u
# shellcheck source=lib/engines/rabbitmq/programs/member/broker.sh
. /etc/member/broker.sh
# shellcheck source=lib/engines/rabbitmq/programs/member/settings.sh
. /etc/member/settings.sh
# shellcheck source=lib/engines/rabbitmq/programs/member/oversized.sh
. /etc/member/oversized.sh

PAUSE_SECONDS=5
# A rotation of the password also fails logins, and each CLI call starts an Erlang VM.
RAFT_PAUSE_SECONDS=20
next_raft_check=0
flags=$1

# Adds a replica of each stream to a member that has none. "rabbitmq-streams grow" does the same from RabbitMQ 4.2.3 on.
add_stream_replicas() {
  local node=$1
  timeout 60 rabbitmqctl eval "
    Lacks = fun(Q) -> not lists:member('$node', maps:get(nodes, amqqueue:get_type_state(Q))) end,
    Streams = [Q || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) =:= rabbit_stream_queue],
    [rabbit_stream_coordinator:add_replica(Q, '$node') || Q <- Streams, Lacks(Q)]."
}

back_up_flags() {
  if [ -s "$flags" ] && ! cmp -s "$flags" $DATA/feature-flags; then
    # also flush the other files that the server wrote at startup. It syncs quorum queues itself
    find $DATA/server -type f -not -path '*/quorum/*' -exec sync -d {} +
    cp "$flags" $DATA/feature-flags.new
    flush $DATA/feature-flags.new
    mv $DATA/feature-flags.new $DATA/feature-flags
    flush $DATA/feature-flags
  fi
}

run_command() {
  local command
  command=$(command_for "$HOSTNAME")
  case $command in
    "forget "*) timeout 60 rabbitmqctl forget_cluster_node "rabbit@$(host "${command#forget }")" ;;
    # the server rejects this while an existing replica lags behind. The command is then repeated
    "copy streams to "*) add_stream_replicas "rabbit@$(host "${command#copy streams to }")" ;;
  esac
}

# After repeated write errors, the supervisors of Raft give up (rabbitmq/ra#585). The server then keeps its ports open,
# and rejects all logins until it restarts.
end_without_raft() {
  [[ $SECONDS -ge $next_raft_check && $(api_get 127.0.0.1 whoami) = HTTP/???' 401 '* ]] || return 0
  timeout 60 rabbitmqctl eval '
    HasRaft = is_pid(whereis(ra_systems_sup)) andalso supervisor:which_children(ra_systems_sup) =/= [],
    HasRaft orelse not rabbit:is_running() orelse begin
      io:put_chars(standard_error, "Raft has stopped, as after a full disk: ending the server\n"),
      erlang:halt(1)
    end.' > /dev/null 2>&1
  next_raft_check=$((SECONDS + RAFT_PAUSE_SECONDS))
}

booted=false
while sleep $PAUSE_SECONDS; do
  back_up_flags
  if ! $booted && accept_settings; then
    booted=true
    close_empty_port
  fi
  run_command
  close_oversized
  end_without_raft
done
