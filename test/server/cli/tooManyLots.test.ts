import { rejects } from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id } from "ethers";

import type { ActionContext, Call } from "../../../server/actions/action.ts";
import { planInventory } from "../../../server/actions/auditor/inventory.ts";
import { demandReportRoom, inventoriedBy } from "../../../server/actions/auditor/reportRoom.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { INTERFACES, contractsAt } from "../../../server/protocol/contracts.ts";
import { batchText } from "../../../server/protocol/safe.ts";
import { RETIRED_SEC } from "../../../server/protocol/telemetry/lotList.ts";
import { castOf } from "../../../world/cast.ts";
import { startCopy, type OwnSite, type Site } from "../../worlds/chain.ts";
import { runHere } from "../../worlds/commands.ts";
import { inventoryOf, lotsOf, registryCalls } from "../../worlds/crowded.ts";
import { deployOn } from "../../worlds/deployed.ts";
import { writeKeystore } from "../../worlds/keystores.ts";

// Nodes take no report of more than 508 lots, so one attestation too many stopped the meters of every deal.

const GENESIS_AT = Date.UTC(2026, 0, 1) / 1000;
const CHAIN_ID = 11_155_111;
const CAST = castOf("crowded", 1);
const { admin, auditor } = CAST;

async function sendAll({ provider }: Site, { address: from }: { address: string }, calls: readonly Call[]) {
  await provider.send("anvil_impersonateAccount", [from]);
  for (const call of calls)
    expect(await provider.send("eth_sendTransactionSync", [{ from, gas: "0x80000", ...call }])).to.include({
      status: "0x1",
    });
}

