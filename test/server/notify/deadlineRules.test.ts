import { readFileSync } from "node:fs";

import { expect } from "chai";
import type { Command } from "commander";
import { encodeBytes32String, ZeroHash } from "ethers";
import ICAL from "ical.js";

import { buildApp } from "../../../server/api/app.ts";
import { deadlineFeed } from "../../../server/api/deadlineFeed.ts";
import { typedCall } from "../../../server/cli/govern/typedCall.ts";
import { program } from "../../../server/cli/program.ts";
import { deadlineNotices } from "../../../server/notify/deadlines.ts";
import { SUBJECTS } from "../../../server/notify/notice.ts";
import { buildBondCheck } from "../../../server/protocol/bondChecks.ts";
import { credentialDuties, type CredentialFacts } from "../../../server/readmodel/deadlines/credentials.ts";
import { days, deadlinesOf, PORTAL } from "../../../server/readmodel/deadlines/duty.ts";
import { checkCommand } from "../../../server/schemas/deadlineCommands.ts";
import { DEADLINE_KINDS, type Deadline } from "../../../server/schemas/deadlines.ts";
import { commandLine } from "../../../server/wording/deadlineWords.ts";
import { sampleSources } from "../api/sample.ts";
import {
  dayAt,
  deadlinesAt,
  FACTS,
  DEAL,
  LEASE,
  LESSEE,
  NOW_AT,
  OFFICE,
  OPERATOR,
  SCHEDULED_CALL,
  SPONSOR,
} from "../api/sampleDeadlines.ts";
import { testConfig } from "../testConfig.ts";

const API = "https://portal.example";
const FILLED: Record<string, string> = {
  [PORTAL]: API,
  FILE: "package.json",
  COUNTRY: "JP",
  CATEGORY: "Professional",
  PERCENT: "0.5%",
  GRADE: "good",
  ROLL_BACK: "false",
  WINNER: "operator",
  PROVIDER: OFFICE,
  DATE: "2030-01-01",
  HASH: ZeroHash,
  SEEN: JSON.stringify({ identityRoot: ZeroHash, siteId: 1, changeCount: 0 }),
};

const ofCredentials = [false, true].flatMap((isRenewalSigned) => {
  const credential = { provider: OFFICE, issuedAt: String(NOW_AT), expiresAt: String(dayAt(365)) };
  const facts = { account: LESSEE, nowAt: NOW_AT, credential, isRenewalSigned, requestedAt: BigInt(NOW_AT) };
  return deadlinesOf(credentialDuties(facts as CredentialFacts), NOW_AT);
});
const rateOf = (name: string) => deadlinesAt(NOW_AT, { deals: [{ ...DEAL, indexIds: [encodeBytes32String(name)] }] });
const ofStuck = deadlinesAt(dayAt(45), { deals: [{ ...DEAL, isStuck: true }] }).filter(
  ({ kind }) => kind === "PaymentStuck",
);
const ofUnsent = [
  { halt: { fromEpoch: 9n, sinceAt: BigInt(NOW_AT) } },
  { silence: { lateAt: NOW_AT, tooLateAt: dayAt(1), silentAt: dayAt(31) } },
].flatMap((telemetry) =>
  deadlinesAt(NOW_AT, {
    ...telemetry,
    deals: [{ ...DEAL, stall: { lotIds: ["2"], preventsDefault: true }, releasableLotIds: ["1"] }],
    leases: [{ ...LEASE, leaseId: "2", lotId: "2", pricing: "IndexLinked", settledCount: 0, endCount: 1 }],
  }),
);
const MARKET = {
  id: "0x01" as const,
  facility: DEAL.address,
  heldAssets: 0n,
  darkLots: [],
  insiderBps: 0,
  isTokenPaused: false,
  blocklisted: [],
};
const MARKET_PARAMS = { loanToken: OFFICE, collateralToken: OFFICE, oracle: OFFICE, irm: OFFICE, lltv: "1" };
/** The guardian's duties for a market that is not in the deployment file. The invoice was due on day −1. */
const pausesAt = (nowAt: number, leftAssets: string, leases = [LEASE as object], market = {}) =>
  deadlinesAt(nowAt, {
    lendingMarkets: [{ ...MARKET, ...market, argument: JSON.stringify(MARKET_PARAMS) }],
    leases,
    heldPrices: [],
    unpaid: [
      {
        leaseId: "1",
        periodIndex: 0,
        payee: DEAL.address,
        invoicedAt: "0",
        dueAt: String(dayAt(-1)),
        dueAssets: "3000",
        leftAssets,
      },
    ],
  }).filter(({ kind }) => kind === "PauseBorrowing");
