import { expect } from "chai";
import { ContractFactory, dataLength, type TransactionReceipt } from "ethers";
import { network } from "hardhat";
import { readDeal } from "../../simulate/deal.ts";
import { createdIn } from "../../world/facility.ts";
import type { Builder } from "../../server/deploy/builder.ts";
import { buildSystem, guardCall } from "../../server/deploy/deploy.ts";
import { buildFacility } from "../../server/deploy/facility.ts";
import { placeAdapter } from "../../server/deploy/feed.ts";
import { gasRow } from "../../server/deploy/plan.ts";
import { TRANSACTION_GAS } from "../../server/protocol/gasLimit.ts";
import { calendarOf, facilityTermsOf } from "../../server/model/dealTerms.ts";
import { matchSnapshot, sortedJson } from "./snapshot.ts";

/** The longest code that may create a contract (EIP-3860), in bytes. */
const CREATION_BYTES = 49_152;

describe("gas of a deployment", () => {
  it("is what `rackbond deploy --dry-run` says, and each step fits one transaction", async () => {
    const { ethers } = await network.create({ override: { initialDate: "2025-12-30T00:00:00Z" } });
    const [first, ...others] = await ethers.getSigners();
    const admin = first!;
    const receipts = new Map<string, TransactionReceipt>();
    const builder: Builder = {
      deployer: admin.address,
      async place(name, creation) {
        const { data } = await creation;
        expect(dataLength(data), name).to.be.at.most(CREATION_BYTES);
        const contract = await new ContractFactory([], data, admin).deploy();
        receipts.set(name, (await contract.deploymentTransaction()!.wait())!);
        return await contract.getAddress();
      },
      async call(name, to, data) {
        receipts.set(name, (await (await admin.sendTransaction({ to, data })).wait())!);
      },
    };
    const [auditor, arbiter, treasury, ...oracles] = others.slice(0, 7).map(({ address }) => address);
    const addresses = await buildSystem(builder, { auditor: auditor!, arbiter, treasury, oracles, startEpoch: 490_920n });
    // No lot is registered, and only a loan can do without a list of its lots.
    const deal = { ...readDeal("xai-2026").content, ownership: "loan" as const };
    const models = deal.lots.map(({ model }) => model);
    await buildFacility(builder, {
      addresses,
      deal,
      terms: facilityTermsOf(deal, [auditor!, arbiter!]),
      sponsor: treasury!,
      raiseUntilAt: calendarOf(deal).fundedAt,
      nowAt: (await ethers.provider.getBlock("latest"))!.timestamp,
      newModels: models,
      modelsWithoutFeed: models,
      created: () => Promise.resolve(createdIn(receipts.get("facility")!)),
    });
    await placeAdapter(builder, addresses.lotFeed!, { lotId: "1", figure: "efficiency", minHourCount: 24 });
    await builder.call("guard", addresses.authority, guardCall(addresses));
    const rows: Record<string, number> = {};
    for (const [name, { gasUsed }] of receipts) {
      expect(gasUsed < TRANSACTION_GAS, name).to.equal(true);
      rows[gasRow(name)] = Math.max(rows[gasRow(name)] ?? 0, Number(gasUsed));
    }
    matchSnapshot("../../server/deploy/gas.json", sortedJson(rows));
  });
});
