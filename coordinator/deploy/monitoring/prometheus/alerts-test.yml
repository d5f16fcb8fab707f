# Tests that each alert fires for its own condition and for no other: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 5s
tests:
  - name: ConcordatNobodyLeads is raised
    interval: 5s
    input_series:
      - {series: 'concordat_log_leader{job="concordat-coordinator",instance="n1"}', values: '0x60'}
      - {series: 'concordat_log_leader{job="concordat-coordinator",instance="n2"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 1m
        alertname: ConcordatNobodyLeads
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: critical}
            exp_annotations:
              summary: 'The coordinators have no leader, so nothing can be decided'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#nobody-leads
  - name: ConcordatNobodyLeads is silent
    interval: 5s
    input_series:
      - {series: 'concordat_log_leader{job="concordat-coordinator",instance="n1"}', values: '0x60'}
      - {series: 'concordat_log_leader{job="concordat-coordinator",instance="n2"}', values: '1x60'}
    alert_rule_test:
      - eval_time: 1m
        alertname: ConcordatNobodyLeads
        exp_alerts: []
  - name: ConcordatNodeDown is raised
    interval: 5s
    input_series:
      - {series: 'up{job="concordat-coordinator",instance="n1"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatNodeDown
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, instance: n1, severity: warning}
            exp_annotations:
              summary: 'Coordinator n1 does not respond'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-node-is-down
  - name: ConcordatNodeDown is silent
    interval: 5s
    input_series:
      - {series: 'up{job="concordat-coordinator",instance="n1"}', values: '1x60'}
      - {series: 'up{job="other",instance="x"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatNodeDown
        exp_alerts: []
  - name: ConcordatTransactionDoesNotEnd is raised
    interval: 5s
    input_series:
      - {series: 'concordat_deliveries_oldest_age_seconds{job="concordat-coordinator",instance="n1"}', values: '0+5x60'}
    alert_rule_test:
      - eval_time: 4m
        alertname: ConcordatTransactionDoesNotEnd
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: warning}
            exp_annotations:
              summary: 'A decision has not reached every branch for 4m 0s'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-transaction-does-not-end
  - name: ConcordatTransactionDoesNotEnd is silent
    interval: 5s
    input_series:
      - {series: 'concordat_deliveries_oldest_age_seconds{job="concordat-coordinator",instance="n1"}', values: '5x60'}
    alert_rule_test:
      - eval_time: 4m
        alertname: ConcordatTransactionDoesNotEnd
        exp_alerts: []
  - name: ConcordatOperatorNeeded is raised
    interval: 5s
    input_series:
      - {series: 'concordat_branches_hazard{job="concordat-coordinator",instance="n1"}', values: '2x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatOperatorNeeded
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: critical}
            exp_annotations:
              summary: '2 branches wait for an operator: their participants cannot prove the outcome or cancel a step'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-transaction-does-not-end
  - name: ConcordatOperatorNeeded is silent
    interval: 5s
    input_series:
      - {series: 'concordat_branches_hazard{job="concordat-coordinator",instance="n1"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatOperatorNeeded
        exp_alerts: []
  - name: ConcordatSagaBlocked is raised
    interval: 5s
    input_series:
      - {series: 'concordat_sagas_blocked{job="concordat-coordinator",instance="n1"}', values: '2x60'}
    alert_rule_test:
      - eval_time: 3m
        alertname: ConcordatSagaBlocked
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: warning}
            exp_annotations:
              summary: '2 sagas cannot cancel a step, so their earlier steps wait'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-saga-is-blocked
  - name: ConcordatSagaBlocked is silent
    interval: 5s
    input_series:
      - {series: 'concordat_sagas_blocked{job="concordat-coordinator",instance="n1"}', values: '0x30 1x30'}
    alert_rule_test:
      - eval_time: 3m
        alertname: ConcordatSagaBlocked
        exp_alerts: []
  - name: ConcordatSagaAbandoned is raised
    interval: 5s
    input_series:
      - {series: 'concordat_sagas_running_oldest_age_seconds{job="concordat-coordinator",instance="n1"}', values: '901+5x60'}
    alert_rule_test:
      - eval_time: 3m
        alertname: ConcordatSagaAbandoned
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: warning}
            exp_annotations:
              summary: 'A saga has run for over 15 minutes without being suspended or decided, so its process may have died'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-saga-is-abandoned
  - name: ConcordatSagaAbandoned is silent
    interval: 5s
    input_series:
      - {series: 'concordat_sagas_running_oldest_age_seconds{job="concordat-coordinator",instance="n1"}', values: '0+5x60'}
    alert_rule_test:
      - eval_time: 3m
        alertname: ConcordatSagaAbandoned
        exp_alerts: []
  - name: ConcordatParticipantOutOfReach is raised
    interval: 5s
    input_series:
      - {series: 'concordat_participants_unreachable{job="concordat-coordinator",instance="n1"}', values: '1x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatParticipantOutOfReach
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: warning}
            exp_annotations:
              summary: '1 participants are unreachable, and their circuits are open'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-participant-is-out-of-reach
  - name: ConcordatParticipantOutOfReach is silent
    interval: 5s
    input_series:
      - {series: 'concordat_participants_unreachable{job="concordat-coordinator",instance="n1"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatParticipantOutOfReach
        exp_alerts: []
  - name: ConcordatLraNeedsOperator is raised
    interval: 5s
    input_series:
      - {series: 'concordat_lras_blocked{job="concordat-coordinator",instance="n1"}', values: '1x60'}
      - {series: 'concordat_lras_failed{job="concordat-coordinator",instance="n1"}', values: '2x60'}
    alert_rule_test:
      - eval_time: 3m
        alertname: ConcordatLraNeedsOperator
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: warning}
            exp_annotations:
              summary: '3 LRAs are blocked or have failed'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#an-lra-is-blocked-or-has-failed
  - name: ConcordatLraNeedsOperator is silent
    interval: 5s
    input_series:
      - {series: 'concordat_lras_blocked{job="concordat-coordinator",instance="n1"}', values: '0x30 1x30'}
      - {series: 'concordat_lras_failed{job="concordat-coordinator",instance="n1"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 3m
        alertname: ConcordatLraNeedsOperator
        exp_alerts: []
  - name: ConcordatNodeLagsBehind is raised
    interval: 5s
    input_series:
      - {series: 'concordat_log_behind{job="concordat-coordinator",instance="n2"}', values: '5000x60'}
    alert_rule_test:
      - eval_time: 3m
        alertname: ConcordatNodeLagsBehind
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, instance: n2, severity: warning}
            exp_annotations:
              summary: '5000 entries are missing on, or as seen from, n2'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-node-lags-behind
  - name: ConcordatNodeLagsBehind is silent
    interval: 5s
    input_series:
      - {series: 'concordat_log_behind{job="concordat-coordinator",instance="n2"}', values: '900x60'}
      - {series: 'concordat_log_follower_lag{job="concordat-coordinator",instance="n1"}', values: '9000x60'}
    alert_rule_test:
      - eval_time: 3m
        alertname: ConcordatNodeLagsBehind
        exp_alerts: []
  - name: ConcordatClockSkewed is raised
    interval: 5s
    input_series:
      - {series: 'concordat_clock_skew_seconds{job="concordat-coordinator",instance="n1"}', values: '-45x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatClockSkewed
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, instance: n1, severity: warning}
            exp_annotations:
              summary: 'The clock of n1 differs from the majority by 45s'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-clock-is-wrong
  - name: ConcordatClockSkewed is silent
    interval: 5s
    input_series:
      - {series: 'concordat_clock_skew_seconds{job="concordat-coordinator",instance="n1"}', values: '2x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatClockSkewed
        exp_alerts: []
  - name: ConcordatLogTimeAhead is raised
    interval: 5s
    input_series:
      - {series: 'concordat_log_time_ahead_seconds{job="concordat-coordinator",instance="n1"}', values: '90x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatLogTimeAhead
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, instance: n1, severity: critical}
            exp_annotations:
              summary: 'Log time on n1 is 1m 30s ahead of the clocks'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#log-time-is-ahead
  - name: ConcordatLogTimeAhead is silent
    interval: 5s
    input_series:
      - {series: 'concordat_log_time_ahead_seconds{job="concordat-coordinator",instance="n1"}', values: '2x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatLogTimeAhead
        exp_alerts: []
  - name: ConcordatDiskNearlyFull is raised
    interval: 5s
    input_series:
      - {series: 'concordat_disk_free{job="concordat-coordinator",instance="n1"}', values: '134217728x60'}
      - {series: 'concordat_disk_floor{job="concordat-coordinator",instance="n1"}', values: '134217728x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatDiskNearlyFull
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, instance: n1, severity: critical}
            exp_annotations:
              summary: '128MiB are free for the log of n1'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#the-disk-is-nearly-full
  - name: ConcordatDiskNearlyFull is silent
    interval: 5s
    input_series:
      - {series: 'concordat_disk_free{job="concordat-coordinator",instance="n1"}', values: '-1x60'}
      - {series: 'concordat_disk_floor{job="concordat-coordinator",instance="n1"}', values: '-1x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatDiskNearlyFull
        exp_alerts: []
  - name: ConcordatMemoryShort is raised
    interval: 5s
    input_series:
      - {series: 'concordat_heap_free{job="concordat-coordinator",instance="n1"}', values: '33554432x60'}
      - {series: 'concordat_heap_floor{job="concordat-coordinator",instance="n1"}', values: '67108864x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatMemoryShort
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, instance: n1, severity: critical}
            exp_annotations:
              summary: '32MiB of memory are free on n1'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#memory-runs-short
  - name: ConcordatMemoryShort is silent
    interval: 5s
    input_series:
      - {series: 'concordat_heap_free{job="concordat-coordinator",instance="n1"}', values: '67108864x60'}
      - {series: 'concordat_heap_floor{job="concordat-coordinator",instance="n1"}', values: '67108864x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatMemoryShort
        exp_alerts: []
  - name: ConcordatTurnsCallersAway is raised
    interval: 5s
    input_series:
      - {series: 'http_server_requests_seconds_count{job="concordat-coordinator",instance="n1",status="503"}', values: '0+10x60'}
    alert_rule_test:
      - eval_time: 5m
        alertname: ConcordatTurnsCallersAway
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: warning}
            exp_annotations:
              summary: '2 requests per second are rejected'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#too-much-work
  - name: ConcordatTurnsCallersAway is silent
    interval: 5s
    input_series:
      - {series: 'http_server_requests_seconds_count{job="concordat-coordinator",instance="n1",status="200"}', values: '0+1000x60'}
    alert_rule_test:
      - eval_time: 5m
        alertname: ConcordatTurnsCallersAway
        exp_alerts: []
  - name: ConcordatPreparedSlotsShort is raised
    interval: 5s
    input_series:
      - {series: 'concordat_prepared_slots_used{job="concordat-service",instance="bank-a"}', values: '90x60'}
      - {series: 'concordat_prepared_slots_max{job="concordat-service",instance="bank-a"}', values: '100x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatPreparedSlotsShort
        exp_alerts:
          - exp_labels: {job: concordat-service, instance: bank-a, severity: critical}
            exp_annotations:
              summary: '90 slots for prepared transactions are taken on the database server of bank-a'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#prepared-slots-run-short
  - name: ConcordatPreparedSlotsShort is silent
    interval: 5s
    input_series:
      - {series: 'concordat_prepared_slots_used{job="concordat-service",instance="bank-a"}', values: '70x60'}
      - {series: 'concordat_prepared_slots_max{job="concordat-service",instance="bank-a"}', values: '100x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatPreparedSlotsShort
        exp_alerts: []
  - name: ConcordatWorkWithoutContext is raised
    interval: 5s
    input_series:
      - {series: 'concordat_contextless_work_total{job="concordat-service",instance="bank-a"}', values: '0x10 1x50'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatWorkWithoutContext
        exp_alerts:
          - exp_labels: {job: concordat-service, instance: bank-a, severity: warning}
            exp_annotations:
              summary: 'bank-a writes or calls a service from a task without a transaction context'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#work-has-no-transaction-context
  - name: ConcordatWorkWithoutContext is silent
    interval: 5s
    input_series:
      - {series: 'concordat_contextless_work_total{job="concordat-service",instance="bank-a"}', values: '3x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatWorkWithoutContext
        exp_alerts: []
  - name: ConcordatSignaturesRefused is raised by repeated refusals, but not by one burst
    interval: 1m
    input_series:
      - {series: 'concordat_signatures_refused_total{job="concordat-service",instance="bank-a"}', values: '0+1x12'}
      - {series: 'concordat_signatures_refused_total{job="concordat-service",instance="bank-b"}', values: '0 50x12'}
    alert_rule_test:
      - eval_time: 5m
        alertname: ConcordatSignaturesRefused
        exp_alerts: []
      - eval_time: 7m
        alertname: ConcordatSignaturesRefused
        exp_alerts:
          - exp_labels: {job: concordat-service, instance: bank-a, severity: warning}
            exp_annotations:
              summary: 'bank-a keeps refusing calls without a valid signature'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#signatures-are-refused
  - name: ConcordatPreparedTransactionOld is raised
    interval: 5s
    input_series:
      - {series: 'concordat_prepared_oldest_age_seconds{job="concordat-service",instance="bank-a"}', values: '600x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatPreparedTransactionOld
        exp_alerts:
          - exp_labels: {job: concordat-service, instance: bank-a, severity: warning}
            exp_annotations:
              summary: 'bank-a has had a transaction prepared for 10m 0s'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-prepared-transaction-is-old
  - name: ConcordatPreparedTransactionOld is silent
    interval: 5s
    input_series:
      - {series: 'concordat_prepared_oldest_age_seconds{job="concordat-service",instance="bank-a"}', values: '200x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatPreparedTransactionOld
        exp_alerts: []
  - name: ConcordatHistoryLagging is raised
    interval: 1m
    input_series:
      - {series: 'concordat_history_lag{job="concordat-coordinator",instance="n1"}', values: '600x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: ConcordatHistoryLagging
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: warning}
            exp_annotations:
              summary: 'A transaction has waited 10m 0s to be written to the history'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#the-history-lags
  - name: ConcordatHistoryLagging is silent
    interval: 1m
    input_series:
      - {series: 'concordat_history_lag{job="concordat-coordinator",instance="n1"}', values: '5x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: ConcordatHistoryLagging
        exp_alerts: []
  - name: ConcordatHistoryNotPurged is raised
    interval: 1m
    input_series:
      - {series: 'concordat_history_keep_seconds{job="concordat-coordinator",instance="n1"}', values: '2592000x20'}
      - {series: 'concordat_history_oldest_age_seconds{job="concordat-coordinator",instance="n1"}', values: '2851200x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: ConcordatHistoryNotPurged
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: warning}
            exp_annotations:
              summary: 'The oldest row of the history expired 3d 0h 0m 0s ago'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#the-history-is-not-purged
  - name: ConcordatHistoryNotPurged is silent
    interval: 1m
    input_series:
      - {series: 'concordat_history_keep_seconds{job="concordat-coordinator",instance="n1"}', values: '2592000x20'}
      - {series: 'concordat_history_oldest_age_seconds{job="concordat-coordinator",instance="n1"}', values: '2678400x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: ConcordatHistoryNotPurged
        exp_alerts: []
  - name: ConcordatLockHeldTooLong is raised
    interval: 5s
    input_series:
      - {series: 'concordat_locks_oldest_age_seconds{job="concordat-coordinator",instance="n1"}', values: '600x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatLockHeldTooLong
        exp_alerts:
          - exp_labels: {job: concordat-coordinator, severity: warning}
            exp_annotations:
              summary: 'A lock has been held for 10m 0s'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-lock-is-held-too-long
  - name: ConcordatLockHeldTooLong is silent
    interval: 5s
    input_series:
      - {series: 'concordat_locks_oldest_age_seconds{job="concordat-coordinator",instance="n1"}', values: '60x60'}
      - {series: 'concordat_locks_timed_oldest_age_seconds{job="concordat-coordinator",instance="n1"}', values: '600x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatLockHeldTooLong
        exp_alerts: []
  - name: ConcordatTableNotPurged is raised, but not for a few rows that must stay
    interval: 1m
    input_series:
      - {series: 'concordat_purge_oldest_age_seconds{job="concordat-service",instance="bank-a",table="concordat_fence"}', values: '777600x70'}
      - {series: 'concordat_purge_overdue{job="concordat-service",instance="bank-a",table="concordat_fence"}', values: '2000x70'}
      - {series: 'concordat_purge_oldest_age_seconds{job="concordat-service",instance="bank-b",table="concordat_fence"}', values: '777600x70'}
      - {series: 'concordat_purge_overdue{job="concordat-service",instance="bank-b",table="concordat_fence"}', values: '3x70'}
    alert_rule_test:
      - eval_time: 65m
        alertname: ConcordatTableNotPurged
        exp_alerts:
          - exp_labels: {job: concordat-service, instance: bank-a, table: concordat_fence, severity: warning}
            exp_annotations:
              summary: 'bank-a does not purge concordat_fence, whose oldest row is 9d 0h 0m 0s old'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-table-is-not-purged
  - name: ConcordatOutboxBacklogOld is raised
    interval: 5s
    input_series:
      - {series: 'concordat_outbox_backlog_age_seconds{job="concordat-service",instance="bank-a"}', values: '600x60'}
      - {series: 'concordat_outbox_backlog_age_seconds{job="concordat-service",instance="bank-b"}', values: '60x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: ConcordatOutboxBacklogOld
        exp_alerts:
          - exp_labels: {job: concordat-service, instance: bank-a, severity: warning}
            exp_annotations:
              summary: 'bank-a has had a message unpublished for 10m 0s'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#messages-are-not-published
  - name: ConcordatConversationsWaiting is raised by refusals and long waits, but not by many short ones
    interval: 5s
    input_series:
      - {series: 'concordat_conversation_waits_total{job="concordat-service",instance="refusing",outcome="queue-full"}', values: '0+1x60'}
      - {series: 'concordat_conversation_wait_time_seconds_total{job="concordat-service",instance="refusing"}', values: '0+0x60'}
      - {series: 'concordat_conversation_waits_total{job="concordat-service",instance="slow",outcome="admitted"}', values: '0+2x60'}
      - {series: 'concordat_conversation_wait_time_seconds_total{job="concordat-service",instance="slow"}', values: '0+9x60'}
      - {series: 'concordat_conversation_waits_total{job="concordat-service",instance="busy",outcome="admitted"}', values: '0+500x60'}
      - {series: 'concordat_conversation_wait_time_seconds_total{job="concordat-service",instance="busy"}', values: '0+50x60'}
    alert_rule_test:
      - eval_time: 3m
        alertname: ConcordatConversationsWaiting
        exp_alerts:
          - exp_labels: {job: concordat-service, instance: refusing, severity: warning}
            exp_annotations:
              summary: 'Transactions at refusing wait for a connection, because others hold all places'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#transactions-wait-for-a-connection
          - exp_labels: {job: concordat-service, instance: slow, severity: warning}
            exp_annotations:
              summary: 'Transactions at slow wait for a connection, because others hold all places'
              runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#transactions-wait-for-a-connection
