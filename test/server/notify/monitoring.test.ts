import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { expect } from "chai";
import { parse, stringify } from "yaml";
import { startGatewayMetrics } from "../../../server/agent/gatewayMetrics.ts";
import { startMetrics } from "../../../server/agent/metrics.ts";
import { buildApp } from "../../../server/api/app.ts";
import { buildKeeperListener } from "../../../server/api/keeperListener.ts";
import { CRITICAL_HOUR_COUNT, LOW_HOUR_COUNT } from "../../../server/chain/gasRunway.ts";
import type { Alert } from "../../../server/schemas/registry.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { archiveNotices } from "../../../server/notify/oracles.ts";
import type { ArchiveStatus } from "../../../server/store/archive/ledger.ts";
import { needs } from "../../needs.ts";
import { sampleSources } from "../api/sample.ts";
import { testConfig } from "../testConfig.ts";
import { openDoubles } from "./doubles.ts";

const RULES = "docs/monitoring/alerts.yml";
const BOARDS = ["docs/monitoring/lots.json", "docs/monitoring/agents.json"];

/** For each alert: a series with its values while all is well, and with those for which it fires after three hours. */
const CASES = {
  RackbondTargetDown: ['up{job="rackbond-agents"}', "1x180", "0x180"],
  RackbondNotReady: ["rackbond_ready", "1x180", "0x180"],
  RackbondEventsMissing: ["rackbond_events_missing", "0x175 1x5", "1x180"],
  RackbondHeadOld: ["rackbond_head_time_seconds", "0+60x180", "0x180"],
  RackbondReportLate: ["rackbond_epoch_last", "1x180", "-1x180"],
  RackbondPeerUnreached: ["rackbond_peer_reached", "1x175 0x5", "0x180"],
  RackbondGasLow: ['rackbond_gas_hours{address="low"}', `${LOW_HOUR_COUNT}x180`, `${CRITICAL_HOUR_COUNT}x180`],
  RackbondGasCritical: ['rackbond_gas_hours{address="dry"}', "8760x180", `${CRITICAL_HOUR_COUNT - 1}x180`],
  RackbondKeeperNotReady: ["rackbond_keeper_ready", "1x175 0x5", "0x180"],
  RackbondServerErrors: ["rackbond_http_server_errors_total", "1x180", "0x175 1x5"],
  RackbondNodeMissing: ["rackbond_node_missing", "1x100 stale", "1x180"],
  RackbondLotDark: ["rackbond_lot_reporting_gpus", "8x180", "0x180"],
  RackbondArchiveBehind: ["rackbond_unarchived_epochs", "1x180", "4x180"],
  RackbondArchiveIncomplete: ["rackbond_archive_missing_epochs", "0x175 1x5", "1x180"],
  RackbondArchiveRepaired: ["rackbond_archive_repaired_epochs", "0x180", "2x180"],
  RackbondArchiveUnchecked: ["rackbond_archive_checked_time_seconds", "0+60x180", "-20000x180"],
  RackbondArchiveUnfit: ["rackbond_archive_unfit_epochs", "0x180", "1x180"],
  RackbondArchiveShared: ["rackbond_archive_shared", "0x180", "1x180"],
  RackbondBondShort: ['rackbond_alerts{kind="BondShort"}', "0x180", "1x180"],
  RackbondEvidenceExpiring: ['rackbond_alerts{kind="EvidenceExpiring"}', "0x180", "1x180"],
  RackbondLotContested: ['rackbond_alerts{kind="Frozen"}', "0x180", "1x180"],
  RackbondDeadlineNear: ['rackbond_deadlines{severity="warning",kind="RatingExpiring"}', "1x100 stale", "1x180"],
  RackbondDeadlineCritical: ['rackbond_deadlines{severity="critical",kind="InvoiceDue"}', "1x100 stale", "1x180"],
  RackbondStandstillEnding: ["rackbond_facility_standstill_until_seconds", "1000000x180", "500000x180"],
  RackbondDscrLow: ["rackbond_facility_dscr_cure_until_seconds", "0x180", "500000x180"],
  RackbondRentInDoubt: ["rackbond_facility_lots_in_doubt", "0x180", "1x180"],
  RackbondLotForSale: ["rackbond_facility_lots_for_sale", "0x180", "1x180"],
  RackbondCostsOverFee: ["rackbond_facility_costs_over_fee", "0x180", "250x180"],
  RackbondUnwindScheduled: ["rackbond_facility_unwindable_from_seconds", "0x180", "500000x180"],
  RackbondExporterFrozen: ["rackbond_agent_measured_boards", "8x180", "8x100 7x80"],
  RackbondScrapesFailing: ["rackbond_agent_last_scrape_timestamp_seconds", "0+60x180", "0x180"],
  RackbondReadingsStuck: ["rackbond_agent_unsent_readings", "0x170 1x10", "1x180"],
  RackbondReadingsRefused: ["rackbond_gateway_rejected_readings", "3x180", "3x150 4x30"],
  RackbondPodsInDoubt: ["rackbond_gateway_hosts_without_up", "0x177 1x3", "1x180"],
  RackbondClockOff: ["rackbond_agent_oracle_clock_skew_seconds", "2x180", "-90x180"],
} as const;

