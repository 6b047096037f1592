"""Queries of the catalog of the source, for PostgreSQL 10 and newer. Newer columns are read through to_jsonb()."""

# The relations that pg_dump copies. Of an extension's tables, these are the rows that it has registered as configuration.
#
# A published table rejects updates unless it has a replica identity without generated columns. Without an index, the subscriber finds a row
# by all columns, and some types have no equality.
RELATIONS = """
    with relations as (
      select c.oid, relkind, relowner, relpages, relpersistence, relreplident, relforcerowsecurity,
          format('%I.%I', nspname, relname) as name, e.oid is not null as of_extension,
          coalesce(extcondition[array_position(extconfig, c.oid)], '') as condition
        from pg_class c join pg_namespace n on n.oid = relnamespace
          left join pg_depend d on (d.classid, d.objid, d.deptype) = ('pg_class'::regclass, c.oid, 'e') left join pg_extension e on e.oid = refobjid
        where relkind in ('r', 'p', 'm', 'S') and nspname !~ '^(pg_|information_schema$|cdk8s_import$)'
          and (e.oid is null or c.oid = any (extconfig) and extname <> 'pg_cron')),
    tables as (
      select r.*, columns, coalesce(relpersistence = 'p' and not of_extension and case relreplident
            when 'f' then generated is null and (key is not null or is_comparable)
            when 'n' then false
            else key is not null and not key && coalesce(generated, '{}') end, false) as is_followed
        from relations r,
          lateral (select (select indkey::int2[] from pg_index where indrelid = r.oid and indisvalid and indimmediate
            and case relreplident when 'i' then indisreplident else indisprimary end) as key) k,
          lateral (select string_agg(quote_ident(attname), ', ' order by attnum) filter (where not is_generated) as columns,
              array_agg(attnum) filter (where is_generated) as generated,
              bool_and(typcategory not in ('G', 'C') and typtype <> 'd'
                and typname !~ '^_?(json|jsonpath|xml|point|line|lseg|box|path|polygon|circle)$') as is_comparable
            from pg_attribute a join pg_type t on t.oid = atttypid,
              lateral (select atthasdef and coalesce(to_jsonb(a) ->> 'attgenerated', '') <> '' as is_generated) g
            where attrelid = r.oid and attnum > 0 and not attisdropped) a
        where relkind = 'r')
"""
# The name, the equality and the type of each column of a unique index that has all rows. No operator accepts a domain over an enum.
KEY = """
    select json_agg(json_build_array(quote_ident(attname), format('operator(%s.%s)', oprnamespace::regnamespace, oprname),
        format_type(atttypid, atttypmod)) order by attnum)
      from pg_index, unnest(indkey::int2[], indclass::oid[]) k (number, class), pg_attribute, pg_type y, pg_opclass c, pg_amop, pg_operator o
      where indrelid = tables.oid and is_followed and indisunique and indisvalid and indpred is null and indexprs is null
        and (attrelid, attnum) = (indrelid, number) and y.oid = atttypid and c.oid = class and o.oid = amopopr
        and (amopfamily, amoplefttype, amoprighttype, amopstrategy) = (opcfamily, opcintype, opcintype, 3)
      group by indexrelid, indisprimary, indclass
      having bool_and(attnotnull and (typtype, typcategory) <> ('d', 'E')) and count(*) = cardinality(indclass::oid[])
      order by indisprimary desc, indexrelid limit 1"""
# It changes with what can change rows without sending them: a failover, a rewrite, a column that is replaced, or another publication.
STAMP = """
    select concat_ws(' ', pg_postmaster_start_time(), relfilenode, relnatts, (select p.xmin || ' ' || r.xmin
        from pg_publication p join pg_publication_rel r on prpubid = p.oid where pubname = 'cdk8s_import' and prrelid = c.oid))
      from pg_class c where c.oid = tables.oid"""
TABLES = RELATIONS + """
    select coalesce(json_agg(t order by name), '[]') from (select oid, name, columns, condition, is_followed, (%s) as key, (%s) as stamp,
      exists (select from pg_constraint where confrelid = tables.oid) as is_referenced from tables) t""" % (KEY, STAMP)
