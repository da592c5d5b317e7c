import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet, encodeBytes32String, id } from "ethers";

import { planInventory } from "../../../server/actions/auditor/inventory.ts";
import { effectText } from "../../../server/actions/figures.ts";
import { ranked } from "../../../server/actions/ranks.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import { nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identityLine, namedIdentityRoot } from "../../../server/protocol/telemetry/identityTree.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { runHere } from "../../worlds/commands.ts";
import { writeKeystore } from "../../worlds/keystores.ts";
import { START_AT, startRunning, startWorld } from "../../worlds/withProgram.ts";
import { DEVICE_3, NONCE, OVERALL, attestationService } from "../protocol/attestationBench.ts";

// An operator who registers what it likes past the tools, and an honest auditor who sees its GPUs.

export const YEAR_SEC = 365 * 86_400;

export type AttestingStage = Awaited<ReturnType<typeof startAttesting>>;
export type StatedLot = Awaited<ReturnType<AttestingStage["register"]>>;

export async function startAttesting() {
  const world = await startWorld();
  const program = await startRunning(world, join(world.folder, "program"));
  const { deployment, provider, cast, folder } = world;
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  write("public.json", JSON.stringify(deployment));
  const operator = new Wallet(id("stranger"), provider);
  await provider.send("anvil_setBalance", [operator.address, "0xde0b6b3a7640000"]);
  const { registry } = contractsAt(deployment.addresses, operator);
  const bypassing = contractsAt(deployment.addresses, cast.auditor.connect(provider)).registry;
  const point = nodeKeyOf("stranger", "host");
  const trueSite = { countryCode: "0x4952", gridZone: encodeBytes32String("IR-NORTH") };
  await send(registry.registerSite(trueSite.countryCode, trueSite.gridZone));
  const [siteId, { modelId }] = [await registry.siteCount(), await registry.lot(1)];
  await send(registry.registerNodes(siteId, [point]));
  const nodeId = await registry.nodeCount();
  const service = await attestationService();
  write("jwks.json", JSON.stringify(service.jwks));

  let serial = 1_650_000_012_000;
  const listOf = (names: readonly string[]) => {
    const boards = names.map((name) => ({ name, nodeId }));
    const root = namedIdentityRoot(boards, () => nodeKeyHash(point.x, point.y));
    return { boards, root, lines: boards.map((board) => `${identityLine(board)}\n`).join("") };
  };
  const newList = (count: number) => listOf(Array.from({ length: count }, () => String(++serial)));
  const publish = async ({ root, lines }: { root: string; lines: string }) => {
    await program.follow();
    const upload = { method: "PUT", headers: { "content-type": "application/x-ndjson" }, body: lines };
    return (await fetch(`${program.apiUrl}/v1/files/identities/${root}`, upload)).ok;
  };

  /** Registers a lot with this list. It is true, except for the arguments in `stated`. */
  const register = async (stated: Record<string, unknown> = {}, list = newList(2), isPublished = true) => {
    const truth = {
      siteId,
      modelId,
      gpuCount: list.boards.length,
      costAssets: 30_000_000_000n,
      commissionedAt: START_AT - 3 * YEAR_SEC,
      identityRoot: list.root,
    };
    const { inputs } = registry.interface.getFunction("registerLot");
    const values = inputs.map(({ name }) => stated[name] ?? truth[name as keyof typeof truth]);
    await send(registry.registerLot(...(values as Parameters<typeof registry.registerLot>)));
    await (isPublished ? publish(list) : program.follow());
    return { lotId: await registry.lotCount(), ...list };
  };
  type Lot = Awaited<ReturnType<typeof register>>;

  const swap = async ({ lotId }: Lot, list: ReturnType<typeof listOf>): Promise<Lot> => {
    await send(registry.swapDevices(lotId, list.root));
    expect(await publish(list)).to.equal(true);
    return { lotId, ...list };
  };

  let isPublic = false;
  /** Gives the chain a public id while `work` runs, and with `money` "real" a token that is not the test one. */
  const inPublic = async <T>(money: "test" | "real", work: () => Promise<T>): Promise<T> => {
    const { asset } = deployment.addresses;
    const code = await provider.getCode(asset);
    const become = async (chainId: number, assetCode: string) => {
      await provider.send("anvil_setCode", [asset, assetCode]);
      await provider.send("anvil_setChainId", [chainId]);
      write("public.json", JSON.stringify({ ...deployment, chainId }));
      isPublic = chainId !== deployment.chainId;
    };
    await become(11_155_111, money === "real" ? `${code}00` : code);
    return await work().finally(() => become(deployment.chainId, code));
  };

  const run = async (...words: string[]) => {
    const key = isPublic ? writeKeystore(folder, cast.auditor) : `plain:${cast.auditor.privateKey}`;
    const place = { RACKBOND_RPC_URL: world.rpcUrl, RACKBOND_DEPLOYMENT: "public.json", RACKBOND_API: program.apiUrl };
    const outcome = await runHere(folder, { ...place, RACKBOND_GAS_KEY: key, RACKBOND_AUDITOR_KEY: key }, words);
    return { ...outcome, text: outcome.out + outcome.said };
  };

  const vendorArguments = async ({ lotId, boards, lines }: Lot) => {
    const now = Math.floor(Date.now() / 1000);
    const times = { iat: now, nbf: now, exp: now + 3600 };
    const claims = boards.map(({ name }) => ({ ...DEVICE_3, ...times, ueid: name.padStart(48, "4") }));
    const detached = await service.bundle(claims, { ...OVERALL, ...times });
    write("tokens.json", JSON.stringify({ result_code: 0, result_message: "Ok", claims, detached_eat: detached }));
    write("identities.ndjson", lines);
    const evidence = `--nonce ${NONCE} --jwks jwks.json --tokens tokens.json --identities identities.ndjson --in-order`;
    return `attest --lot ${lotId} ${evidence} --files ${program.apiUrl} --allow-private`.split(" ");
  };

  const govern = async (verb: string, level: number, { lotId }: Lot, ...flags: string[]) => {
    const { identityRoot, siteId: seenId } = await registry.lot(lotId);
    const seen = { identityRoot, siteId: String(seenId), changeCount: String(await registry.changeCount(lotId)) };
    const values = [String(lotId), String(level), "2040-01-01", id("seen"), JSON.stringify(seen)];
    return await run("govern", "call", `registry.${verb}`, ...values.slice(0, /Seen/.test(verb) ? 5 : 4), ...flags);
  };

  /** What the portal's dialog shows, or its refusal. `models` are those in the auditor's list. */
  const dialog = async ({ lotId, boards, root }: Lot, models: readonly string[] = []) => {
    const contracts = contractsAt(deployment.addresses, provider);
    const asset = await unitOf({ contracts }, deployment.addresses.asset);
    const context = { deployment, provider, contracts, asset, account: cast.auditor.address };
    const listed = boards.map(({ name }, line) => ({
      line,
      names: [name],
      ...(models[line] && { model: models[line] }),
    }));
    try {
      const plan = await planInventory(context, { lotId, listed, boards, identityRoot: root, dayCount: 365n });
      const rows = ranked(plan.effects).map(({ label, after }) => `${label.en}: ${effectText(after)}`);
      return { code: 0, text: [...rows, ...plan.warnings!.map(({ en }) => en)].join("\n") };
    } catch (error) {
      if (error instanceof Refusal) return { code: 1, text: error.message };
      throw error;
    }
  };

  const inventory = ({ lotId, boards }: Lot, ...flags: string[]) => {
    write("seen.csv", `serial\n${boards.map(({ name }) => `${name}\n`).join("")}`);
    return run("auditor", "inventory", "--lot", String(lotId), "--list", "seen.csv", ...flags);
  };
  const vendor = async (lot: Lot, ...flags: string[]) => await run(...(await vendorArguments(lot)), ...flags);

  /** Each way to attest, without sending. */
  const ways: Record<string, (lot: Lot) => Promise<{ code: number | null; text: string }>> = {
    "auditor inventory": (lot) => inventory(lot, "--dry-run"),
    "the portal": (lot) => dialog(lot),
    attest: (lot) => vendor(lot, "--dry-run"),
    "attest --with-inventory": (lot) => vendor(lot, "--with-inventory", "--dry-run"),
    "govern call registry.attestSeen": (lot) => govern("attestSeen", 4, lot, "--dry-run"),
    "govern call registry.renewSeen": (lot) => govern("renewSeen", 3, lot, "--dry-run"),
  };

  /** Gives the lien to an account or a contract, as if that had taken it. */
  const pledge = async ({ lotId }: Lot, holder: string) => {
    await send(registry.offerLien(lotId, holder));
    await provider.send("anvil_setBalance", [holder, "0xde0b6b3a7640000"]);
    await provider.send("anvil_impersonateAccount", [holder]);
    const { to, data } = await registry.takeLien.populateTransaction(lotId);
    expect(await provider.send("eth_sendTransactionSync", [{ from: holder, to, data }])).to.include({ status: "0x1" });
    await program.follow();
  };

  /** Attests all levels without any check, as the commands of 0.8.0 did. */
  const bypass = async ({ lotId }: Lot, level = 4) => {
    await send(bypassing.attest(lotId, level, 2n ** 40n, id("unchecked")));
    await program.follow();
  };

  const stop = async () => {
    await program.stop();
    await world.stop();
  };
  const facility = deployment.facilities[0]!.address;
  return {
    world,
    program,
    operator,
    facility,
    registry,
    bypassing,
    trueSite,
    ways,
    inPublic,
    stop,
    listOf,
    newList,
    register,
    swap,
    pledge,
    bypass,
    run,
    inventory,
    vendor,
    vendorArguments,
    govern,
    dialog,
  };
}