describe("monitoring", () => {
  const texts = { server: "", fleet: "", deals: "" };
  before(async () => {
    const sample = sampleSources();
    const lot = (await sample.lot(1n))!;
    const detail = (await sample.epoch(490_001n))!;
    const meter = { ...emptyMeter(8n), reportingCount: 6n, availableGpuSec: 7_200n };
    const meters = [{ ...packMeter(1n, 700n, meter), lotId: "1", tdpW: 700 }];
    const missing = (lotId: string) => ({ kind: "MissingNode", lotId, nodeId: "7" }) as Alert;
    const sources = sampleSources({
      lots: () => Promise.resolve([{ ...lot, gpuCount: 8 }]),
      epoch: () => Promise.resolve({ ...detail, report: { ...detail.report!, meters } }),
      alerts: () => Promise.resolve([missing("1"), missing("99")]),
    });
    const voter = () => ({ peerFailures: [], cpuSec: 0, residentBytes: 0 });
    const app = await buildApp({ config: testConfig(), sources, voter });
    texts.fleet = (await app.inject("/metrics/fleet")).body;
    texts.deals = (await app.inject("/metrics/deals")).body;
    texts.server = (await app.inject("/metrics")).body;
    await app.close();
  });

  it("has the meters of lots and their missing nodes, and none of lots that are not shown", () => {
    expect(texts.fleet.split("\n")).to.include.members([
      'rackbond_lot_gpus{lot="1"} 8',
      'rackbond_lot_reporting_gpus{lot="1"} 6',
      'rackbond_lot_available_gpu_seconds_total{lot="1"} 7200',
      'rackbond_node_missing{lot="1",node="7"} 1',
      'rackbond_alerts{kind="MissingNode"} 1',
      'rackbond_alerts{kind="Frozen"} 0',
    ]);
    expect(texts.fleet).to.not.include('lot="99"');
  });

  it("turns an hour that could not be archived into a gauge and a notice", async () => {
    const standing = {
      ...(await sampleSources().standing()),
      archive: { checkedAt: 1, unfitCount: 2 } as ArchiveStatus,
    };
    const sources = sampleSources({ standing: () => Promise.resolve(standing) });
    const app = await buildApp({ config: testConfig(), sources });
    const url = new URL(await app.listen({ host: "127.0.0.1", port: 0 }));
    const notices = await archiveNotices(url, 1).finally(() => app.close());
    expect(notices.map(({ text }) => text).join()).to.contain("could not archive 2 Final hours");
  });

  it("names only metrics that exist, in rules and dashboards", async () => {
    const zeros = new Proxy({}, { get: () => 0 });
    const figures = new Proxy(
      { oracles: [], counts: zeros, journal: zeros, then: undefined },
      { get: (own, name) => (name in own ? (Reflect.get(own, name) as unknown) : 0) },
    );
    const measure = () => Promise.resolve(figures as never);
    const probe = () => ({ version: "1.0.0" }) as never;
    const keeper = buildKeeperListener({
      config: testConfig(),
      probe,
      figures: () => zeros as never,
      gas: () => undefined,
    });
    expect((await keeper.inject({ url: "/metrics", headers: { "x-real-ip": "192.0.2.1" } })).statusCode).to.equal(403);
    const served = [
      (await keeper.inject("/metrics")).body,
      texts.server,
      texts.fleet,
      texts.deals,
      await startMetrics(measure).text(),
      await startGatewayMetrics(measure)(),
    ];
    const known = [...served.join("").matchAll(/^# TYPE (\w+)/gm)].map(([, name]) => name);
    for (const file of [RULES, ...BOARDS]) {
      const named = readFileSync(file, "utf8").match(/\brackbond_\w+/g)!;
      expect(known, file).to.include.members(named.map((name) => name.replace(/_count$/, "")));
    }
  });

  it("has rules that Prometheus fires when they should, and dashboards whose queries it runs", function () {
    needs(this, spawnSync("promtool", ["--version"]).status === 0, "install Debian's prometheus");
    const { groups } = parse(readFileSync(RULES, "utf8")) as { groups: { rules: { alert: string }[] }[] };
    expect(groups.flatMap(({ rules }) => rules.map(({ alert }) => alert))).to.have.members(Object.keys(CASES));
    const labelled = (series: string, kind: string) =>
      series.includes("{") ? series.replace("}", `,case="${kind}"}`) : `${series}{case="${kind}"}`;
    const input = [...Object.values(CASES), ["rackbond_lot_evidence_class", "2x180", "2x180"]].flatMap(
      ([series, well, bad]) => [
        { series: labelled(series, "well"), values: well },
        { series: labelled(series, "bad"), values: bad },
      ],
    );
    const asked = (expr: string, samples: object[]) => ({ expr, eval_time: "3h", exp_samples: samples });
    const firing = asked(
      'count by (alertname, case) (ALERTS{alertstate="firing"})',
      Object.keys(CASES).map((alert) => ({ labels: `{alertname="${alert}",case="bad"}`, value: 1 })),
    );
    const queries = BOARDS.flatMap((file) => {
      const { panels } = JSON.parse(readFileSync(file, "utf8")) as { panels: { targets: { expr: string }[] }[] };
      return panels.flatMap(({ targets }) => targets.map(({ expr }) => asked(`(${expr}) unless on () vector(1)`, [])));
    });
    const doubles = openDoubles();
    const all = {
      rule_files: [resolve(RULES)],
      evaluation_interval: "5m",
      tests: [{ interval: "1m", input_series: input, promql_expr_test: [firing, ...queries] }],
    };
    const { status, stdout, stderr } = spawnSync(
      "promtool",
      ["test", "rules", doubles.write("tests.yml", stringify(all))],
      { encoding: "utf8" },
    );
    doubles.close();
    expect(status, stdout + stderr).to.equal(0);
  });
});
