import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { JsonRpcSigner, type Wallet } from "ethers";

import type { Program } from "../../../server/local.ts";
import { readNotifySettings } from "../../../server/notify/settings.ts";
import { startWatch } from "../../../server/notify/watch.ts";
import { until } from "../../../world/until.ts";
import { runHere } from "../../worlds/commands.ts";
import {
  advanceTo,
  HOUR_SEC,
  outsideReading,
  postReading,
  START_AT,
  startRunning,
  startWorld,
  type RunningWorld,
} from "../../worlds/withProgram.ts";
import { openDoubles } from "../notify/doubles.ts";

// A bank takes the lien on the second lot, whose two GPUs are idle. One hour passes unobserved, and then a GPU vanishes.

describe("a lender without a facility", function () {
  this.timeout(300_000);
  let world: RunningWorld;
  let program: Program;
  let bank: Wallet;
  let doubles: ReturnType<typeof openDoubles>;

  const run = async (wallet: Wallet, line: string, expected = 0) => {
    const variables = {
      RACKBOND_DEPLOYMENT: "public.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${wallet.privateKey}`,
    };
    const { code, out, said } = await runHere(world.folder, variables, line.split(" "));
    expect(Math.sign(code!), said).to.equal(expected);
    return out + said;
  };
  const hour = async (gpuCount: number) => {
    const epoch = program.nextEpoch();
    const endAt = (Number(epoch) + 1) * HOUR_SEC;
    await advanceTo(world.provider, endAt);
    await program.follow();
    const idle = {
      smActiveMilliSec: "0",
      allocatedSec: "0",
      energyStartMJ: `${epoch * 360_000_000n}`,
      energyEndMJ: `${(epoch + 1n) * 360_000_000n}`,
    };
    const devices = outsideReading(world, epoch)
      .reading.devices.slice(0, gpuCount)
      .map((one) => ({ ...one, ...idle }));
    const later = gpuCount === 1 && { sequenceIndex: "2", prevReadingHash: `0x${"1".repeat(64)}` };
    if (gpuCount > 0)
      expect((await postReading(program, outsideReading(world, epoch, { devices, ...later }))).status).to.be.below(300);
    await program.closeEpoch(BigInt(endAt));
    await program.follow();
  };
  const settingsWith = (port: number) => {
    const given = {
      recipients: [{ email: "credit@example.org" }],
      smtp: { host: "127.0.0.1", port, from: "monitor@example.org" },
    };
    return readNotifySettings(doubles.write("notify.json", given), { api: program.apiUrl, account: bank.address });
  };
  const noticesAfter = async (hourCount: number) => {
    const { bySource } = await startWatch(settingsWith(1).watched, 1, () => 1000 * (START_AT + hourCount * HOUR_SEC))();
    return bySource.get("api")!.flatMap(({ subject, id }) => (/GpuMissing|ReportsStalled/.test(subject) ? id : []));
  };

  before(async () => {
    [world, doubles] = [await startWorld(), openDoubles()];
    program = await startRunning(world, join(world.folder, "data"));
    bank = world.cast.auditor;
    writeFileSync(join(world.folder, "public.json"), JSON.stringify(world.deployment));
    const [{ registry }, { address }] = [program.contracts, world.deployment.facilities[0]!];
    await world.provider.send("anvil_impersonateAccount", [address]);
    await world.provider.send("anvil_setBalance", [address, "0xde0b6b3a7640000"]);
    await registry.connect(new JsonRpcSigner(world.provider, address)).releaseLien(2n);
    await until(async () => (await registry.lienHolder(2n)) !== address, "the facility's release");
  });
  after(async () => {
    doubles.close();
    await program.stop();
    await world.stop();
  });

  it("takes a lien once the operator has offered it", async () => {
    const { operator } = world.cast;
    expect(await run(operator, `operator pledge --lot 2 --facility ${bank.address}`, 1)).to.include("--holder");
    const pledge = `operator pledge --lot 2 --holder ${bank.address.toLowerCase()}`;
    expect(await run(operator, pledge, 1)).to.match(/can transfer the lot to anyone.* add --accept-others-deal/);
    expect(await run(bank, "operator take-lien --lot 2", 1)).to.include("not offered");
    await run(operator, `${pledge} --accept-others-deal`);
    for (let count = 0; count < 2; count++) await run(bank, "operator take-lien --lot 2");
    expect(await program.contracts.registry.lienHolder(2n)).to.equal(bank.address);
  });

  it("gets a report before the first hour, in which nothing is verified", async () => {
    await program.follow();
    expect(await run(bank, `auditor papers --api ${program.apiUrl} --lot 2 --out early`)).to.include("2 unverified");
  });

  it("hears of reports that stall, and of one missing GPU", async () => {
    expect(await noticesAfter(4)).to.deep.equal(["stalled"]);
    await hour(2);
    await hour(0);
    expect(await noticesAfter(3.9)).to.deep.equal([]);
    expect(await noticesAfter(4)).to.deep.equal(["stalled"]);
    await hour(1);
    expect(await noticesAfter(4)).to.deep.equal(["gpus/2/1"]);
  });

  it("saves the running month's report, with proofs of the observed hours", async () => {
    const papers = `auditor papers --api ${program.apiUrl} --holder ${bank.address}`;
    expect(await run(bank, `${papers} --advance-rate 0.65`, 1)).to.include("as 65%");
    const said = await run(bank, `${papers} --advance-rate 62,5% --lender =銀行 --out month`);
    for (const text of ["75.00 %", "2 observed, 1 unobserved", "4 GPU-hours sampled, no exceptions", "Provisional"])
      expect(said).to.include(text);
    const saved = (name: string) => readFileSync(join(world.folder, "month", name), "utf8");
    expect(saved("certificate.csv")).to.include("advance rate of 62.5 %");
    expect(saved("summary.csv")).to.include("'=銀行");
    expect(saved("sample.csv")).to.include("did not report, proven").and.not.include("final");
    for (const [ending, start] of Object.entries({ pdf: "%P", xlsx: "PK" }))
      expect((await (await fetch(`${program.apiUrl}/v1/collateral.${ending}?lot=2`)).text()).slice(0, 2)).to.equal(
        start,
      );
  });

  it("gets the report by mail", async () => {
    const mail = await doubles.mail();
    const content = readFileSync(join(world.folder, "month/collateral-report.pdf"));
    const letter = { id: "january", madeMs: 0, subject: "January", text: "See the report." };
    await settingsWith(mail.port).recipients[0]!.sendLetter!({
      ...letter,
      attachments: [{ filename: "report.pdf", content }],
    });
    expect(mail.got[0]!.replaceAll("\n", "")).to.include("application/pdf").and.include(content.toString("base64"));
  });

  it("compares lots over the observed hours, and sees what each figure rests on", async () => {
    const said = await run(bank, `operator compare --lot 2 --api ${program.apiUrl}`);
    expect(said).to.include("3 hours so far");
    expect(said).to.match(/2 \* +2 +2 of 3 +75% measured +absent +0% measured +1\.\d\d assumed +not known/);
    expect(said).to.match(/1 +2 +2 of 3 +0% measured +absent +absent/);
  });

  it("releases the lien, which the operator cannot", async () => {
    expect(await run(world.cast.operator, "operator release --lot 2", 1)).to.include(`Only ${bank.address}`);
    await run(bank, "operator release --lot 2");
    await program.follow();
    expect(await noticesAfter(9)).to.deep.equal([]);
  });
});
