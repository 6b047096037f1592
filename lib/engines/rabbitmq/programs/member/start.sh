#!/bin/bash
# Entry point of a member: finds the seed node to join, and runs the server.
#
# Only member 0 bootstraps a cluster, and only if all other members are empty too. So if it loses its volume, it joins the others. An empty member
# listens on port 4370 (a spare epmd), a member with data on port 25672. The seed is stored on the volume: a member that was killed while joining runs
# peer discovery again, which would bootstrap a new cluster without a seed. A bootstrap also needs the permission of the controller (permit.sh).
set -eu
# shellcheck source=lib/engines/rabbitmq/programs/member/broker.sh
. /etc/member/broker.sh
# shellcheck source=lib/engines/rabbitmq/programs/member/settings.sh
. /etc/member/settings.sh
# shellcheck source=lib/engines/rabbitmq/programs/member/rejoin.sh
. /etc/member/rejoin.sh
# shellcheck source=lib/engines/rabbitmq/programs/member/permit.sh
. /etc/member/permit.sh

BOOTED=15672
MOST_MEMBERS=7
POLL_SECONDS=1
# For a controller that the same apply replaces.
PLACEMENT_SECONDS=60
REASON_LINES=3
# The Erlang VM allocates memory for the whole open files limit, which is very high on some nodes.
MAX_OPEN_FILES=65536
PROGRAMS='rabbitmq-server rabbitmqctl rabbitmq-upgrade epmd erl base64 cmp find flock grep sha256sum sync timeout'
name=$HOSTNAME
cluster=${name%-*}

# The member that bootstraps keeps its spare epmd until it has booted (maintenance.sh).
is_bootstrapping() { [ "$1" = "$cluster-0" ] && is_listening "$1" $SERVER && is_listening "$1" $EMPTY; }

# Prints the member to join, this member's name if it has to bootstrap, or nothing while that is unknown. A member that hasn't booted
# may be joining this one, and both would wait for each other. Only one that bootstraps is joined that early, so that a new cluster starts at once.
seed() {
  local other early='' empty=0 members
  members=$(</etc/member/members)
  for ((i = 0; i < members; i++)); do
    other=$cluster-$i
    [ "$other" != "$name" ] || continue
    if is_listening "$other" $BOOTED; then
      echo "$other"
      return
    fi
    if is_listening "$other" $SERVER; then
      if [ $i = 0 ] && is_listening "$other" $EMPTY; then early=$other; fi
    elif is_listening "$other" $EMPTY; then
      empty=$((empty + 1))
    fi
  done
  if [ "$name" = "$cluster-0" ] && [ $empty = $((members - 1)) ]; then seed_beyond "$members"; else echo "$early"; fi
}

# Like seed, for the members from an ordinal on. If one has a pod, a scale-down isn't finished, or the mounted number
# of members is outdated. The probes are parallel, because the lookup of a name that doesn't exist can time out.
seed_beyond() {
  local running other
  running=$(
    for ((i = $1; i < MOST_MEMBERS; i++)); do
      if is_listening "$cluster-$i" $SERVER; then echo "$cluster-$i"; fi &
      # a wildcard in a search domain resolves any name
      if has_address "$cluster-$i" && ! has_address "$cluster-$MOST_MEMBERS" && ! is_listening "$cluster-$i" $EMPTY; then echo "$cluster-$i"; fi &
    done
    wait
  )
  [ -n "$running" ] || echo "$name"
  for other in $running; do
    if is_listening "$other" $BOOTED; then
      echo "$other"
      return
    fi
  done
}

