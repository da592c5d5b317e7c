import { ZeroHash, id } from "ethers";

import type { Hex } from "../../../server/protocol/bytes.ts";
import { filingAt } from "../../../server/protocol/filingAt.ts";
import { nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { filingCall } from "../../../server/protocol/telemetry/report.ts";
import { nodeKeyOf } from "../../../world/cast.ts";
import { START_AT } from "../../worlds/withProgram.ts";
import { firstAccepted, idsUpTo, type Case } from "./case.ts";
import { USD, type Holdings } from "./holdings.ts";
import { ACCOMPLICE, STRANGER } from "./stranger.ts";

/** The registry, bonds, disputes and the records of meters. `reportedLotId` is a lot of the stranger that reports name. */
export function lotCases(own: Holdings, reportedLotId: bigint): Case[] {
  const { prepare, newLot, unique, siteId, contracts, facility } = own;
  const { registry, bonds, disputes, telemetry } = contracts;
  const [me, other] = [STRANGER.address, ACCOMPLICE.address];
  const newKey = () => nodeKeyOf("stranger", unique());
  const offered = async () => {
    const lotId = await newLot();
    await prepare("registry.offerLien", [lotId, me]);
    return lotId;
  };
  const pledged = async () => {
    const lotId = await offered();
    await prepare("registry.takeLien", [lotId]);
    return lotId;
  };
  const posted = async (lotId?: bigint) => {
    const bondId = await bonds.lotBondId(lotId ?? (await newLot()));
    await prepare("bonds.post", [bondId, 1_000n * USD]);
    return bondId;
  };
  const unbondingIds: string[] = [];
  const unbonding = async () => {
    const bondId = await posted();
    await prepare("bonds.startUnbonding", [bondId, USD]);
    return bondId;
  };
  /** A lot that has one GPU twice. It has a bond, and the stranger holds its lien. */
  const doubled = async () => {
    const device = { anchor: unique() as Hex, nodeKeyHash: unique() as Hex };
    const lotId = await own.newAttestedLot(2n, undefined, identityRootOf([device, device]));
    await posted(lotId);
    await prepare("registry.offerLien", [lotId, me]);
    await prepare("registry.takeLien", [lotId]);
    return [0, 1].map((index) => identifiedLeaf(lotId, [device, device], index));
  };
  const lastFiling = async (backCount = 0n) => {
    const epoch = (await telemetry.lastEpoch()) - backCount;
    const filing = await filingAt(telemetry, epoch);
    return { epoch, lotIds: filing.meters.map(({ lotId }) => lotId), filing: filingCall(filing) };
  };
  const disputing = async () => {
    const { epoch, lotIds, filing } = await lastFiling();
    const { reportHash, meterWords, submittedAt } = filing;
    return [reportedLotId, epoch, reportHash, meterWords, lotIds.indexOf(reportedLotId), submittedAt, unique()];
  };
  const closeNext = async () => {
    const disputeIds = idsUpTo(await disputes.disputeCount()).map((disputeId) => [disputeId]);
    const args = await firstAccepted(own, "disputes.close", "due", () => disputeIds).args();
    if (args !== undefined) await prepare("disputes.close", args);
    return args && [me];
  };
  const slashed = async () => {
    await prepare("bonds.proveDuplicate", await doubled());
    return [me];
  };

  return [
    { name: "profiles.setProfile", args: () => ["A name", "https://example.org"] },
    { name: "registry.registerSite", args: () => ["0x5a5a", id("zone")] },
    { name: "registry.registerNodes", args: () => [siteId, [newKey()]] },
    {
      name: "registry.revokeNode",
      from: other,
      async args() {
        const { x, y } = newKey();
        const otherSiteId = await prepare("registry.registerSite", ["0x4141", ZeroHash], other);
        await prepare("registry.registerNodes", [otherSiteId, [{ x, y }]], other);
        return [nodeKeyHash(x, y)];
      },
    },
    { name: "registry.registerLot", args: () => [siteId, own.modelId, 8, USD, START_AT, unique()] },
    { name: "registry.moveLot", args: async () => [await newLot(), await own.newSite()] },
    { name: "registry.swapDevices", args: async () => [await newLot(), unique()] },
    { name: "registry.retireLot", args: async () => [await own.newAttestedLot(2n ** 20n, 1n)] },
    { name: "registry.offerLien", args: async () => [await newLot(), facility.address] },
    { name: "registry.takeLien", args: async () => [await offered()] },
    { name: "registry.releaseLien", args: async () => [await pledged()] },
    { name: "registry.passLien", args: async () => [await pledged(), facility.address] },
    { name: "registry.passLot", args: async () => [await newLot(), own.world.cast.operator.address] },
    { name: "registry.passLot", args: async () => [await newLot(1n, 498_030n * 31_556_952n), facility.address] },
    { name: "registry.proveDuplicate", args: async () => [...(await doubled()), me] },
    { name: "registry.proveCopy", args: async () => [...(await doubled()).map((leaf) => [leaf]), me] },

    { name: "bonds.post", args: async () => [await bonds.lotBondId(await newLot()), USD] },
    { name: "bonds.post", args: async () => [await bonds.lotBondId(1), USD] },
    { name: "bonds.post", args: async () => [await bonds.oracleBondId(me), USD] },
    {
      name: "bonds.startUnbonding",
      async args() {
        unbondingIds.push(await posted());
        return [unbondingIds.at(-1), USD];
      },
    },
    { name: "bonds.cancelUnbonding", args: async () => [await unbonding()] },
    firstAccepted(own, "bonds.withdraw", "due", () => unbondingIds.map((bondId) => [bondId, me])),
    { name: "bonds.proveDuplicate", args: doubled },
    { name: "bonds.proveCopy", args: async () => (await doubled()).map((leaf) => [leaf]) },
    {
      name: "bonds.slashDuplicate",
      args: async () => [await prepare("registry.proveDuplicate", [...(await doubled()), me])],
    },
    { name: "bonds.claim", args: slashed },
    { name: "bonds.claimTo", args: slashed },

    { name: "disputes.dispute", args: disputing },
    {
      name: "disputes.answer",
      async args() {
        await prepare("disputes.dispute", await disputing());
        return [await prepare("disputes.dispute", await disputing()), unique()];
      },
    },
    { name: "disputes.claimTo", stage: "due", args: closeNext },
    { name: "disputes.claim", stage: "due", args: closeNext },
    firstAccepted(own, "disputes.close", "due", async () => idsUpTo(await disputes.disputeCount()).map((one) => [one])),

    firstAccepted(own, "telemetry.declareSilence", "due", () => [[]]),
    // The later cases need the meters of these hours.
    ...[0n, 1n, 2n].map((backCount): Case => ({
      name: "telemetry.record",
      stage: "due",
      async args() {
        const { epoch, lotIds, filing } = await lastFiling(backCount);
        await prepare("telemetry.record", [epoch, filing, [...lotIds.keys()]]);
        return [epoch, filing, [0]];
      },
    })),
    firstAccepted(own, "telemetry.recordEnds", "due", async () => {
      const { epoch, lotIds, filing } = await lastFiling();
      const areRetired = await Promise.all(lotIds.map((lotId) => registry.isRetired(lotId)));
      return [[epoch, filing, [...lotIds.keys()].filter((place) => areRetired[place])]];
    }),
    { name: "valuation.appraise", args: () => [facility.address, [1, 2]] },
  ];
}