SEQUENCES = RELATIONS + r"""
    select format('select format(%L, %L, last_value, is_called) from %s', 'select setval(%L, %s, %L);', name, name)
      from relations where relkind = 'S' \gexec
"""
# The roles that own something in the database, or have a privilege or a policy. The bootstrap superuser has no dependencies.
ROLES = """
    select r.* from pg_roles r, pg_database d where datname = current_database() and rolname !~ '^pg_' and (r.oid = 10
      or exists (select from pg_shdepend where refobjid = r.oid and (dbid = d.oid or (classid, objid) = ('pg_database'::regclass, d.oid))))"""
# The options of CREATE DATABASE for the encoding and the locale of the database `d`.
LOCALE_OPTIONS = """(select concat_ws(' ', 'encoding', quote_literal(pg_encoding_to_char(d.encoding)), 'lc_collate', quote_literal(d.datcollate),
        'lc_ctype', quote_literal(d.datctype), 'locale_provider', provider, 'icu_rules ' || quote_literal(j ->> 'daticurules'),
        provider || '_locale ' || quote_literal(coalesce(j ->> 'datlocale', j ->> 'daticulocale')))
      from to_jsonb(d) j, coalesce('{"i": "icu", "b": "builtin"}'::json ->> (j ->> 'datlocprovider'), 'libc') provider)"""
# What pg_dump leaves out without --create. The roles include the declared :'logins', and the groups of all.
DATABASE = """
    with recursive used (id) as (
      select oid from pg_roles where oid in (select oid from (%s) r) or :'logins'::jsonb ? rolname
      union select roleid from pg_auth_members join used on id = member where roleid >= 16384)
    select json_build_object('owner', pg_get_userbyid(datdba), 'locale', %s,
        'server_locale', (select %s from pg_database d where datname = 'template0'),
        'roles', (select json_agg(json_build_object('name', rolname, 'login', rolcanlogin, 'comment', shobj_description(id, 'pg_authid'),
            'is_superuser', rolsuper, 'has_schema', exists (select from pg_namespace where nspname = rolname),
            'settings', array(select unnest(setconfig) from pg_db_role_setting
              where setrole = id and setdatabase in (0, d.oid) order by setdatabase)))
          from pg_roles r join used on id = r.oid),
        'memberships', array(select json_build_object('role', pg_get_userbyid(roleid), 'member', rolname, 'admin', admin_option,
            'inherits', coalesce((to_jsonb(m) ->> 'inherit_option')::boolean, rolinherit), 'sets', coalesce(to_jsonb(m) -> 'set_option', 'true'))
          from pg_auth_members m join used on id = member join pg_roles r on r.oid = member),
        'owners', array(select distinct pg_get_userbyid(refobjid) from pg_shdepend where deptype = 'o'
          and case when dbid = d.oid then (pg_identify_object(classid, objid, 0)).identity !~ '^cdk8s_import' end),
        'grants', array(select format('grant %%s on database :"staging" to %%s;', privilege_type, grantee::regrole)
          from aclexplode(datacl) where grantee not in (0, datdba)),
        'settings', array(select unnest(setconfig) from pg_db_role_setting where (setdatabase, setrole) = (d.oid, 0)))
      from pg_database d where datname = current_database()""" % (ROLES, LOCALE_OPTIONS, LOCALE_OPTIONS)
LOCALE = "concat_ws(' ', pg_encoding_to_char(encoding), datcollate, to_jsonb(d) ->> 'daticulocale', to_jsonb(d) ->> 'datlocale')"
# The tables that a unique index would let the import follow, the largest first.
USABLE_KEYS = """
    select distinct on (relpages, name) t.oid, relreplident,
        format('ALTER TABLE %s REPLICA IDENTITY USING INDEX %I', name, (select relname from pg_class i where i.oid = indexrelid)) as statement
      from tables t join pg_index on indrelid = t.oid where not is_followed and not of_extension and relpersistence = 'p'
        and indisunique and indisvalid and indimmediate and indpred is null and indexprs is null and not exists (select from pg_attribute a
          where attrelid = t.oid and attnum = any (indkey) and (not attnotnull or to_jsonb(a) ->> 'attgenerated' <> ''))
      order by relpages desc, name, indexrelid"""
