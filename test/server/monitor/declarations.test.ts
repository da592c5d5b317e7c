import { expect } from "chai";
import { ZeroAddress } from "ethers";

import {
  declarationsFor,
  loansAt,
  schedulesIn,
  type Declarations,
  type DeclaredHost,
} from "../../../server/monitor/declarations.ts";
import { gpuNotices } from "../../../server/monitor/gpuNotices.ts";
import { newsOf } from "../../../server/monitor/news.ts";
import { linkedTo } from "../../../server/monitor/notices.ts";
import { bodyOf, updateOf, type Message } from "../../../server/notify/notice.ts";
import type { Recipient } from "../../../server/notify/outbox.ts";
import { monthOf } from "../../../server/protocol/calendar.ts";
import { gpuTimeOf } from "../../../server/protocol/telemetry/gpuTime.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { uuidOf } from "../../worlds/monitor.ts";

const at = (day: string) => Date.parse(`2026-${day}T09:00Z`) / 1000;
const on = (day: string, from = day) => ({ madeAt: at(day), fromAt: at(from) });
const FIRST = { madeAt: 0, fromAt: 0 };
const hostOf = (index: number, changes: Partial<DeclaredHost> = {}): DeclaredHost => ({
  ...FIRST,
  id: `h${index}`,
  name: `host-${index}`,
  model: "L40S",
  gpuCostCents: "800000",
  commissioned: "2025-01-01",
  country: "US",
  watts: 350,
  loanId: "loan-1",
  uuids: [uuidOf(index)],
  ...changes,
});
const DECLARED: Declarations = {
  terms: [
    { ...FIRST, loanId: "loan-1", holder: ZeroAddress, lender: "Alpha", advanceRate: "64.35" },
    { ...FIRST, loanId: "loan-2", holder: ZeroAddress, lender: "Beta", currency: "JPY" },
    { ...on("02-01"), loanId: "loan-1", advanceRate: "90", lifeMonths: "120" },
    { ...on("02-01"), loanId: "loan-1", debtCents: "0" },
    { ...on("02-02", "01-31"), loanId: "loan-1", debtCents: "500000" },
  ],
  hosts: [
    hostOf(1, { gpuCostCents: "8000000", site: "Reno" }),
    hostOf(2),
    hostOf(2, { ...on("02-01"), loanId: "loan-2", gpuCostCents: "120000000" }),
    hostOf(3, on("02-01")),
    hostOf(1, { ...on("02-05"), site: "Austin" }),
    hostOf(3, { ...on("02-10"), uuids: [uuidOf(30)] }),
  ],
  exclusions: [
    { ...on("02-20"), uuid: uuidOf(1), reason: "Water damage" },
    { ...on("03-20"), uuid: uuidOf(1), reason: "" },
  ],
};
const schedules = (month: string) => schedulesIn(DECLARED, monthOf(`2026-${month}`));

