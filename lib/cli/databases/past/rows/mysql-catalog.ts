const quoted = (schema: string, table: string): string =>
  `concat(sys.quote_identifier(${schema}), '.', sys.quote_identifier(${table}))`;
const OWN = quoted('table_schema', 'table_name');
const isTrue = (condition: string): string => `cast(if(${condition}, 'true', 'false') as json)`;
/** The catalog has one more level of escapes in an expression. */
const EXPRESSION = String.raw`concat('(', regexp_replace(expression, '\\\\(.)', '$1'), ')')`;

/** The statements that print the tables. The order of an index's parts is that of `json_arrayagg` as a window. */
export const MYSQL_CATALOG = `
  select json_array(${OWN}, 'table', 0,
      json_object('names', json_array(table_name), 'source', ${OWN}, 'isOpenToOwner', true))
    from information_schema.tables where table_schema = database() and table_type = 'BASE TABLE';
  select json_array(${OWN}, 'columns', ordinal_position, json_object('name', column_name,
      'type', concat_ws(' collate ', convert(column_type using utf8mb4), collation_name),
      'isNullable', ${isTrue('is_nullable = \'YES\'')}, 'isGenerated', ${isTrue('generation_expression <> \'\'')}))
    from information_schema.columns where table_schema = database();
  select line from (
    select seq_in_index, json_array(${OWN}, 'uniques', 0, json_object(
      'name', index_name, 'isPrimary', ${isTrue('index_name = \'PRIMARY\'')},
      'parts', json_arrayagg(json_object('column', column_name, 'operator', '=', 'prefix', sub_part, 'expression', case
        when column_name is null then ${EXPRESSION}
        else sys.quote_identifier(column_name) end))
        over (partition by binary table_name, index_name order by seq_in_index
          rows between unbounded preceding and unbounded following))) as line
    from information_schema.statistics where table_schema = database() and non_unique = 0) indexes
    where seq_in_index = 1;
  select json_array(${OWN}, 'foreignKeys', 0, json_object(
      'parent', ${quoted('referenced_table_schema', 'referenced_table_name')},
      'parts', json_arrayagg(
        json_object('column', column_name, 'parentColumn', referenced_column_name, 'operator', '='))))
    from information_schema.key_column_usage where table_schema = database() and referenced_table_name is not null
    group by table_schema, table_name, constraint_name, referenced_table_schema, referenced_table_name;
  select json_array(${quoted('event_object_schema', 'event_object_table')}, 'triggers',
      action_order + if(action_timing = 'AFTER', 1000, 0), trigger_name)
    from information_schema.triggers where trigger_schema = database() and event_manipulation = 'INSERT';`;