# The input of import_findings.py.
FACTS = RELATIONS + """
    select json_build_object(
        'identity', (select system_identifier from pg_control_system()) || '/' || d.oid, 'position', pg_current_wal_flush_lsn() - '0/0',
        'major', current_setting('server_version_num')::int / 10000, 'locale', %s, 'user', quote_ident(current_user),
        'wal_level', current_setting('wal_level'), 'wal_limit', current_setting('max_slot_wal_keep_size', true),
        'has_capacity', (select count(*) from pg_replication_slots) < current_setting('max_replication_slots')::int
          and (select count(*) from pg_stat_replication) < current_setting('max_wal_senders')::int,
        'may_replicate', rolsuper or rolreplication or exists (select from pg_roles where rolname = 'rds_replication' and pg_has_role(oid, 'member')),
        'foreign_owners', array(select owner::regrole::text from (select relowner from relations where not of_extension union select datdba) o (owner)
          where not pg_has_role(owner, 'usage') order by 1),
        'superuser_owner', array(select rolname from pg_roles o where o.oid = datdba and o.rolsuper),
        'administrative', array(select distinct lost from pg_roles o, pg_roles g, lateral (values
            ('CREATEDB', g.rolcreatedb), ('CREATEROLE', g.rolcreaterole),
            (g.rolname::text, g.rolname ~ '^pg_(?!database_owner)')) rights (lost, is_held)
          where o.oid = datdba and not o.rolsuper and pg_has_role(o.oid, g.oid, 'member') and is_held order by 1),
        'usable_keys', array(select statement from (%s) k),
        'hidden_rows', array(select name from tables where relforcerowsecurity and row_security_active(oid) order by 1),
        'hidden_mappings', array(select usename || ' on ' || m.srvname from pg_user_mappings m join pg_foreign_server s on s.oid = srvid
          where umoptions is null and not rolsuper and not (usename in (current_user, 'public') and pg_has_role(srvowner, 'usage')) order by 1),
        'invalid_indexes', array(select indexrelid::regclass::text from pg_index join tables t on t.oid = indrelid where not indisvalid order by 1),
        'reordered', array(select name from tables t where oid in (select inhrelid from pg_inherits join pg_class on oid = inhrelid
            where not relispartition) and (select max(attnum) filter (where attinhcount > 0) > min(attnum) filter (where attinhcount = 0)
          from pg_attribute where attrelid = t.oid and attnum > 0 and not attisdropped) order by 1),
        'definers', array(select p.oid::regprocedure::text from pg_proc p join pg_roles o on o.oid = proowner
          where prosecdef and o.oid = datdba and o.rolsuper
            and not exists (select from pg_depend where (classid, objid, deptype) = (p.tableoid, p.oid, 'e')) order by 1),
        'unfollowed', array(select name from tables where not is_followed and not of_extension and relpersistence = 'p' order by relpages desc, 1),
        'unlogged', array(select name from tables where relpersistence = 'u' order by 1),
        'materialized', array(select name from relations where relkind = 'm' order by 1),
        'replica_triggers', array(select distinct name from tables t join pg_trigger on tgrelid = t.oid
          where tgenabled in ('A', 'R') and tgname <> 'cdk8s_import' order by 1),
        'has_large_objects', exists (select from pg_largeobject_metadata),
        'extensions', array(select extname from pg_extension order by 1),
        'roles', array(select rolname from pg_roles m where rolcanlogin and oid <> 10 and exists (select from (%s) r
          where r.oid = m.oid or not m.rolsuper and pg_has_role(m.oid, r.oid, 'member')) order by 1),
        'subscriptions', array(select subname from pg_subscription where subdbid = d.oid and subenabled order by 1),
        'publications', array(select pubname from pg_publication where pubname <> 'cdk8s_import' order by 1),
        'is_published', array(select oid from tables where is_followed order by 1)
          = array(select prrelid from pg_publication_rel join pg_publication p on p.oid = prpubid where pubname = 'cdk8s_import' order by 1),
        'slots', (select coalesce(json_object_agg(slot_name, json_build_object('active', active,
            'lost', restart_lsn is null or coalesce(to_jsonb(s) ->> 'wal_status' = 'lost', false),
            'confirmed', coalesce(confirmed_flush_lsn - '0/0', 0), 'retained', coalesce(pg_current_wal_lsn() - restart_lsn, 0))), '{}')
          from pg_replication_slots s where database = datname))
      from pg_database d, pg_roles where datname = current_database() and rolname = current_user;
""" % (LOCALE, USABLE_KEYS, ROLES)
