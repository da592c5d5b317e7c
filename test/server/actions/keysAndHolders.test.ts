import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, type Wallet } from "ethers";

import { signReading } from "../../../server/attestation/nodekey.ts";
import type { Program } from "../../../server/local.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { textOfPoint } from "../../../server/protocol/telemetry/nodePoint.ts";
import { parseReading, readingDomain, readingHash } from "../../../server/protocol/telemetry/reading.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { runHere } from "../../worlds/commands.ts";
import {
  advanceTo,
  outsideReading,
  postReading,
  runHour,
  START_AT,
  startRunning,
  startWorld,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

describe("a key is stolen or lost, or a holder's standing changes", () => {
  let world: RunningWorld;
  let program: Program;

  before(async () => {
    world = await startWorld();
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(world.deployment));
    program = await startRunning(world, join(world.folder, "data"));
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const run = async ({ privateKey }: Wallet, words: string, expectedCode = 0) => {
    const place = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: world.rpcUrl };
    const variables = { ...place, RACKBOND_GAS_KEY: `plain:${privateKey}` };
    const { code, out, said } = await runHere(world.folder, variables, words.split(" "));
    expect(code, out + said).to.equal(expectedCode);
    return out + said;
  };
  const endHour = async () => {
    await advanceTo(world.provider, Number(program.nextEpoch() + 1n) * 3600);
    await program.follow();
  };

  it("revoke-host ends a key's readings, and the host reports again after a swap and an attestation", async () => {
    const { operator, auditor } = world.cast;
    expect(await run(auditor, "operator revoke-host --node 2", 1)).to.include("has registered no node 2");
    expect(await run(operator, "operator revoke-host --node 2")).to.include("count as down");
    expect(await run(operator, "operator revoke-host --node 2")).not.to.include("sent in");
    await runHour(world, program);
    await endHour();
    const refused = await postReading(program, outsideReading(world, program.nextEpoch()));
    expect(JSON.stringify(refused.body)).to.include("UnknownNode");
    await runHour(world, program);

    const { hostname, gpus } = world.fleet[1]!.hosts[0]!;
    const node = nodeKeyOf("new", hostname);
    const rows = gpus.map(({ uuid }) => `${uuid},${hostname},${textOfPoint(node)}`);
    writeFileSync(join(world.folder, "devices.csv"), ["uuid,hostname,node_point", ...rows].join("\n"));
    await run(operator, `operator swap --lot 2 --devices devices.csv --oracles ${program.apiUrl} --allow-private`);
    const { registry } = as(auditor);
    const { identityRoot, siteId } = await registry.lot(2);
    const seen = { identityRoot, siteId, changeCount: await registry.changeCount(2) };
    await send(registry.attestSeen(2, 3, START_AT + 99 * DAY_SEC, id("seen"), seen));
    await runHour(world, program);

    await endHour();
    const { reading } = outsideReading(world, program.nextEpoch(), { nodeId: "3" });
    const domain = readingDomain(BigInt(world.deployment.chainId), world.deployment.addresses.telemetry);
    const signature = signReading(node.key, readingHash(domain, parseReading(reading)));
    const { status, body } = await postReading(program, { reading, signature });
    expect(status, JSON.stringify(body)).to.equal(202);
  });

  it("recover takes over a lost wallet's collateral, only for its successor", async () => {
    const { admin, investors, saver } = world.cast;
    const [lost, successor] = [investors[0]!, saver];
    const { classTokens, markets } = world.deployment.facilities[0]!;
    const { markets: lending, classToken } = as(admin);
    const held = async (wallet: Wallet) => (await lending.position(markets[0]!.id, wallet)).collateralShares;
    await run(lost, "invest supply-collateral --shares 100");
    const [left, own] = [await held(lost), await held(successor)];
    expect(left).to.be.above(0n);
    const words = `invest recover --lost ${lost.address}`;
    expect(await run(successor, words, 1)).to.include("does not replace");
    await send(classToken(classTokens[0]!).recover(lost, successor));
    await run(successor, words);
    expect(await held(successor)).to.equal(own + left);
    expect(await run(successor, words)).not.to.include("sent in");
  });

  it("declare-related marks the rent of a lessee only if it holds residual shares", async () => {
    const { equity, keeper, kycProvider, lessees } = world.cast;
    const { address, classTokens } = world.deployment.facilities[0]!;
    const { leases } = as(keeper);
    const [lessee, api] = [lessees[0]!, `--api ${program.apiUrl}`];
    const words = "operator lease declare-related --lease 1";
    expect(await run(keeper, words, 1)).to.include("holds no equity");
    await run(kycProvider, `credential sign --holder ${lessee.address} --country US --category Institutional ${api}`);
    await run(lessee, `credential present ${api}`);
    await send(as(equity).classToken(classTokens[1]!).transfer(lessee, 1));
    await run(keeper, words);
    expect((await leases.revenueOf(1, address)).isRelated).to.equal(true);
  });

  it("credential revoke stops a holder from receiving shares, and says that it freezes nothing", async () => {
    const { kycProvider, equity, keeper } = world.cast;
    const words = `credential revoke --holder ${equity.address}`;
    expect(await run(keeper, words, 1)).to.include("does not list");
    expect(await as(keeper).gate.canReceive(equity)).to.equal(true);
    expect(await run(kycProvider, words))
      .to.include(`gate.freeze ${equity.address} true`)
      .and.not.include("does not use");
    expect(await as(keeper).gate.canReceive(equity)).to.equal(false);
    expect(await run(kycProvider, `credential revoke --holder ${keeper.address} --dry-run`)).to.include(
      "does not use a credential of yours",
    );
  });
});
