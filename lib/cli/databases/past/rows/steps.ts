// What a script does, for both engines. It takes the rows that can't return out of the tables `values`, inserts the
// rest, and compares each inserted row with the past. Live tables are only read by index, once for each missing row.
import type { Dialect, Step } from './dialect';
import { ColumnPair, Plan, Target, storedColumns } from './plan';
import { ForeignKey, UniqueIndex, enforcedKeysOf, nameOf } from './table';

/** The temporary tables that all targets share. `cdk8s_counts` has a row for each, whose number is its `firstRow`. */
export const BOOKKEEPING = `
create temporary table cdk8s_counts (cdk8s_no bigint primary key, name text, is_named boolean,
  changed bigint, inserted bigint, rows_before bigint, rows_after bigint, has_skipped boolean);
create temporary table cdk8s_skipped (cdk8s_no bigint primary key, name text, label text, reason text);
create temporary table cdk8s_needs (parent bigint, child bigint, primary key (parent, child));
create temporary table cdk8s_blocked (cdk8s_no bigint primary key);`.trim();

/** The output of a script that has committed. */
export const RESULTS = `
select name as "table", label as "skipped row", reason from cdk8s_skipped order by cdk8s_no;
select c.name as "table", inserted, (select count(*) from cdk8s_skipped s where s.name = c.name) as skipped,
  changed as "exist with other values" from cdk8s_counts c
  where is_named or inserted + changed > 0 or has_skipped order by cdk8s_no;`.trim();

const MANUALLY = 'select the rows with --at, and insert them manually';
/** The way on after an error that a change of the schema can cause. */
export const SCHEMA_HINT = `If the schema has changed since, undo that until the rows are back, or ${MANUALLY}.`;

/** No row returns without the lost rows that refer to it. */
const LEFT_OUT_ROWS: Step = {
  check: `select concat('the row ', label, ' of ', name, ' refers to a returning row, and is skipped: ', reason)
    from cdk8s_skipped join cdk8s_needs on child = cdk8s_no where parent not in (select cdk8s_no from cdk8s_blocked)`,
  hint: 'To go on without such rows, write the script again with --allow left-out-rows.',
};

/** Returns the steps of a script, up to its commit. */
export function stepsOf(sql: Dialect, plan: Plan): Step[] {
  const tables = plan.targets.map((target) => new TableSteps(sql, plan, target));
  const triggers = plan.withoutTriggers ? [] : plan.targets.flatMap(({ live }) => live.triggers);
  const ofTriggers = `If a trigger is the cause (${triggers.join(', ')}), write the script again with --no-triggers. `;
  const hinted = (steps: Step[], hint: string): Step[] => steps.map((step) => ({ hint, ...step }));
  // MySQL doesn't let a trigger write to its own table
  const counted = plan.withoutTriggers ? [] : plan.targets.filter((target) => plan.targets
    .some((other) => other.live.triggers.length > 0 && (other !== target || sql.triggerCanWriteToItsTable)));
  const checksKeys = !plan.allowed.includes('reused-key');
  return [
    ...hinted(tables.flatMap((table) => table.convert()), SCHEMA_HINT),
    ...checksKeys ? tables.flatMap((table) => table.keepChangedRows()) : [],
    ...tables.flatMap((table) => table.removeExistingRows()),
    ...checksKeys ? tables.flatMap((table) => table.checkReusedKeys()) : [],
    ...tables.flatMap((table) => table.skipTakenValues()),
    ...tables.flatMap((table) => table.findParents()),
    {
      run: `insert into cdk8s_blocked with recursive blocked (cdk8s_no) as (select cdk8s_no from cdk8s_skipped
        union select child from blocked join cdk8s_needs on parent = cdk8s_no) select cdk8s_no from blocked`,
    },
    ...tables.flatMap((table) => table.skipBlockedRows()),
    ...plan.allowed.includes('left-out-rows') ? [] : [LEFT_OUT_ROWS],
    ...sql.begin(plan),
    ...counted.flatMap((target) => sql.count(target, 'rows_before')),
    ...hinted([
      ...sql.insert(plan),
      ...tables.flatMap((table) => table.checkRows()),
      ...counted.flatMap((target) => sql.count(target, 'rows_after')),
      {
        check: `select concat('a trigger has added or deleted rows of ', name) from cdk8s_counts
          where rows_after - rows_before <> inserted`,
      },
    ], (triggers.length > 0 ? ofTriggers : '') + SCHEMA_HINT),
    ...hinted(tables.flatMap((table) => table.checkParents()), 'Run the script again.'),
    ...plan.targets.flatMap((target) => sql.raiseCounters(target)),
  ];
}

/** The steps for one table. In its statements, `v` is a row of `values`, `x` one of `texts`, and `t` a live row. */
class TableSteps {
  /** The condition that `t` has the key of `v`. */
  private readonly isSameRow: string;

