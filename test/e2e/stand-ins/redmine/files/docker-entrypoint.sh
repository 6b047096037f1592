#!/bin/bash
# Like the public image with PostgreSQL: root continues as the user redmine, which writes config/database.yml and migrates.
set -e
if ((EUID == 0)); then
  chown -R redmine: files
  exec setpriv --reuid redmine --regid redmine --init-groups "$0" "$@"
fi
[ -f config/database.yml ] || cat > config/database.yml <<YAML
production:
  adapter: postgresql
  host: "$REDMINE_DB_POSTGRES"
  database: "$REDMINE_DB_DATABASE"
  username: "$REDMINE_DB_USERNAME"
  password: "$REDMINE_DB_PASSWORD"
YAML
export SECRET_KEY_BASE=${SECRET_KEY_BASE:-$REDMINE_SECRET_KEY_BASE}
[ -n "$REDMINE_NO_DB_MIGRATE" ] || rake db:migrate
rm -f tmp/pids/server.pid
exec "$@"
