/**
 * Numeric parameters: `name min max`, and the first series that has it, if not all do. The ranges are from performance_schema.variables_metadata.
 * The server clamps a value outside of its range, and only logs that. Reserved parameters (parameter-check.ts) are left out.
 *
 * @see https://dev.mysql.com/doc/refman/9.7/en/performance-schema-variables-metadata-table.html
 * @see https://dev.mysql.com/doc/refman/8.4/en/server-system-variables.html
 */
export const NUMBERS = `
  auto_increment_increment 1 65535
  auto_increment_offset 1 65535
  back_log 0 65535
  binlog_cache_size 4096 18446744073709547520
  binlog_expire_logs_seconds 0 4294967295
  binlog_group_commit_sync_delay 0 1000000
  binlog_group_commit_sync_no_delay_count 0 100000
  binlog_max_flush_queue_time 0 100000
  binlog_row_event_max_size 256 18446744073709551360
  binlog_stmt_cache_size 4096 18446744073709547520
  binlog_transaction_compression_level_zstd 1 22
  binlog_transaction_dependency_history_size 1 100000000
  bulk_insert_buffer_size 0 18446744073709551615
  clone_buffer_size 1048576 268435456
  clone_ddl_timeout 0 2592000
  clone_delay_after_data_drop 0 3600
  clone_donor_timeout_after_network_failure 0 30
  clone_max_concurrency 1 128
  clone_max_data_bandwidth 0 1048576
  clone_max_network_bandwidth 0 1048576
  connect_timeout 2 31536000
  connection_memory_chunk_size 1 536870912
  connection_memory_limit 2097152 18446744073709551615
  connection_memory_status_limit 2097152 18446744073709551615 9.7
  cte_max_recursion_depth 0 4294967295
  default_password_lifetime 0 65535
  default_week_format 0 7
  delayed_insert_limit 1 18446744073709551615
  delayed_insert_timeout 1 31536000
  delayed_queue_size 1 18446744073709551615
  div_precision_increment 0 30
  eq_range_index_dive_limit 0 4294967295
  explain_json_format_version 1 2
  flush_time 0 31536000
  ft_max_word_len 10 84
  ft_min_word_len 1 84
  ft_query_expansion_limit 0 1000
  generated_random_password_length 5 255
  global_connection_memory_limit 16777216 18446744073709551615
  global_connection_memory_status_limit 16777216 18446744073709551615 9.7
  group_concat_max_len 4 18446744073709551615
  group_replication_communication_max_message_size 0 1073741824
  group_replication_components_stop_timeout 2 31536000
  group_replication_compression_threshold 0 4294967295
  group_replication_flow_control_applier_threshold 0 2147483647
  group_replication_flow_control_certifier_threshold 0 2147483647
  group_replication_flow_control_hold_percent 0 100
  group_replication_flow_control_max_quota 0 2147483647
  group_replication_flow_control_member_quota_percent 0 100
  group_replication_flow_control_min_quota 0 2147483647
  group_replication_flow_control_min_recovery_quota 0 2147483647
  group_replication_flow_control_period 1 60
  group_replication_flow_control_release_percent 0 1000
  group_replication_message_cache_size 134217728 18446744073709551615
  group_replication_poll_spin_loops 0 18446744073709551615
  group_replication_preemptive_garbage_collection_rows_threshold 10000 100000000
  group_replication_recovery_zstd_compression_level 1 22
  group_replication_transaction_size_limit 0 2147483647
  gtid_executed_compression_period 0 4294967295
  histogram_generation_max_mem_size 1000000 18446744073709551615
  host_cache_size 0 65536
  information_schema_stats_expiry 0 31536000
  innodb_adaptive_flushing_lwm 0 70
  innodb_adaptive_hash_index_parts 1 512
  innodb_adaptive_max_sleep_delay 0 1000000
  innodb_autoextend_increment 1 1000
  innodb_autoinc_lock_mode 0 2
  innodb_buffer_pool_chunk_size 1048576 144115188075855871
  innodb_buffer_pool_dump_pct 1 100
  innodb_buffer_pool_instances 0 64
  innodb_buffer_pool_size 5242880 9223372036854775807
  innodb_change_buffer_max_size 0 50
  innodb_commit_concurrency 0 1000
  innodb_compression_failure_threshold_pct 0 100
  innodb_compression_level 0 9
  innodb_compression_pad_pct_max 0 75
  innodb_concurrency_tickets 1 4294967295
  innodb_ddl_buffer_size 65536 4294967295
  innodb_ddl_threads 1 64
  innodb_doublewrite_batch_size 0 256
  innodb_doublewrite_files 1 256
  innodb_doublewrite_pages 1 512
  innodb_fill_factor 10 100
  innodb_flush_neighbors 0 2
  innodb_flushing_avg_loops 1 1000
  innodb_fsync_threshold 0 18446744073709551615
  innodb_ft_cache_size 1600000 80000000
  innodb_ft_max_token_size 10 84
  innodb_ft_min_token_size 0 16
  innodb_ft_num_word_optimize 1000 10000
  innodb_ft_result_cache_limit 1000000 4294967295
  innodb_ft_sort_pll_degree 1 16
  innodb_ft_total_cache_size 32000000 1600000000
  innodb_idle_flush_pct 0 100
  innodb_io_capacity 100 4294967295
  innodb_io_capacity_max 100 4294967295
  innodb_lock_wait_timeout 1 1073741824
  innodb_log_buffer_size 262144 4294967295
  innodb_log_spin_cpu_abs_lwm 0 4294967295
  innodb_log_spin_cpu_pct_hwm 0 100
  innodb_log_wait_for_flush_spin_hwm 0 4294967295
  innodb_log_write_ahead_size 512 16384
  innodb_lru_scan_depth 100 4294967295
  innodb_max_dirty_pages_pct 0 99.999
  innodb_max_dirty_pages_pct_lwm 0 99.999
  innodb_max_purge_lag 0 4294967295
  innodb_max_purge_lag_delay 0 10000000
  innodb_max_undo_log_size 10485760 18446744073709551615
  innodb_old_blocks_pct 5 95
  innodb_old_blocks_time 0 4294967295
  innodb_online_alter_log_max_size 65536 18446744073709551615
  innodb_open_files 0 2147483647
  innodb_page_cleaners 1 64
  innodb_parallel_read_threads 1 256
  innodb_purge_batch_size 1 5000
  innodb_purge_rseg_truncate_frequency 1 128
  innodb_purge_threads 1 32
  innodb_read_ahead_threshold 0 64
  innodb_read_io_threads 1 64
  innodb_redo_log_capacity 8388608 549755813888
  innodb_rollback_segments 1 128
  innodb_segment_reserve_factor 0 40
  innodb_sort_buffer_size 65536 67108864
  innodb_spin_wait_delay 0 1000
  innodb_spin_wait_pause_multiplier 0 100
  innodb_stats_persistent_sample_pages 1 18446744073709551615
  innodb_stats_transient_sample_pages 1 18446744073709551615
  innodb_sync_array_size 1 1024
  innodb_sync_spin_loops 0 4294967295
  innodb_thread_concurrency 0 1000
  innodb_thread_sleep_delay 0 1000000
  innodb_write_io_threads 1 64
  interactive_timeout 1 31536000
  join_buffer_size 128 18446744073709551488
  key_buffer_size 0 18446744073709547520
  key_cache_age_threshold 100 18446744073709551600
  key_cache_block_size 512 16384
  key_cache_division_limit 1 100
  lock_wait_timeout 1 31536000
  log_error_verbosity 1 3
  log_throttle_queries_not_using_indexes 0 18446744073709551615
  long_query_time 0 31536000
  max_allowed_packet 1024 1073741824
  max_binlog_cache_size 4096 18446744073709547520
  max_binlog_size 4096 1073741824
  max_binlog_stmt_cache_size 4096 18446744073709547520
  max_connect_errors 1 18446744073709551615
  max_connections 1 100000
  max_delayed_threads 0 16384
  max_digest_length 0 1048576
  max_error_count 0 65535
  max_execution_time 0 18446744073709551615
  max_heap_table_size 16384 18446744073709550592
  max_join_size 1 18446744073709551615
  max_length_for_sort_data 4 8388608
  max_points_in_geometry 3 1048576
  max_prepared_stmt_count 0 4194304
  max_relay_log_size 0 1073741824
  max_seeks_for_key 1 18446744073709551615
  max_sort_length 4 8388608
  max_sp_recursion_depth 0 255
  max_user_connections 0 4294967295
  max_write_lock_count 1 18446744073709551615
  min_examined_row_limit 0 18446744073709551615
  myisam_data_pointer_size 2 7
  myisam_max_sort_file_size 0 9223372036854775807
  myisam_mmap_size 7 18446744073709551615
  myisam_sort_buffer_size 4096 18446744073709551615
  net_buffer_length 1024 1048576
  net_read_timeout 1 31536000
  net_retry_count 1 18446744073709551615
  net_write_timeout 1 31536000
  ngram_token_size 1 10
  open_files_limit 0 4294967295
  optimizer_max_subgraph_pairs 1 2147483647
  optimizer_prune_level 0 1
  optimizer_search_depth 0 62
  optimizer_trace_limit 0 9223372036854775807
  optimizer_trace_max_mem_size 0 18446744073709551615
  optimizer_trace_offset -9223372036854775808 9223372036854775807
  parser_max_mem_size 10000000 18446744073709551615
  password_history 0 4294967295
  password_reuse_interval 0 4294967295
  performance_schema_accounts_size -1 1048576
  performance_schema_digests_size -1 1048576
  performance_schema_error_size 0 1048576
  performance_schema_events_stages_history_long_size -1 1048576
  performance_schema_events_stages_history_size -1 1024
  performance_schema_events_statements_history_long_size -1 1048576
  performance_schema_events_statements_history_size -1 1024
  performance_schema_events_transactions_history_long_size -1 1048576
  performance_schema_events_transactions_history_size -1 1024
  performance_schema_events_waits_history_long_size -1 1048576
  performance_schema_events_waits_history_size -1 1024
  performance_schema_hosts_size -1 1048576
  performance_schema_max_cond_classes 0 1024
  performance_schema_max_cond_instances -1 1048576
  performance_schema_max_digest_length 0 1048576
  performance_schema_max_digest_sample_age 0 1048576
  performance_schema_max_file_classes 0 1024
  performance_schema_max_file_handles 0 1048576
  performance_schema_max_file_instances -1 1048576
  performance_schema_max_index_stat -1 1048576
  performance_schema_max_logger_classes 0 200 9.7
  performance_schema_max_memory_classes 0 1024
  performance_schema_max_metadata_locks -1 104857600
  performance_schema_max_meter_classes 0 64
  performance_schema_max_metric_classes 0 11000
  performance_schema_max_mutex_classes 0 1024
  performance_schema_max_mutex_instances -1 104857600
  performance_schema_max_prepared_statements_instances -1 4194304
  performance_schema_max_program_instances -1 1048576
  performance_schema_max_rwlock_classes 0 1024
  performance_schema_max_rwlock_instances -1 104857600
  performance_schema_max_socket_classes 0 1024
  performance_schema_max_socket_instances -1 1048576
  performance_schema_max_sql_text_length 0 1048576
  performance_schema_max_stage_classes 0 1024
  performance_schema_max_statement_classes 0 256
  performance_schema_max_statement_stack 1 256
  performance_schema_max_table_handles -1 1048576
  performance_schema_max_table_instances -1 1048576
  performance_schema_max_table_lock_stat -1 1048576
  performance_schema_max_thread_classes 0 1024
  performance_schema_max_thread_instances -1 1048576
  performance_schema_session_connect_attrs_size -1 1048576
  performance_schema_setup_actors_size -1 1048576
  performance_schema_setup_objects_size -1 1048576
  performance_schema_users_size -1 1048576
  preload_buffer_size 1024 1073741824
  profiling_history_size 0 100
  query_alloc_block_size 1024 4294966272
  query_prealloc_size 8192 18446744073709550592
  range_alloc_block_size 4096 4294966272
  range_optimizer_max_mem_size 0 18446744073709551615
  read_buffer_size 8192 2147479552
  read_rnd_buffer_size 1 2147483647
  regexp_stack_limit 0 2147483647
  regexp_time_limit 0 2147483647
  replica_checkpoint_group 32 524280
  replica_checkpoint_period 1 4294967295
  replica_max_allowed_packet 1024 1073741824
  replica_net_timeout 1 31536000
  replica_parallel_workers 1 1024
  replica_pending_jobs_size_max 1024 18446744073709550592
  replica_transaction_retries 0 18446744073709551615
  rpl_read_size 8192 18446744073709547520
  rpl_stop_replica_timeout 2 31536000
  schema_definition_cache 256 524288
  secondary_engine_cost_threshold 0 9218868437227405311
  select_into_buffer_size 8192 2147479552
  select_into_disk_sync_delay 0 31536000
  set_operations_buffer_size 16384 18446744073709550592
  slow_launch_time 0 31536000
  sort_buffer_size 32768 18446744073709551615
  stored_program_cache 16 524288
  stored_program_definition_cache 256 524288
  table_definition_cache 400 524288
  table_open_cache 1 524288
  table_open_cache_instances 1 64
  table_open_cache_triggers 1 524288 9.7
  tablespace_definition_cache 256 524288
  temptable_max_mmap 0 18446744073709551615
  temptable_max_ram 2097152 18446744073709551615
  thread_cache_size 0 16384
  thread_stack 131072 18446744073709550592
  tmp_table_size 1024 18446744073709551615
  transaction_alloc_block_size 1024 131072
  transaction_prealloc_size 1024 131072
  wait_timeout 1 31536000
`;