const shortOracleBonds = [{ signer: OFFICE, assets: "9", unbondingAssets: "9", requiredAssets: "9" }];
const AGENT = { asset: SPONSOR, auctions: [], listed: [], acceleration: undefined };
const breachOf = (trigger: "Ltv" | "Coverage") => ({ trigger, subjectId: "2", openedAt: String(NOW_AT) });
const wrong = (eventId: string) => ({ ...SCHEDULED_CALL, eventId, verdict: "TooFar" as const, mustCancel: true });
const ofAgent = deadlinesAt(NOW_AT, {
  deals: [
    {
      ...DEAL,
      state: "EarlyAmortisation",
      breaches: [breachOf("Ltv"), breachOf("Coverage")],
      agent: {
        ...AGENT,
        acceleration: "Passes",
        auctions: [{ lotId: "3", endsAt: String(dayAt(10)), floorAssets: "5" }],
        listed: [{ lotId: "2", leaseId: "2", liveId: "7" }],
      },
    },
  ],
  pendingCalls: [
    { facility: DEAL.address, lotIds: [], usualCount: 2, calls: [SCHEDULED_CALL, wrong("4"), wrong("5")] },
  ],
});
const waiting = { assets: 5n, sinceAt: NOW_AT };
const loanWork = [{ id: ZeroHash, facility: DEAL.address, asset: SPONSOR, held: waiting, unswept: waiting }];
const ALL = [
  ...deadlinesAt(NOW_AT, { loanWork }).filter(({ target }) => target === ZeroHash),
  ...ofAgent,
  ...pausesAt(NOW_AT, "3000"),
  ...deadlinesAt(NOW_AT, { shortOracleBonds }),
  ...deadlinesOf(
    credentialDuties({
      account: LESSEE,
      nowAt: NOW_AT,
      credential: { provider: OFFICE, expiresAt: String(dayAt(365)) },
      delistedAt: NOW_AT,
      requestedAt: null,
    } as CredentialFacts),
    NOW_AT,
  ),
  ...ofUnsent,
  ...ofStuck,
  ...rateOf("TONA").filter(({ kind }) => kind === "FixingDue"),
  ...deadlinesAt(NOW_AT),
  ...ofCredentials,
];
const on = (day: number, id: string, changed?: Parameters<typeof deadlinesAt>[1]) =>
  deadlinesAt(dayAt(day), changed).find(({ deadlineId }) => deadlineId.includes(id));
const severities = (id: string, ...list: number[]) => list.map((day) => on(day, id)?.severity ?? "none").join(" ");
const dayOf = (at: string) => (Number(at) - NOW_AT) / days(1);

/** Parses arguments with the real program, whose actions are taken away. A key, a node and a deployment count as given. */
async function parse(words: string[]): Promise<void> {
  let reached: Command | undefined;
  const disarm = (command: Command): Command => {
    command.exitOverride().configureOutput({ writeErr: () => undefined });
    for (const option of command.options.filter(({ long }) => /^--(deployment|rpc|gas-key)$/.test(long!)))
      command.setOptionValueWithSource(option.attributeName(), "given", "env");
    if (command.commands.length === 0) command.action(() => void (reached = command));
    command.commands.forEach(disarm);
    return command;
  };
  await disarm(await program(words[0])).parseAsync(words, { from: "user" });
  const [name, ...texts] = reached!.args;
  if (["call", "propose"].includes(reached!.name()))
    typedCall({ ...sampleSources().deployment(), identities: [] }, name!, texts);
}

