import { expect } from "chai";

import { openVen, type VenSettings } from "../../../server/cli/power/ven.ts";
import { messageOf } from "../../../server/base/failure.ts";
import { UnusableEvent, durationSecOf, signalsOf, type OpenAdrEvent } from "../../../server/protocol/power/openAdr.ts";
import { reportOf } from "../../../server/protocol/power/openAdrReport.ts";
import { overriding, requestOf, type Agreed } from "../../../server/protocol/power/request.ts";
import { CLIENT, PROGRAM, eventOf, startVtn, type VtnDouble } from "./vtnDouble.ts";

const AT = Date.UTC(2026, 7, 17, 21) / 1000;
const AGREED: Agreed = { shedKW: 900, loadKW: 1000, priceUsdPerMWh: 250 };
const hours = (...payloads: Record<string, unknown[]>[]) => eventOf("e", AT, ...payloads);
const SHED = { SIMPLE: [3] };

describe("the timing of an OpenADR event", () => {
  const timesOf = (event: OpenAdrEvent) =>
    signalsOf(event).map(({ value, startAt, endAt }) => [value, (startAt - AT) / 3600, (endAt - AT) / 3600]);
  const priced = (id: number, values: number[], intervalPeriod?: object) => ({
    id,
    payloads: [{ type: "PRICE", values }],
    intervalPeriod,
  });

  it("reads ISO 8601 durations, and refuses those without a fixed length", () => {
    const texts = ["PT1H", "PT90M", "P1DT2H", "P1W", "P0Y0M0DT1H0M0.5S"];
    expect(texts.map(durationSecOf)).to.deep.equal([3600, 5400, 93_600, 604_800, 3600.5]);
    for (const text of ["P", "PT", "1H", "-PT1H", "P1M", "P9999Y"])
      expect(() => durationSecOf(text)).to.throw(UnusableEvent);
  });

  it("lets intervals inherit and override the event's period, and divides them among their values", () => {
    const intervals = [
      priced(7, [1]),
      priced(3, [2, 3], { duration: "PT3H" }),
      priced(9, [4], { start: "0001-01-01T00:00:00" }),
      priced(1, [5], { start: "2026-08-17T23:00:00-05:00" }),
    ];
    const expected = [
      [1, 0, 1],
      [2, 1, 2.5],
      [3, 2.5, 4],
      [4, 4, 5],
      [5, 7, 8],
    ];
    expect(timesOf({ ...hours(), intervals })).to.deep.equal(expected);
  });

  it("cuts or repeats the intervals to the event's own duration", () => {
    const event = hours({ PRICE: [1] }, { PRICE: [2] });
    expect(timesOf({ ...event, duration: "PT1H" })).to.deep.equal([[1, 0, 1]]);
    expect(timesOf({ ...event, duration: "PT2H30M" })).to.deep.equal([
      [1, 0, 1],
      [2, 1, 2],
      [1, 2, 2.5],
    ]);
    expect(() => signalsOf({ ...event, duration: "P99999999D" })).to.throw("more than 10000 values");
  });
});