/** The valid values of a parameter. Without `number` and `words`, it takes any string. */
export interface KnownParameter {
  readonly number?: { readonly min: string; readonly max: string };
  readonly words?: string[];
  /** The first series that has it, if not all do. */
  readonly since?: string;
}

/** Enumerations: `name value|value`, case-insensitive. */
const ENUMERATIONS = `
  binlog_checksum none|crc32
  binlog_row_image full|minimal|noblob
  binlog_row_metadata full|minimal
  binlog_row_value_options partial_json
  completion_type no_chain|chain|release|0|1|2
  concurrent_insert never|auto|always|0|1|2
  delay_key_write on|off|all
  event_scheduler on|off|disabled
  explain_format traditional|traditional_strict|tree|json
  group_replication_flow_control_mode quota|disabled
  innodb_change_buffering none|inserts|deletes|changes|purges|all
  innodb_default_row_format dynamic|compact|redundant
  innodb_flush_method fsync|o_dsync|o_direct|o_direct_no_fsync
  innodb_log_writer_threads on|off
  innodb_stats_method nulls_equal|nulls_unequal|nulls_ignored
  internal_tmp_mem_storage_engine temptable|memory
  log_timestamps utc|system
  myisam_stats_method nulls_equal|nulls_unequal|nulls_ignored
  session_track_gtids off|own_gtid|all_gtids
  session_track_transaction_info off|state|characteristics
  thread_handling one-thread-per-connection
  transaction_isolation read-uncommitted|read-committed|repeatable-read|serializable
  updatable_views_with_limit yes|no|0|1
`;