describe("deadlines: the rules", () => {
  it("asks nobody to execute the check of an oracle's bond by itself", () => {
    const addresses = { asset: SPONSOR, bonds: OPERATOR };
    const calls = [...buildBondCheck(addresses, ZeroHash), { to: OPERATOR, data: "0x12345678" }];
    const proposals = calls.map(({ to, data }) => ({
      operationId: data,
      target: to,
      callData: data,
      state: "Ready" as const,
      readyAt: String(NOW_AT),
      expiresAt: String(dayAt(7)),
    }));
    const ready = deadlinesAt(NOW_AT, { addresses, proposals }).filter(({ kind }) => kind === "ProposalReady");
    expect(ready.map(({ target }) => target)).to.deep.equal(["0x12345678"]);
  });

  it("tell the agent of a dark lot and of a lot that is let again, but remind it of neither", () => {
    const told = ofAgent.filter(({ kind }) => kind === "Casualty" || kind === "ListedLeaseEnd");
    expect(told.map(({ severity, command }) => `${severity} ${command![1]}`)).to.deep.equal([
      "notice offer",
      "notice release-lost",
    ]);
  });

  it("tell a borrower in early amortisation to cure the one breach that lets the agent enforce", () => {
    const cures = ofAgent.filter(({ kind }) => kind === "CurePeriod").map(({ otherwise }) => otherwise.en);
    expect(cures).to.have.length(1);
    expect(cures[0]).to.contain("the security agent can schedule");
  });

  it("say of a stuck date that it runs without frozen money, but not on older contracts", () => {
    const deals = [{ ...DEAL, isStuck: true }];
    expect(on(45, "stuck", { deals })!.otherwise.en).to.contain("runs without its money from 2026-07-30");
    expect(on(45, "stuck", { deals, addresses: { vault: OFFICE } })!.otherwise.en).not.to.contain("runs without");
  });

  it("give every kind, under different ids and in whole sentences", () => {
    expect([...new Set(ALL.map(({ kind }) => kind))]).to.have.members([...DEADLINE_KINDS]);
    const ids = deadlinesAt(NOW_AT).map(({ deadlineId }) => deadlineId);
    expect(new Set(ids).size).to.equal(ids.length);
    expect(JSON.stringify(ALL)).to.not.match(/undefined|NaN|\[object/);
  });

  describe("as a command or a page shows them", () => {
    const check = (deadline: Deadline, lie: Partial<Deadline> = {}) =>
      checkCommand({ ...deadline, ...lie }, { portal: API });
    const WITH_COMMAND = [...ALL, ...[45, 400, 1100].flatMap((day) => deadlinesAt(dayAt(day)))].filter(
      ({ command }) => command,
    );
    const OTHERS = WITH_COMMAND.filter(({ kind }) => kind !== "InvoiceDue");
    const invoice = ALL.find(({ kind }) => kind === "InvoiceDue")!;

    it("keep each true command, at the user's own address of the portal", async () => {
      for (const one of WITH_COMMAND) {
        const { command } = check(one);
        const start = command?.slice(0, one.command!.length);
        expect(start, one.deadlineId).to.deep.equal(one.command!.map((word) => (word === PORTAL ? API : word)));
        if (start!.length < command!.length) await parse(command!);
      }
    });

    it("name the portal for each level of evidence, because the lot's list is read there", () => {
      const commands = WITH_COMMAND.filter(({ kind }) => kind === "EvidenceExpiring").map((one) => check(one).command!);
      expect(new Set(commands.map((words) => `${words[0]} ${words.at(-1)}`))).to.deep.equal(
        new Set(["auditor", "attest", "govern"].map((verb) => `${verb} ${API}`)),
      );
    });

    it("leave out another verb, a further flag, and a flag or a file in place of a value", () => {
      for (const one of OTHERS) {
        const given = one.command!;
        const changed = given.flatMap((_, at) => ["--yes", "@key.json"].map((word) => given.with(at, word)));
        for (const command of [["invest", "transfer", "--shares", "1"], [...given, "--accept-price"], ...changed])
          expect(check(one, { command }).command, command.join(" ")).to.equal(null);
      }
      expect(check(OTHERS[0]!, { command: ["keeper"] }).otherwise.en).to.include("command is left out");
    });

    it("leave out the command of another lot, lease, facility or target, and of an unknown kind", () => {
      const subjects = {
        "--lot": { lotId: "99" },
        "--lease": { leaseId: "99" },
        "--facility": { facilities: [OFFICE] },
        "--dispute": { target: "99" },
      };
      for (const [flag, lie] of Object.entries(subjects)) {
        const named = WITH_COMMAND.filter(({ kind, command }) => command!.includes(flag) && kind !== "FundingEnding");
        expect(new Set(named.map((one) => check(one, lie).command)), flag).to.deep.equal(new Set([null]));
      }
      expect(check(OTHERS[0]!, { kind: "constructor" as "Dispute" }).command).to.equal(null);
    });

    it("pay only the invoice that their text names, also for a portal of 0.9.0", () => {
      const { leaseId, target, accounts } = invoice;
      const own = `rackbond lessee pay --lease ${leaseId} --invoice ${target}`;
      const asked = checkCommand(invoice, { portal: API, account: accounts[0] });
      expect(commandLine(asked.command!)).to.equal(`${own} --lessee ${accounts[0]}`);
      expect(commandLine(check(invoice, { command: ["lessee", "pay", "--invoice", target!] }).command!)).to.equal(own);
      for (const lie of [{ target: "RB-99-001", leaseId: "99" }, { accounts: [OFFICE, LESSEE] }])
        expect(check(invoice, lie).command).to.equal(null);
    });
  });

  it("give only commands that the program parses", async () => {
    const faults: string[] = [];
    for (const { command, blanks } of ALL) {
      const words = command?.map((word) => FILLED[word] ?? (blanks.includes(word) ? "1" : word));
      if (words !== undefined)
        await parse(words).catch((error: unknown) => faults.push(`${words.join(" ")}: ${String(error)}`));
    }
    expect(faults).to.deep.equal([]);
    expect(await parse(["staff", "rate"]).catch(String)).to.include("--lessee");
  });

  it("are all in the manual, as are all subjects", () => {
    const guide = readFileSync("docs/reference/settings.md", "utf8");
    expect([...DEADLINE_KINDS, ...SUBJECTS].filter((name) => !guide.includes(`\`${name}\``))).to.deep.equal([]);
  });

  it("count back from the last moment at which an office can propose", () => {
    for (const id of [`rating/${LESSEE}`, "curve/"])
      expect(severities(id, 367, 368, 384, 397, 398, 900)).to.equal("none notice warning warning critical critical");
  });

  it("are quiet while the index is fixed daily, and while evidence is renewed at half of its 30 days", () => {
    expect(severities("index/", 1.9, 2, 3)).to.equal("none warning critical");
    expect(severities("evidence/1/2", 16, 20)).to.equal("none notice");
  });

  it("ask for a reference rate before each period, until one is published", () => {
    expect(severities("fixing/", 36, 37, 40)).to.equal("none notice warning");
    const rates = [{ at: dayAt(39), args: { indexId: DEAL.indexIds[0] } }];
    expect(on(40, "fixing/", { rates })).to.include({ severity: null, dueAt: String(dayAt(75)) });
  });

  it("leave out a withdrawn rating and an option that was used", () => {
    const ratings = [{ args: { lessee: LESSEE, rating: { asOfAt: "0", maxAgeSec: "0" } } }];
    expect(on(0, `rating/${LESSEE}`, { ratings })).to.equal(undefined);
    expect(on(0, "lease/1/end")!.command).to.include("renew");
    expect(on(0, "lease/1/end", { leases: [{ ...LEASE, isRenewed: true }], heldPrices: [] })!.command).to.equal(null);
  });

  it("ask for a pause when rent is short for a day, but not for a small rest or a former lessee", () => {
    expect(pausesAt(NOW_AT, "100")).to.have.length(1);
    expect(pausesAt(NOW_AT - 1, "3000")).to.deep.equal([]);
    expect(pausesAt(NOW_AT, "99")).to.deep.equal([]);
    expect(pausesAt(NOW_AT, "3000", [LEASE, { ...LEASE, leaseId: "2" }])).to.deep.equal([]);
  });

  it("ask for a pause at once while money is held and a lot is dark, disputed or frozen", () => {
    const causesOf = (heldAssets: bigint, changed: Parameters<typeof deadlinesAt>[1] = {}) => {
      const lendingMarkets = [
        { ...MARKET, heldAssets, argument: "0x01", darkLots: [{ lotId: "2", isLasting: false }] },
      ];
      return deadlinesAt(NOW_AT, { lendingMarkets, unpaid: [], ...changed })
        .filter(({ kind }) => kind === "PauseBorrowing")
        .map(({ deadlineId, severity }) => `${severity} ${deadlineId.replace("market/0x01/", "")}`);
    };
    expect(causesOf(0n)).to.deep.equal(["warning dark/2"]);
    expect(causesOf(1n)).to.deep.equal(["critical dark/2", "critical readings/1"]);
    expect(causesOf(1n, { disputes: [] })).to.deep.equal(["critical dark/2"]);
    const lots = [{ ...FACTS.lots![0]!, isFrozen: true }];
    expect(causesOf(1n, { disputes: [], lots })).to.deep.equal(["critical dark/2", "critical readings/1"]);
  });

  it("make held money and unswept income overdue work of anyone", () => {
    const stagesOf = (key: string, ...list: number[]) =>
      list.map((day) => on(day, `${ZeroHash}/${key}`, { loanWork })!.severity ?? "none").join(" ");
    expect(stagesOf("held", 3, 4, 6, 8)).to.equal("none warning critical critical");
    expect(stagesOf("income", 0, 1, 8)).to.equal("none warning critical");
    expect(on(8, `${ZeroHash}/held`, { loanWork })!.otherwise.en).to.include("until its money is taken back");
  });

  it("ask for no subscription on an older deployment", () => {
    const askedOn = (addresses: object) =>
      deadlinesAt(NOW_AT, { addresses })
        .filter(({ command }) => command?.includes("subscribe") === true)
        .map(({ kind }) => kind);
    expect(askedOn({})).to.have.members(["RaiseEnding"]);
    expect(askedOn({ vault: OFFICE })).to.deep.equal([]);
  });

  it("ask for the hand-over of a bought lot, which `operator pass` refuses", () => {
    const { command, leaseId } = on(0, "hand-over")!;
    expect(command).to.deep.equal(["operator", "lease", "hand-over", "--lease", leaseId]);
  });

  it("tell whoever can have a held price how to get it", () => {
    const told = (day: number, operator: string) => {
      const leases = [{ ...LEASE, leaseId: "2" }];
      const lots = [{ lotId: "1", operator, modelId: ZeroHash, modelName: "H100", levels: [] }];
      const { severity, accounts, command } = on(day, "held-price", { leases, lots })!;
      return [severity, ...accounts, command!.at(-3)];
    };
    expect([told(29, OPERATOR), told(30, OPERATOR), told(0, LESSEE)]).to.deep.equal([
      [null, LESSEE, "end-purchase"],
      ["notice", LESSEE, "end-purchase"],
      ["warning", OPERATOR, "hand-over"],
    ]);
  });

  it("ask for a search for faults anew each week, once money is drawn", () => {
    expect([0, 6.9, 7].map((day) => dayOf(on(day, "faults/")!.dueAt))).to.deep.equal([7, 7, 14]);
    expect(on(7, "faults/")!.deadlineId).to.not.equal(on(6, "faults/")!.deadlineId);
    expect(on(0, "faults/", { deals: [{ ...DEAL, hasDrawn: false }] })).to.equal(undefined);
  });

  it("name a cheaper payoff only for a deal with a call date", () => {
    const textOf = (callableAt: number) => on(0, `rating/${LESSEE}`, { deals: [{ ...DEAL, callableAt }] })!.otherwise;
    expect(textOf(dayAt(900)).ja).to.include("一括返済");
    expect(JSON.stringify(textOf(0))).to.not.match(/pay off|一括返済/);
  });

  it("date a facility's raise, funding, cure periods and maturity", () => {
    const due = {
      "01/raise": 44,
      "02/raise": 5,
      "03/funding": 30,
      "04/funding": 44,
      "cure/Ltv": 120,
      "missed/0": 10,
      "maturity/0": 745,
    };
    expect(Object.keys(due).map((id) => dayOf(on(0, id)!.dueAt))).to.deep.equal(Object.values(due));
    expect(on(6, "02/raise")!.command).to.include("start-funding");
  });

  it("give the command only to whoever must act, and tell the others once it is a warning", () => {
    const told = (day: number, account?: string, roles: "staff"[] = []) =>
      deadlineNotices(on(day, `rating/${LESSEE}`)!, { api: new URL(API), account, roles }).map(
        ({ task }) => task?.command?.[1],
      );
    expect([told(370, OFFICE), told(370, undefined, ["staff"]), told(370, SPONSOR), told(390, SPONSOR)]).to.deep.equal([
      ["rate"],
      ["rate"],
      [],
      [undefined],
    ]);
  });

  it("keep a name one word of a shell's line", () => {
    expect(commandLine(["--model", "A's $(id)\n"])).to.equal(String.raw`rackbond --model 'A'\''s $(id) '`);
  });
});

describe("deadlines: the calendar", () => {
  const feedOf = (deadlines: Deadline[], deploymentKey = "1") =>
    deadlineFeed(deadlines, { portal: API, deploymentKey, language: "ja", sequence: 0 });
  const eventsIn = (feed: string) =>
    ICAL.Component.fromString(feed)
      .getAllSubcomponents("vevent")
      .map((one) => new ICAL.Event(one));
  const rating = on(0, `rating/${LESSEE}`)!;

  it("has each deadline at its time, with an alarm at each reminder", () => {
    const events = eventsIn(feedOf(ALL));
    expect(events.map(({ summary }) => summary)).to.deep.equal(
      ALL.map(({ what, isOverdue }) => (isOverdue ? `期限超過：${what.ja}` : what.ja)),
    );
    const alarmsAt = ({ component, startDate }: (typeof events)[number]) =>
      component
        .getAllSubcomponents("valarm")
        .map((alarm) =>
          String(startDate.toUnixTime() + (alarm.getFirstPropertyValue("trigger") as ICAL.Duration).toSeconds()),
        );
    expect(events.map(alarmsAt)).to.deep.equal(ALL.map(({ remindersAt }) => remindersAt));
    const [event, overdue] = eventsIn(feedOf([rating, on(0, "invoice/")!]));
    expect([event!.startDate.toUnixTime(), overdue!.startDate.toUnixTime()]).to.deep.equal([dayAt(398), dayAt(29)]);
    expect(event!.description).to.include(`rackbond staff rate --lessee ${LESSEE}`);
  });

  it("keeps to RFC 5545 before a deadline, while it is overdue and when none is left", () => {
    const odd = {
      ...rating,
      what: { en: "", ja: "a\u0000b\u001b" },
      remindersAt: [-3605, 3605].map((sec) => String(Number(rating.actByAt) + sec)),
    };
    const lists = [-15, 0, 25, 399, 2000].map((day) => deadlinesAt(dayAt(day)));
    for (const feed of [...lists, [odd, { ...rating, actByAt: String(2 ** 48) }], []].map((list) => feedOf(list))) {
      expect(ICAL.Component.fromString(feed).getAllSubcomponents().length).to.be.above(0);
      expect(feed.replaceAll("\r\n", "")).not.to.match(/\p{Cc}/u);
      for (const { startDate, endDate } of eventsIn(feed)) expect(endDate.compare(startDate)).to.equal(1);
      for (const trigger of feed.match(/^TRIGGER.*/gm) ?? [])
        expect(trigger).to.match(/^TRIGGER(;RELATED=START)?:-?P(?=.)(\d+D)?(T(\d+H|(\d+H)?\d+M(\d+S)?|\d+S))?$/);
    }
  });

  it("keeps an event's UID when its date moves, and has another in another deployment", () => {
    const [first, moved, other] = [feedOf([rating]), feedOf([{ ...rating, actByAt: "9" }]), feedOf([rating], "2")].map(
      (feed) => eventsIn(feed)[0]!.uid,
    );
    expect(first).to.equal(moved).and.not.equal(other);
  });

  it("raises each event's sequence when its date moves, later or earlier", async () => {
    const feeds = [];
    for (const [block, day] of [10, 40, 5].entries()) {
      const at = String(dayAt(day));
      const sources = sampleSources({
        head: () => Promise.resolve({ number: BigInt(block), hash: `0x${block}` }),
        deadlines: () => Promise.resolve(ALL.map((one) => ({ ...one, actByAt: at, dueAt: at }))),
      });
      const app = await buildApp({ config: testConfig(), sources });
      feeds.push(eventsIn((await app.inject("/v1/deadlines.ics")).body));
      await app.close();
    }
    for (const place of ALL.keys()) expect(feeds.map((events) => events[place]!.sequence)).to.deep.equal([0, 1, 2]);
  });

  it("keeps any name text, in lines of at most 75 bytes", () => {
    const ja = `A, B; C:\\n "D"\nEND:VEVENT\nBEGIN:VEVENT\n${"𠮷野家".repeat(30)}`;
    const feed = feedOf([{ ...rating, what: { en: "", ja } }]);
    expect(eventsIn(Buffer.from(feed).toString()).map(({ summary }) => summary)).to.deep.equal([ja]);
    expect(feed.split("\r\n").filter((line) => Buffer.byteLength(line) > 75)).to.deep.equal([]);
  });

  it("is refused with more than 2,000 events", async () => {
    const sources = sampleSources({ deadlines: () => Promise.resolve(Array<Deadline>(2_001).fill(rating)) });
    const app = await buildApp({ config: testConfig(), sources });
    const { body } = await app.inject("/v1/deadlines.ics");
    await app.close();
    expect(body).to.include("choose an account");
  });
});