  constructor(private readonly sql: Dialect, private readonly plan: Plan, private readonly target: Target) {
    this.isSameRow = target.key.map(({ name, operator }) => this.compare('t', name, operator, name)).join(' and ');
  }

  public convert(): Step[] {
    const { sql, target } = this;
    const parts = target.key.map(({ name, slot, past }, i) =>
      `${sql.literal(`${i > 0 ? ', ' : ''}${name}=`)}, coalesce(${sql.shown(slot, past)}, 'NULL')`);
    return [...sql.convert(target, `concat(${parts.join(', ')})`), ...sql.analyze(target.values)];
  }

  /** A new row may have taken a lost key since the script was written. */
  public keepChangedRows(): Step[] {
    const { sql, plan, target: { values, texts, live } } = this;
    const columns = new Set(plan.targets.flatMap((child) => child.live.foreignKeys)
      .filter(({ parent }) => parent === live.quoted)
      .flatMap(({ parts }) => parts.map(({ parentColumn }) => `v.${sql.identifier(parentColumn)}`)));
    return columns.size === 0 ? [] : [{
      run: `create temporary table ${values}_changed ${sql.keyedByNumber}
        select * from (select v.cdk8s_no, v.cdk8s_row, ${[...columns].join(', ')},
          ${this.ofLiveRow(this.firstDifference())} as cdk8s_column
          from ${values} v join ${texts} x on x.cdk8s_no = v.cdk8s_no) d where cdk8s_column <> ''`,
    }];
  }

  public checkReusedKeys(): Step[] {
    const { sql, plan, target: { name, values, live } } = this;
    return live.foreignKeys.flatMap((key) => plan.targets.filter((one) => one.live.quoted === key.parent)
      .map((parent) => ({
        check: `select concat('the row ', v.cdk8s_row, ${sql.literal(` of ${name} would refer to the row `)},
            p.cdk8s_row, ${sql.literal(` of ${parent.name}, which now has another value in `)}, p.cdk8s_column)
          from ${values} v join ${parent.values}_changed p on ${this.isParent(key)}`,
        hint: 'If a new row has taken that key, give it an unused one. '
          + 'Otherwise write the script again with --allow reused-key.',
      })));
  }

  /** Rows may have returned since the script was written. */
  public removeExistingRows(): Step[] {
    const { target: { values, texts, key, firstRow } } = this;
    const differing = this.ofLiveRow('1', `${this.firstDifference()} <> ''`);
    const hasNull = key.map(({ name }) => `v.${this.sql.identifier(name)} is null`).join(' or ');
    return [
      {
        run: `update cdk8s_counts set changed = changed + (select count(*) from ${values} v
          join ${texts} x on x.cdk8s_no = v.cdk8s_no where ${differing} is not null) where cdk8s_no = ${firstRow}`,
      },
      { run: `delete from ${values} as v where ${this.ofLiveRow('1')} is not null` },
      ...this.skip(`${values} v where ${hasNull}`, 'its key has NULL, so it may still exist with other values'),
    ];
  }

  public skipTakenValues(): Step[] {
    return this.target.live.uniques.flatMap((index) =>
      this.mark(this.rowsInConflict(index), `another row has its value of ${index.name}`));
  }

  /** A row whose parent isn't live either needs a row that returns, or is skipped. */
  public findParents(): Step[] {
    const { sql, plan, target } = this;
    return enforcedKeysOf(target.live).flatMap((foreignKey) => {
      const orphans = `${this.hasParent(foreignKey)} and ${this.liveParent(foreignKey)} is null`;
      const parent = plan.targets.find(({ live }) => live.quoted === foreignKey.parent);
      if (parent === undefined) {
        const table = plan.tables.find(({ quoted }) => quoted === foreignKey.parent);
        const name = table && nameOf(table, plan.tables);
        const reason = `its row of ${name ?? foreignKey.parent} is missing${name ? `: add --rows ${name}` : ''}`;
        return this.mark(`${target.values} v where ${orphans}`, reason);
      }
      // MySQL can't read a temporary table twice in a statement
      const columns = foreignKey.parts.map(({ parentColumn }) => sql.identifier(parentColumn));
      const joined = `${target.values} v left join cdk8s_parents p on ${this.isParent(foreignKey)}`;
      return [
        {
          run: `create temporary table cdk8s_parents ${sql.keyedByNumber}
            select cdk8s_no, ${columns.join(', ')} from ${parent.values}`,
        },
        ...sql.analyze('cdk8s_parents'),
        ...this.mark(`${joined} where p.cdk8s_no is null and ${orphans}`, `its row of ${parent.name} `
          + (parent.isNamed ? 'can\'t return' : `is missing: add --rows ${parent.name}`)),
        {
          run: sql.insertNew('cdk8s_needs', 'child',
            `select p.cdk8s_no, v.cdk8s_no from ${joined} where p.cdk8s_no is not null and ${orphans}`),
        },
        { run: `${sql.dropTemporary} cdk8s_parents` },
      ];
    });
  }