/** Booleans, after the first series that has them. */
const BOOLEANS = `
  all activate_all_roles_on_login automatic_sp_privileges big_tables binlog_direct_non_transactional_updates binlog_expire_logs_auto_purge
  all binlog_rows_query_log_events binlog_transaction_compression clone_autotune_concurrency clone_enable_compression disconnect_on_expired_password
  all end_markers_in_json explicit_defaults_for_timestamp general_log global_connection_memory_tracking
  all group_replication_preemptive_garbage_collection innodb_adaptive_flushing innodb_adaptive_hash_index innodb_buffer_pool_dump_at_shutdown
  all innodb_buffer_pool_in_core_file innodb_buffer_pool_load_at_startup innodb_cmp_per_index_enabled innodb_deadlock_detect
  all innodb_extend_and_initialize innodb_flush_sync innodb_ft_enable_diag_print innodb_ft_enable_stopword innodb_log_compressed_pages
  all innodb_numa_interleave innodb_print_all_deadlocks innodb_print_ddl_logs innodb_random_read_ahead innodb_rollback_on_timeout
  all innodb_stats_auto_recalc innodb_stats_include_delete_marked innodb_stats_on_metadata innodb_stats_persistent innodb_status_output
  all innodb_status_output_locks innodb_strict_mode innodb_undo_log_truncate innodb_use_fdatasync innodb_use_native_aio keep_files_on_create
  all local_infile log_bin_trust_function_creators log_queries_not_using_indexes log_slow_admin_statements log_slow_extra
  all log_slow_replica_statements log_statements_unsafe_for_binlog low_priority_updates myisam_use_mmap old_alter_table password_require_current
  all performance_schema_show_processlist print_identified_with_as_hex replica_allow_batching replica_compressed_protocol
  all replica_sql_verify_checksum restrict_fk_on_non_standard_key select_into_disk_sync session_track_schema session_track_state_change
  all show_create_table_verbosity show_gipk_in_create_table_and_information_schema slow_query_log sql_generate_invisible_primary_key
  all sql_require_primary_key table_encryption_privilege_check transaction_read_only windowing_use_high_precision
  all innodb_disable_sort_file_cache innodb_file_per_table innodb_optimize_fulltext_only innodb_table_locks safe_user_create skip_show_database
  all source_verify_checksum sysdate_is_now
  9.7 activate_mandatory_roles enable_cascade_triggers enable_secondary_engine_statistics innodb_native_foreign_keys
`;

