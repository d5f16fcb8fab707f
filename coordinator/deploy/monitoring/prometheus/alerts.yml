# Alerts that need a person's attention. Each links to a section of docs/operating/runbook.md, which every node serves: replace
# http://127.0.0.1:8700 with the URL of one of your nodes. Coordinators are scraped as job concordat-coordinator (see
# prometheus.yml in this directory).
groups:
  - name: concordat-coordinators
    rules:
      - alert: ConcordatNobodyLeads
        expr: max by (job) (concordat_log_leader) < 1 or absent(concordat_log_leader)
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: The coordinators have no leader, so nothing can be decided
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#nobody-leads

      - alert: ConcordatNodeDown
        expr: up{job="concordat-coordinator"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Coordinator {{ $labels.instance }} does not respond
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-node-is-down

      - alert: ConcordatTransactionDoesNotEnd
        expr: max by (job) (concordat_deliveries_oldest_age_seconds) > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A decision has not reached every branch for {{ $value | humanizeDuration }}
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-transaction-does-not-end

      - alert: ConcordatOperatorNeeded
        expr: max by (job) (concordat_branches_hazard) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} branches wait for an operator: their participants cannot prove the outcome or cancel a step'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-transaction-does-not-end

      - alert: ConcordatSagaBlocked
        expr: max by (job) (concordat_sagas_blocked) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} sagas cannot cancel a step, so their earlier steps wait'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-saga-is-blocked

      - alert: ConcordatSagaAbandoned
        expr: max by (job) (concordat_sagas_running_oldest_age_seconds) > 900
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'A saga has run for over 15 minutes without being suspended or decided, so its process may have died'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-saga-is-abandoned

      - alert: ConcordatParticipantOutOfReach
        expr: max by (job) (concordat_participants_unreachable) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} participants are unreachable, and their circuits are open'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-participant-is-out-of-reach

      - alert: ConcordatLraNeedsOperator
        expr: max by (job) (concordat_lras_blocked + concordat_lras_failed) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} LRAs are blocked or have failed'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#an-lra-is-blocked-or-has-failed

      - alert: ConcordatNodeLagsBehind
        expr: concordat_log_behind > 1000 or concordat_log_follower_lag > 10000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} entries are missing on, or as seen from, {{ $labels.instance }}'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-node-lags-behind

      - alert: ConcordatClockSkewed
        expr: abs(concordat_clock_skew_seconds) > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The clock of {{ $labels.instance }} differs from the majority by {{ $value | humanizeDuration }}'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-clock-is-wrong

      - alert: ConcordatLogTimeAhead
        expr: concordat_log_time_ahead_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Log time on {{ $labels.instance }} is {{ $value | humanizeDuration }} ahead of the clocks'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#log-time-is-ahead

      - alert: ConcordatHistoryLagging
        expr: max by (job) (concordat_history_lag) > 120
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'A transaction has waited {{ $value | humanizeDuration }} to be written to the history'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#the-history-lags

      - alert: ConcordatHistoryNotPurged
        expr: max by (job) (concordat_history_oldest_age_seconds - concordat_history_keep_seconds) > 2 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The oldest row of the history expired {{ $value | humanizeDuration }} ago'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#the-history-is-not-purged

      - alert: ConcordatDiskNearlyFull
        expr: concordat_disk_free < 4 * concordat_disk_floor and concordat_disk_floor > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value | humanize1024 }}B are free for the log of {{ $labels.instance }}'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#the-disk-is-nearly-full

      - alert: ConcordatMemoryShort
        expr: concordat_heap_free < concordat_heap_floor and concordat_heap_floor > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value | humanize1024 }}B of memory are free on {{ $labels.instance }}'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#memory-runs-short

      - alert: ConcordatTurnsCallersAway
        expr: sum by (job) (rate(http_server_requests_seconds_count{job="concordat-coordinator", status=~"429|503"}[2m])) > 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value | humanize }} requests per second are rejected'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#too-much-work

      - alert: ConcordatLockHeldTooLong
        expr: max by (job) (concordat_locks_oldest_age_seconds) > 120 or max by (job) (concordat_locks_timed_oldest_age_seconds) > 21600
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'A lock has been held for {{ $value | humanizeDuration }}'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-lock-is-held-too-long

  - name: concordat-services
    rules:
      - alert: ConcordatPreparedSlotsShort
        expr: concordat_prepared_slots_used > 0.8 * concordat_prepared_slots_max
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} slots for prepared transactions are taken on the database server of {{ $labels.instance }}'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#prepared-slots-run-short

      - alert: ConcordatConversationsWaiting
        # Short waits are normal under load: this needs a refusal, or a mean wait of over a second.
        expr: >-
          sum without (outcome) (increase(concordat_conversation_waits_total{outcome!="admitted"}[2m])) > 0
          or increase(concordat_conversation_wait_time_seconds_total[2m])
          > sum without (outcome) (increase(concordat_conversation_waits_total[2m]))
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: 'Transactions at {{ $labels.instance }} wait for a connection, because others hold all places'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#transactions-wait-for-a-connection

      - alert: ConcordatPreparedTransactionOld
        expr: concordat_prepared_oldest_age_seconds > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has had a transaction prepared for {{ $value | humanizeDuration }}'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-prepared-transaction-is-old

      - alert: ConcordatWorkWithoutContext
        expr: increase(concordat_contextless_work_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} writes or calls a service from a task without a transaction context'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#work-has-no-transaction-context

      - alert: ConcordatSignaturesRefused
        # Any client can cause a refusal, so a single one or a short burst is not enough.
        expr: increase(concordat_signatures_refused_total[5m]) > 0
        for: 6m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} keeps refusing calls without a valid signature'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#signatures-are-refused

      - alert: ConcordatTableNotPurged
        expr: concordat_purge_oldest_age_seconds and concordat_purge_overdue > 100
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} does not purge {{ $labels.table }}, whose oldest row is {{ $value | humanizeDuration }} old'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#a-table-is-not-purged

      - alert: ConcordatOutboxBacklogOld
        expr: concordat_outbox_backlog_age_seconds > 120
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has had a message unpublished for {{ $value | humanizeDuration }}'
          runbook_url: http://127.0.0.1:8700/concordat/docs/runbook.md#messages-are-not-published
