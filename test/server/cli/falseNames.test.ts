import { expect } from "chai";
import { Wallet, concat, id } from "ethers";

import { nodeKeyOf } from "../../../world/cast.ts";
import type { Program } from "../../../server/local.ts";
import type { Alert, IdentitySearch } from "../../../server/schemas/registry.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { keyFolder } from "../keys/bench.ts";
import { getJson, runHour, startRunning, startWorld, type Page, type RunningWorld } from "../../worlds/withProgram.ts";
import { runHere } from "../../worlds/commands.ts";

interface Proven {
  faults: unknown[];
  claims: {
    name: string;
    claimants: { lotId: string; operator: string; names: string[]; isSigned: boolean; evidenceClass: number }[];
  }[];
  withoutNames: string[];
}

describe("an operator who publishes the names of another lot's boards as his own", function () {
  const folder = keyFolder();
  const cheater = Wallet.createRandom();
  const OWN = ["1654923000901", "1654923000902"];
  let world: RunningWorld;
  let program: Program;
  let stolen: string[];
  let cheatersLotId: string;

  before(async () => {
    world = await startWorld();
    program = await startRunning(world, world.folder);
    await runHour(world, program);
    folder.write("deployment.json", JSON.stringify(world.deployment));
    stolen = world.fleet[0]!.hosts[0]!.gpus.map(({ uuid }) => uuid.toUpperCase());
    await world.provider.send("hardhat_setBalance", [cheater.address, "0xde0b6b3a7640000"]);
    const { registry } = contractsAt(world.deployment.addresses, cheater.connect(world.provider));
    await send(registry.registerSite("0x5553", id("ERCOT")));
    const siteId = await registry.siteCount();

    const { x, y } = nodeKeyOf("false names", "host");
    folder.write(
      "own.csv",
      ["serial,hostname,node_point", ...OWN.map((one) => `${one},host,${concat([x, y])}`), ""].join("\n"),
    );
    const rows = OWN.map((one, index) => `${one},${stolen[index]},host,${concat([x, y])}`);
    folder.write("false.csv", ["serial,uuid,hostname,node_point", ...rows, ""].join("\n"));
    const lot = ["--model", world.fleet[0]!.model.name, "--cost", "60000", "--commissioned", "2025-12-01"];
    const registered = await run("operator", "register", "--devices", "own.csv", "--site", String(siteId), ...lot);
    cheatersLotId = (registered.json as { lotId: string }).lotId;
    const cheatersLot = ["--lot", cheatersLotId];
    const named = await run("operator", "names", ...cheatersLot, "--devices", "false.csv");
    expect(named.json, named.said).to.include({ uuidCount: 2 });
    const oracles = ["--oracles", program.apiUrl, "--allow-private"];
    const published = await run("operator", "publish", ...cheatersLot, ...oracles, "--names");
    expect(published.json, published.said).to.include({ handedTo: 1, namesHandedTo: 1 });
    await program.follow();
  });
  after(async () => {
    await program.stop();
    await world.stop();
    folder.remove();
  });

  const run = async (...args: string[]) => {
    const all = [...args, "--deployment", "deployment.json", "--json", "--rpc", world.rpcUrl];
    const { code, out, said } = await runHere(folder.path, { RACKBOND_GAS_KEY: `plain:${cheater.privateKey}` }, all);
    const json: unknown = out === "" ? undefined : JSON.parse(out);
    return { code, json, said };
  };

  it("makes both lots appear as claiming the board, with what backs each, and the honest one first", async () => {
    await program.follow();
    const found = await getJson<IdentitySearch>(program, `/v1/search/identity/${identityAnchor(stolen[0]!)}`);
    expect(found.places).to.have.length(1);
    expect(found.places[0]).to.include({ lotId: "1", registeredName: stolen[0], evidenceClass: 3, isFrozen: false });
    expect(found.claims).to.have.length(1);
    expect(found.claims[0]).to.include({ lotId: cheatersLotId, registeredName: OWN[0], evidenceClass: 0 });
    expect(found.claims[0]).to.include({ uuid: stolen[0], operator: cheater.address });
    expect(found.claims[0]!.saidByLotIds).to.deep.equal([cheatersLotId]);
    expect(found.duplicates).to.deep.equal([]);
    const alerts = await getJson<Page<Alert>>(program, "/v1/alerts?limit=200");
    expect(alerts.items.filter(({ kind }) => kind === "Duplicate" || kind === "Frozen")).to.deep.equal([]);
  });

  it("gets nobody punished: rackbond prove reports the claim, and has nothing to send", async () => {
    const nonce = await world.provider.getTransactionCount(cheater.address);
    const { code, json, said } = await run("prove", "--files", program.apiUrl, "--allow-private");
    const { faults, claims, withoutNames } = json as Proven;
    expect([code, faults, said]).to.deep.equal([0, [], ""]);
    expect(claims.map(({ name }) => name)).to.deep.equal([stolen[0]]);
    const [honest, other] = claims[0]!.claimants;
    expect(honest).to.include({ lotId: "1", operator: world.cast.operator.address, evidenceClass: 3, isSigned: false });
    expect(other).to.include({ lotId: cheatersLotId, operator: cheater.address, evidenceClass: 0, isSigned: true });
    expect(other!.names).to.deep.equal([OWN[0], stolen[0]]);
    expect(withoutNames).to.deep.equal(["1", "2"]);
    expect(await world.provider.getTransactionCount(cheater.address)).to.equal(nonce);
    const { registry } = program.contracts;
    expect([await registry.evidenceClass(1n), await registry.evidenceClass(2n)]).to.deep.equal([3n, 3n]);
  });
});