/** String parameters. string-parameters.ts validates those that have a syntax. */
const STRINGS = `
  block_encryption_mode character_set_filesystem character_set_server collation_server default_time_zone default_tmp_storage_engine ft_boolean_syntax
  group_replication_recovery_compression_algorithms init_connect innodb_ft_server_stopword_table innodb_ft_user_stopword_table lc_messages lc_time_names
  log_error_suppression_list log_output mandatory_roles myisam_recover_options optimizer_switch performance_schema_instrument session_track_system_variables
  sql_mode tls_ciphersuites tls_version
  innodb_monitor_disable innodb_monitor_enable
`;

/** Consumers of the Performance Schema, which query monitors need. They are startup options, and not system variables. */
const CONSUMERS = [
  ...['stages', 'statements', 'transactions', 'waits'].flatMap((kind) => ['current', 'history', 'history_long'].map((table) => `events_${kind}_${table}`)),
  'events_statements_cpu', 'global_instrumentation', 'statements_digest', 'thread_instrumentation',
].map((name) => `performance_schema_consumer_${name}`);

/** Booleans in an option file. The server treats any other value as OFF, and only logs that. */
const ON_OR_OFF = ['on', 'off', 'true', 'false', '1', '0'];
const ALL = 'all';

function rows(table: string): string[][] {
  return table.trim().split('\n').map((row) => row.trim().split(' '));
}

const KNOWN = new Map<string, KnownParameter>([
  ...rows(NUMBERS).map(([name, min, max, since]): [string, KnownParameter] => [name, { number: { min, max }, since }]),
  ...rows(ENUMERATIONS).map(([name, words]): [string, KnownParameter] => [name, { words: words.split('|') }]),
  ...rows(BOOLEANS).flatMap(([series, ...names]) =>
    names.map((name): [string, KnownParameter] => [name, { words: ON_OR_OFF, since: series === ALL ? undefined : series }])),
  ...CONSUMERS.map((name): [string, KnownParameter] => [name, { words: ON_OR_OFF }]),
  ...rows(STRINGS).flat().map((name): [string, KnownParameter] => [name, {}]),
]);

/** Returns the valid values of a parameter, or undefined if it is unknown. */
export function knownParameter(name: string): KnownParameter | undefined {
  return KNOWN.get(name);
}
