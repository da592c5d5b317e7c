import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Transaction, hexlify, toUtf8Bytes } from "ethers";

import { readWindows } from "../../server/agent/commitments.ts";
import type { Commitment, PowerEvent, Programme } from "../../server/schemas/power.ts";
import { send } from "../../server/protocol/contracts.ts";
import { FREE, LEASED, USD, hour, outage, startMarket, type MarketStage } from "../worlds/market.ts";
import { serveApi } from "../server/power/servedApi.ts";
import { CLIENT, eventOf, startVtn, type VtnDouble } from "../server/power/vtnDouble.ts";
import vectors from "../vectors/dispatch.json" with { type: "json" };
import { runShell } from "../worlds/commands.ts";

// The guide to power programmes, followed to the letter on a chain, with an OpenADR server and the API beside it. A lot
// draws 6,720 Wh an hour. The server's event has two hours from 14:00 on Friday 2 January, so Thursday is its like day
// if it is announced on Thursday evening. The tests are one story, and go on from each other.

const ROOT = join(import.meta.dirname, "../..");
const GUIDE = readFileSync(join(ROOT, "docs/guide/power.md"), "utf8");
const COMMANDS = [...GUIDE.matchAll(/^```sh follow\n([^]*?)^```/gm)].flatMap(([, body]) => body!.trim().split("\n"));
const FROM = 38;
const SHED = { SIMPLE: [3], PRICE: [1.5] };

const SHEDDING = outage(LEASED, { 14: 6n, 15: 6n, [FROM]: 2n, [FROM + 1]: 2n }, true);

const MEMBERSHIP = "programmeId name siteId payer kind mwhCapAssets isJoined";
/** The JSON fields of each verb that sends: those of its preview, and those of its outcome. */
const FIELDS: Readonly<Record<string, readonly string[]>> = {
  open: ["siteId kind name mwhCapAssets minEvidenceClass toleranceBps utcOffsetSec", "programmeId"],
  join: [MEMBERSHIP],
  leave: [MEMBERSHIP],
  allow: ["leaseId formerHourCount hourCount"],
  announce: ["programmeId paidAssets events", "eventIds"],
  commit: ["eventId lotId kind fromAt untilAt offeredWh mwhPriceAssets mostAssets", "commitmentId windowsFile"],
  uncommit: ["commitmentId eventId lotId fromAt untilAt offeredWh", "windowsFile"],
  settle: ["commitmentId eventId lotId offeredWh recordedMeterCount paidAssets", "commitment"],
  reclaim: ["eventId to reclaimedAssets closesEvent"],
};