describe("what an OpenADR event asks for", () => {
  const asked: [what: string, event: OpenAdrEvent, firstHour: number, hourCount: bigint, kWh: bigint, usd: number][] = [
    ["SIMPLE, in thirds", hours({ SIMPLE: [0] }, { SIMPLE: [1] }, SHED, { SIMPLE: [0] }), 1, 2n, 1200n, 250],
    ["a relative setpoint", hours({ DISPATCH_SETPOINT_RELATIVE: [-100, -300], ...SHED }), 0, 1n, 200n, 250],
    ["a setpoint", hours({ DISPATCH_SETPOINT: [400], GHG: [500] }), 0, 1n, 600n, 250],
    ["a limit", hours({ IMPORT_CAPACITY_LIMIT: [250] }, { IMPORT_CAPACITY_LIMIT: [2000] }), 0, 1n, 750n, 250],
    ["an emergency", hours({ ALERT_GRID_EMERGENCY: ["EEA 2"] }), 0, 1n, 900n, 250],
    ["an export price", hours({ EXPORT_PRICE: [1.5], PRICE: [9] }), 0, 1n, 900n, 1500],
    ["prices, weighted by energy", hours({ SIMPLE: [1], PRICE: [1] }, { ...SHED, PRICE: [2, 4] }), 0, 2n, 1200n, 2500],
  ];
  for (const [what, event, firstHour, hourCount, kWh, priceUsdPerMWh] of asked)
    it(what, () => {
      const startEpoch = BigInt(AT / 3600 + firstHour);
      expect(requestOf(event, PROGRAM, AGREED)).to.eql({
        startEpoch,
        hourCount,
        wantedWh: kWh * 1000n,
        priceUsdPerMWh,
      });
    });

  it("a positive relative setpoint, if that is agreed", () => {
    const event = hours({ DISPATCH_SETPOINT_RELATIVE: [100] });
    expect(requestOf(event, PROGRAM, { ...AGREED, isPositiveLess: true }).wantedWh).to.equal(100_000n);
  });

  const during = (start: string, duration: string) => ({ ...hours(SHED), intervalPeriod: { start, duration } });
  const euros = [{ payloadType: "PRICE", units: "KWH", currency: "EUR" }];
  const refused: [words: string, event: OpenAdrEvent, agreed?: Agreed][] = [
    ["asks for no reduction", hours({ PRICE: [0.2], GHG: [400] })],
    ["gap or overlap", hours(SHED, { SIMPLE: [0] }, SHED)],
    ["on the hour", during("2026-08-17T21:15:00Z", "PT1H")],
    ["lasts 25 hours", during("2026-08-17T21:00:00Z", "PT25H")],
    ["starts at once", during("0001-01-01", "P9999Y")],
    ["not a time with a zone", during("2026-08-17T21:00:00", "PT1H")],
    ["not 0 to 3", hours({ SIMPLE: [4] })],
    ["not a number", hours({ DISPATCH_SETPOINT: ["400"] })],
    ["a part of it has no price", hours({ ...SHED, PRICE: [1] }, SHED)],
    ["not above zero", hours({ ...SHED, PRICE: [-0.01] })],
    ['USD/KWH, but is "EUR/KWH"', { ...hours({ ...SHED, PRICE: [1] }), payloadDescriptors: euros }],
    ["--positive-reduces", hours({ DISPATCH_SETPOINT_RELATIVE: [100] })],
    ["--shed-kw", hours(SHED), {}],
    ["--load-kw", hours({ DISPATCH_SETPOINT: [0] }), {}],
    ["--price", hours(SHED), { shedKW: 1 }],
  ];
  for (const [words, event, agreed = AGREED] of refused)
    it(`is refused: ${words}`, () => expect(() => requestOf(event, PROGRAM, agreed)).to.throw(UnusableEvent, words));
});

describe("OpenADR events that overlap", () => {
  const span = { fromAt: BigInt(AT), untilAt: BigInt(AT + 3600) };
  const winnerOf = (priority: number | null, other: OpenAdrEvent) =>
    overriding({ ...hours(SHED), priority }, span, [{ ...other, id: "other" }])?.id;

  it("count by the lower priority, if both say what the site is to use then", () => {
    const first = { ...hours({ SIMPLE: [0] }), priority: 1 };
    expect([2, null, 1, 0].map((priority) => winnerOf(priority, first))).to.eql([
      "other",
      "other",
      undefined,
      undefined,
    ]);
    for (const other of [hours({ PRICE: [1] }), eventOf("e", AT + 3600, SHED)])
      expect(winnerOf(2, { ...other, priority: 1 })).to.equal(undefined);
  });
});

describe("the report on an OpenADR event", () => {
  const lots = [4n, 5n].map((lotId) => ({ lotId, baselineWh: 16_000n, usedWh: lotId * 1000n }));
  const event = hours({ SIMPLE: [0] }, { SIMPLE: [3], PRICE: [1, 2] }, SHED);
  const settled = { reportName: "r", clientName: "c", startAt: AT + 3600, hourCount: 2, lots };

  it("has the event's own intervals and the figures that it asks for, and names the others", () => {
    const reportDescriptors = [
      { payloadType: "USAGE", units: "KWH" },
      { payloadType: "DEMAND", aggregate: true },
      { payloadType: "STORAGE_CHARGE_LEVEL" },
    ];
    const { report, unanswered } = reportOf({ ...settled, event: { ...event, reportDescriptors } });
    const rows = report.resources.flatMap(({ resourceName, intervals }) =>
      intervals.map(
        ({ id, payloads }) => `${resourceName} ${id} ${payloads.map((one) => [one.type, one.values]).join()}`,
      ),
    );
    expect(rows).to.deep.equal([
      "lot-4 1 USAGE,2",
      "lot-4 2 USAGE,2",
      "lot-5 1 USAGE,2.5",
      "lot-5 2 USAGE,2.5",
      "AGGREGATED_REPORT 1 DEMAND,4.5",
      "AGGREGATED_REPORT 2 DEMAND,4.5",
    ]);
    expect(report.payloadDescriptors.map(({ readingType }) => readingType)).to.deep.equal(["ESTIMATED", "ESTIMATED"]);
    expect(unanswered).to.deep.equal(['"STORAGE_CHARGE_LEVEL"']);
  });

  it("is refused if the event has moved, or asks for nothing that is known", () => {
    expect(() => reportOf({ ...settled, event: hours(SHED, SHED) })).to.throw("no longer fill");
    const reportDescriptors = [{ payloadType: "USAGE", units: "THERMS" }];
    expect(() => reportOf({ ...settled, event: { ...event, reportDescriptors } })).to.throw('only for "USAGE THERMS"');
  });
});