# An older member without an address may need this node for its volume. The controller moves this member only while it is empty (placement.py).
is_placed() {
  local i
  for ((i = 0; i < ${name##*-} && SECONDS < PLACEMENT_SECONDS; i++)); do
    has_address "$cluster-$i" || return 1
  done
}

# A new cluster has no messages to wait for.
accepts_seed() {
  if [ "$1" = "$name" ]; then may_bootstrap; else is_bootstrapping "$1" || { is_placed && may_join "$1"; }; fi
}

find_seed() {
  local found
  rm -f "$PERMITTED"
  [ "$name" = "$cluster-0" ] || epmd -port $EMPTY -daemon
  echo 'the volume is empty: looking for a member to join'
  while :; do
    [ "$name" != "$cluster-0" ] || ask_for_permit
    if found=$(seed) && [ -n "$found" ] && accepts_seed "$found"; then break; fi
    sleep $POLL_SECONDS
  done
  stop_asking
  echo "$found" > $DATA/seed.new
  flush $DATA/seed.new
  mv $DATA/seed.new $DATA/seed
  flush $DATA/seed
  if [ "$found" = "$name" ]; then epmd -port $EMPTY -daemon; else close_empty_port; fi
}

# Passes the server's stderr on, and copies the reason of a failed boot to the container's termination message, which the controller reports.
report_boot_failure() {
  local line remaining=0
  while IFS= read -r line; do
    printf '%s\n' "$line" >&2
    if [[ $line = *'BOOT FAILED'* ]]; then
      remaining=$REASON_LINES
      echo >> "$BOOT_FAILURES"
    fi
    if [[ $line = *[[:alpha:]]* ]] && ((remaining-- > 0)); then printf '%s ' "$line" >> /dev/termination-log || true; fi
  done
}

# use_password KEY VALUE. A restarted container keeps the previous password if the value is invalid.
use_password() {
  printf %s "$2" > "$HOME/$1.next"
  if is_valid "$1" "$HOME/$1.next" || [ ! -e "$PASSWORDS/$1" ]; then cp "$HOME/$1.next" "$PASSWORDS/$1"; fi
}

# Ends the container before the volume is touched, with the sentence of image_check.py.
check_image() {
  local program lacking=
  for program in $PROGRAMS; do [ -x "$(command -v "$program")" ] || lacking+=", $program"; done
  [ -n "$lacking" ] || return 0
  echo "the image lacks ${lacking#, }: use the default image, or add this to yours" | tee /dev/termination-log
  exit 1
}

# PID 1 ignores signals without a handler, and a trap runs only after the current command, so no command here may block for long.
trap 'exit 0' TERM INT

check_image

# Before any wait, during which the Secret could change.
mkdir -p $HOME/conf.d
(
  umask 077
  mkdir -p $PASSWORDS
  use_password administrator "$ADMINISTRATOR_PASSWORD"
  use_password cookie "$COOKIE"
  write_cookie $PASSWORDS/cookie $HOME/.erlang.cookie
  # passwords.sh applies later changes of these files
  for key in administrator cookie; do cat $SECRET/$key > $HOME/$key.seen || true; done
)

# A force-deleted pod continues to run beside its replacement for a while, and two servers would corrupt the volume. The server holds this lock until
# it exits. A waiting pod creates a marker, which ends the preStop hook of the old pod. The lock is world-writable, because the user ID can change.
(umask 0; : >> $DATA/lock)
exec 9>> $DATA/lock
if ! flock -n 9; then
  echo 'the previous pod is still running: waiting for it to stop'
  touch $AWAITED
  until flock -n 9; do sleep $POLL_SECONDS; done
fi
rm -f $AWAITED $STOPPING

# A member that was removed from the cluster starts empty when it is added again.
if [ -e $DATA/left ]; then
  rm -rf $DATA/server $DATA/seed
  flush $DATA
  rm $DATA/left
fi

limit=$(ulimit -Hn)
if [ "$limit" = unlimited ] || [ "$limit" -gt $MAX_OPEN_FILES ]; then ulimit -n $MAX_OPEN_FILES; fi

# a power failure can leave an empty file
[ -s $DATA/seed ] || find_seed
echo "cluster_formation.k8s.seed_node = rabbit@$(host "$(<$DATA/seed)")" > $HOME/conf.d/seed.conf

flags=$DATA/server/$RABBITMQ_NODENAME-feature_flags
if [ -e "$flags" ] && [ ! -s "$flags" ] && [ -s $DATA/feature-flags ]; then
  echo 'the feature flags file is empty: restoring its backup'
  cp $DATA/feature-flags "$flags"
  flush "$flags"
fi

choose_settings
bash /etc/member/passwords.sh &
bash /etc/member/maintenance.sh "$flags" &
# with this variable of the official image, the Erlang VM would become process 1, which reaps no orphans and can't be signalled from its container
unset RUNNING_UNDER_SYSTEMD
exec rabbitmq-server 2> >(report_boot_failure)
