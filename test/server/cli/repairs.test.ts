import { rejects } from "node:assert/strict";

import { expect } from "chai";
import { id } from "ethers";

import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { makeUuid, startRepairs, type RepairStage } from "../../worlds/repairs.ts";
import { START_AT } from "../../worlds/withProgram.ts";
import { serve } from "../agent/places.ts";

describe("the preview of a repair", () => {
  let s: RepairStage;
  const replace = (flags: string) => s.run(`operator replace --lot 1 --old ${makeUuid(7)} ${flags} ${s.oracles}`);
  const readRoot = async () => (await s.contracts.registry.lot(1)).identityRoot;

  before(async () => {
    s = await startRepairs();
  });
  after(() => s.stop());

  it("refuses a UUID that lacks a digit, and a GPU of the lot in place of one that it never had", async () => {
    await rejects(replace(`--uuid ${makeUuid(99).slice(0, -1)} --dry-run`), /is no UUID/);
    await rejects(
      s.run(`operator replace --lot 1 --old ${makeUuid(98)} --uuid ${makeUuid(7)} ${s.oracles} --dry-run`),
      /The lot has no GPU/,
    );
  });

  it("has nothing to sign for the same GPUs in another order, unless that order is wanted", async () => {
    const root = await readRoot();
    expect(await s.swap()).to.contain("Transactions: 0");
    expect(await readRoot()).to.equal(root);
    expect(await s.swap("--as-listed --dry-run")).to.contain("GPUs that keep reporting: 0 of 8");
  });

  it("is refused if no source has the registered list, unless the file's order is wanted", async () => {
    const line = `operator swap --lot 1 --devices ${s.exportList()} --publish elsewhere --dry-run`;
    await rejects(s.run(line), /add --as-listed/);
    expect(await s.run(`${line} --as-listed`)).to.contain("GPUs that keep reporting: unknown");
  });

  it("takes no further name of a GPU from a source, because the root does not vouch for it", async () => {
    const lines = s.readFile("published/lot-1/identities.ndjson").replace("}", ',"serial":"1655225000081"}');
    const source = await serve((_, response) => response.end(lines));
    try {
      const flags = `--publish elsewhere --oracles ${source.url} --allow-private --as-listed --dry-run`;
      const said = await s.run(`operator swap --lot 1 --devices ${s.exportList()} ${flags}`);
      expect(said).to.contain("did not give the identities").and.contain("GPUs that keep reporting: unknown");
    } finally {
      await source.close();
    }
  });

  it("warns of a new GPU that has only a serial in a lot of UUIDs", async () => {
    expect(await replace("--serial 1655225000081 --dry-run")).to.contain("UUID, which is missing for 1655225000081");
    expect(await replace(`--uuid ${makeUuid(8)} --dry-run`))
      .to.contain("for 14 days")
      .and.not.contain("is missing");
  });

  it("gives an earlier deadline if the attestation expires first", async () => {
    const { deployment, cast, provider } = s.world;
    const { registry } = contractsAt(deployment.addresses, cast.auditor.connect(provider));
    const seen = { identityRoot: await readRoot(), siteId: 1, changeCount: 0 };
    await send(registry.attestSeen(1, 3, START_AT + 5 * 86_400, id("inventory"), seen));
    expect(await replace(`--uuid ${makeUuid(8)} --dry-run`)).to.contain("only until 2026-01-06 00:00 UTC");
  });

  it("announces that an old GPU which still runs stops its host, and the others report once it is out", async () => {
    expect(await s.passHour()).to.equal(8);
    expect(await replace(`--uuid ${makeUuid(8)}`))
      .to.contain("out of its host first")
      .and.contain("stop 3 unchanged GPUs");
    const root = await readRoot();
    expect(await replace(`--uuid ${makeUuid(8)}`), "run again").to.match(/GPU 7 +GPU-\S+7 +GPU-\S+8/);
    expect(await readRoot()).to.equal(root);
    expect(await s.passHour()).to.equal(4);
    s.servers[1]!.uuids[3] = makeUuid(8);
    expect(await s.passHour()).to.equal(7);
    expect(await s.restartAgents([])).to.contain("a host with a new GPU must keep its old list");
  });

  it("keeps the unchanged GPUs of a sorted export reporting, and says that a second change extends nothing", async () => {
    s.servers[0]!.uuids[0] = makeUuid(9);
    expect(await s.swap())
      .to.contain("at most 7 of 8")
      .and.contain("does not extend that deadline");
    expect(await s.passHour()).to.equal(6);
    expect(await s.swap()).to.contain("Transactions: 0");
  });
});
