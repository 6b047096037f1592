# shellcheck shell=bash
# Chooses the settings that the server boots with: the declared ones, or the last accepted ones if it rejects those. Needs broker.sh.
#
# The controller reads a fallback from the node's tags, reports it, and pauses the rolling update.

DECLARED=/etc/member
ACCEPTED=$DATA/accepted
# A line for each failed boot since the last successful one. It survives container restarts only.
BOOT_FAILURES=$HOME/boot-failures
FALLBACK=$HOME/conf.d/fallback.conf
# One failure can have another cause, such as a missing majority.
MAX_BOOT_FAILURES=2
# These follow from the memory of this pod, which can be less than that of the accepted settings.
SIZED='^(vm_memory_high_watermark\.absolute|[a-z_]+\.wal_max_size_bytes) '

# Prints the names of the settings that differ from the accepted ones, separated by commas.
changed_settings() {
  {
    sort "$DECLARED/rabbitmq.conf" "$ACCEPTED/rabbitmq.conf" | uniq -u | cut -d ' ' -f 1
    cmp -s "$DECLARED/enabled_plugins" "$ACCEPTED/enabled_plugins" || echo plugins
  } | sort -u | paste -s -d ,
}

# Each fallback resets the count, so the declared settings are tried again if the accepted ones fail too.
choose_settings() {
  local changed
  rm -f "$FALLBACK"
  [ -s "$ACCEPTED/rabbitmq.conf" ] && [ -s "$BOOT_FAILURES" ] && (($(wc -l < "$BOOT_FAILURES") >= MAX_BOOT_FAILURES)) || return 0
  changed=$(changed_settings)
  # the pod's probes and certificates don't fit the previous AMQP listener, which may lack TLS
  [[ -n $changed && ,$changed != *,listeners.* ]] || return 0
  echo "the server doesn't boot after the change of $changed: using the last accepted settings"
  rm "$BOOT_FAILURES"
  echo "node_tags.rejected_settings = $changed" > "$FALLBACK"
  grep -E "$SIZED" "$DECLARED/rabbitmq.conf" >> "$FALLBACK" || true
  export RABBITMQ_CONFIG_FILE=$ACCEPTED/rabbitmq.conf RABBITMQ_ENABLED_PLUGINS_FILE=$ACCEPTED/enabled_plugins
}

# Copies the declared settings to the volume if the server has booted with them. Fails until it has booted.
accept_settings() {
  local file
  [[ $(api_get 127.0.0.1 health/checks/is-in-service) = HTTP/1.?' 200 '* ]] || return
  rm -f "$BOOT_FAILURES"
  [ ! -e "$FALLBACK" ] || return 0
  mkdir -p "$ACCEPTED"
  for file in enabled_plugins rabbitmq.conf; do
    cat "$DECLARED/$file" > "$ACCEPTED/new" && flush "$ACCEPTED/new" && mv -f "$ACCEPTED/new" "$ACCEPTED/$file" || return
  done
}
