import { expect } from "chai";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getAddress } from "ethers";
import { readModel, type Sources } from "../../../server/readmodel/readmodel.ts";
import { forgetAbove, insertBlocks, insertEvents } from "../../../server/chain/events.ts";
import type { EventName } from "../../../server/chain/eventFields.ts";
import type { ContractName } from "../../../server/protocol/contracts.ts";
import type { Json } from "../../../server/protocol/eventJson.ts";
import { marketBookOf } from "../../../server/readmodel/markets/books.ts";
import { lotBondId } from "../../../server/readmodel/registry/bonds.ts";
import type { Store } from "../../../server/store/store.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import type { ToldArgs } from "./told.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { silentParts } from "./silent.ts";

// What takes a crash or a fraud on a chain, told by the events alone.

const word = (n: number): Hex => `0x${n.toString(16).padStart(64, "0")}`;
const account = (n: number) => getAddress(`0x${n.toString(16).padStart(40, "0")}`);
const [asset, token, operator, injured, disputer, lender, borrower, liquidator] = [1, 2, 3, 4, 5, 6, 7, 8].map(
  account,
) as [string, string, string, string, string, string, string, string];
const WAD = 10n ** 18n;

describe("capital out of events", () => {
  let folder: string;
  let store: Store;
  let capital: Sources;
  let block = 0n;

  /** One event a block, an hour apart. */
  const tell = async <Name extends ContractName, Event extends EventName<Name>>(
    contract: Name,
    name: Event,
    args: ToldArgs<Name, Event>,
  ) => {
    block += 1n;
    await insertBlocks(store.db, [{ number: block, hash: word(Number(block)), time: block * 3600n }]);
    const place = { block, logIndex: 0, txHash: word(Number(block)), address: account(99) };
    await insertEvents(store.db, [{ ...place, contract, name, args: args as Record<string, Json> }]);
  };

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-capital-"));
    store = await openStoreIn(join(folder, "data"));
    const deployment = { chainId: 1, addresses: { asset }, facilities: [], indexFeeds: [] } as unknown as Deployment;
    capital = readModel({ ...silentParts, store, deployment });
  });

  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  describe("a liquidation in an older market", () => {
    const id = word(77);
    const market = <Event extends EventName<"markets">>(name: Event, args: ToldArgs<"markets", Event>) =>
      tell("markets", name, { id, ...(args as object) } as unknown as ToldArgs<"markets", Event>);

    it("takes debt and collateral, writes off what nobody pays, and is shown", async () => {
      const params = {
        loanToken: asset,
        collateralToken: token,
        oracle: token,
        irm: token,
        lltv: String((77n * WAD) / 100n),
      };
      await market("CreateMarket", { params });
      await market("Supply", { caller: lender, onBehalf: lender, assets: "1000", shares: "1000000000" });
      await market("SupplyCollateral", { caller: borrower, onBehalf: borrower, collateralShares: "500" });
      const loan = { caller: borrower, onBehalf: borrower, receiver: borrower, assets: "400", shares: "400000000" };
      await market("Borrow", loan);
      await tell("markets", "SetFeeRecipient", { feeRecipient: account(9) });
      await market("SetFee", { feeBps: "1000" });
      await market("AccrueInterest", { ratePerSecondWad: "1", interestAssets: "20", feeShares: "5" });
      await market("Flag", { caller: liquidator, borrower, flaggedAt: String(block * 3600n) });
      expect((await marketBookOf(store.db, id, true))!.positions.get(borrower)).to.include({ heldAssets: 0n });
      const liquidation = { repaidAssets: "300", repaidShares: "300000000", seizedCollateralShares: "500" };
      const written = { badDebtAssets: "120", badDebtShares: "100000000" };
      await market("Liquidate", { caller: liquidator, borrower, ...liquidation, ...written });
      const book = (await marketBookOf(store.db, id, true))!;
      expect(book.totals).to.deep.equal({
        totalSupplyAssets: 900n,
        totalSupplyShares: 1_000_000_005n,
        totalBorrowAssets: 0n,
        totalBorrowShares: 0n,
      });
      expect(book.positions.get(borrower)).to.include({ borrowShares: 0n, collateralShares: 0n });
      expect(book.positions.get(account(9))).to.include({ supplyShares: 5n });
      expect([book.collateralShares, book.badDebtAssets, book.feeBps]).to.deep.equal([0n, 120n, 1000n]);
      const [shown] = (await capital.liquidations(id, { limit: 5 }))!;
      expect(shown).to.include({
        liquidator,
        borrower,
        repaidAssets: "300",
        seizedShares: "500",
        badDebtAssets: "120",
      });
      expect(await capital.marketHistory(id, { limit: 5, before: BigInt(shown!.eventId) })).to.have.length(1);
      expect(await capital.liquidations(word(1), { limit: 5 })).to.equal(undefined);
    });
  });

  describe("a market of today", () => {
    const id = word(78);
    const [successor, shareToken] = [account(10), account(11)];
    const market = <Event extends EventName<"markets">>(name: Event, args: ToldArgs<"markets", Event>) =>
      tell("markets", name, { id, ...(args as object) } as unknown as ToldArgs<"markets", Event>);
    const read = async (lastBlock?: bigint) => (await marketBookOf(store.db, id, false, lastBlock))!;
    const amounts = (onBehalf: string, assets: bigint) => ({
      caller: onBehalf,
      onBehalf,
      receiver: onBehalf,
      assets: String(assets),
      shares: String(assets * 10n ** 6n),
    });
    const posting = (onBehalf: string) => ({ caller: onBehalf, onBehalf, receiver: onBehalf, collateralShares: "500" });
    const suppliedNow = async () => (await read()).totals.totalSupplyAssets;

    before(async () => {
      const params = {
        loanToken: asset,
        collateralToken: shareToken,
        oracle: token,
        irm: token,
        lltv: String(WAD / 2n),
      };
      await market("CreateMarket", { params });
      await market("Supply", amounts(lender, 1000n));
    });

    it("gives a lost wallet's held money and income to its successor, and holds nothing for the moved debt", async () => {
      await market("SupplyCollateral", posting(borrower));
      await market("Borrow", amounts(borrower, 100n));
      await market("PayOut", { borrower, assets: "100" });
      await market("Borrow", amounts(borrower, 40n));
      const booked = { assets: "50", perShareRay: String(10n ** 26n), unclaimedAssets: "50" };
      await tell("markets", "BookIncome", { collateralToken: shareToken, ...booked });
      await tell("markets", "BookIncome", { collateralToken: token, ...booked, perShareRay: String(10n ** 27n) });
      await market("WithdrawCollateral", posting(borrower));
      await market("SupplyCollateral", posting(successor));
      await market("Repay", amounts(borrower, 140n));
      await market("Borrow", amounts(successor, 140n));
      await market("Recover", { caller: successor, lost: borrower, successor });
      const { positions } = await read();
      expect(positions.get(borrower)).to.include({ heldAssets: 0n, creditedAssets: 0n, borrowShares: 0n });
      expect(positions.get(successor)).to.include({ heldAssets: 40n, creditedAssets: 50n, borrowedAt: block * 3600n });
    });

    it("keeps its books, leaves those that it has given out as they are, and still reads a past block", async () => {
      const [before, beforeBlock] = [await read(), block];
      expect(await read()).to.equal(before);
      await market("TakeBack", { borrower: successor, assets: "40" });
      const held = [await read(), before, await read(beforeBlock)].map(
        (book) => book.positions.get(successor)!.heldAssets,
      );
      expect(held).to.deep.equal([0n, 40n, 40n]);
    });

    it("forgets an event that a reorganisation has replaced", async () => {
      await market("Supply", amounts(lender, 7n));
      expect(await suppliedNow()).to.equal(1007n);
      await forgetAbove(store.db, block - 1n);
      await insertBlocks(store.db, [{ number: block, hash: word(9999), time: block * 3600n }]);
      await addSupply(0, 9n);
      expect(await suppliedNow()).to.equal(1009n);
    });

    it("takes in an event that a node had left out", async () => {
      await addSupply(1, 20n);
      expect(await suppliedNow()).to.equal(1029n);
    });

    function addSupply(logIndex: number, assets: bigint) {
      const place = { block, logIndex, txHash: word(1), address: account(99) };
      return insertEvents(store.db, [
        { ...place, contract: "markets", name: "Supply", args: { id, ...amounts(lender, assets) } },
      ]);
    }
  });

  describe("a fraud", () => {
    const registry = <Event extends EventName<"registry">>(name: Event, args: ToldArgs<"registry", Event>) =>
      tell("registry", name, args);
    const bonds = <Event extends EventName<"bonds">>(name: Event, args: ToldArgs<"bonds", Event>) =>
      tell("bonds", name, args);
    const one = async (lotId: bigint) => (await capital.bonds({ limit: 5 }, { lotId }))[0]!;
    const kinds = async (who?: string) =>
      (await capital.alerts({ operator: who })).map(({ kind, lotId }) => `${kind} ${lotId}`);

    before(async () => {
      await bonds("Opened", { asset, settings: { lotBondBps: "1000", oracleBondAssets: "50" } });
      await registry("ModelAdded", { modelId: word(8), name: "GPU", tdpW: "700" });
      for (const [siteId, by] of [
        ["1", operator],
        ["2", injured],
      ] as const) {
        await registry("SiteRegistered", { siteId, operator: by, country: "0x4649", gridZone: word(0) });
        const lot = {
          siteId,
          operator: by,
          gpuCount: "2",
          tdpW: "700",
          modelId: word(8),
          costAssets: "1001",
          commissionedAt: "1",
          identityRoot: word(Number(siteId)),
        };
        await registry("LotRegistered", { lotId: siteId, siteId, operator: by, lot });
        await registry("LienTaken", { lotId: siteId, holder: disputer });
      }
    });

    it("lowers a bond by what was taken, and covers by what they met", async () => {
      const bondId = lotBondId(1n);
      await bonds("Posted", { bondId, owner: operator, assets: "150", shares: "150" });
      expect(await one(1n)).to.include({ assets: "150", requiredAssets: "101", isMet: true });
      const lotsWith = async (isMet: boolean) =>
        (await capital.bonds({ limit: 9 }, { kind: "lot", isMet })).map(({ lotId }) => lotId);
      expect([await lotsWith(true), await lotsWith(false)]).to.deep.equal([["1"], ["2"]]);
      await bonds("UnbondingStarted", { bondId, owner: operator, shares: "50", unbondsAt: "9" });
      expect(await one(1n)).to.include({ unbondingAssets: "50", isMet: false });
      await bonds("UnbondingCancelled", { bondId, owner: operator, shares: "50" });
      await bonds("CoverGiven", { lotId: "1", coverIndex: "0", insurer: lender, assets: "40", expiresAt: "99999999" });
      await bonds("CoverGiven", { lotId: "1", coverIndex: "1", insurer: lender, assets: "7", expiresAt: "1" });
      const slash = { bondId, faultId: word(1), injured, askedAssets: "170", bountyTo: disputer, bountyAssets: "0" };
      await bonds("Slashed", { ...slash, takenAssets: "150", burnedAssets: "0" });
      await bonds("LossUnmet", { lossId: word(2), lotId: "1", injured, assets: "20" });
      await bonds("LossMet", { lossId: word(2), lotId: "1", coverIndex: "0", assets: "15" });
      const after = { assets: "0", slashedAssets: "150", coverAssets: "25", unmetAssets: "5", isMet: false };
      expect(await one(1n)).to.include(after);
      await bonds("CoverRestored", { lossId: word(2), lotId: "1", coverIndex: "0", assets: "15" });
      expect(await one(1n)).to.include({ coverAssets: "40", unmetAssets: "20" });
      const cover = { coverIndex: "0", assets: "40", expiresAt: "99999999" };
      expect(await one(1n), "as on 0.1.0").to.deep.include({ covers: [{ ...cover, creditor: null }] });
      await bonds("CreditorNamed", { lotId: "1", coverIndex: "0", creditor: injured });
      expect(await one(1n)).to.deep.include({ covers: [{ ...cover, creditor: injured }] });
      await bonds("Posted", { bondId, owner: operator, assets: "200", shares: "200" });
      expect(await one(1n)).to.include({ assets: "200", unbondingAssets: "0", isMet: true });
      expect(await kinds(injured), "a pledged lot without a bond").to.deep.equal(["BondShort 2"]);
    });

    it("has the bonds of the lots that a facility holds, or lists and has not held yet", async () => {
      const shown = async (facility: string) =>
        (await capital.bonds({ limit: 9 }, { facility })).map(({ lotId, isMet }) => [lotId, isMet]);
      expect(await shown(disputer)).to.deep.equal([
        ["1", true],
        ["2", false],
      ]);
      expect(await shown(lender)).to.deep.equal([]);
      await tell("facilities", "LotListed", { facility: lender, lotId: "2", leaseId: "0" });
      expect(await shown(lender)).to.deep.equal([["2", false]]);
      await registry("LienTaken", { lotId: "2", holder: lender });
      await registry("LienTaken", { lotId: "2", holder: disputer });
      expect(await shown(lender)).to.deep.equal([]);
    });

    it("freezes the lot at fault, and tells both operators until it is unfrozen", async () => {
      const proof = { lotId: "1", injuredLotId: "2", anchor: word(5), bountyTo: disputer, lienHolder: disputer };
      await registry("DuplicateProven", proof);
      expect(await kinds(operator)).to.deep.equal(["Frozen 1"]);
      expect(await kinds(injured)).to.deep.equal(["Duplicate 2", "BondShort 2"]);
      expect((await capital.identity(word(5))).duplicates).to.have.length(1);
      expect((await capital.identity(word(5))).unknownRoots).to.deep.equal([word(1), word(2)]);
      await registry("Unfrozen", { lotId: "1" });
      expect(await kinds(operator)).to.deep.equal([]);
    });

    it("is disputed: open, answered, decided", async () => {
      const epoch = "100";
      const told = { disputeId: "1", lotId: "1", epoch, disputer, operator, evidenceHash: word(3) };
      await tell("disputes", "Disputed", { ...told, deadlineAt: String((block + 2n) * 3600n) });
      const shown = async () => (await capital.disputes({ limit: 5 }, { operator }))[0]!;
      expect(await shown()).to.include({ state: "Open", isDue: false, winner: null });
      expect(await kinds(operator)).to.deep.equal(["Dispute 1"]);
      await tell("disputes", "Answered", { disputeId: "1", answerHash: word(4), deadlineAt: "1" });
      expect(await shown()).to.include({ state: "Answered", answerHash: word(4), isDue: true });
      const decision = { state: "3", loserAssets: "9", winner: disputer, injured, burnedAssets: "1" };
      await tell("disputes", "Decided", { disputeId: "1", ...decision });
      expect(await shown()).to.include({ state: "DisputerWon", deadlineAt: null, winner: disputer, loserAssets: "9" });
      expect(await capital.disputes({ limit: 5 }, { isOpen: true })).to.deep.equal([]);
    });

    it("halts the telemetry, which concerns every operator, and evidence is told before it ends", async () => {
      await tell("telemetry", "Halted", { epoch: "5" });
      expect(await kinds(operator)).to.deep.equal(["Halted null"]);
      const expiresAt = String((block + 24n) * 3600n);
      await registry("Attested", { lotId: "1", level: "1", expiresAt, auditor: lender, evidenceHash: word(1) });
      const [, evidence] = await capital.alerts({ operator });
      expect(evidence).to.include({ kind: "EvidenceExpiring", level: 1, severity: "notice", deadlineAt: expiresAt });
      await tell("telemetry", "Resolved", { epoch: "5", rolledBack: false });
      expect(await kinds(operator)).to.deep.equal(["EvidenceExpiring 1"]);
    });
  });
});