describe("Attesting on a public network with 249 attested lots of 353", () => {
  let site: OwnSite;
  let context: ActionContext;
  let snapshot: unknown;
  before(async () => {
    const { facts: deployment, ...copy } = await startCopy({
      name: "crowded",
      genesisAt: GENESIS_AT,
      chainId: CHAIN_ID,
      async build(empty) {
        const made = await deployOn(empty, CAST, GENESIS_AT);
        const { opening, register, attest } = registryCalls(made);
        await sendAll(empty, admin, [...opening, ...lotsOf(1, 353).map((lot) => register(lot))]);
        await sendAll(empty, auditor, lotsOf(1, 249).map(attest));
        writeFileSync(join(empty.folder, "deployment.json"), JSON.stringify(made));
        return made;
      },
    });
    site = copy;
    const contracts = contractsAt(deployment.addresses, site.provider);
    const asset = await unitOf({ contracts }, deployment.addresses.asset);
    context = { deployment, provider: site.provider, contracts, asset, account: auditor.address };
  });
  after(() => site.stop());
  beforeEach(async () => void (snapshot = await site.provider.send("evm_snapshot", [])));
  afterEach(() => site.provider.send("evm_revert", [snapshot]));

  const attesting = (...lots: number[]) => lots.map(registryCalls(context.deployment).attest);
  const fill = (lastLot: number) => sendAll(site, auditor, attesting(...lotsOf(250, lastLot)));
  const roomFor = (...lots: number[]) => demandReportRoom(context, lots.map(BigInt));
  const run = (...args: string[]) => {
    const key = writeKeystore(site.folder, auditor);
    const variables = { RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_GAS_KEY: key, RACKBOND_AUDITOR_KEY: key };
    return runHere(site.folder, { ...variables, RACKBOND_RPC_URL: site.chain.url }, args);
  };
  const SAFE = ["--as", auditor.address, "--safe-file", "batch.json", "--session", "session.json"];
  const expectRefused = async (...args: string[]) => {
    const { code, said } = await run(...args);
    expect(said).to.include("351 lots into each hourly report").and.include("(Attest_ReportFull)");
    expect([code, existsSync(join(site.folder, "batch.json"))]).to.deep.equal([1, false]);
  };

  it("warns from the 251st lot and refuses the 351st, counting each lot of a batch once", async () => {
    expect(await roomFor(250, 250, 1)).to.deep.equal([]);
    expect((await roomFor(250, 251))[0]!.en).to.include("251 lots");
    await fill(349);
    await rejects(roomFor(350, 351), /Attest_ReportFull/);
    expect((await planInventory(context, inventoryOf(350))).warnings![0]!.ja).to.include("350件になります");
    await sendAll(site, auditor, attesting(350));
    await rejects(planInventory(context, inventoryOf(351)), /Attest_ReportFull/);
  });

  it("only warns if the chain is a local one", async () => {
    await fill(350);
    const local = { ...context, deployment: { ...context.deployment, chainId: 31_337 } };
    expect((await demandReportRoom(local, [351n]))[0]!.en).to.include("351 lots");
  });

  it("lets renewals, repairs and higher levels pass, even beyond the limit", async () => {
    const { revokeAttestation, swapDevices, renew } = context.contracts.registry;
    await fill(351);
    const higher = await renew.populateTransaction(352, 2, 2n ** 32n, id("tokens"));
    await sendAll(site, auditor, [await revokeAttestation.populateTransaction(2, 1), higher]);
    await sendAll(site, admin, [await swapDevices.populateTransaction(3, id("other boards"))]);
    expect(await roomFor(1, 2, 3)).to.deep.equal([]);
    expect(inventoriedBy(context, higher)).to.equal(undefined);
    await rejects(roomFor(352), /352 lots/);
  });

  it("frees the place of an attested lot 32 days after its retirement", async () => {
    const { provider, contracts } = context;
    const retire = async (lot: number) =>
      sendAll(site, admin, [await contracts.registry.retireLot.populateTransaction(lot)]);
    await fill(350);
    for (const lot of [353, 1]) await retire(lot);
    const goneAt = (await provider.getBlock("latest"))!.timestamp + Number(RETIRED_SEC);
    await site.provider.send("evm_increaseTime", [3600]);
    await retire(2);
    await site.provider.send("evm_mine", [goneAt - 1]);
    await rejects(roomFor(351), /351 lots/);
    await site.provider.send("evm_mine", [goneAt]);
    expect((await roomFor(351))[0]!.en).to.include("350 lots");
    await rejects(roomFor(351, 352), /351 lots/);
  });

  it("is refused by govern, with each of the registry's verbs and in a batch", async () => {
    await fill(349);
    const { authority } = INTERFACES;
    const parts = attesting(350, 351).map(({ to, data }) => authority.encodeFunctionData("execute", [to, data]));
    const both = {
      to: context.deployment.addresses.authority,
      data: authority.encodeFunctionData("multicall", [parts]),
    };
    writeFileSync(
      join(site.folder, "both.json"),
      batchText({ chainId: CHAIN_ID, from: auditor.address, calls: [both] }),
    );
    await expectRefused("govern", "send", "both.json");
    const call = (verb: string, lot: string) => [
      "govern",
      "call",
      `registry.${verb}`,
      lot,
      "1",
      "4000000000",
      id("list"),
    ];
    expect((await run(...call("attest", "350"), "--dry-run")).said).to.include("will have 350 lots");
    await sendAll(site, auditor, attesting(350));
    const seen = JSON.stringify({ identityRoot: inventoryOf(351).identityRoot, siteId: 1, changeCount: 0 });
    for (const verb of ["attest", "renew"]) {
      await expectRefused(...call(verb, "351"));
      await expectRefused(...call(`${verb}Seen`, "351"), seen, ...SAFE);
    }
  });

  it("is refused by attest --with-inventory, which without a chain says that it cannot tell", async () => {
    await fill(350);
    const args = ["attest", "--lot", "351", "--identities", "boards", "--out", "evidence", "--with-inventory"];
    await expectRefused(...args, ...SAFE);
    await expectRefused(...args);
    expect((await run(...args.slice(0, -1))).said).not.to.include("hourly report");
    expect((await runHere(site.folder, {}, args)).said).to.include("unknown whether the hourly reports have room");
  });
});
