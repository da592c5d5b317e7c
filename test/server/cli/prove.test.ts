import { renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { Wallet } from "ethers";

import type { Program } from "../../../server/local.ts";
import { ZERO_BYTES32, type Hex } from "../../../server/protocol/bytes.ts";
import { statementIn } from "../../../server/audit/faults.ts";
import { packSignatures } from "../../../server/protocol/telemetry/quorum.ts";
import { filingCall, reportCall } from "../../../server/protocol/telemetry/report.ts";
import { parseAssets } from "../../../server/protocol/units.ts";
import { runHour, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";
import { runHere } from "../../worlds/commands.ts";

describe("rackbond prove", () => {
  let world: RunningWorld;
  let program: Program;
  let epoch: bigint;
  const prover = Wallet.createRandom();

  before(async () => {
    world = await startWorld();
    program = await startRunning(world, world.folder);
    for (let hour = 0; hour < 2; hour++) epoch = await runHour(world, program);
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    await world.provider.send("hardhat_setBalance", [prover.address, "0xde0b6b3a7640000"]);
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  /** The command as a stranger runs it. */
  const command = async (args: string[], gasKey?: string) => {
    const own = [
      "--deployment",
      "deployment.json",
      "--rpc",
      world.rpcUrl,
      "--files",
      "files",
      "--state",
      "prove-state.json",
    ];
    const { code, out, said } = await runHere(world.folder, { RACKBOND_GAS_KEY: gasKey }, ["prove", ...own, ...args]);
    return { code, stdout: out, stderr: said };
  };

  /** The input of a second report of the epoch, which the oracles signed too. */
  async function second(): Promise<string> {
    const { telemetry } = program.contracts;
    const [event] = await telemetry.queryFilter(telemetry.filters.Submitted(epoch));
    const { report } = statementIn((await event!.getTransaction()).data, epoch);
    const other = { ...report, methodologyHash: ZERO_BYTES32 };
    const digest = (await telemetry.reportDigest(reportCall(other))) as Hex;
    const signatures = world.cast.oracles.map((oracle) => oracle.signingKey.sign(digest).serialized);
    const packed = packSignatures(digest, [...(await telemetry.signers())], 1, signatures);
    const prior = filingCall({ reportHash: ZERO_BYTES32, submittedAt: 0n, meters: [] });
    return telemetry.interface.encodeFunctionData("submit", [
      reportCall(other),
      prior,
      packed.signerBitmap,
      packed.signatures,
    ]);
  }

  it("finds nothing in what honest oracles report: 0", async () => {
    const { code, stdout } = await command([]);
    expect([code, stdout]).to.deep.equal([0, "2 reports, 0 faults, 0 not checked\n"]);
  });

  it("says that it cannot search a lot for duplicates if its device list is withheld: 1", async () => {
    const lists = join(world.folder, "files", "identities");
    renameSync(lists, `${lists}.away`);
    const { code, stdout } = await command([]).finally(() => renameSync(`${lists}.away`, lists));
    expect(stdout).to.contain("not checked: duplicates of lot 1:");
    expect(code).to.equal(1);
  });

  it("tries the proof of two reports, sends it once, and knows it afterwards", async () => {
    const file = join(world.folder, "input.hex");
    writeFileSync(file, `${await second()}\n`);
    const says = `two reports of epoch ${epoch}, both signed by oracles `;
    for (const [args, key] of [
      [["--dry-run"], prover.privateKey],
      [[], undefined],
    ] as const) {
      const tried = await command(["--inputs", file, ...args], key && `plain:${key}`);
      expect([tried.code, tried.stdout.startsWith(`open: epoch ${epoch}: ${says}`)]).to.deep.equal([1, true]);
      expect(tried.stdout).to.match(/oracles 0x\w{40} by [\d,.]+ tUSD, .* a bounty of [\d,.]+ tUSD to the treasury/);
    }
    const keyless = ["--as", Wallet.createRandom().address, "--session", "session.json"];
    const saved = await command(["--inputs", file, ...keyless], `plain:${prover.privateKey}`);
    expect(saved.stdout, saved.stderr).to.contain("Nothing was sent. The batch").and.contain(says);
    expect(await program.contracts.telemetry.haltedFromEpoch()).to.equal(0n);

    const sent = await command(["--inputs", file, "--json"], `plain:${prover.privateKey}`);
    const result = JSON.parse(sent.stdout) as { faults: { kind: string; status: string; epoch: string }[] };
    expect([sent.code, sent.stderr]).to.deep.equal([0, ""]);
    expect(result.faults).to.have.length(1);
    expect(result.faults[0]).to.include({ kind: "proveTwoReports", status: "sent", epoch: String(epoch) });
    expect(await program.contracts.telemetry.haltedFromEpoch()).to.equal(epoch);
    const { bonds } = program.contracts;
    const slashes = (await bonds.queryFilter(bonds.filters.Slashed())).map(({ args }) => args);
    const said = [...sent.stdout.matchAll(/ by ([\d,.]+) tUSD/g)].map(([, whole]) =>
      parseAssets(whole!.replaceAll(",", ""), 6),
    );
    expect(said).to.deep.equal(slashes.map(({ takenAssets }) => takenAssets));
    expect(await bonds.claimableAssets(prover.address)).to.equal(0n);

    const again = await command(["--inputs", file], `plain:${prover.privateKey}`);
    expect([again.code, again.stdout.startsWith(`proven: epoch ${epoch}: ${says}`)]).to.deep.equal([0, true]);
  });

  it("an epoch whose readings nobody has is not passed over in silence: 1", async () => {
    const { telemetry } = program.contracts;
    const [event] = await telemetry.queryFilter(telemetry.filters.Submitted(epoch));
    rmSync(join(world.folder, "files", "readings", `${event!.args.report.dataHash}.ndjson.zst`));
    const { code, stdout } = await command([]);
    expect([code, stdout.startsWith(`not checked: epoch ${epoch}: Audit_NoFile`)]).to.deep.equal([1, true]);
  });

  it("refuses wrong use: 2", async () => {
    expect((await command(["--bounty-to", "0x12"])).code).to.equal(2);
    expect((await command(["--inputs", join(world.folder, "nowhere")])).code).to.equal(2);
    expect((await command(["--gas-key", `plain:${prover.privateKey}`])).code).to.equal(2);
  });
});
