import type { ValueFormat } from '..';

const words = (text: string): string[] => text.trim().split(/\s+/);

/** @see https://dev.mysql.com/doc/refman/8.4/en/sql-mode.html */
const SQL_MODES = words(`
  TRADITIONAL ANSI ALLOW_INVALID_DATES ANSI_QUOTES ERROR_FOR_DIVISION_BY_ZERO HIGH_NOT_PRECEDENCE IGNORE_SPACE INTERPRET_UTF8_AS_UTF8MB4
  NO_AUTO_VALUE_ON_ZERO NO_DIR_IN_CREATE NO_ENGINE_SUBSTITUTION NO_UNSIGNED_SUBTRACTION NO_ZERO_DATE NO_ZERO_IN_DATE ONLY_FULL_GROUP_BY
  PAD_CHAR_TO_FULL_LENGTH PIPES_AS_CONCAT REAL_AS_FLOAT STRICT_ALL_TABLES STRICT_TRANS_TABLES TIME_TRUNCATE_FRACTIONAL
`);
/** @see https://dev.mysql.com/doc/refman/8.4/en/switchable-optimizations.html */
const OPTIMIZER_FLAGS = words(`
  index_merge index_merge_union index_merge_sort_union index_merge_intersection engine_condition_pushdown index_condition_pushdown mrr
  mrr_cost_based block_nested_loop batched_key_access materialization semijoin loosescan firstmatch duplicateweedout
  subquery_materialization_cost_based use_index_extensions condition_fanout_filter derived_merge use_invisible_indexes skip_scan hash_join
  subquery_to_derived prefer_ordering_index hypergraph_optimizer derived_condition_pushdown hash_set_operations
`);
/** @see https://dev.mysql.com/doc/refman/8.4/en/locale-support.html */
const LOCALES = words(`
  ar_AE ar_BH ar_DZ ar_EG ar_IN ar_IQ ar_JO ar_KW ar_LB ar_LY ar_MA ar_OM ar_QA ar_SA ar_SD ar_SY ar_TN ar_YE be_BY bg_BG ca_ES cs_CZ da_DK
  de_AT de_BE de_CH de_DE de_LU el_GR en_AU en_CA en_GB en_IN en_NZ en_PH en_US en_ZA en_ZW es_AR es_BO es_CL es_CO es_CR es_DO es_EC es_ES
  es_GT es_HN es_MX es_NI es_PA es_PE es_PR es_PY es_SV es_US es_UY es_VE et_EE eu_ES fi_FI fo_FO fr_BE fr_CA fr_CH fr_FR fr_LU gl_ES gu_IN
  he_IL hi_IN hr_HR hu_HU id_ID is_IS it_CH it_IT ja_JP ko_KR lt_LT lv_LV mk_MK mn_MN ms_MY nb_NO nl_BE nl_NL no_NO pl_PL pt_BR pt_PT rm_CH
  ro_RO ru_RU ru_UA sk_SK sl_SI sq_AL sr_RS sr_YU sv_FI sv_SE ta_IN te_IN th_TH tr_TR uk_UA ur_PK vi_VN zh_CN zh_HK zh_TW
`);

const SQL_MODE = listOf(SQL_MODES).pattern;

/** The formats of the table. Values that only a running server can check, such as the SQL of `init_connect`, have none. */
export const FORMATS: { [name: string]: ValueFormat } = {
  // the server treats any other value as OFF, and only logs that
  boolean: { rule: 'on or off or true or false or 1 or 0', pattern: /^(on|off|true|false|1|0)$/i },
  cipher: matching('an AES key length and mode', 'aes-256-cbc', 'aes-(128|192|256)-(ecb|cbc|cfb1|cfb8|cfb128|ofb)|\\d+'),
  compressions: listOf(['zstd', 'zlib', 'uncompressed']),
  engine: matching('an enabled storage engine', 'InnoDB', 'innodb|innobase|memory|heap|csv|merge|mrg_myisam'),
  flags: matching('a list of optimizer flags', 'index_merge=off,mrr=on', `((default|(${OPTIMIZER_FLAGS.join('|')})=(on|off|default))(,(?!$)|$))+`),
  locale: matching('a locale of MySQL', 'en_US', LOCALES.join('|')),
  modes: {
    rule: 'a list of current SQL modes, separated by commas without spaces',
    example: SQL_MODES[0],
    // many older apps require an empty SQL mode
    pattern: { test: (value) => value === '' || SQL_MODE.test(value) },
  },
  off: matching('off, because Group Replication doesn\'t load otherwise', 'OFF', 'off|false|0'),
  outputs: listOf(['FILE', 'TABLE', 'NONE']),
  protocols: listOf(['TLSv1.3', 'TLSv1.2']),
  repairs: listOf(['OFF', 'DEFAULT', 'BACKUP', 'FORCE', 'QUICK']),
  zone: { rule: 'SYSTEM, an offset from -13:59 to +14:00, or an IANA time zone', example: 'Europe/Berlin', pattern: { test: isTimeZone } },
};

function matching(rule: string, example: string, pattern: string): ValueFormat {
  return { rule, example, pattern: new RegExp(`^(${pattern})$`, 'i') };
}

/** The server also accepts a set as a number, with one bit for each name. */
function listOf(names: string[]): ValueFormat {
  return matching(`a list of ${names.join(', ')}`, names[0], `((${names.join('|').replace(/\./g, '\\.')})(,(?!$)|$))+|\\d+`);
}

function isTimeZone(value: string): boolean {
  if (!/^[a-z]/i.test(value)) {
    return /^([+-](0?\d|1[0-3]):[0-5]?\d|\+14:00)$/.test(value);
  }
  try {
    return /^system$/i.test(value) || Boolean(new Intl.DateTimeFormat('en', { timeZone: value.replace(/^posix\//, '') }));
  } catch {
    return false;
  }
}
