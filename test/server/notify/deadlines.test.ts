import { rejects } from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, toBeHex, type Wallet } from "ethers";

import type { Program } from "../../../server/local.ts";
import type { NoticeUpdate, Subject } from "../../../server/notify/notice.ts";
import { answerOrRefusal, contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Refusal } from "../../../server/protocol/refusal.ts";
import { AUTHORITY_ROLES } from "../../../server/protocol/roles.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import type { Deadline } from "../../../server/schemas/deadlines.ts";
import { fund } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import {
  advanceTo,
  getJson,
  START_AT,
  startRunning,
  startWorld,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";
import { getAs, signedIn } from "../api/signedIn.ts";

// A deal's first year on a chain. People run the commands of their notices, and the dates are compared with the contracts.

describe("deadlines: on a chain", () => {
  let world: RunningWorld;
  let program: Program;
  let facility: string;

  before(async () => {
    world = await startWorld({ isPurchase: true });
    facility = world.deployment.facilities[0]!.address;
    program = await startRunning({ ...world, cast: { ...world.cast, oracles: [] } }, join(world.folder, "program"));
    writeFileSync(join(world.folder, "public.json"), JSON.stringify(world.deployment));
    await advanceTo(world.provider, START_AT);
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const now = async () => (await world.provider.getBlock("latest"))!.timestamp;
  const goTo = (at: string | number | bigint, dayCount = 0) =>
    advanceTo(world.provider, Number(at) + dayCount * DAY_SEC);
  const run = async (wallet: Wallet, words: readonly string[]) => {
    await program.follow();
    const variables = {
      RACKBOND_GAS_KEY: `plain:${wallet.privateKey}`,
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_DEPLOYMENT: "public.json",
    };
    const { code, out, said } = await runHere(world.folder, variables, [...words]);
    expect(code, said).to.equal(0);
    return out;
  };
  const listed = async (query: string) => {
    await program.follow();
    return (await getJson<Page<Deadline>>(program, `/v1/deadlines?limit=200&${query}`)).items;
  };
  const told = async (wallet: Wallet, subject: Subject, idPart = "") => {
    const recipients = [{ email: "a@example.org", subjects: [subject] }];
    const smtp = { host: "127.0.0.1", from: "b@example.org" };
    const rpc = subject === "ClaimReady" ? world.rpcUrl : undefined;
    const sessionFile = subject.startsWith("Credential") ? "session.json" : undefined;
    if (sessionFile !== undefined) {
      const signIns = { [new URL(program.apiUrl).href]: { cookie: await signedIn(program, wallet) } };
      writeFileSync(join(world.folder, sessionFile), JSON.stringify({ signIns }));
    }
    writeFileSync(
      join(world.folder, "notify.json"),
      JSON.stringify({ api: program.apiUrl, account: wallet.address, rpc, sessionFile, recipients, smtp }),
    );
    const { notices } = JSON.parse(await run(wallet, ["notify", "--config", "notify.json", "--json"])) as {
      notices: NoticeUpdate[];
    };
    expect(notices.filter((one) => one.subject !== subject)).to.deep.equal([]);
    return notices.filter((one) => one.id.includes(idPart));
  };
  const toldOnce = async (...asked: Parameters<typeof told>) => {
    const notices = await told(...asked);
    expect(notices).to.have.length(1);
    return notices[0]!;
  };
  const obey = (wallet: Wallet, { command }: NoticeUpdate, filled: Record<string, string> = {}) =>
    run(
      wallet,
      command!.map((word) => filled[word] ?? word),
    );

  /** Runs a check while the token has other code. By default that reverts every call with an unknown error. */
  const whileRefusing = async (check: () => Promise<void>, refusingCode = "0x60206000fd") => {
    const { asset } = world.deployment.addresses;
    const setCode = async (code: string) => {
      await world.provider.send("anvil_setCode", [asset, code]);
      await world.provider.send("evm_mine", []);
    };
    const ownCode = await world.provider.getCode(asset);
    await setCode(refusingCode);
    await check().finally(() => setCode(ownCode));
  };

  it("prints and saves a facility's list, and refuses an address that is no facility", async () => {
    const { sponsor } = world.cast;
    const words = ["deadlines", "--api", program.apiUrl, "--facility", facility];
    expect(await run(sponsor, words)).to.include(`auditor inventory --lot 1 --list FILE --api ${program.apiUrl}\n`);
    await run(sponsor, [...words, "--ics", "deal.ics"]);
    const events = readFileSync(join(world.folder, "deal.ics"), "utf8").match(/^BEGIN:VEVENT/gm);
    expect(events).to.have.length((await listed(`facility=${facility}`)).length);
    expect((await runHere(world.folder, {}, words.with(-1, sponsor.address))).said).to.include("there is no");
  });

  it("tells the lessee of the assignment, and of an invoice that its prepaid rent settles", async () => {
    const lessee = world.cast.lessees[0]!;
    expect((await toldOnce(lessee, "RentAssigned")).text).to.include(facility.slice(0, 8));
    await goTo(START_AT, 50);
    await send(as(lessee).leases.settle(1, 0));
    expect((await toldOnce(lessee, "InvoiceDue")).text).to.match(
      /^Invoice RB-1-001 for [\d,.]+ tUSD .* nothing to pay/,
    );
  });

  it("tells the guardian what to do while the token makes a payment date fail", async () => {
    const { admin } = world.cast;
    const { authority } = as(admin);
    const guardianId = AUTHORITY_ROLES.indexOf("guardian");
    const selector = as(admin).markets.pauseBorrowing.fragment.selector;
    await send(authority.setTargetFunctionRole(world.deployment.addresses.markets, [selector], guardianId));
    await send(authority.grantRole(guardianId, admin.address, 0));
    const roles = async () => (await listed("kind=PaymentStuck")).map(({ role }) => role);
    expect(await roles()).to.deep.equal([]);

    const withoutReason = "0x60006000fd";
    await whileRefusing(async () => void expect(await roles()).to.deep.equal(["guardian"]), withoutReason);
    await whileRefusing(async () => {
      const { severity, text } = await toldOnce(admin, "PaymentStuck", "pause");
      expect(`${severity} ${text}`).to.match(/^critical .*markets\.pauseBorrowing/);
    });
    expect(await roles()).to.deep.equal([]);
  });

  it("tells an unpaid invoice three times before a default is possible, until a third party pays", async () => {
    const { admin, saver, lessees } = world.cast;
    const { leases } = as(admin);
    const notice = () => toldOnce(lessees[0]!, "InvoiceDue", "RB-1-002");
    const refusal = async () =>
      Object.values(((await answerOrRefusal(as(admin).leases.declareDefault.staticCall(1, 1))) as Refusal).facts).map(
        String,
      );
    await goTo(START_AT, 80);
    await send(leases.settle(1, 1));
    const { severity, actByAt, dueAt } = await notice();
    expect(severity).to.equal("notice");
    expect(await refusal()).to.include(dueAt);
    await goTo(actByAt!);
    expect((await notice()).severity).to.equal("warning");
    await goTo(dueAt!, -7);
    expect((await notice()).severity).to.equal("critical");

    await obey(admin, await toldOnce(admin, "LeaseDefault"), { DAYS: "20" });
    await goTo(dueAt!);
    const later = await notice();
    expect(await refusal()).to.include(later.dueAt);
    await toldOnce(world.cast.sponsor, "Standstill");
    await fund({ provider: world.provider, addresses: world.deployment.addresses }, saver, facility, 10n ** 11n);
    await obey(saver, later);
    expect([...(await told(lessees[0]!, "InvoiceDue")), ...(await listed("kind=LeaseDefault"))]).to.deep.equal([]);
  });

  it("tells a holder and the payee of a fee what they must claim", async () => {
    const { admin, investors, trustee } = world.cast;
    for (let count = 0; count < 3; count++) await send(as(admin).facility(facility).distribute());
    for (const wallet of [investors[0]!, trustee]) {
      await obey(wallet, await toldOnce(wallet, "ClaimReady"));
      expect(await told(wallet, "ClaimReady")).to.deep.equal([]);
    }
  });

  it("tells the auditor when the grace of a replaced board ends", async () => {
    const { operator, auditor } = world.cast;
    await send(as(operator).registry.swapDevices(2, id("another board")));
    const { severity, dueAt } = await toldOnce(auditor, "EvidenceExpiring", "evidence/2/1");
    expect([severity, Number(dueAt)]).to.deep.equal(["warning", (await now()) + 14 * DAY_SEC]);
  });

  it("warns on day 370 of a rating, names the lessee at its lapse, and follows the renewal through its delay", async () => {
    const { admin, servicer: rater, lessees } = world.cast;
    const lessee = lessees[0]!.address;
    const { authority, valuation } = as(admin);
    const roleId = AUTHORITY_ROLES.indexOf("rater");
    const asOfAt = await now();
    await send(valuation.rate(lessee, { asOfAt, maxAgeSec: 400 * DAY_SEC, lesseeBucket: 1 }));
    await send(authority.grantRole(roleId, rater, DAY_SEC));
    await send(authority.setTargetFunctionRole(valuation, [valuation.rate.fragment.selector], roleId));
    const notice = () => toldOnce(rater, "RatingExpiring", lessee);
    await goTo(asOfAt, 368);
    expect(await told(rater, "RatingExpiring", lessee)).to.deep.equal([]);
    await goTo(asOfAt, 370);
    const first = await notice();
    expect(first).to.include({ severity: "notice", role: "rater", actByAt: String(asOfAt + 399 * DAY_SEC) });
    await obey(rater, first);
    expect((await notice()).command).to.equal(undefined);
    expect(await told(rater, "ProposalReady")).to.deep.equal([]);
    await goTo(asOfAt, 379);
    expect(await listed("kind=ProposalLapsed&role=staff")).to.have.length(1);

    await goTo(asOfAt, 401);
    const lapsed = await notice();
    expect(`${lapsed.severity} ${lapsed.text}`).to.match(
      new RegExp(`^critical Overdue.* rating of .*${lessee.slice(0, 8)}`),
    );
    expect(await (await fetch(`${program.apiUrl}/metrics/deals`)).text()).to.include(
      `rackbond_deadlines{kind="RatingExpiring",role="rater",facility="${facility}",severity="critical"}`,
    );
    await obey(rater, lapsed);
    await goTo(await now(), 1);
    await obey(rater, await toldOnce(rater, "ProposalReady"));
    expect(await told(rater, "RatingExpiring", lessee)).to.deep.equal([]);
  });

  it("leads a holder and its provider through a new credential, and shows others neither request nor answer", async () => {
    const { kycProvider, servicer: holder } = world.cast;
    const credential = (wallet: Wallet, words: string) =>
      run(wallet, `credential ${words} --api ${program.apiUrl}`.split(" "));
    await credential(kycProvider, `sign --holder ${holder.address} --country JP --category Professional`);
    await credential(holder, "present");
    await goTo((await program.contracts.gate.holderOf(holder)).expiresAt, -30);
    expect(await listed("kind=CredentialExpiring")).to.deep.equal([]);
    const stranger = await signedIn(program, world.cast.saver);
    const seenByOthers = () =>
      Promise.all(
        [holder, kycProvider].map(async ({ address }) => [
          await listed(`account=${address}`),
          await getAs(program, stranger, `/v1/deadlines?account=${address}`),
          (await (await fetch(`${program.apiUrl}/v1/deadlines.ics?account=${address}`)).text()).match(/^SUMMARY.*/gm),
        ]),
      );
    const seenBefore = await seenByOthers();
    await obey(holder, await toldOnce(holder, "CredentialExpiring"), {
      CONTACT: "a@example.org",
      COUNTRY: "JP",
      CATEGORY: "Professional",
    });
    expect(await obey(kycProvider, await toldOnce(kycProvider, "CredentialRequests"))).to.include(holder.address);
    expect(await seenByOthers()).to.deep.equal(seenBefore);
    await credential(kycProvider, `sign --holder ${holder.address}`);
    expect(await seenByOthers()).to.deep.equal(seenBefore);
    await obey(holder, await toldOnce(holder, "CredentialExpiring"));
    expect([
      ...(await told(holder, "CredentialExpiring")),
      ...(await told(kycProvider, "CredentialRequests")),
    ]).to.deep.equal([]);
    writeFileSync(join(world.folder, "session.json"), "{}");
    expect(await run(kycProvider, ["notify", "--config", "notify.json", "--json"])).to.include("no valid sign-in");
  });

  it("renews no other oracles, and for no shorter term, by the command of a notice", async () => {
    const { admin } = world.cast;
    await goTo(await program.contracts.telemetry.configExpiresAt(), -11);
    const command = (await toldOnce(admin, "OracleSetExpiring")).command!;
    const others = command[3]!.replace(/^\w+/, toBeHex(1, 20));
    const tomorrow = new Date(((await now()) + DAY_SEC) * 1000).toISOString().slice(0, 10);
    for (const changed of [command.with(3, others), command.with(5, tomorrow)])
      await rejects(run(admin, changed), /with --renewal, the call must be/);
  });

  it("renews the oracles and a curve by the commands of their notices", async () => {
    const { admin } = world.cast;
    const { telemetry } = program.contracts;
    await goTo(await telemetry.configExpiresAt(), -10);
    await obey(admin, await toldOnce(admin, "OracleSetExpiring"));
    expect(await told(admin, "OracleSetExpiring")).to.deep.equal([]);
    await goTo((await listed("kind=CurveExpiring"))[0]!.dueAt, -10);
    const notice = await toldOnce(admin, "CurveExpiring");
    // Nobody has published this world's index for a year.
    await rejects(obey(admin, notice), /--ignore-index to keep the present ones. \(Staff_IndexStopped\)/);
    await run(admin, [...notice.command!, "--ignore-index"]);
    expect(await told(admin, "CurveExpiring")).to.deep.equal([]);
  });
});
