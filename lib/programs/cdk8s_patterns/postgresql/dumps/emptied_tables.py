"""The statements that fail a replacement after which a table has lost all of its rows, as with the wrong file."""

# The start of a block that puts the owner's tables with rows into `filled`.
LIST = b"""
    set local search_path = pg_catalog;
    set local row_security = on;
    do $$ declare
      name text; has_rows boolean; filled text[] := '{}';
    begin
      for name in select format('%I.%I', nspname, relname) from pg_class c join pg_namespace n on n.oid = relnamespace
        where relkind = 'r' and nspname !~ '^pg_' and pg_has_role(relowner, 'usage')
          and has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, 'select') order by 1
      loop
        execute 'select exists (select from only ' || name || ')' into has_rows;
        if has_rows then filled := filled || name; end if;
      end loop;
"""
BEFORE = b"set local lock_timeout = '10s';" + LIST + b"""
      perform set_config('cdk8s_patterns.filled', filled::text, true);
    end $$;
"""
AFTER = LIST + b"""
      name := array_to_string(array(select unnest(current_setting('cdk8s_patterns.filled')::text[])
        except select unnest(filled) order by 1 limit 5), ', ');
      if name <> '' then raise 'cdk8s-patterns: harm emptied-tables: %', name; end if;
    end $$;
"""
