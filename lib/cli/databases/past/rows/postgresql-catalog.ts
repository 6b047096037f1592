const QUOTED = (oid: string): string =>
  `(select format('%I.%I', nspname, relname) from pg_class join pg_namespace n on n.oid = relnamespace
    where pg_class.oid = ${oid})`;
const OPERATOR = (oid: string): string =>
  `(select format('operator(%s.%s)', oprnamespace::regnamespace, oprname) from pg_operator where oid = ${oid})`;
const COLUMN = (table: string, number: string): string =>
  `(select attname from pg_attribute where (attrelid, attnum) = (${table}, ${number}))`;

/** That of an identity column, or the sequence in the default. */
const SEQUENCE = `(select seqrelid::regclass::text from pg_sequence
  where seqincrement > 0 and atttypid = any ('{int2, int4, int8, numeric}'::regtype[]) and seqrelid in (
    select objid from pg_depend
    where (classid, refobjid, refobjsubid, deptype) = ('pg_class'::regclass, attrelid, attnum, 'i')
    union all select refobjid from pg_depend join pg_attrdef d on (classid, objid) = (d.tableoid, d.oid)
    where (adrelid, adnum) = (attrelid, attnum)) limit 1)`;

/** The equality of a B-tree has the strategy 3. */
const INDEX_PARTS = `(select jsonb_agg(jsonb_build_object(
    'expression', format('(%s)', pg_get_indexdef(indexrelid, k, false)),
    'column', case when indisunique then ${COLUMN('indrelid', 'indkey[k - 1]')} end,
    'operator', ${OPERATOR(`coalesce(
      (select conexclop[k] from pg_constraint where conindid = indexrelid and contype <> 'f'),
      (select amopopr from pg_opclass o join pg_amop on (amopfamily, amoplefttype, amoprighttype, amopstrategy)
        = (opcfamily, opcintype, opcintype, 3) where o.oid = indclass[k - 1]))`)}) order by k)
  from generate_series(1, indnkeyatts) k)`;

const FOREIGN_KEY_PARTS = `(select jsonb_agg(jsonb_build_object('column', ${COLUMN('conrelid', 'conkey[k]')},
    'parentColumn', ${COLUMN('confrelid', 'confkey[k]')}, 'operator', ${OPERATOR('conpfeqop[k]')}) order by k)
  from generate_subscripts(conkey, 1) k)`;

/**
 * Returns the statements that print the tables. `owner` is a literal. Without a search path, all names are qualified.
 * `conenforced` is read through JSON, because it is new in PostgreSQL 18.
 */
export function postgresqlCatalog(owner: string): string {
  return `set search_path = pg_catalog; set jit = off;
    with tables as (
      select c.*, nspname, format('%I.%I', nspname, relname) as quoted
      from pg_class c join pg_namespace n on n.oid = relnamespace
      where relkind in ('r', 'p') and nspname !~ '^(pg_|information_schema$)')
    select jsonb_build_array(quoted, 'table', 0, jsonb_build_object(
        'names', array[relname, nspname || '.' || relname],
        'source', case relkind when 'r' then 'only ' else '' end || quoted,
        'isOpenToOwner', pg_has_role(${owner}, relowner, 'usage') and not relforcerowsecurity))
      from tables
    union all select jsonb_build_array(quoted, 'columns', attnum, jsonb_build_object(
        'name', attname, 'type', format_type(atttypid, atttypmod), 'isNullable', not attnotnull,
        'isGenerated', attgenerated <> '', 'sequence', ${SEQUENCE}))
      from tables t join pg_attribute on attrelid = t.oid where attnum > 0 and not attisdropped
    union all select jsonb_build_array(quoted, 'uniques', indexrelid::bigint, jsonb_build_object(
        'name', (select relname from pg_class where oid = indexrelid), 'isPrimary', indisprimary,
        'predicate', pg_get_expr(indpred, indrelid), 'nullsAreEqual', indnullsnotdistinct, 'parts', ${INDEX_PARTS}))
      from tables t join pg_index on indrelid = t.oid where indisvalid and (indisunique or indisexclusion)
    union all select jsonb_build_array(quoted, 'foreignKeys', f.oid::bigint, jsonb_build_object(
        'parent', ${QUOTED('confrelid')}, 'parts', ${FOREIGN_KEY_PARTS}, 'isInherited', conparentid <> 0,
        'isUnenforced', to_jsonb(f) ->> 'conenforced' = 'false'))
      from tables t join pg_constraint f on conrelid = t.oid
      where contype = 'f' and not exists (select from pg_constraint where (oid, conrelid) = (f.conparentid, f.conrelid))
    union select jsonb_build_array(quoted, 'triggers', 0, tgname)
      from tables t join pg_trigger on tgrelid = t.oid or tgrelid in (select relid from pg_partition_tree(t.oid))
      where not tgisinternal and tgenabled <> 'D' and tgtype & 4 <> 0
    union all select jsonb_build_array(quoted, 'children', inhrelid::bigint, ${QUOTED('inhrelid')})
      from tables t join pg_inherits on inhparent = t.oid where relkind = 'r';`;
}
