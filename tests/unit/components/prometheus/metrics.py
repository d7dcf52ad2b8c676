"""Every metric that a rule or a dashboard reads, and where it comes from: none that nothing exposes.

Files of RabbitMQ are of v4.3.5, below `deps/`. What is measured on real brokers is in
`tests/lab/monitoring/test_alerts.py`.
"""

CORE = "rabbitmq_prometheus/src/collectors/prometheus_rabbitmq_core_metrics_collector.erl"
ALARMS = "rabbitmq_prometheus/src/collectors/prometheus_rabbitmq_alarm_metrics_collector.erl"
DYNAMIC = "rabbitmq_prometheus/src/collectors/prometheus_rabbitmq_dynamic_collector.erl"
WARDEN = "components/erlang/apps/warren_agent/src/warren_agent_metrics.erl"
GLOBAL = "rabbit/src/rabbit_global_counters.erl"
PROMETHEUS = "Prometheus itself, for each target that it scrapes"

SOURCES = {
    "up": PROMETHEUS,
    "rabbitmq_alarms_free_disk_space_watermark": ALARMS,
    "rabbitmq_alarms_memory_used_watermark": ALARMS,
    "rabbitmq_auth_attempts_failed_total": CORE,
    "rabbitmq_connections": CORE,
    "rabbitmq_connections_opened_total": CORE,
    "rabbitmq_detailed_queue_consumers": CORE,
    "rabbitmq_detailed_queue_info": CORE,
    "rabbitmq_detailed_queue_messages_ready": CORE,
    "rabbitmq_detailed_queue_messages_unacked": CORE,
    "rabbitmq_disk_space_available_bytes": CORE,
    "rabbitmq_disk_space_available_limit_bytes": CORE,
    "rabbitmq_erlang_processes_limit": CORE,
    "rabbitmq_erlang_processes_used": CORE,
    "rabbitmq_federation_links": (
        "rabbitmq_federation_prometheus/src/rabbit_federation_prometheus_collector.erl"
    ),
    "rabbitmq_process_max_fds": CORE,
    "rabbitmq_process_open_fds": CORE,
    "rabbitmq_process_resident_memory_bytes": CORE,
    "rabbitmq_resident_memory_limit_bytes": CORE,
    "rabbitmq_shovel_dynamic": (
        "rabbitmq_shovel_prometheus/src/rabbit_shovel_prometheus_collector.erl"
    ),
    "rabbitmq_unreachable_cluster_peers_count": DYNAMIC,
    "warren_certificate_expiry_timestamp_seconds": WARDEN,
    "warren_automatic_armed": WARDEN,
    "warren_automatic_paused": WARDEN,
    "warren_automatic_promotion_lag_seconds": WARDEN,
    "warren_election_blocked": WARDEN,
    "warren_primary_stalled": WARDEN,
    "warren_voter_heard": WARDEN,
    "warren_backup_timestamp_seconds": WARDEN,
    "warren_backup_gap_timestamp_seconds": WARDEN,
    "warren_copy_bytes": WARDEN,
    "warren_copy_complete": WARDEN,
    "warren_copy_max_bytes": WARDEN,
    "warren_drill_timestamp_seconds": WARDEN,
    "warren_link_fed": WARDEN,
    "warren_link_lag_seconds": WARDEN,
    "warren_mark_age_seconds": WARDEN,
    "warren_peer_clock_ahead_seconds": WARDEN,
    "warren_peer_epoch": WARDEN,
    "warren_peer_reachable": WARDEN,
    "warren_queue_oldest_message_age_seconds": WARDEN,
    "warren_queue_members_running": WARDEN,
    "warren_region_epoch": WARDEN,
    "warren_region_open": WARDEN,
    "warren_region_primary": WARDEN,
    "warren_region_published_while_closed_total": WARDEN,
    "warren_unprotected_messages": WARDEN,
    "warren_replica_failing": WARDEN,
    "warren_replica_notice_age_seconds": WARDEN,
    "warren_synchronous_state": WARDEN,
    "warren_synchronous_uncovered_queues": WARDEN,
    "warren_warden_active": WARDEN,
}

DRAWN = {
    "rabbitmq_channels": CORE,
    "rabbitmq_global_messages_delivered_total": GLOBAL,
    "rabbitmq_global_messages_received_total": GLOBAL,
    "warren_synchronous_wait_seconds": WARDEN,
    "warren_warden_heartbeats_received_total": WARDEN,
    "warren_warden_heartbeats_sent_total": WARDEN,
}
"""Metrics that a dashboard shows and no rule reads."""
