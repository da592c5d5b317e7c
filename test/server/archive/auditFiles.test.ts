import { cpSync, mkdirSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import type { RegistryEvent } from "../../../server/chain/registryFacts.ts";
import { neededFiles } from "../../../server/oracle/auditFiles.ts";
import { ZERO_BYTES32, type Hex } from "../../../server/protocol/bytes.ts";
import { keccakText } from "../../../server/protocol/keccak.ts";
import { emptyMeter, packMeter } from "../../../server/protocol/telemetry/meter.ts";
import { epochEndAt } from "../../../server/protocol/units.ts";
import { filesIn, openFiles } from "../../../server/store/files.ts";
import { runHere } from "../../worlds/commands.ts";
import { databaseOf } from "../../worlds/database.ts";
import { FIRST_EPOCH, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";

describe("the device lists and methodologies of reported hours", function () {
  this.timeout(600_000);
  let stage: Stage;
  /** The roots of a lot that has reported, and of one that has not. */
  let used: Hex, unused: Hex;
  const at = (name: string) => join(stage.folder, name);
  const pathOf = (folder: string, hash: Hex) => at(`${folder}/${hash}.ndjson.zst`);
  const run = async (line: string) => {
    const settings = {
      RACKBOND_DEPLOYMENT: at("deployment.json"),
      RACKBOND_RPC_URL: stage.chain.url,
      RACKBOND_DATA: at("data"),
      DATABASE_URL: await databaseOf(at("store")),
    };
    const { code, out, said } = await runHere(stage.folder, settings, line.split(" "));
    return `exit ${code}: ${out}${said}`;
  };

  before(async () => {
    stage = await startStage();
    writeFileSync(at("deployment.json"), JSON.stringify(stage.world.deployment));
    const oracles = await stage.startOracles();
    const reading = wire(readingOf(stage, 0, FIRST_EPOCH));
    for (const oracle of oracles) await oracle.ingest([reading], epochEndAt(FIRST_EPOCH));
    await stage.close(oracles);
    await stage.stopOracles();
    await stage.advanceTo(epochEndAt(FIRST_EPOCH + 26n));
    const { lots } = await stage.directory();
    [used, unused] = [lots.get(1n)!.identityRoot, lots.get(2n)!.identityRoot];
  });
  after(() => stage.stop());
  beforeEach(() => {
    for (const folder of ["data", "saved"]) rmSync(at(folder), { recursive: true, force: true });
    cpSync(at("files"), at("data/files"), { recursive: true });
  });

  it("are named if they are missing, except the list of a lot that never reported", async () => {
    const { methodologyHash } = stage.station;
    rmSync(pathOf("data/files/identities", unused));
    for (const line of ["archive check", "backup save whole"]) expect(await run(line)).to.contain("exit 0");
    rmSync(pathOf("data/files/identities", used));
    rmSync(pathOf("data/files/methodologies", methodologyHash));
    for (const line of ["archive check --quick", "backup save saved", "backup save saved --allow-missing"])
      expect(await run(line))
        .to.contain(line.endsWith("missing") ? "exit 0" : "exit 1")
        .and.contain(`Missing, the GPU list of lot 1: identities/${used}`)
        .and.contain(`Missing, the methodology of epoch ${FIRST_EPOCH}: methodologies/${methodologyHash}`);
  });

  it("are named if a backup's earlier copy is cut off or has another root, and are saved again once deleted", async () => {
    await run("backup save saved");
    const methodology = pathOf("saved/files/methodologies", stage.station.methodologyHash);
    truncateSync(methodology, 20);
    await (await openFiles(at("saved/files"))).put("identities", used, stage.files.open("identities", unused));
    for (const line of ["archive check --files saved/files", "backup save saved"])
      expect(await run(line)).to.match(/^exit 1.*Damaged, the methodology.*Damaged, the GPU list of lot 1/s);
    for (const path of [methodology, pathOf("saved/files/identities", used)]) rmSync(path);
    expect(await run("backup save saved")).to.contain("exit 0");
  });

  it("are said to be unchecked in a copy of the archive alone", async () => {
    mkdirSync(at("alone/archive"), { recursive: true });
    expect(await run("archive check --files alone"))
      .to.contain("were not checked")
      .and.not.contain(used);
  });

  it("include the attested list after a swap, and none that was replaced within the hour", async () => {
    const [attested, passing, current, later] = ["a", "b", "c", "d"].map(keccakText);
    const event = (time: bigint, name: string, args: object) =>
      ({ time, name, args: { lotId: "1", ...args } }) as RegistryEvent;
    const needed = neededFiles([
      event(1n, "LotRegistered", { siteId: "1", lot: { gpuCount: "2", tdpW: "700", identityRoot: attested } }),
      event(2n, "Attested", { level: "1", expiresAt: "1000000" }),
      event(7_000n, "DevicesSwapped", { identityRoot: passing }),
      event(7_200n, "DevicesSwapped", { identityRoot: current }),
      event(7_201n, "DevicesSwapped", { identityRoot: later }),
    ]);
    const meters = [packMeter(1n, 700n, { ...emptyMeter(2n), reportingCount: 1n })];
    needed.add({ epoch: 1n, methodologyHash: ZERO_BYTES32, meters });
    const faults = await needed.faultsIn(filesIn(at("nothing")));
    expect(faults.map(({ hash }) => hash)).to.have.members([ZERO_BYTES32, attested, current]);
  });
});
