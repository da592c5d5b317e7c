# Alert rules for Prometheus: name this file under rule_files. The jobs that scrape Rackbond must have names that begin
# with "rackbond". docs/guide/running/notices.md says what to scrape.
groups:
  - name: rackbond-server
    rules:
      - alert: RackbondTargetDown
        expr: up{job=~"rackbond.*"} == 0
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} does not answer. Check the host and the service." }
      - alert: RackbondNotReady
        expr: rackbond_ready == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          { summary: "{{ $labels.instance }} has lost its database, the chain or some events. Read its log." }
      - alert: RackbondEventsMissing
        expr: rackbond_events_missing == 1
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} lacks events, and signs nothing if it is an oracle. Add a node that has them all."
      - alert: RackbondHeadOld
        expr: time() - rackbond_head_time_seconds > 1800
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has seen no block for half an hour. Check its chain node." }
      - alert: RackbondReportLate
        expr: time() - (rackbond_epoch_last + 1) * 3600 > 2 * 3600
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "No hour was reported for two hours. Check the oracles and their gas." }
      - alert: RackbondPeerUnreached
        expr: rackbond_peer_reached == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          { summary: "{{ $labels.instance }} does not reach the oracle {{ $labels.signer }}. Its log has the cause." }
      - alert: RackbondGasLow
        expr: rackbond_gas_hours < 72 and rackbond_gas_hours >= 24
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has gas for {{ $value }} hours. Fund {{ $labels.address }}." }
      - alert: RackbondGasCritical
        expr: rackbond_gas_hours < 24
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} has gas for {{ $value }} hours. Fund {{ $labels.address }}." }
      - alert: RackbondKeeperNotReady
        expr: rackbond_keeper_ready == 0
        for: 10m
        labels: { severity: critical }
        annotations:
          { summary: "The keeper {{ $labels.instance }} cannot do its work. Its /ready and its log say why." }
      - alert: RackbondArchiveBehind
        expr: rackbond_unarchived_epochs > 3
        for: 1h
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} is behind with its archive, so its disk fills. Read its log." }
      - alert: RackbondArchiveIncomplete
        expr: rackbond_archive_missing_epochs > 0 or rackbond_archive_damaged_epochs > 0
        for: 10m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} has lost the readings of reported hours. Its log names them." }
      - alert: RackbondArchiveRepaired
        expr: rackbond_archive_repaired_epochs > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has repaired lost hours. Find out why its storage lost them." }
      - alert: RackbondArchiveUnfit
        expr: rackbond_archive_unfit_epochs > 0
        labels: { severity: warning }
        annotations:
          { summary: "{{ $labels.instance }} could not archive a Final hour, whose report may be false. Read its log." }
      - alert: RackbondArchiveUnchecked
        expr: time() - (rackbond_archive_checked_time_seconds != 0) > 6 * 3600
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has not checked its archive for six hours. Read its log." }
      - alert: RackbondArchiveShared
        expr: rackbond_archive_shared > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} shares its archive with another oracle. Give each its own." }
      - alert: RackbondServerErrors
        expr: increase(rackbond_http_server_errors_total[10m]) > 0
        labels: { severity: warning }
        annotations: { summary: "A request failed on {{ $labels.instance }}. Read its log." }

  - name: rackbond-fleet
    rules:
      - alert: RackbondNodeMissing
        expr: rackbond_node_missing == 1
        labels: { severity: warning }
        annotations: { summary: "Node {{ $labels.node }} of lot {{ $labels.lot }} sent no reading. Check its agent." }
      - alert: RackbondLotDark
        expr: rackbond_lot_reporting_gpus == 0 and rackbond_lot_evidence_class > 0
        for: 2h
        labels: { severity: critical }
        annotations: { summary: "No GPU of lot {{ $labels.lot }} reports, so all its time counts as down." }
      - alert: RackbondBondShort
        expr: rackbond_alerts{kind="BondShort"} > 0
        labels: { severity: warning }
        annotations: { summary: "The bond of a pledged lot is too small. Add to it with rackbond operator bond." }
      - alert: RackbondEvidenceExpiring
        expr: rackbond_alerts{kind="EvidenceExpiring"} > 0
        labels: { severity: warning }
        annotations: { summary: "Evidence of a lot expires within 30 days, or has expired. Ask an auditor." }
      - alert: RackbondLotContested
        expr: rackbond_alerts{kind=~"Frozen|Dispute|Halted"} > 0
        labels: { severity: critical }
        annotations: { summary: "The portal's fleet page has an alert of the kind {{ $labels.kind }}." }

  - name: rackbond-deals
    rules:
      # Standstills and a low DSCR have rules of their own.
      - alert: RackbondDeadlineNear
        expr: rackbond_deadlines{severity="warning",kind!~"StandstillEnding|LowDscr"} > 0
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.kind }} is near. Run rackbond deadlines --role {{ $labels.role }}." }
      - alert: RackbondDeadlineCritical
        expr: rackbond_deadlines{severity="critical",kind!~"StandstillEnding|LowDscr"} > 0
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.kind }} cannot wait. Run rackbond deadlines --role {{ $labels.role }}." }
      - alert: RackbondStandstillEnding
        expr: (rackbond_facility_standstill_until_seconds > 0) - time() < 7 * 86400
        labels: { severity: warning }
        annotations: { summary: "The standstill of {{ $labels.facility }} ends within a week." }
      - alert: RackbondDscrLow
        expr: rackbond_facility_dscr_cure_until_seconds > 0
        labels: { severity: critical }
        annotations: { summary: "The DSCR of {{ $labels.facility }} is low. It amortises early unless that is cured." }
      - alert: RackbondRentInDoubt
        expr: rackbond_facility_lots_in_doubt > 0
        labels: { severity: warning }
        annotations: { summary: "A lot of {{ $labels.facility }} is in doubt. Its page says what ends that." }
      - alert: RackbondLotForSale
        expr: rackbond_facility_lots_for_sale > 0
        labels: { severity: warning }
        annotations: { summary: "A lot of {{ $labels.facility }} is for sale. Bid, or find a buyer." }
      - alert: RackbondCostsOverFee
        expr: rackbond_facility_costs_over_fee > 0
        labels: { severity: warning }
        annotations: { summary: "The GPUs of {{ $labels.facility }} cost more to run than the fee pays. See its page." }
      - alert: RackbondUnwindScheduled
        expr: rackbond_facility_unwindable_from_seconds > 0
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.facility }} is about to be unwound. Cancel buy orders for its shares." }

  - name: rackbond-agents
    rules:
      - alert: RackbondExporterFrozen
        expr: rackbond_agent_measured_boards == 0 or rackbond_agent_measured_boards < max_over_time(rackbond_agent_measured_boards[1d])
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "Boards of {{ $labels.instance }} are not measured. Restart its exporter." }
      - alert: RackbondScrapesFailing
        expr: time() - rackbond_agent_last_scrape_timestamp_seconds > 300
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} cannot read its exporter. Run rackbond agent check there." }
      - alert: RackbondReadingsStuck
        expr: rackbond_agent_unsent_readings > 0 or rackbond_gateway_unsent_readings > 0
        for: 30m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} cannot deliver its readings to {{ $labels.oracle }}." }
      - alert: RackbondReadingsRefused
        expr: delta(rackbond_agent_rejected_readings[2h]) > 0 or delta(rackbond_gateway_rejected_readings[2h]) > 0
        labels: { severity: critical }
        annotations: { summary: "Oracles refuse the readings of {{ $labels.instance }}. Its log has the reason." }
      - alert: RackbondPodsInDoubt
        expr: rackbond_gateway_hosts_without_up > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          { summary: "{{ $labels.instance }} gets no up series, so it bills the wrong hours. Let Prometheus keep up." }
      - alert: RackbondClockOff
        expr: abs(rackbond_agent_oracle_clock_skew_seconds) > 60
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "The clock of {{ $labels.instance }} is a minute off. Check its time service." }
