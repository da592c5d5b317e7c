import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";

import { expect } from "chai";
import { keccak256, type Wallet } from "ethers";

import { ZERO_BYTES32, type Hex } from "../../../server/protocol/bytes.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { sealReading } from "../../../server/protocol/sealed/seal.ts";
import { totalsByLot } from "../../../server/protocol/sealed/totals.ts";
import { aggregate, initialState } from "../../../server/protocol/telemetry/aggregate.ts";
import { methodologyText } from "../../../server/protocol/telemetry/methodology.ts";
import { readingSetLines } from "../../../server/protocol/telemetry/publication.ts";
import { packSignatures } from "../../../server/protocol/telemetry/quorum.ts";
import { buildReport, reportCall } from "../../../server/protocol/telemetry/report.ts";
import { epochEndAt } from "../../../server/protocol/units.ts";
import { TestStable__factory } from "../../../types/factories/mocks/TestStable__factory.ts";
import { runHere } from "../../worlds/commands.ts";
import { FACTORS, FIRST_EPOCH, payer, readingOf, startStage, type Stage } from "../../worlds/withOracles.ts";

const STAKE = 5_000_000_000n;
const OPEN = `dispute open --lot 2 --hour ${FIRST_EPOCH} --evidence audit.txt`;
const ANSWER = "dispute answer --dispute 1 --evidence answer.bin";

/** A quorum reports the first hour, with a sealed total of lot 2 that is one unit too small. */
async function reportFalseTotal(stage: Stage): Promise<void> {
  const { telemetry } = stage.contracts;
  const lots = stage.fleet.map(({ gpuCount, model }, at) => ({
    lotId: BigInt(at + 1),
    gpuCount: BigInt(gpuCount),
    tdpW: BigInt(model.tdpW),
    site: FACTORS,
  }));
  const reading = sealReading(readingOf(stage, 2, FIRST_EPOCH).value, new Map([["lot 2", keccakText("secret")]]));
  const { hash, signature } = readingOf(stage, 2, FIRST_EPOCH, { seal: () => reading });
  const readings = [{ reading, readingHash: hash, signature: signature as Hex }];
  const totals = { ...totalsByLot(lots, readings).get(2n)!, allocatedSec: 3_599n };
  const own = aggregate(FIRST_EPOCH, initialState(FIRST_EPOCH), lots, readings, new Map([[2n, totals]]));
  const text = methodologyText({ factors: FACTORS, exceptions: new Map() });
  await stage.files.put("readings", own.dataHash, readingSetLines(FIRST_EPOCH, own.state, readings));
  const report = reportCall(buildReport(own, (await telemetry.configDigest()) as Hex, ZERO_BYTES32, keccakText(text)));
  const digest = (await telemetry.reportDigest(report)) as Hex;
  const signed = stage.world.cast.oracles.map(({ signingKey }) => signingKey.sign(digest).serialized);
  const { signerBitmap, signatures } = packSignatures(digest, [...(await telemetry.signers())], 1, signed);
  await stage.advanceTo(epochEndAt(FIRST_EPOCH));
  await stage.directory(); // publishes the identities
  await send(
    telemetry.submit(report, { reportHash: ZERO_BYTES32, submittedAt: 0, meterWords: [] }, signerBitmap, signatures),
  );
}

