#!/bin/bash
# Runs PgBouncer with follow.sh, and reloads it when its password or its certificate changes.
set -u
here=${0%/*}
password=/etc/pooler-credentials/password
# Debian's /usr/bin/psql is a wrapper that starts slowly
for folder in /usr/sbin /usr/lib/postgresql/*/bin; do PATH=$folder:$PATH; done
for program in pgbouncer psql; do
  $program --version > /dev/null || { echo "the image has no working $program: set pooler.image to one that has it" | tee /dev/termination-log; exit 1; }
done

write_settings() {
  local value
  value=$(< "$password")
  printf '"_pooler" "%s"\n' "${value//\"/\"\"}" > /dev/shm/users
  echo "server_tls_sslmode = $(< /etc/authority/verification)" > /dev/shm/verification.ini
}

# The kubelet replaces these links after it has written the new files.
versions() { readlink /etc/{pooler-credentials,member-tls,generated-tls,authority}/..data; }

umask 077
# containerd's soft limit is 1024, and each client needs a file descriptor
ulimit -n "$(ulimit -Hn)"
loaded=$(versions)
write_settings
pgbouncer "$here/pgbouncer.ini" &
pgbouncer=$!
bash "$here/follow.sh" $pgbouncer "$password" &
follower=$!
# With SIGINT, PgBouncer waits for open transactions. With SIGTERM it waits for clients, and the pools of apps never disconnect.
trap 'kill $follower; kill -INT $pgbouncer; wait $pgbouncer; exit' TERM INT

# without follow.sh, PgBouncer could remain paused
while kill -0 $pgbouncer && kill -0 $follower; do
  sleep 5 &
  wait -n
  bash "$here/lost_clients.sh" /proc/net/tcp*
  mounted=$(versions)
  if [ "$mounted" != "$loaded" ]; then
    loaded=$mounted
    write_settings
    kill -HUP $pgbouncer
  fi
done
exit 1
