import { rejects } from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id } from "ethers";

import type { ActionContext, Call } from "../../../server/actions/action.ts";
import { planInventory } from "../../../server/actions/auditor/inventory.ts";
import { demandReportRoom } from "../../../server/actions/auditor/reportRoom.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { RETIRED_SEC } from "../../../server/protocol/telemetry/lotList.ts";
import { castOf } from "../../../world/cast.ts";
import { startCopy, type OwnSite, type Site } from "../../worlds/chain.ts";
import { inventoryOf, lotsOf, registryCalls } from "../../worlds/crowded.ts";
import { deployOn } from "../../worlds/deployed.ts";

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
});
