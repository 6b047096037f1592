#!/bin/bash
# Runs psql on PgBouncer's console, which needs no password from the user that runs PgBouncer.
exec psql --no-psqlrc --no-password --host=/tmp --username=pgbouncer --dbname=pgbouncer "$@"
