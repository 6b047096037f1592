# shellcheck shell=bash
# Closes connections whose unfinished message or transaction holds the memory alarm. Needs broker.sh.
#
# The server checks max_message_size only when it has the whole message, and it stops reading during an alarm. So the message would never be
# rejected, a transaction never committed, and all publishers would stay blocked. Neither was confirmed to its client.

# A CLI call needs memory too, so it is rare during an alarm with another cause.
OVERSIZED_PAUSE_SECONDS=60
next_oversized_check=0

# No API has the size of an incomplete message. If a release stores it differently, the pattern doesn't match, and the connection stays open.
# In 4.2, the state of a channel has one more element.
CLOSE_OVERSIZED='
{ok, MaxMessage} = application:get_env(rabbit, max_message_size),
MaxTransaction = vm_memory_monitor:get_memory_limit() div 3,
Info = fun(Pid, Key) -> element(2, process_info(Pid, Key)) end,
Close = fun(Connection, Format, Values) -> rabbit_networking:close_connection(Connection, lists:flatten(io_lib:format(Format, Values))) end,
CheckMessages = fun(Connection) ->
  [Close(Connection, "message size ~b is larger than configured max size ~b", [Size, MaxMessage])
   || {{channel, _}, {_, State}} <- Info(Connection, dictionary), is_tuple(State),
      [content_body, _, Missing, {content, _, _, _, _, Received} | _] <- [tuple_to_list(State)],
      Size <- [Missing + iolist_size(Received)], Size > MaxMessage]
end,
CheckTransaction = fun(Channel) ->
  [Close(Connection, "transaction is larger than ~b bytes, and the memory alarm is in effect", [MaxTransaction])
   || [{_, Uncommitted}, {_, Connection}] <- [rabbit_channel:info(Channel, [messages_uncommitted, connection])],
      Uncommitted > 0, garbage_collect(Channel),
      Info(Channel, memory) + lists:sum([Size || {_, Size, _} <- lists:ukeysort(1, Info(Channel, binary))]) > MaxTransaction]
end,
[catch CheckMessages(Connection) || Connection <- rabbit_networking:local_connections()],
[catch CheckTransaction(Channel) || Channel <- rabbit_channel:list_local()],
ok.'

close_oversized() {
  if [[ $(api_get 127.0.0.1 health/checks/local-alarms) != *'"memory"'* ]]; then
    next_oversized_check=0
  elif ((SECONDS >= next_oversized_check)); then
    timeout 60 rabbitmqctl eval "$CLOSE_OVERSIZED" > /dev/null
    next_oversized_check=$((SECONDS + OVERSIZED_PAUSE_SECONDS))
  fi
}
