import { existsSync, globSync, readFileSync, watch, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { zstdCompressSync, zstdDecompressSync } from "node:zlib";

import { expect } from "chai";
import { parse } from "csv-parse/sync";
import { ZeroHash } from "ethers";

import { apiAt } from "../../../server/base/apiClient.ts";
import { withLedger } from "../../../server/monitor/ledger.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { until } from "../../../world/until.ts";
import { needs } from "../../needs.ts";
import { openDoubles } from "../../server/notify/doubles.ts";
import { reportOf, smallFleet, startMonitorWorld, uuidOf, type MonitorWorld } from "../../worlds/monitor.ts";
import { hasMetricsServer } from "../../worlds/prometheus.ts";

// The last days of January in a monitor's life. Each test goes on from the one before.

/** The start of an hour of the story. January ends with hour 97. */
const at = (hour: number) => Date.UTC(2026, 1, 1) / 1000 + (hour - 98) * HOUR_SEC;
const [VANISHED, REPLACED, SPARE] = [2, 9, 100];
const LATER_FLEET = smallFleet()
  .filter(({ index }) => index !== VANISHED)
  .map((gpu) => ({
    ...gpu,
    index: gpu.index === REPLACED ? SPARE : gpu.index,
    hostname: gpu.hostname.replace("infer-0", "renamed"),
  }));

describe("rackbond monitor", function () {
  this.timeout(1_800_000);
  let world: MonitorWorld;
  let monitor: Awaited<ReturnType<MonitorWorld["start"]>>;
  let doubles: ReturnType<typeof openDoubles> | undefined;
  let mail: { port: number; isFull: boolean; got: string[] };

  const path = (name: string) => join(world.folder, name);
  const text = (name: string) => readFileSync(path(name), "utf8");
  const get = <T>(route: string) => apiAt(monitor.link).request<T>("GET", `v1/${route}`);
  const lots = async () => (await get<{ items: LotDetail[] }>("lots")).items;
  const logged = (line: RegExp) => monitor.ready(line, 600_000);
  const mailed = (sign: RegExp) =>
    until(() => mail.got.map((one) => one.replaceAll("=\n", "")).find((one) => sign.test(one)), String(sign));
  const passTo = async (hour: number, gpus = LATER_FLEET, sec = 150) => {
    await world.scrape(gpus, at(hour) + sec);
    world.setClock(at(hour) + sec);
  };
  const failureOf = async (...args: string[]) => {
    const { code, out, said } = await world.run(...args).ended;
    expect(code, out + said).to.be.oneOf([1, 2]);
    return out + said;
  };

  before(async function () {
    needs(this, hasMetricsServer("prometheus"), "install Debian's prometheus");
    world = await startMonitorWorld(at(-1), 120);
    doubles = openDoubles();
    mail = await doubles.mail();
  });
  after(async () => {
    if (doubles === undefined) return;
    doubles.close();
    await world.stop();
  });

  it("shows the fleet in two pledged lots after three steps", async () => {
    await passTo(0, smallFleet());
    const terms = [
      "--lender",
      "Example Bank",
      "--borrower",
      "Example Cloud",
      "--advance-rate",
      "65%",
      "--country",
      "US",
    ];
    await world.run("init", "fleet", "--prometheus", world.prometheus.url, "--port", "0", ...terms).output();
    writeFileSync(
      path("fleet/hosts.csv"),
      text("fleet/hosts.csv").replaceAll("700,,", "700,30000,2025-02-01").replaceAll("350,,", "350,8000,2025-08-01"),
    );
    const smtp = { host: "127.0.0.1", port: mail.port, from: "monitor@example.org" };
    writeFileSync(path("fleet/notify.json"), JSON.stringify({ smtp, recipients: [{ email: "lender@example.org" }] }));
    monitor = await world.start("fleet");
    const { holder } = JSON.parse(text("fleet/record/terms.json")) as { holder: string };
    expect(
      (await lots()).map((lot) => [lot.gpuCount, lot.costAssets, lot.evidenceClass, lot.lienHolder]),
    ).to.deep.equal([
      [8, "64000000000", 1, holder],
      [16, "480000000000", 1, holder],
    ]);
    expect(monitor.url).to.match(/^http:\/\/127\.0\.0\.1:/);
  });

  it("leaves an hour open until Prometheus has it, and skips nothing for a clock that jumps ahead", async () => {
    world.setClock(at(1000));
    await logged(/the hour stays open: (.+)/);
    await mailed(/Reports have stalled/);
    await world.scrape(smallFleet(), at(1));
    await passTo(1);
    expect(await reportOf(monitor, at(0))).to.equal("24 of 24 GPUs");
    expect(await world.run("report", "fleet", "--out", "early").output()).to.contain("24 present");
  });

  it("follows a renamed host, and a GPU that is replaced by command", async () => {
    const replace = (old: number, come: number) => ["replace", "fleet", "--old", uuidOf(old), "--new", uuidOf(come)];
    expect(await failureOf(...replace(20, SPARE))).to.contain("the old GPU is NVIDIA L40S");
    expect(await failureOf(...replace(REPLACED, 0))).to.contain("is recorded in train-0 already");
    await world.run(...replace(REPLACED, SPARE)).output();
    await passTo(2);
    expect(await reportOf(monitor, at(1))).to.equal("23 of 24 GPUs");
  });

  it("goes on after a kill during a save, four days off, and a kill while it catches up", async () => {
    const watcher = watch(
      path("fleet/record"),
      (_, name) => name === "chain.state.json.fresh" && monitor.child.kill("SIGKILL"),
    );
    expect((await monitor.stop().finally(() => watcher.close())).code).to.equal(null);
    await passTo(98);
    const notify = text("fleet/notify.json");
    writeFileSync(path("fleet/notify.json"), notify.slice(1));
    monitor = await world.start("fleet");
    await reportOf(monitor, at(30));
    expect(monitor.transcript()).to.contain("nothing is sent");
    writeFileSync(path("fleet/notify.json"), notify);
    await monitor.stop("SIGKILL");
    monitor = await world.start("fleet");
    expect(await reportOf(monitor, at(97))).to.equal("23 of 24 GPUs");
    await mailed(/1 of 24 pledged GPUs missing, in train-0/);
    expect(text("fleet/record/declarations.json")).to.contain("renamed");
    await mailed(/infer-0 is now called renamed/);
    expect(mail.got.join(), "a link to the monitor's machine").not.to.contain("http://127.0.0.1");
    expect(existsSync(path("fleet/reports/2026-01")), "a report of hours that are not Final").to.equal(false);
  });

  it("reports past the expiry of an attestation, and past hours of which Prometheus has no record", async () => {
    await withLedger(
      path("fleet"),
      () => undefined,
      async ({ contracts }) => {
        await send(contracts.registry.attest(1, 1, at(100), ZeroHash));
      },
    );
    await world.run("debt", "fleet", "250000", "--as-of", "2026-01-31").output();
    await world.run("init", "fleet", "--advance-rate", "50").output();
    await passTo(99);
    await mailed(/the advance rate changed from 65 % to 50 %/);
    await logged(/attested lot (1)/);
    await world.scrape([], at(121) + 1800);
    mail.isFull = true;
    await passTo(123);
    expect(await reportOf(monitor, at(110))).to.equal("unobserved");
    expect(await reportOf(monitor, at(121)), "an hour of which Prometheus has half").to.equal("23 of 24 GPUs");
    expect(await reportOf(monitor, at(122))).to.equal("23 of 24 GPUs");
  });

  it("mails the month's report once the mail server takes it", async () => {
    await logged(/has not reached (.+)/);
    mail.isFull = false;
    await passTo(123, LATER_FLEET, 3000);
    const letter = await mailed(/Subject: Collateral report for 2026-01/);
    expect(letter).to.contain("22 present, 1 replaced, 1 missing").and.to.contain("collateral-report-2026-01.pdf");
    expect(letter).to.contain("98 observed");
    // Fifteen H100 have 48 of their 60 months left, and eight L40S have 54.
    expect(letter).to.contain("eligible collateral 417,600.00 USD, borrowing base 271,440.00 USD");
    expect(letter, "the excess over the debt").to.contain(" 21,440.00 USD");
  });

  it("agrees with Prometheus on the energy", async () => {
    const increaseKWh = async (from: number, until: number) => {
      const query = `sum(increase(DCGM_FI_DEV_TOTAL_ENERGY_CONSUMPTION[${until - from}h])) / 3.6e9`;
      const answer = await fetch(
        `${world.prometheus.url}/api/v1/query?time=${at(until)}&query=${encodeURIComponent(query)}`,
      );
      return Number(
        ((await answer.json()) as { data: { result: [{ value: [number, string] }] } }).data.result[0].value[1],
      );
    };
    const expectedKWh = (await increaseKWh(0, 2)) + (await increaseKWh(2, 98));
    const rows = parse<Record<string, string>>(text("fleet/reports/2026-01/days.csv"), { bom: true, columns: true });
    const reportedKWh = rows.reduce((sum, row) => sum + Number(row["GPU energy (kWh)"]!.replace("absent", "0")), 0);
    expect(reportedKWh / expectedKWh).to.be.within(0.99, 1.01);
  });

  it("lets an auditor recompute the report from a copy without keys, and find an altered table or reading", async () => {
    await world.run("export", "fleet", "copy").output();
    expect(globSync("*", { cwd: path("copy") })).to.have.members(["SHA256SUMS", "record", "reports"]);
    const letter = await mailed(/Subject: Collateral report/);
    const hashes = [...letter.matchAll(/ hash: (0x\w+)/g)].flatMap(([, hash]) => ["--hash", hash!]);
    expect(hashes).to.have.length(4);
    expect(await world.run("audit", "copy", ...hashes, "--out", "again").output()).to.contain(
      "up to 2026-02-01 00:00 UTC",
    );
    const certificate = "2026-01/certificate.csv";
    expect(text(`again/${certificate}`)).to.equal(text(`fleet/reports/${certificate}`));

    writeFileSync(path(`copy/reports/${certificate}`), text(`again/${certificate}`).replace("544000", "644000"));
    expect(await failureOf("audit", "copy")).to.contain("certificate.csv differs");
    const terms = "copy/reports/2026-01/schedule.json";
    writeFileSync(path(terms), text(terms).replace(": 6500", ": 8500"));
    expect(await failureOf("audit", "copy", ...hashes), "other terms").to.contain("rewritten");
    const setOf = (file: string) => zstdDecompressSync(readFileSync(file)).toString();
    const file = globSync(path("copy/record/files/readings/*")).find((one) =>
      setOf(one).includes(`"periodStartAt":"${at(1)}"`),
    )!;
    writeFileSync(file, zstdCompressSync(setOf(file).replace('"allocatedSec":"3600"', '"allocatedSec":"3599"')));
    expect(await failureOf("audit", "copy")).to.contain(basename(file, ".ndjson.zst"));
  });

  it("goes on from a backup, where the audit notices an hour that was signed differently", async () => {
    await world.run("backup", "fleet", "backup").output();
    await passTo(124);
    await reportOf(monitor, at(123));
    const { reportHash } = await get<{ reportHash: string }>(`epochs/${at(123) / HOUR_SEC}`);
    expect((await monitor.stop()).code).to.equal(0);
    await world.run("restore", "backup", "restored").output();
    await world.run("init", "restored", "--allocation", "dedicated").output();
    monitor = await world.start("restored");
    expect(await reportOf(monitor, at(123))).to.equal("23 of 24 GPUs");
    expect(await failureOf("audit", "restored", "--hash", reportHash))
      .to.contain("rewritten")
      .and.to.contain("1 difference.");
    expect(mail.got.filter((one) => one.includes("Subject: Collateral report"))).to.have.length(1);
  });

  it("adds a new host at the next start, and changes a cost only by command", async () => {
    const grown = [...LATER_FLEET, { ...LATER_FLEET[0]!, index: 200, hostname: "train-2" }];
    await passTo(124, grown, 1800);
    await world.run("init", "restored", "--cost-per-gpu", "25000", "--commissioned", "2026-02-01").output();
    writeFileSync(path("restored/hosts.csv"), text("restored/hosts.csv").replaceAll(",8000,", ",9000,"));
    await monitor.stop();
    monitor = await world.start("restored");
    expect(monitor.transcript()).to.contain("hosts.csv differs from the record for renamed, infer-1");
    expect(await failureOf("correct", "restored", "--lot", "3")).to.contain("no live lot 3 differs");
    await world.run("correct", "restored", "--lot", "1").output();
    await passTo(125, grown);
    expect(await reportOf(monitor, at(124))).to.equal("24 of 25 GPUs");
    await mailed(/renamed, infer-1: the cost per GPU changed from 8,000.00 USD to 9,000.00 USD/);
    expect(mail.got.join()).not.to.contain("was retired");
    const pledged = (await lots()).filter(({ lienHolder }) => lienHolder !== null);
    expect(pledged.map(({ costAssets }) => Number(costAssets) / 1e6)).to.deep.equal([64_000, 505_000]);
  });

  it("moves a host to a second lender while it runs, and tells each only of its own", async () => {
    await world.run("init", "restored", "--add-lender", "Other Bank", "--currency", "JPY").output();
    expect(await failureOf("init", "restored", "--loan", "loan-1", "--currency", "EUR")).to.contain("recorded in USD");
    writeFileSync(path("restored/notify-loan-2.json"), text("restored/notify.json").replace("lender@", "other@"));
    const moved = text("restored/hosts.csv").replace(/(train-1,.+,)30000(.+)/, '$1"¥4,500,000"$2Other Bank');
    writeFileSync(path("restored/hosts.csv"), moved);
    await world.run("correct", "restored").output();
    await world.run("exclude", "restored", "--gpu", uuidOf(8), "--reason", "Cracked").output();
    await passTo(126);
    world.setClock(at(126) + 1900); // train-2 has fallen silent, and is waited for
    expect(await reportOf(monitor, at(125))).to.equal("24 of 25 GPUs");
    await mailed(/To: lender@[^]+train-1: released/);
    await mailed(/To: other@[^]+excluded from the collateral: Cracked/);
    const mailTo = (name: string) =>
      mail.got
        .filter((one) => one.includes(`To: ${name}@`))
        .join()
        .replaceAll("=\n", "");
    expect(mailTo("lender")).not.to.match(/Other Bank|JPY|Cracked/);
    expect(mailTo("other")).not.to.match(/Example Bank|USD|train-0/);
    // Seven H100 have 1,439 of their 1,800 days left.
    expect(await world.run("report", "restored", "--loan", "other bank", "--out", "yen").output()).to.contain(
      "eligible collateral 25,182,500 JPY",
    );
  });
});