describe("rackbond dispute, about a sealed total that is false", () => {
  let stage: Stage;
  let stranger: Wallet;
  let operator: Wallet;
  let snapshot: unknown;
  let runCount = 0;
  const path = (name: string) => join(stage.folder, name);
  const coin = () => TestStable__factory.connect(stage.world.deployment.addresses.asset, stranger);

  /** Runs a command that must end with this code, and returns all that it printed. */
  const run = async (line: string, wallet?: Wallet, expectedCode = 0) => {
    const key = wallet ? ["--state", `state-${++runCount}.json`] : [];
    const args = [...line.split(" "), "--deployment", "deployment.json", "--rpc", stage.chain.url, ...key];
    const variables = { RACKBOND_GAS_KEY: wallet && `plain:${wallet.privateKey}` };
    const { code, out, said } = await runHere(stage.folder, variables, args);
    expect(Math.min(Number(code), 1), out + said).to.equal(expectedCode);
    return out + said;
  };
  const refused = (line: string, wallet?: Wallet) => run(line, wallet, 1);
  const withInput = async (typed: string, isTTY: boolean, work: () => Promise<string>) => {
    const real = Object.getOwnPropertyDescriptor(process, "stdin")!;
    Object.defineProperty(process, "stdin", { value: Object.assign(Readable.from([typed]), { isTTY }) });
    return await work().finally(() => Object.defineProperty(process, "stdin", real));
  };
  const passDeadline = async () => stage.advanceTo((await stage.contracts.disputes.disputes(1)).deadlineAt);

  before(async () => {
    stage = await startStage();
    [stranger, operator] = [await payer(stage, "stranger"), stage.world.cast.operator];
    await send(
      coin()
        .connect(stage.world.cast.admin.connect(stage.provider))
        .mint(stranger, 3n * STAKE),
    );
    await reportFalseTotal(stage);
    writeFileSync(path("deployment.json"), JSON.stringify(stage.world.deployment));
    writeFileSync(path("audit.txt"), await refused("audit --files files"));
    writeFileSync(path("answer.bin"), Buffer.from([0xff, 0xfe, 13, 10, 0]));
  });
  beforeEach(async () => {
    snapshot = await stage.provider.send("evm_snapshot", []);
  });
  afterEach(() => stage.provider.send("evm_revert", [snapshot]));
  after(() => stage.stop());

  it("is named by the audit, says what is at stake, and sends only after a yes", async () => {
    expect(readFileSync(path("audit.txt"), "utf8"))
      .to.contain("Seal_WrongSum")
      .and.contain(OPEN.replace("audit.txt", "FILE"));
    expect(await run(`${OPEN} --dry-run`, stranger)).to.match(/stake: 5,000.00 tUSD.*until: 2026-01-02.*72 h.*144 h/s);
    expect(await withInput("y\n", false, () => refused(OPEN, stranger))).to.contain("no terminal");
    expect(await withInput("\n", true, () => refused(`${OPEN} --json`, stranger))).to.match(
      /Your stake.*nothing was sent/s,
    );
    expect(await stranger.getNonce()).to.equal(0);
    expect(await withInput("y\n", true, () => run(OPEN, stranger))).to.contain("dispute: 1");
    expect(await coin().balanceOf(stranger)).to.equal(2n * STAKE);
    expect(await coin().allowance(stranger, stage.contracts.disputes)).to.equal(0n);
    expect(await run(`${OPEN} --dry-run`, stranger)).to.contain("Dispute 1 is about the same hour");
  });

  it("approves nothing for a dispute that cannot be opened", async () => {
    writeFileSync(path("empty"), "");
    expect(await refused(`${OPEN} --yes --evidence empty`, stranger)).to.contain("It has 0 bytes");
    expect(await refused(`${OPEN} --yes --lot 9`, stranger)).to.contain("Lot 9 has no figures");
    expect(await refused(`${OPEN} --yes --hour 2026-01-01T01:00`, stranger)).to.contain("is not reported");
    expect(await refused(`${OPEN} --yes`, await payer(stage, "poor"))).to.contain("Invest_NotEnough");
    await stage.advanceTo(epochEndAt(FIRST_EPOCH + 25n));
    expect(await refused(`${OPEN} --yes`, stranger)).to.contain("The time to dispute this hour ended");
    expect(await stranger.getNonce()).to.equal(0);
  });

  it("is answered by the operator alone, and ruled on by the arbiter, who can check both files", async () => {
    expect(await refused(ANSWER, operator)).to.contain("There is no dispute 1");
    await run(`${OPEN} --yes`, stranger);
    expect(await refused(ANSWER, stranger)).to.contain(`Only ${operator.address}`);
    await refused("dispute show --dispute 1 --evidence answer.bin");
    await run(ANSWER, operator);
    expect(await refused(ANSWER, operator)).to.contain("already in the state Answered");
    expect(await run("dispute list")).to.match(/1 +2 +\d+ +Answered +2026-01-07/);
    expect(await run("dispute list --lot 1")).to.equal("disputes: none\n");
    expect(JSON.parse(await run("dispute show --dispute 1 --evidence answer.bin --json"))).to.include({
      evidenceHash: keccak256(readFileSync(path("audit.txt"))),
      answerHash: keccak256(readFileSync(path("answer.bin"))),
    });
    await run("govern call disputes.rule 1 false", stage.world.cast.admin); // the arbiter until the hand-over
    const heldAssets = await coin().balanceOf(operator);
    await run("dispute claim", operator);
    expect(await coin().balanceOf(operator)).to.equal(heldAssets + STAKE / 2n);
    expect(await refused("dispute claim", stranger)).to.contain("nothing to collect");
  });

  it("pays the stake and a share of the lot's free bond if no answer comes", async () => {
    const bonds = stage.contracts.bonds.connect(stranger);
    await send(coin().approve(bonds, STAKE));
    await send(bonds.post(await bonds.lotBondId(2), STAKE));
    await run(`${OPEN} --yes`, stranger);
    expect(await refused("dispute close --dispute 1", stranger)).to.contain("cannot be closed before 2026-01-04");
    await passDeadline();
    expect(await refused(ANSWER, operator)).to.contain("The time to answer ended");
    expect(await run("dispute close --dispute 1", stranger)).to.contain("DisputerWon");
    await run("dispute claim", stranger);
    expect(await coin().balanceOf(stranger)).to.equal(2n * STAKE + STAKE / 2n);
  });
});