describe("the OpenADR client", () => {
  let vtn: VtnDouble;
  beforeEach(async () => (vtn = await startVtn()));
  afterEach(() => vtn.close());
  const ven = (changed: Partial<VenSettings> = {}) =>
    openVen({ ...CLIENT, url: vtn.url, isPrivateAllowed: true, timeoutMs: 60_000, ...changed });
  const failureOf = (work: Promise<unknown>) => work.then(() => "it did not fail", messageOf);
  const many = (count: number) => Array.from({ length: count }, (_, at) => eventOf(`e${at}`, AT, SHED));
  const tokenCount = () => vtn.asked.filter((line) => line === "POST /auth/token").length;

  it("finds a program by id or name, and reads all pages of its events with one token", async () => {
    vtn.events = [...many(70), { ...hours(SHED), programID: "other" }, { ...hours(SHED), targets: ["site-1"] }];
    vtn.pageSize = 30;
    const client = ven();
    expect(await client.program("Summer peak")).to.deep.equal(await client.program(PROGRAM.id));
    expect(await client.events(PROGRAM.id)).to.deep.equal(many(70));
    expect(tokenCount()).to.equal(1);
    expect(await ven({ targets: ["site-1"] }).events(PROGRAM.id)).to.have.length(71);
    expect(await failureOf(client.program("Winter"))).to.contain('no program "Winter"; it shows "Summer peak"');
  });

  it("renews a token that has run out, once", async () => {
    const client = ven();
    await client.events(PROGRAM.id);
    vtn.expire();
    await client.events(PROGRAM.id);
    vtn.override = (path) => (path === "/events" ? [401, {}] : undefined);
    expect(await failureOf(client.events(PROGRAM.id))).to.contain("answered 401");
    expect(tokenCount()).to.equal(3);
  });

  it("says that a secret is wrong without showing it", async () => {
    const said = await failureOf(ven({ clientSecret: "wrong-secret" }).events(PROGRAM.id));
    expect(said).to.contain("check the client's id, secret and scope").and.not.to.contain("wrong-secret");
  });

  it("sends the secret to another origin only if the user names it", async () => {
    const issuer = await startVtn();
    try {
      const tokenUrl = `${issuer.url}/auth/token`;
      vtn.override = (path) => (path === "/auth/server" ? [200, { tokenURL: tokenUrl }] : [200, []]);
      expect(await failureOf(ven().events(PROGRAM.id))).to.contain("give it as --token-url");
      expect(issuer.asked).to.deep.equal([]);
      await ven({ tokenUrl }).events(PROGRAM.id);
      expect(issuer.asked).to.deep.equal(["POST /auth/token"]);
    } finally {
      await issuer.close();
    }
  });

  it("takes /auth/token if the server names no issuer", async () => {
    vtn.override = (path) => (path === "/auth/server" ? [404, {}] : undefined);
    expect(await ven().events(PROGRAM.id)).to.deep.equal([]);
  });

  it("refuses a private address unless it is allowed, and what is endless, too long, silent or no OpenADR", async () => {
    expect(await failureOf(ven({ isPrivateAllowed: false }).events(PROGRAM.id))).to.contain("private network");
    const answers: [ReturnType<VtnDouble["override"]>, string][] = [
      [[200, many(50)], "more than 1000 objects"],
      [[200, "x".repeat(5_000_000)], "longer than the allowed"],
      [[200, [{ id: "../x" }]], "did not answer as OpenADR 3.1 does: /0/id"],
      [[500, { detail: "down\u001b[2J" }], 'answered 500 "down [2J"'],
    ];
    for (const [answer, words] of answers) {
      vtn.override = (path) => (path === "/events" ? answer : undefined);
      expect(await failureOf(ven().events(PROGRAM.id))).to.contain(words);
    }
    vtn.override = () => "silence";
    expect(await failureOf(ven({ timeoutMs: 100 }).events(PROGRAM.id))).to.contain("no complete answer within 100 ms");
  });

  it("reports baseline, usage and their difference in kWh, once", async () => {
    vtn.events = [hours(SHED)];
    const lots = [{ lotId: 4n, baselineWh: 16_000n, usedWh: 2_500n }];
    const event = { ...hours(SHED), duration: "PT2H" };
    const { report } = reportOf({ event, reportName: "r", clientName: "ven-7", startAt: AT, hourCount: 2, lots });
    const first = await ven().report(report);
    expect([first.isNew, await ven().report(report)]).to.deep.equal([true, { ...first, isNew: false }]);
    const payloads = [
      { type: "BASELINE", values: [16] },
      { type: "USAGE", values: [2.5] },
      { type: "DELTA_USAGE", values: [-13.5] },
    ];
    const intervalPeriod = { start: "2026-08-17T21:00:00.000Z", duration: "PT2H" };
    expect(vtn.reports.map(({ resources }) => resources)).to.deep.equal([
      [{ resourceName: "lot-4", intervalPeriod, intervals: [{ id: 0, intervalPeriod, payloads }] }],
    ]);
  });
});
