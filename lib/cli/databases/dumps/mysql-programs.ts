// The shell scripts that load in the primary. They run to their end also if the connection to the command is lost.
// The first lines of their input are the password of the owner, and a random one for a temporary user.
// Their arguments are the database, its owner, and the database as a statement and as SHOW GRANTS write it.
// With a sixth argument, a value that the server changes fails a load into the temporary database.
// With a seventh, so does a table that would lose all of its rows.
import { HARM_LINE } from './load-guard';
import { UNCHANGED } from './loader';
import { MARKER_FUNCTIONS } from './mysql-markers';
import { COMMITTING, LOADED } from './mysql-script';

/** The exit code of `run` if the last commit was sent, and not confirmed. */
const IN_DOUBT = 2;
/**
 * Reads the client's output, and prints the digest of the input. Without a strict `sql_mode`, as in a dump, a value
 * that is changed is only a warning.
 */
const VERDICT = `
/^Warning \\(Code (1264|1265|1292|1366|1406)\\)/ && shown++ < 5 {
  print "WARNING: a value was changed: " $0 | "cat >&2"
}
/^Warning \\(Code 1366\\): Incorrect string/ { damaged = 1 }
{ last = $0 }
END {
  if (last == "${COMMITTING}") exit ${IN_DOUBT}
  if (last !~ /^${LOADED} [0-9a-f]+$/ || (damaged && strict)) exit 1
  if (shown && strict && exact) { print "${HARM_LINE}changed-values: as the lines above say" | "cat >&2"; exit 1 }
  sub(/.* /, "", last); print last
}`;

/** With `--binary-mode`, the client runs none of its own commands. */
const CLIENTS = `
database=$1 owner=$2 exact=$6 stage=
trap '' HUP PIPE
IFS= read -r password && IFS= read -r secret || exit ${UNCHANGED}
superuser=$(cat /dev/shm/system-passwords/superuser)
options='-S /run/mysqld/mysqld.sock --default-character-set=utf8mb4 --max-allowed-packet=1G'
client() (
  export MYSQL_PWD="$2"; user=$1 name=$3; shift 3
  exec mysql $options --binary-mode --batch --raw --skip-column-names --user="$user" --database="$name" "$@"
)
root() { printf '%s\\n' "$2" | client root "$superuser" "$1"; }
run() {
  client "$1" "$2" "$3" --show-warnings --unbuffered --init-command="set autocommit = 0$4" |
    awk -v strict="$stage" -v exact="$exact" '${VERDICT}'
}
${MARKER_FUNCTIONS}
client "$owner" "$password" "$database" --execute='do 1' < /dev/null || exit ${UNCHANGED}`;

/**
 * Creates a database beside the app's, and a user with the owner's privileges, but for this database instead. Both are
 * named after this process, by which a later load knows the remains of a pod that was killed.
 */
const STAGE = `${CLIENTS}
stage=cdk8s_patterns_load_$$
discard() { root mysql "drop database if exists $1; drop user if exists $1@localhost"; }
fail() { exit ${UNCHANGED}; }
dump() { MYSQL_PWD=$superuser mysqldump $options -u root --no-data --skip-lock-tables --set-gtid-purged=OFF \\
  --no-tablespaces "$@"; }
portable() { LC_ALL=C sed -e "s/DEFINER=.$stage.@.localhost.//" -e "s/[\\\`\\"]$stage[\\\`\\"]\\.\\{0,1\\}//g"; }
characters() {
  root "$1" "select concat('character set ', @@character_set_database, ' collate ', @@collation_database)"
}
for name in $(root mysql "select name from (select schema_name name from information_schema.schemata
    union select convert(user using utf8mb3) from mysql.user) names
    where name regexp '^cdk8s_patterns_load_[0-9]+\\$'"); do
  [ $name != $stage ] && [ -d /proc/\${name##*_} ] || discard $name
done
trap 'discard $stage' EXIT
settings=$(characters "$database") && root mysql "create database $stage $settings;
  create user $stage@localhost identified by '$secret'; grant all on $stage.* to $stage@localhost" || fail
client "$owner" "$password" "$database" --execute='show grants' < /dev/null | grep '^GRANT .* ON .[^.]*[^*]\\.' |
  grep -vF -e "ON $3." -e "ON $4." | sed "s/ TO .*/ TO $stage@localhost;/" | client root "$superuser" mysql`;

const VIEWS = 'select table_name from information_schema.views where table_schema = database() order by 1';
/** Writes the statements that print the name of each table with a row. */
const FILLED = `select concat('select ', quote(table_name), ' from ', sys.quote_identifier(table_name), ' limit 1;')
  from information_schema.tables where table_schema = database() and table_type = 'BASE TABLE' order by 1`;
