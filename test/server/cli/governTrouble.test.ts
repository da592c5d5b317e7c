import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { id, type Wallet } from "ethers";
import { readBatchFile } from "../../../server/cli/govern/safeFile.ts";
import { ROLES, type Office } from "../../../server/deploy/governance.ts";
import { EVIDENCE_HAIRCUT_BPS, RECEIVABLES_HAIRCUT_BPS, SPREAD_BPS } from "../../../server/deploy/parameters.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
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
  async function handOver(without?: Office): Promise<string> {
    const offices = Object.entries(world.cast.offices).filter(([office]) => office !== without);
    const seats = Object.fromEntries(offices.map(([office, { address }]) => [office, address]));
    writeFileSync(join(world.folder, "seats.json"), JSON.stringify(seats));
    const { code, said } = await govern("handover --seats seats.json", world.cast.admin);
    expect(code, said).to.equal(0);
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
    const seats = Object.fromEntries(Object.entries(offices).map(([office, { address }]) => [office, address]));
    writeFileSync(join(world.folder, "seats.json"), JSON.stringify(seats));
    await world.provider.send("hardhat_setBalance", [admin.address, "0x0"]);
    for (const line of ["handover --seats seats.json", `grant AGENT ${offices.AGENT.address}`]) {
      const { code, out, said } = await govern(`${line} --dry-run`, admin);
      expect(code, said).to.equal(1);
      expect(out).to.include(offices.AGENT.address);
      expect(said).to.include(admin.address);
    }
  });

  it("hands over without an agent, and lets one that is appointed later grant a standstill", async () => {
    const { admin, offices } = world.cast;
    expect(await handOver("AGENT")).to.contain("names no AGENT");
    expect((await as(admin).authority.hasRole(ROLES.AGENT.roleId, admin)).isMember).to.equal(false);
    const line = `call facility1.standstill ${30 * DAY_SEC}`;
    expect((await prepare("ADMIN", line)).said).to.contain("needs the role AGENT");
    const grant = await bySafe("ADMIN", `grant AGENT ${offices.AGENT.address}`);
    await passDays(5);
    await bySafe("ADMIN", `execute ${grant.id}`);
    await bySafe("AGENT", line);
    const untilAt = await as(admin).facility(place().address).standstillUntilAt();
    expect(Number(untilAt)).to.equal((await headAt(world.provider)) + 30 * DAY_SEC);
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
    expect((await govern(`${line} --dry-run`, world.cast.offices.COMPLIANCE)).said).to.contain(freezing);
    expect((await prepare("COMPLIANCE", line)).said).to.contain(freezing);
    const proposal = await bySafe("COMPLIANCE", line);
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
