import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { id, type Wallet } from "ethers";
import { readBatchFile } from "../../../server/cli/govern/safeFile.ts";
import { ROLES, type Office } from "../../../server/deploy/governance.ts";
import { EVIDENCE_HAIRCUT_BPS, RECEIVABLES_HAIRCUT_BPS, SPREAD_BPS } from "../../../server/deploy/parameters.ts";
import { contractsAt, INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { PERMITS, selectorOf } from "../../../server/protocol/permits.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { headAt } from "../../../world/blockTime.ts";
import { presentCredential } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import { startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

describe("governing a deal in trouble", function () {
  this.timeout(300_000);
  let world: RunningWorld;
  let snapshot: unknown;
  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const place = () => world.deployment.facilities[0]!;
  const passDays = async (count: number) => {
    await world.provider.send("evm_mine", [(await headAt(world.provider)) + count * DAY_SEC]);
  };
  const govern = (line: string, key?: Wallet) =>
    runHere(
      world.folder,
      {
        RACKBOND_DEPLOYMENT: "deployment.json",
        RACKBOND_RPC_URL: world.rpcUrl,
        ...(key && { RACKBOND_GAS_KEY: `plain:${key.privateKey}` }),
      },
      ["govern", ...line.split(" "), "--json"],
    );
  const prepare = (office: Office, line: string) =>
    govern(`${line} --as ${world.cast.offices[office].address} --safe-file safe.json`);
  /** Sends the transaction of a Safe file from the office's account, and returns the call as it was shown. */
  async function bySafe(office: Office, line: string) {
    const { code, said, out } = await prepare(office, line);
    expect(code, said).to.equal(0);
    const batch = JSON.parse(readFileSync(join(world.folder, "safe.json"), "utf8")) as {
      transactions: { to: string; data: string }[];
    };
    for (const { to, data } of batch.transactions)
      await send(world.cast.offices[office].connect(world.provider).sendTransaction({ to, data }));
    return (JSON.parse(out) as { calls: [{ id: string; inWords: Record<string, string> }] }).calls[0];
  }
  function writeSeats(without?: Office): void {
    const { offices, auditor, kycProvider, publishers } = world.cast;
    const seats = Object.entries(offices).flatMap(([office, { address }]) =>
      office === without ? [] : [[office, address] as const],
    );
    const keep = [
      `AUDITOR ${auditor.address}`,
      `PROVIDER ${kycProvider.address}`,
      ...publishers.map(({ address }) => `PUBLISHER ${address}`),
    ];
    writeFileSync(join(world.folder, "seats.json"), JSON.stringify({ ...Object.fromEntries(seats), keep }));
  }
  async function handOver(without?: Office, expectedCode = 0): Promise<string> {
    writeSeats(without);
    const { code, said } = await govern("handover --seats seats.json", world.cast.admin);
    expect(code, said).to.equal(expectedCode);
    return said;
  }

  before(async () => {
    world = await startWorld();
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
  });
  beforeEach(async () => {
    snapshot = await world.provider.send("evm_snapshot", []);
  });
  afterEach(() => world.provider.send("evm_revert", [snapshot]));
  after(() => world.stop());

  it("shows a dry run to a key without gas, and then says what is lacking", async () => {
    const { admin, offices } = world.cast;
    writeSeats();
    await world.provider.send("hardhat_setBalance", [admin.address, "0x0"]);
    for (const line of ["handover --seats seats.json", `grant AGENT ${offices.AGENT.address}`]) {
      const { code, out, said } = await govern(`${line} --dry-run`, admin);
      expect(code, said).to.equal(1);
      expect(out).to.include(offices.AGENT.address);
      expect(said).to.include(admin.address);
    }
  });

  it("hands over only with an agent, and moves its two roles together", async () => {
    const { admin, offices, investors } = world.cast;
    const readRoles = async (account: Wallet) => {
      const held = await Promise.all(
        [ROLES.AGENT, ROLES.ENFORCER].map(({ roleId }) => as(admin).authority.hasRole(roleId, account)),
      );
      return held.map(({ isMember, executionDelay }) => (isMember ? Number(executionDelay) : null));
    };
    const [seated, none] = [
      [0, 7 * DAY_SEC],
      [null, null],
    ];
    expect(await handOver("AGENT", 1)).to.contain("names no AGENT");
    expect(await readRoles(admin)).to.deep.equal(seated);
    expect(await handOver()).not.to.contain("ENFORCER");
    expect([await readRoles(admin), await readRoles(offices.AGENT)]).to.deep.equal([none, seated]);
    await bySafe("AGENT", `call facility1.standstill ${30 * DAY_SEC}`);
    const untilAt = await as(admin).facility(place().address).standstillUntilAt();
    expect(Number(untilAt)).to.equal((await headAt(world.provider)) + 30 * DAY_SEC);

    const next = investors[0]!;
    for (const [line, expected] of [
      ["grant", seated],
      ["revoke", none],
    ] as const) {
      const first = await bySafe("ADMIN", `${line} AGENT ${next.address}`);
      await passDays(5);
      await bySafe("ADMIN", `execute ${first.id}`);
      expect(await readRoles(next)).to.deep.equal(expected);
    }
    await bySafe("AGENT", "renounce AGENT");
    expect(await readRoles(offices.AGENT)).to.deep.equal(none);
  });

  it("fails the verification for a short delay, a missing agent, a function with another role, or a permit", async () => {
    const { admin, investors } = world.cast;
    const { authority, facilities } = as(admin);
    const other = investors[0]!.address;
    const variables = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: world.rpcUrl };
    const verify = async () => {
      const { code, out, said } = await runHere(world.folder, variables, ["deploy", "verify", "--json"]);
      const { faults } = JSON.parse(out) as { faults: string[] };
      expect(code, said).to.equal(Math.min(faults.length, 1));
      return faults;
    };
    expect(await verify()).to.deep.equal([]);
    await send(authority.grantRole(ROLES.ENFORCER.roleId, admin, DAY_SEC));
    await send(
      authority.setTargetFunctionRole(
        place().address,
        [INTERFACES.facility.getFunction("offerLot").selector],
        ROLES.AGENT.roleId,
      ),
    );
    await send(authority.setTargetFunctionRole(facilities, [selectorOf(PERMITS.CLOSED)], PERMITS.CLOSED.roleId));
    await send(authority.grantRole(PERMITS.CLOSED.roleId, other, 0));
    expect((await verify()).join("\n")).to.match(
      new RegExp(
        `^${admin.address} can sell.*\\n.* has offerLot\\n.*held by ${other},.*\\n.*facility.offerLot .* is for AGENT, not for ENFORCER$`,
      ),
    );
    await send(authority.revokeRole(ROLES.ENFORCER.roleId, admin));
    await send(authority.revokeRole(PERMITS.CLOSED.roleId, other));
    expect((await verify()).join("\n")).to.match(/^No account holds both.*\n.* has offerLot\n.*access rule.*$/);
  });

  it("names the guardian's pause before each kind of markdown, and before no other change", async () => {
    await handOver();
    const nowAt = await headAt(world.provider);
    const modelId = id(world.fleet[0]!.model.name);
    const points = (await as(world.cast.admin).valuation.curve(modelId)).residualBps.join();
    const curve = `setCurve ${modelId} ${nowAt} ${400 * DAY_SEC} 0 ${points}`;
    const rating = (dayCount: number, lesseeBucket: number) =>
      `rate ${world.cast.lessees[0]!.address} ${JSON.stringify({ asOfAt: nowAt, maxAgeSec: dayCount * DAY_SEC, lesseeBucket })}`;
    const [evidence, receivables] = [EVIDENCE_HAIRCUT_BPS.join(), RECEIVABLES_HAIRCUT_BPS.join()];
    const total = (list: string) => list.replaceAll(/\d+/g, "10000");
    for (const [call, isAsked] of [
      [curve, false],
      [`${curve},100`, true],
      [`setHaircuts ${evidence} ${receivables}`, false],
      [`setHaircuts ${total(evidence)} ${receivables}`, true],
      [`setHaircuts ${evidence} ${total(receivables)}`, true],
      [`setDiscount 399 ${SPREAD_BPS.join()}`, false],
      [`setDiscount 401 ${SPREAD_BPS.join()}`, true],
      [`setDiscount 399 ${SPREAD_BPS.map((bps) => Number(bps) + 1).join()}`, true],
      [rating(400, 1), false],
      [rating(400, 2), true],
      [rating(0, 1), true],
    ] as const) {
      const { code, said } = await prepare(call.startsWith("rate") ? "RATER" : "RISK", `propose valuation.${call}`);
      expect(code, said).to.equal(0);
      expect(said.includes("markets.pauseBorrowing"), call).to.equal(isAsked);
      const { description } = readBatchFile(join(world.folder, "safe.json"), world.deployment.chainId);
      expect(description)
        .to.contain("action: propose")
        .and.match(/Checked at block \d+/);
      expect(description!.includes("markets.pauseBorrowing"), call).to.equal(isAsked);
      expect(said.includes("not to end the doubt"), call).to.equal(call === rating(0, 1));
    }
  });

  it("unwinds only while the sponsor holds all shares frozen, and says who gets the lots", async () => {
    const { admin, sponsor, operator, investors, equity } = world.cast;
    const own = as(admin);
    expect((await govern("call facility1.unwind", admin)).said).to.contain("others than its sponsor hold");
    await presentCredential(world, own, sponsor.address, await headAt(world.provider));
    for (const token of place().classTokens.map((address) => own.classToken(address)))
      for (const holder of [...investors, equity]) {
        const shares = await token.balanceOf(holder);
        if (shares > 0n) await send(token.forcedTransfer(holder, sponsor, shares));
      }
    await handOver();
    /** Expects a refusal, and runs the commands that it names. */
    const freezeFor = async (line: string, classCount: number) => {
      const { said } = await prepare("ADMIN", line);
      const remedies = [...said.matchAll(/`rackbond govern (call \S+setFrozenTokens .*?)`/g)];
      expect(remedies, said).to.have.length(classCount);
      for (const [, remedy] of remedies) await bySafe("FREEZER", remedy!);
    };
    await freezeFor("propose facility1.unwind", 2);
    const proposal = await bySafe("ADMIN", "propose facility1.unwind");
    expect(proposal.inWords["Lot 2"]).to.contain(`${operator.address}, which is NOT the sponsor`);
    await passDays(5);
    await bySafe("FREEZER", `call facility1.class1.setFrozenTokens ${sponsor.address} 1`);
    await freezeFor(`execute ${proposal.id}`, 1);
    await bySafe("ADMIN", `execute ${proposal.id}`);
    expect(await own.facility(place().address).lotCount()).to.equal(0n);
  });

  it("asks for a freeze before a lost wallet's recovery is announced, and until there is one", async () => {
    const [lost, next] = [world.cast.investors[0]!.address, world.cast.equity.address];
    await handOver();
    const [line, freezing] = [`propose facility1.class0.recover ${lost} ${next}`, `call gate.freeze ${lost} true`];
    for (const { code, said } of [await govern(line, world.cast.offices.COMPLIANCE), await prepare("COMPLIANCE", line)])
      expect([code, said.includes(freezing), said.includes("add --accept-unfrozen-wallet")], said).to.deep.equal([
        1,
        true,
        true,
      ]);
    const proposal = await bySafe("COMPLIANCE", `${line} --accept-unfrozen-wallet`);
    expect((await govern("list")).out).to.contain(freezing);
    await bySafe("FREEZER", freezing);
    expect((await govern("list")).out).not.to.contain(freezing);
    await passDays(2);
    await bySafe("COMPLIANCE", `execute ${proposal.id}`);
    expect(await as(world.cast.admin).classToken(place().classTokens[0]!).successorOf(lost)).to.equal(next);
  });

  it("strikes a root after the risk office's delay", async () => {
    await handOver();
    const { registry } = as(world.cast.admin);
    const proposal = await bySafe("RISK", `propose registry.strikeRoot 1 ${(await registry.lot(1)).identityRoot}`);
    await passDays(2);
    await bySafe("RISK", `execute ${proposal.id}`);
    expect(await registry.queryFilter(registry.filters.RootStruck())).to.have.length(1);
  });
});