/** A table with a trigger can't move to another database. */
const DROP_TRIGGERS = `select concat('drop trigger ', sys.quote_identifier(trigger_name), ';')
  from information_schema.triggers where trigger_schema = database()`;
/** Writes the statements that move the tables. A foreign key to a table that the dump lacks doesn't move with them. */
const MOVE = `set group_concat_max_len = 1073741824;
select coalesce(concat('rename table ', group_concat(
    database(), '.', sys.quote_identifier(table_name), ' to ', sys.quote_identifier(table_name)), ';'), '')
  from information_schema.tables where table_schema = database() and table_type = 'BASE TABLE';
select concat('alter table ', child, ' drop foreign key ', name, '; alter table ', child, ' add constraint ', name,
    ' foreign key (', own, ') references ', parent, ' (', others, ') ', rules, ';')
  from (select sys.quote_identifier(k.table_name) child, sys.quote_identifier(k.constraint_name) name,
      sys.quote_identifier(k.referenced_table_name) parent,
      concat('on update ', update_rule, ' on delete ', delete_rule) rules,
      group_concat(sys.quote_identifier(column_name) order by ordinal_position) own,
      group_concat(sys.quote_identifier(referenced_column_name) order by ordinal_position) others
    from information_schema.key_column_usage k
      join information_schema.referential_constraints using (constraint_schema, constraint_name)
    where constraint_schema = database() and referenced_table_schema = database() and k.referenced_table_name not in (
      select table_name from information_schema.tables where table_schema = database())
    group by child, name, parent, rules) dangling`;

/**
 * Loads beside the app's database, and then moves the tables, which copies no rows. Views and stored programs can't
 * move, so the owner creates them again, with statements that have worked once. Privileges belong to the name of a
 * database, so they outlast its drop. The fifth argument is the statement that drops it, if any.
 */
export const LOAD_BESIDE = `${STAGE}
digest=$(run $stage "$secret" $stage) || fail
if [ -n "$7" ]; then
  filled() { statements=$(root "$1" "${FILLED}") && root "$1" "$statements"; }
  before=$(filled "$database") && after=$(filled $stage) || fail
  emptied=$(printf '%s\\n' "$before" | grep -vxF -e "$after" | awk '$0 && n++ < 5 { printf "%s%s", s, $0; s = ", " }')
  [ -z "$emptied" ] || { printf '%s\\n' "${HARM_LINE}emptied-tables: $emptied" >&2; fail; }
fi
programs=$(dump --no-create-info --routines --events $stage) && names=$(root $stage "${VIEWS}") || fail
views=$([ -z "$names" ] || printf '%s\\n' "$names" | {
  set --; while IFS= read -r name; do set -- "$@" "$name"; done; dump --skip-triggers -- $stage "$@"; }) || fail
define() { printf '%s\\n' "$programs" "$views" | portable | client "$@"; }
untrigger() { statements=$(root $stage "${DROP_TRIGGERS}") && root $stage "$statements"; }
untrigger && define $stage "$secret" $stage && untrigger || fail
settings=$(characters $stage) && move=$(root $stage "${MOVE}") && mark unknown || fail
if ! progress=$(root mysql "set lock_wait_timeout = 10, foreign_key_checks = 0; $5; select 'dropped';
    set lock_wait_timeout = default; create database if not exists $3; alter database $3 $settings;
    use $3; $move"); then
  [ -z "$progress" -o -z "$5" ] && root "$database" 'do 1' && unmark && fail
  trap - EXIT
  echo "the tables of the input are in the database $stage, until the next load" >&2
  exit 1
fi
define "$owner" "$password" "$database" || exit 1
mark committed || :`;

/** Runs a script on empty copies of the app's tables. A view that can't be copied matters only if it is used. */
export const REHEARSE = `${STAGE}
dump --force --routines -- "$database" 2> /dev/null |
  LC_ALL=C sed -e 's/DEFINER=\`[^\`]*\`@\`[^\`]*\`//' -e '/^ALTER DATABASE /d' |
  client $stage "$secret" $stage --force 2> /dev/null
run $stage "$secret" $stage ', foreign_key_checks = 0' || fail`;

/**
 * Runs a script in the app's database. The eighth argument is the digest of the input. With a ninth, a statement
 * commits by itself, so a script that fails may have changed something.
 */
export const RUN_IN_PLACE = `${CLIENTS}
digest=$8
mark unknown || exit ${UNCHANGED}
run "$owner" "$password" "$database" > /dev/null
case $?,$9 in
  0,*) mark committed || : ;;
  1,) unmark; exit 1 ;;
  *) exit 1 ;;
esac`;