describe("a monitor's declarations", () => {
  it("give a past month its own hosts, sites, terms and debt, with costs as they were corrected since", () => {
    const [january, ...others] = schedules("01");
    expect(others).to.deep.equal([]);
    expect(january).to.deep.include({ advanceRateBps: 6435, lifeMonthCount: 60, exclusions: [] });
    expect(january!.debt).to.deep.equal({ cents: "500000", day: "2026-01-31" });
    expect(january!.hosts.map(({ id, site, gpuCostCents, spans }) => [id, site, gpuCostCents, spans])).to.deep.equal([
      ["h1", "Reno", "800000", [{ fromAt: 0 }]],
      ["h2", undefined, "800000", [{ fromAt: 0 }]],
    ]);
  });

  it("pass a host from one lender to another at one moment", () => {
    expect(schedules("02").map(({ hosts }) => hosts.find(({ id }) => id === "h2")!.spans)).to.deep.equal([
      [{ fromAt: 0, untilAt: at("02-01") }],
      [{ fromAt: at("02-01") }],
    ]);
    expect(schedules("03").map(({ hosts }) => hosts.map(({ id }) => id))).to.deep.equal([["h1", "h3"], ["h2"]]);
  });

  it("show a replacement and an exclusion in their month, and an old debt with its day", () => {
    const [alpha, beta] = schedules("02");
    expect(alpha!.hosts[2]!.gpus[0]!.replaced).to.deep.equal([{ uuid: uuidOf(3), untilAt: at("02-10") }]);
    expect([alpha!.exclusions.length, beta!.exclusions.length, beta!.debt]).to.deep.equal([1, 0, undefined]);
    const [march] = schedules("03");
    expect(march).to.deep.include({ exclusions: [], debt: { cents: "0", day: "2026-02-01" } });
    expect(march!.hosts[1]!.gpus).to.deep.equal([{ uuid: uuidOf(30) }]);
  });

  it("tell each lender of its own changes, with old and new values", () => {
    const [alpha, beta] = loansAt(DECLARED).map((loan) => newsOf(DECLARED, loan).map(({ text }) => text));
    expect(alpha).to.include.members([
      "As of 2026-02-01, the advance rate changed from 64.35 % to 90 %; the useful life changed from 60 months to 120 months.",
      "host-1: the cost per GPU changed from 80,000.00 USD to 8,000.00 USD; the site changed from Reno to Austin.",
      "host-2: released, with 1 × L40S per host at 8,000.00 USD per GPU.",
      `As of 2026-02-20, ${uuidOf(1)} of host-1 is excluded from the collateral: Water damage`,
    ]);
    expect(alpha!.join()).not.to.match(/Beta|1,200,000/);
    expect(beta).to.deep.equal([
      "host-2: pledged, with 1 × L40S per host at 1,200,000 JPY per GPU, in service since 2025-01-01.",
    ]);
  });

  it("give one loan the same schedules without what a host was for another lender", () => {
    for (const [loanId, foreign] of [
      ["loan-1", /Beta|120000000/],
      ["loan-2", /Alpha|800000|Water|host-1/],
    ] as const) {
      const own = declarationsFor(DECLARED, loanId);
      expect(JSON.stringify(own)).not.to.match(foreign);
      for (const month of ["01", "02", "03"])
        expect(schedulesIn(own, monthOf(`2026-${month}`))).to.deep.equal(
          schedules(month).filter((one) => one.loanId === loanId),
        );
    }
  });

  it("tell the lender of each later term that a backdated one overrides", () => {
    const terms = [
      ...DECLARED.terms,
      { ...on("03-01"), loanId: "loan-1", advanceRate: "64.35" },
      { ...on("03-02", "01-15"), loanId: "loan-1", advanceRate: "64.35" },
    ];
    expect(schedulesIn({ ...DECLARED, terms }, monthOf("2026-02"))[0]!.advanceRateBps).to.equal(6435);
    expect(newsOf({ terms, hosts: [], exclusions: [] }, loansAt(DECLARED)[0]!).at(-1)!.text).to.equal(
      "As of 2026-02-01, the advance rate changed from 90 % to 64.35 %.",
    );
  });

  it("tell each lender of its own missing and broken GPUs by host, unless they are excluded", () => {
    const broken = { ...gpuTimeOf(), downSec: 0, brokenSec: 3600, isRemapFailed: true };
    const hour = { epoch: BigInt(at("02-21") / 3600), times: new Map([[identityAnchor(uuidOf(30)), broken]]) };
    const told = (loanId: string) => gpuNotices(DECLARED, loanId, hour).map(({ text }) => /shows (.+):/.exec(text)![1]);
    expect(told("loan-1")).to.deep.equal(["1 of 2 pledged GPUs broken (failed row remapping), in host-3"]);
    expect(told("loan-2")).to.deep.equal(["1 of 1 pledged GPU missing, in host-2"]);
    hour.times.set(identityAnchor(uuidOf(2)), { ...gpuTimeOf(), downSec: 0, unknownSec: 3600 });
    expect(told("loan-2")).to.deep.equal(["1 of 1 pledged GPU of unknown state (not scraped), in host-2"]);
  });
});

describe("a monitor's mail", () => {
  it("links to the portal only if that has an address beyond its own machine", async () => {
    const notice = { id: "1", subject: "Monitor", severity: "warning", page: "" } as const;
    const bodies: string[] = [];
    const recipient = { send: (message: Message) => Promise.resolve(void bodies.push(bodyOf(message))) } as Recipient;
    for (const portal of ["http://127.0.0.1:3000", "http://localhost:3000", "http://[::1]", "https://gpus.example"]) {
      const text = bodies.length === 0 ? "No answer from http://127.0.0.1:3000/v1/lots: refused" : "Late";
      const notices = [updateOf({ ...notice, text }, "began", new URL(portal))];
      await linkedTo(new URL(portal), recipient).send({ id: "1", madeMs: 0, notices });
    }
    expect(bodies).to.deep.equal([
      "warning: No answer from the monitor: refused",
      "warning: Late",
      "warning: Late",
      "warning: Late\nhttps://gpus.example/",
    ]);
  });
});