describe("the guide to power programmes", function () {
  this.timeout(600_000);
  let s: MarketStage;
  let vtn: VtnDouble;
  let env: Record<string, string>;
  const closing: (() => Promise<unknown>)[] = [];
  const left = [...COMMANDS];

  before(async () => {
    [s, vtn] = await Promise.all([startMarket(), startVtn()]);
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    writeFileSync(join(s.folder, "vtn.secret"), `${CLIENT.clientSecret}\n`, { mode: 0o600 });
    env = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: s.rpcUrl,
      PAYER_KEY: `plain:${s.bob.privateKey}`,
      OPERATOR_KEY: `plain:${s.cast.operator.privateKey}`,
      LESSEE_KEY: `plain:${s.cast.lessees[0]!.privateKey}`,
      VTN: vtn.url,
    };
  });
  after(async () => {
    for (const close of closing) await close();
    await vtn.close();
    await s.stop();
  });

  const run = (command: string) => runShell(s.folder, env, command);
  async function shown(command: string): Promise<string> {
    const { code, out, said } = await run(command);
    expect(code, `${command}\n${said}`).to.equal(0);
    return out;
  }
  /** The result of a command. That of a verb that sends must have exactly the promised fields. */
  async function done<T = Record<string, unknown>>(command: string): Promise<T> {
    const result = JSON.parse(await shown(`${command} --json`)) as { dryRun: boolean; preview: object };
    const [preview, outcome = ""] = FIELDS[/power (\w+)/.exec(command)![1]!] ?? [];
    if (preview !== undefined) {
      const top = `dryRun preview ${result.dryRun ? "transactionCount" : `transactions gasUsed ${outcome}`}`;
      const skipped = command.includes("--vtn") ? " skipped" : "";
      expect(result, command).to.have.all.keys(top.trim().split(" "));
      expect(result.preview, command).to.have.all.keys((preview + skipped).split(" "));
    }
    return result as T;
  }
  async function refused(command: string, words: string, exitCode = 1) {
    const before = await s.provider.getBlockNumber();
    const { code, said } = await run(command);
    expect(said).to.contain(words);
    expect([code, await s.provider.getBlockNumber()]).to.deep.equal([exitCode, before]);
  }
  /** The guide's next command, which must be of this verb. */
  function next(verb: string): string {
    expect(left[0]).to.contain(`power ${verb} `);
    return left.shift()!;
  }
  const power = (words: string) => `npm run rackbond -- power ${words}`;

  /** Starts `rackbond api`, and returns a reader of its lists once it has the newest block. */
  async function startApi(deployment: string) {
    const { url, close } = await serveApi(s, deployment);
    closing.push(close);
    // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters -- the caller names the answer
    return async <T>(path: string) => {
      const answer = await fetch(`${url}/v1/power/${path}`);
      expect(answer.status, path).to.equal(200);
      return (await answer.json()) as { items: T[]; next: string | null };
    };
  }

  it("opens and joins a programme; a dry run and a stranger send nothing", async () => {
    const open = next("open");
    expect(await done(`${open} --dry-run`)).to.include({ dryRun: true, transactionCount: 1 });
    expect(await done(open)).to.include({ programmeId: "1" });
    const joining = next("join");
    await refused(joining.replace("OPERATOR", "PAYER"), `Only ${s.cast.operator.address} may do this`);
    await refused(joining.replace("--programme 1", "--programme 9"), "There is no programme 9", 2);
    await done(joining);
    await done(next("allow"));
    const { terms, isJoined } = await s.contracts.power!.programmeOf(1);
    expect([...terms, isJoined]).to.deep.equal([1n, 0n, 3n, 2_000n, -21_600n, 5_000n * USD, true]);
  });

  it("announces by hand, and approves nothing for an event that would be refused", async () => {
    const announce = next("announce");
    await refused(announce.replace("--price 900", "--price 5001"), "at most 5,000 tUSD a MWh");
    await refused(announce.replace("22:00Z", "22:30Z"), "start of a UTC hour", 2);
    const { eventIds, transactions } = await done<{ eventIds: string[]; transactions: string[] }>(announce);
    expect(eventIds).to.deep.equal(["1"]);
    // The state of a command that was killed before it saw its transaction in a block.
    const signed = [Transaction.from((await s.provider.getTransaction(transactions.at(-1)!))!).serialized];
    const state = { version: 1, chainId: s.deployment.chainId, sender: s.bob.address, signed };
    writeFileSync(join(s.folder, "rackbond-payer.json"), JSON.stringify(state));
    await refused(announce, "an interrupted command has taken effect");
    expect(await s.coinOf(s.bob).balanceOf(s.deployment.addresses.power!)).to.equal(36n * USD);
  });

  it("announces each event of the server once, within the budget, and says why not the others", async () => {
    await s.report(16, SHEDDING);
    const dear = eventOf("dear", hour(60), ...Array.from({ length: 21 }, () => SHED));
    const others = [eventOf("tariff", hour(0), { PRICE: [0.1] }), { ...eventOf("broken", hour(0)), intervals: 7 }];
    vtn.events = [dear, eventOf("peak", hour(FROM), SHED, SHED), ...others];
    const announce = next("announce");
    interface Announced {
      eventIds: string[];
      preview: { skipped: { name: string; why: string }[] };
    }
    const first = await done<Announced>(announce);
    expect(first.eventIds).to.deep.equal(["2"]);
    expect(first.preview.skipped.map(({ name }) => name)).to.deep.equal(["tariff", "broken", "dear"]);
    expect(first.preview.skipped[2]!.why).to.contain("--budget");
    const { terms } = await s.contracts.power!.eventOf(2);
    expect([...terms].map(Number)).to.deep.equal([1, hour(FROM), hour(FROM + 2), 30_000, 1_500_000_000]);

    vtn.events = [
      eventOf("second", hour(FROM), SHED),
      { ...eventOf("first", hour(FROM), { SIMPLE: [0] }), priority: 0 },
    ];
    expect((await done<Announced>(announce)).preview.skipped[0]!.why).to.equal("first has priority in its hours");

    for (const [hours, words] of [
      [[SHED, SHED], "it is event 2 already"],
      [[SHED], "stays as it is, but now it has other terms"],
    ] as const) {
      vtn.events = [eventOf("peak", hour(FROM), ...hours)];
      const again = await done<Announced>(announce);
      expect(again.eventIds).to.deep.equal([]);
      expect(again.preview.skipped[0]!.why).to.contain(words);
    }
  });

  it("commits a lot, and tells its agents the hours, but not those of mining", async () => {
    expect(await shown(next("list"))).to.match(/2 +1 +Open +2026-01-02 14:00 UTC .* 1500 +30 +45 +peak/);
    const commit = next("commit");
    await refused(commit.replace("--kwh 12", "--kwh 31"), "at most 30000 Wh");
    await refused(commit.replace("windows.json", "deployment.json"), "not a list of committed hours", 2);
    expect(await done(commit)).to.include({ commitmentId: "1" });
    const window = { lotId: LEASED, startEpoch: BigInt(hour(FROM) / 3600), endEpoch: BigInt(hour(FROM + 2) / 3600) };
    expect(readWindows(join(s.folder, "windows.json"))).to.deep.equal([window]);

    const [payer, operator] = [s.as(s.bob).power!, s.as(s.cast.operator).power!];
    const terms = {
      siteId: 1,
      kind: 2,
      minEvidenceClass: 1,
      toleranceBps: 0,
      utcOffsetSec: 0,
      capAssetsPerMWh: 100n * USD,
    };
    // A name need not be text: these bytes are not UTF-8, and must stop neither the commands nor the API.
    const { to, data } = await payer.open.populateTransaction(terms, "name");
    await send(
      s.bob
        .connect(s.provider)
        .sendTransaction({ to, data: data.replace(hexlify(toUtf8Bytes("name")).slice(2), "fffe00ff") }),
    );
    await send(operator.join(2));
    await send(s.coinOf(s.bob).approve(payer.target, USD));
    await send(
      payer.announce(
        { programmeId: 2, fromAt: hour(30), untilAt: hour(32), wantedWh: 10_000, assetsPerMWh: 100n * USD },
        "",
      ),
    );
    await send(operator.commit(3, FREE, 5_000));
    await send(operator.commit(1, FREE, 10_000));
    expect(await done(next("windows"))).to.include({ windowCount: 2 });
    expect(readWindows(join(s.folder, "windows.json")).map(({ startEpoch }) => Number(startEpoch) * 3600)).to.eql([
      hour(FROM),
      hour(118),
    ]);
  });

  it("withdraws a commitment, and takes its hours from the agents", async () => {
    await send(s.as(s.cast.operator).power!.commit(2, FREE, 1_000));
    expect(await done(power("windows --lots 3 --windows windows.json"))).to.include({ windowCount: 3 });
    const uncommit = next("uncommit");
    await refused(uncommit.replace("OPERATOR", "PAYER"), `Only ${s.cast.operator.address} may do this`);
    await done(uncommit);
    expect(readWindows(join(s.folder, "windows.json"))).to.have.length(2);
    await refused(uncommit, "or was withdrawn");
  });

  it("settles once the meters are Final, by the lower baseline; reclaims the rest, and reports once", async () => {
    const [settle, reclaim, report] = [next("settle"), next("reclaim"), next("report")];
    await refused(settle, "The hours that are measured end at 2026-01-02 19:00 UTC");
    await refused(report, "commitment 1 is not settled");
    await s.report(FROM + 5, SHEDDING);
    await refused(settle, "can still be challenged");
    await s.reach(hour(FROM + 30));
    const { commitment } = await done<{ commitment: Commitment }>(settle);
    const energies = { sameDayWh: "13440", likeDaysWh: "10080", usedWh: "3360", paidWh: "6720" };
    expect(commitment).to.include({ ...energies, likeDayCount: 1, isFlagged: true, paidAssets: "10080000" });
    expect(await s.contracts.leases.collectableAssets(s.facility, s.deployment.addresses.asset)).to.equal(10_080_000n);
    await refused(settle, "Commitment 1 is settled already");
    expect(await shown(settle.replace("--commitment 1", "--commitment 2"))).to.contain("paid kWh: 3.36");

    const before = await s.coinOf(s.bob).balanceOf(s.bob);
    expect((await done(reclaim))["preview"]).to.include({ reclaimedAssets: "34920000" });
    expect(await s.coinOf(s.bob).balanceOf(s.bob)).to.equal(before + 34_920_000n);

    await refused(report, "no longer fill the hours that were settled");
    vtn.events = [eventOf("peak", hour(FROM), SHED, SHED)];
    await done(`${report} --dry-run`);
    expect([(await done(report))["isNew"], (await done(report))["isNew"]]).to.deep.equal([true, false]);
    expect(vtn.reports).to.have.length(1);
    expect(JSON.stringify(vtn.reports[0])).to.match(/"eventID":"peak".*"id":1,.*\[5\.04\].*\[1\.68\].*\[-3\.36\]/);
    await done(next("leave"));
  });

  it("compares the helper's record with what the lot did", async () => {
    const row = (index: number, response: string) => `${new Date(hour(index) * 1000).toISOString()},40,1,${response}`;
    const rows = [row(FROM - 1, ""), row(FROM, "1500"), row(FROM + 1, "500"), row(FROM + 2, "")];
    writeFileSync(join(s.folder, "prices.csv"), ["hour,power,compute,demand_response", ...rows].join("\n"));
    await done(next("dispatch"));
    const { hours, ...sums } = await done<{ hours: Record<string, unknown>[] }>(next("compare"));
    expect(hours.map((one) => [one["advised"], one["done"], one["meteredWh"]])).to.deep.equal([
      ["compute", "compute", "6720"],
      ["demandResponse", "demandResponse", "1680"],
      ["compute", "demandResponse", "1680"],
      ["compute", "compute", "6720"],
    ]);
    expect(sums).to.deep.equal({ knownHourCount: 4, followedHourCount: 3, paidAssets: "10080000" });
    expect(left).to.deep.equal([]);
    expect(GUIDE).to.contain(vectors.texasDay.prices.join("\n"));
  });

  it("is served by the API as the command lists it and as the contract has it", async () => {
    const before = await done<{ events: PowerEvent[] }>(power("list"));
    expect(before.events.at(-1)).to.include({ eventId: "1", state: "Closed", reclaimableAssets: "27000000" });
    await s.reach(hour(120 + 60 * 24)); // the last commitment lapses
    const list = await startApi("deployment.json");
    const listed = await done<{ programmes: Programme[]; events: PowerEvent[]; commitments: Commitment[] }>(
      power("list"),
    );
    for (const [name, items] of Object.entries(listed)) expect((await list(name)).items).to.deep.equal(items);
    expect(listed.commitments.map(({ state }) => state)).to.deep.equal(["Withdrawn", "Lapsed", "Settled", "Settled"]);
    expect(listed.commitments[2]).to.include({ kind: "Mining", freeGpuCount: 8, sameDayWh: null, isFlagged: null });
    for (const { eventId, openWh, escrowAssets } of listed.events) {
      const stored = await s.contracts.power!.eventOf(eventId);
      expect([openWh, escrowAssets]).to.deep.equal([stored.openWh, stored.escrowAssets].map(String));
    }
    expect(listed.events.at(-1)!.reclaimableAssets).to.equal(
      String(await s.as(s.bob).power!.reclaim.staticCall(1, s.bob)),
    );

    const idsOf = async (query: string) =>
      (await list<Commitment>(`commitments?${query}`)).items.map((one) => one.commitmentId).join();
    const queries = [
      "isFlagged=true",
      "lot=3",
      "before=3&limit=1",
      `operator=${s.cast.operator.address}`,
      `operator=${s.bob.address}`,
    ];
    expect(await Promise.all(queries.map(idsOf))).to.deep.equal(["1", "4,3,2", "2", "4,3,2,1", ""]);
    expect((await list("events?limit=2")).next).to.equal("2");
    expect((await list("allowances")).items).to.deep.equal([{ leaseId: "1", hourCount: 38 }]);
  });

  it("refuses a deployment of an older version, whose API has empty lists", async () => {
    const addresses = { ...s.deployment.addresses, power: undefined };
    writeFileSync(join(s.folder, "older.json"), JSON.stringify({ ...s.deployment, addresses }));
    await refused(power("list --deployment older.json"), "an older version made this deployment");
    const list = await startApi("older.json");
    for (const name of ["programmes", "events", "commitments", "allowances"])
      expect((await list(name)).items).to.eql([]);
  });
});
