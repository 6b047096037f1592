/**
 * The parameters that users can set. `npm run parameters` renews them from `pg_settings`. Patroni drops parameters that it doesn't know.
 *
 * @see https://github.com/patroni/patroni/blob/master/patroni/postgresql/available_parameters/0_postgres.yml
 */
export const TABLE = `
-1..1.79769e+308: jit_above_cost jit_inline_above_cost jit_optimize_above_cost
-1..100 ms: autovacuum_vacuum_cost_delay
-1..10000: autovacuum_vacuum_cost_limit
-1..1024 @18..: io_max_concurrency
-1..1073741823 B: log_parameter_max_length log_parameter_max_length_on_error
-1..2147483647: autovacuum_vacuum_insert_threshold
-1..2147483647 @18..: autovacuum_vacuum_max_threshold
-1..2147483647 MB: max_slot_wal_keep_size
-1..2147483647 kB: autovacuum_work_mem log_temp_files temp_file_limit
-1..2147483647 ms: log_autovacuum_min_duration log_min_duration_sample log_min_duration_statement max_standby_archive_delay
  max_standby_streaming_delay
-1..262143 8kB: wal_buffers
-1..86400 min @..16: old_snapshot_threshold
-15..3: extra_float_digits
-2147483648..2147483647: max_pred_locks_per_relation
0..0: debug_discard_caches
0..1: checkpoint_completion_target cursor_tuple_fraction geqo_seed log_statement_sample_rate log_transaction_sample_rate
0..1 @18..: vacuum_max_eager_freeze_failure_rate
0..1.79769e+308: cpu_index_tuple_cost cpu_operator_cost cpu_tuple_cost parallel_setup_cost parallel_tuple_cost random_page_cost
  seq_page_cost
0..10: bgwriter_lru_multiplier
0..100: autovacuum_analyze_scale_factor autovacuum_vacuum_insert_scale_factor autovacuum_vacuum_scale_factor
0..100 ms: vacuum_cost_delay
0..1000: commit_siblings effective_io_concurrency maintenance_io_concurrency
0..10000: vacuum_cost_page_dirty vacuum_cost_page_hit vacuum_cost_page_miss
0..100000: commit_delay
0..1000000000: vacuum_freeze_min_age vacuum_multixact_freeze_min_age
0..1024: max_parallel_apply_workers_per_subscription max_parallel_maintenance_workers max_parallel_workers max_parallel_workers_per_gather
0..1073741823: bgwriter_lru_maxpages
0..1073741823 s: archive_timeout
0..131072 8kB @17..: commit_timestamp_buffers subtransaction_buffers transaction_buffers
0..16777216 kB: vacuum_buffer_usage_limit
0..2000000000: vacuum_freeze_table_age vacuum_multixact_freeze_table_age
0..2097151 kB @..17: log_rotation_size
0..2100000000: vacuum_failsafe_age vacuum_multixact_failsafe_age
0..2147 s: post_auth_delay
0..2147483 s: wal_receiver_status_interval
0..2147483647: autovacuum_analyze_threshold autovacuum_vacuum_threshold geqo_generations geqo_pool_size gin_fuzzy_search_limit
  max_pred_locks_per_page tcp_keepalives_count
0..2147483647 8kB: wal_writer_flush_after
0..2147483647 MB: min_dynamic_shared_memory wal_keep_size
0..2147483647 kB: huge_page_size wal_skip_threshold
0..2147483647 kB @18..: log_rotation_size
0..2147483647 ms: client_connection_check_interval idle_in_transaction_session_timeout idle_session_timeout lock_timeout
  log_startup_progress_interval statement_timeout tcp_user_timeout
0..2147483647 ms @17..: transaction_timeout
0..2147483647 s: checkpoint_warning tcp_keepalives_idle tcp_keepalives_interval
0..2147483647 s @18..: idle_replication_slot_timeout
0..256 8kB: backend_flush_after bgwriter_flush_after checkpoint_flush_after
0..262143: max_logical_replication_workers max_prepared_transactions max_replication_slots max_sync_workers_per_subscription max_wal_senders
  max_worker_processes reserved_connections superuser_reserved_connections
0..262143 @18..: max_active_replication_origins
0..35791394 min: log_rotation_age
0..35791394 min @17..: wal_summary_keep_time
0..511: log_file_mode unix_socket_permissions
0..60 s: pre_auth_delay
0..715827882 8kB: min_parallel_index_scan_size min_parallel_table_scan_size
0.001..1000000: recursive_worktable_factor
1..10: geqo_effort
1..1000: hash_mem_multiplier
1..10000: default_statistics_target vacuum_cost_limit
1..10000 ms: wal_writer_delay
1..128 8kB @18..: io_combine_limit io_max_combine_limit
1..2147483 s: autovacuum_naptime
1..2147483647: from_collapse_limit join_collapse_limit scram_iterations
1..2147483647 8kB: effective_cache_size
1..2147483647 ms: deadlock_timeout wal_retrieve_retry_interval
1..262143: autovacuum_max_workers max_connections
1..262143 @18..: autovacuum_worker_slots
1..32 8kB @17..17: io_combine_limit
1..32 @18..: io_workers
1..600 s: authentication_timeout
1.5..2: geqo_selection_bias
10..10000 ms: bgwriter_delay
10..2147483647: max_locks_per_transaction max_pred_locks_per_transaction
100..1048576 B: track_activity_query_size
100..1073741823 8kB: temp_buffers
100..2147483647 kB: max_stack_depth
10000..2000000000: autovacuum_multixact_freeze_max_age
100000..2000000000: autovacuum_freeze_max_age
1024..2147483647 kB @..16: maintenance_work_mem
16..1073741823 8kB: shared_buffers
16..131072 8kB @17..: multixact_member_buffers multixact_offset_buffers notify_buffers serializable_buffers
2..2147483647: geqo_threshold
2..2147483647 MB: max_wal_size min_wal_size
30..86400 s: checkpoint_timeout
64..2147483647: max_files_per_process
64..2147483647 @17..: max_notify_queue_pages
64..2147483647 kB: gin_pending_list_limit logical_decoding_work_mem work_mem
64..2147483647 kB @17..: maintenance_work_mem
65536..1073741823 B: wal_decode_buffer_size
<boolean>: allow_in_place_tablespaces allow_system_table_mods array_nulls autovacuum bonjour check_function_bodies data_sync_retry
  debug_pretty_print debug_print_parse debug_print_plan debug_print_rewritten default_transaction_deferrable default_transaction_read_only
  enable_async_append enable_bitmapscan enable_gathermerge enable_hashagg enable_hashjoin enable_incremental_sort enable_indexonlyscan
  enable_indexscan enable_material enable_memoize enable_mergejoin enable_nestloop enable_parallel_append enable_parallel_hash
  enable_partition_pruning enable_partitionwise_aggregate enable_partitionwise_join enable_presorted_aggregate enable_seqscan enable_sort
  enable_tidscan escape_string_warning exit_on_error geqo gss_accept_delegation hot_standby_feedback ignore_checksum_failure
  ignore_invalid_pages ignore_system_indexes jit jit_debugging_support jit_dump_bitcode jit_expressions jit_profiling_support
  jit_tuple_deforming krb_caseins_users lo_compat_privileges log_checkpoints log_disconnections log_duration log_executor_stats log_hostname
  log_lock_waits log_parser_stats log_planner_stats log_recovery_conflict_waits log_replication_commands log_statement_stats
  log_truncate_on_rotation parallel_leader_participation quote_all_identifiers remove_temp_files_after_crash restart_after_crash
  row_security send_abort_for_crash send_abort_for_kill ssl ssl_passphrase_command_supports_reload ssl_prefer_server_ciphers
  standard_conforming_strings synchronize_seqscans syslog_sequence_numbers syslog_split_messages trace_notify trace_sort track_activities
  track_commit_timestamp track_counts track_io_timing track_wal_io_timing transaction_deferrable transaction_read_only transform_null_equals
  update_process_title wal_init_zero wal_receiver_create_temp_slot wal_recycle zero_damaged_pages
<boolean> @..16: db_user_namespace
<boolean> @..17: log_connections
<boolean> @17..: allow_alter_system enable_group_by_reordering event_triggers summarize_wal sync_replication_slots
  trace_connection_negotiation
<boolean> @18..: enable_distinct_reordering enable_self_join_elimination log_lock_failures md5_password_warnings track_cost_delay_timing
  vacuum_truncate
<string>: application_name archive_command archive_library backtrace_functions bonjour_name client_encoding createrole_self_grant datestyle
  debug_io_direct default_table_access_method default_tablespace default_text_search_config dynamic_library_path event_source jit_provider
  krb_server_keyfile lc_messages lc_monetary lc_numeric lc_time local_preload_libraries log_destination log_directory log_filename
  log_line_prefix log_timezone output_plugin_libraries restrict_nonsystem_relation_kind search_path session_preload_libraries
  shared_preload_libraries ssl_ca_file ssl_cert_file ssl_ciphers ssl_crl_dir ssl_crl_file ssl_dh_params_file ssl_key_file
  ssl_passphrase_command syslog_ident temp_tablespaces timezone timezone_abbreviations unix_socket_group wal_consistency_checking
<string> @..17: ssl_ecdh_curve
<string> @17..: synchronized_standby_slots
<string> @18..: extension_control_path log_connections oauth_validator_libraries ssl_groups ssl_tls13_ciphers
always|<boolean>: archive_mode
auto|force_generic_plan|force_custom_plan: plan_cache_mode
auto|regress|<boolean>: compute_query_id
base64|hex: xmlbinary
buffered|immediate: debug_logical_replication_streaming
buffered|immediate @..16: logical_replication_mode
content|document: xmloption
copy|clone @18..: file_copy_method
debug5|debug4|debug3|debug2|debug1|info|notice|warning|error|log|fatal|panic: log_min_error_statement log_min_messages
debug5|debug4|debug3|debug2|debug1|log|notice|warning|error: client_min_messages
debug5|debug4|debug3|debug2|debug1|log|notice|warning|error @..16: trace_recovery_messages
disabled|debug5|debug4|debug3|debug2|debug1|log|notice|warning|error: icu_validation_level
escape|hex: bytea_output
fsync|fdatasync|open_sync|open_datasync: wal_sync_method
fsync|syncfs: recovery_init_sync_method
local0|local1|local2|local3|local4|local5|local6|local7: syslog_facility
minimal|replica|logical: wal_level
none|cache|snapshot: stats_fetch_consistency
none|ddl|mod|all: log_statement
none|pl|all: track_functions
origin|replica|local: session_replication_role
partition|<boolean>: constraint_exclusion
pglz|lz4: default_toast_compression
pglz|lz4|zstd|<boolean>: wal_compression
posix_fallocate|write_zeros: file_extend_method
posix|sysv|mmap: dynamic_shared_memory_type
postgres|postgres_verbose|sql_standard|iso_8601: intervalstyle
regress|<boolean>: debug_parallel_query
safe_encoding|<boolean>: backslash_quote
serializable|repeatable+read|read+committed|read+uncommitted: default_transaction_isolation transaction_isolation
sync|worker|io_uring @18..: io_method
sysv|mmap: shared_memory_type
terse|default|verbose: log_error_verbosity
tlsv1|tlsv1.1|tlsv1.2|tlsv1.3: ssl_max_protocol_version ssl_min_protocol_version
try|<boolean>: huge_pages recovery_prefetch
`;