  public skipBlockedRows(): Step[] {
    const { name, values, firstRow } = this.target;
    return [
      ...this.skip(`${values} v join cdk8s_blocked b on b.cdk8s_no = v.cdk8s_no`, 'it refers to a skipped row'),
      {
        run: `update cdk8s_counts set inserted = (select count(*) from ${values}), has_skipped = exists (
          select 1 from cdk8s_skipped s where s.name = ${this.sql.literal(name)}) where cdk8s_no = ${firstRow}`,
      },
    ];
  }

  public checkRows(): Step[] {
    const { sql, target: { name, values, texts } } = this;
    const difference = this.ofLiveRow(this.firstDifference());
    return [{
      check: `select concat('the row ', cdk8s_row, ${sql.literal(` of ${name} would `)},
          case when difference is null then 'get another key, or be discarded'
          else concat('have another value in the column ', difference) end)
        from (select cdk8s_row, ${difference} as difference
          from ${values} v join ${texts} x on x.cdk8s_no = v.cdk8s_no) d
        where difference is null or difference <> ''`,
    }];
  }

  /** The server doesn't check the foreign keys in MySQL, or without triggers. */
  public checkParents(): Step[] {
    const { sql, target: { name, values, live } } = this;
    const parents = enforcedKeysOf(live).map((foreignKey) =>
      `${this.hasParent(foreignKey, 't')} and ${this.liveParent(foreignKey, 't', sql.parentLock)} is null`);
    return parents.map((isOrphan) => ({
      check: `select concat('the row ', cdk8s_row, ${sql.literal(` of ${name} would refer to a missing row`)})
        from ${values} v where ${this.ofLiveRow('1', isOrphan)} is not null`,
    }));
  }

  /** Returns a value of the live row with the key of `v`. As a join, the planner could read the whole table. */
  private ofLiveRow(value: string, condition = 'true'): string {
    return `(select ${value} from ${this.target.live.source} t where ${this.isSameRow} and ${condition} limit 1)`;
  }

  /** Returns the name of the first column in which `t` differs from `x`, or an empty text. */
  private firstDifference(): string {
    const { sql } = this;
    const branch = (column: ColumnPair): string => {
      const differs = sql.differs(`t.${sql.identifier(column.name)}`, `x.${column.slot}`, column);
      return `when ${differs} then ${sql.literal(column.name)}`;
    };
    return `case ${storedColumns(this.target).map(branch).join('\n          ')} else '' end`;
  }

  /** The expressions of an index have no table, so each is evaluated where only one table has their columns. */
  private rowsInConflict({ parts, predicate = 'true', nullsAreEqual }: UniqueIndex): string {
    const { values, live } = this.target;
    const evaluated = parts.map(({ expression }, i) => `${expression} as cdk8s_${i}`);
    const conflicts = parts.map(({ expression, operator }, i) => `(${expression} ${operator} v.cdk8s_${i}`
      + `${nullsAreEqual ? ` or ${expression} is null and v.cdk8s_${i} is null` : ''})`);
    return `(select cdk8s_no, cdk8s_row, ${evaluated.join(', ')} from ${values} where ${predicate}) v
      where (select 1 from ${live.source} t where (${predicate}) and ${conflicts.join(' and ')} limit 1) is not null`;
  }

  private hasParent({ parts }: ForeignKey, row = 'v'): string {
    return parts.map(({ column }) => `${row}.${this.sql.identifier(column)} is not null`).join(' and ');
  }

  private isParent({ parts }: ForeignKey, row = 'v'): string {
    return parts.map(({ column, operator, parentColumn }) => this.compare('p', parentColumn, operator, column, row))
      .join(' and ');
  }

  private liveParent(foreignKey: ForeignKey, row = 'v', lock = ''): string {
    const source = this.plan.tables.find(({ quoted }) => quoted === foreignKey.parent)?.source ?? foreignKey.parent;
    return `(select 1 from ${source} p where ${this.isParent(foreignKey, row)} limit 1${lock})`;
  }

  private compare(left: string, leftColumn: string, operator: string, rightColumn: string, right = 'v'): string {
    return `${left}.${this.sql.identifier(leftColumn)} ${operator} ${right}.${this.sql.identifier(rightColumn)}`;
  }

  /** Records the rows `v` of a FROM clause as skipped. A row keeps its first reason. */
  private mark(from: string, reason: string): Step[] {
    const { sql, target } = this;
    const query = `select v.cdk8s_no, ${sql.literal(target.name)}, v.cdk8s_row, ${sql.literal(reason)} from ${from}`;
    return [{ run: sql.insertNew('cdk8s_skipped', 'reason', query) }];
  }

  private skip(from: string, reason: string): Step[] {
    const run = `delete from ${this.target.values} where cdk8s_no in (select cdk8s_no from cdk8s_skipped)`;
    return [...this.mark(from, reason), { run }];
  }
}
