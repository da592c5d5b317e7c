import { expect } from "chai";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { getAddress } from "ethers";
import { insertBlocks, insertEvents, type EventRow } from "../../../server/chain/events.ts";
import type { EventName } from "../../../server/chain/eventFields.ts";
import type { Json } from "../../../server/protocol/eventJson.ts";
import { readModel, type Sources } from "../../../server/readmodel/readmodel.ts";
import { siteOfLotAt } from "../../../server/readmodel/registry/lots.ts";
import { viewsOf } from "../../../server/readmodel/views.ts";
import type { Store } from "../../../server/store/store.ts";
import type { LotDetail } from "../../../server/schemas/api.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { silentParts } from "./silent.ts";
import type { ToldArgs } from "./told.ts";
import { openStoreIn } from "../../worlds/database.ts";

const word = (n: number): Hex => `0x${n.toString(16).padStart(64, "0")}`;
const account = (n: number) => getAddress(`0x${n.toString(16).padStart(40, "0")}`);
const [registry, facility, operator, lessee] = [1, 2, 3, 4].map(account) as [string, string, string, string];

describe("read model of a lot's evidence and liens", () => {
  let folder: string;
  let store: Store;
  let model: Sources;
  let block = 0n;

  /** One event a block, an hour apart; the lot is 1. */
  const told = async <Event extends EventName<"registry">>(
    name: Event,
    args: ToldArgs<"registry", Event>,
  ): Promise<LotDetail> => {
    block += 1n;
    await insertBlocks(store.db, [{ number: block, hash: word(Number(block)), time: block * 3600n }]);
    const place = { block, logIndex: 0, txHash: word(Number(block)), address: registry, contract: "registry" };
    const event: EventRow = { ...place, name, args: { lotId: "1", ...(args as Record<string, Json>) } };
    await insertEvents(store.db, [event]);
    return (await model.lot(1n)) as LotDetail;
  };
  const attested = (level: string, expiresAt = "9999999999") => told("Attested", { level, expiresAt });

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-lots-"));
    store = await openStoreIn(join(folder, "data"));
    model = readModel({
      ...silentParts,
      store,
      deployment: { chainId: 1, addresses: { asset: account(9) } } as Deployment,
    });
    const lot = {
      siteId: "1",
      operator,
      gpuCount: "2",
      tdpW: "700",
      modelId: word(8),
      costAssets: "1",
      commissionedAt: "1",
      identityRoot: word(9),
    };
    await told("ModelAdded", { modelId: word(8), name: "GPU", tdpW: "700" });
    await told("SiteRegistered", { siteId: "1", operator, country: "0x4649", gridZone: word(0) });
    await told("LotRegistered", { siteId: "1", operator, lot });
  });

  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });

  it("the class is the highest level below which all stand; each expires and is void alone", async () => {
    expect(await attested("2")).to.include({ evidenceClass: 0, identityRoot: word(9) });
    expect(await attested("1")).to.include({ evidenceClass: 2 });
    expect(await attested("4")).to.include({ evidenceClass: 2 });
    expect(await attested("3")).to.include({ evidenceClass: 4, isFrozen: false, isRetired: false });
    const lot = await told("AttestationVoided", { level: "3", by: operator });
    expect(lot.evidenceClass).to.equal(2);
    expect(lot.levels.map(({ level }) => level)).to.deep.equal([1, 2, 4]);
    // The next block's time, to the second: expired.
    expect(await attested("2", String((block + 1n) * 3600n))).to.include({ evidenceClass: 1 });
    expect(await attested("2", String((block + 1n) * 3600n + 1n))).to.include({ evidenceClass: 2 });
  });

  it("a voided level counts in values until its grace ends, to the second, or is ended", async () => {
    await told("AttestationVoided", { level: "2", by: operator });
    const grace = (addedSec: bigint) =>
      told("GraceSet", { level: "2", untilAt: String((block + 1n) * 3600n + addedSec) });
    expect(await grace(0n)).to.include({ evidenceClass: 1, valuedEvidenceClass: 1 });
    expect(await grace(10n ** 6n)).to.include({ evidenceClass: 1, valuedEvidenceClass: 2 });
    expect(await told("GraceSet", { level: "2", untilAt: "0" })).to.include({ valuedEvidenceClass: 1 });
  });

  it("a lot that moved was at its former site until the second of the move", async () => {
    await told("SiteRegistered", { siteId: "2", operator, country: "0x4649", gridZone: word(0) });
    await told("LotMoved", { siteId: "2" });
    const siteAt = (timeAt: bigint) => viewsOf(store)((now) => siteOfLotAt(now, 1n, timeAt));
    expect(await siteAt(block * 3600n - 1n)).to.deep.equal({ siteId: "1" });
    expect(await siteAt(block * 3600n)).to.deep.equal({ siteId: "2" });
    await told("LotMoved", { siteId: "1" });
  });

  it("a frozen lot has none until it is unfrozen; a swap is told by its root", async () => {
    const proven = { injuredLotId: "2", anchor: word(3), bountyTo: lessee, lienHolder: facility };
    expect(await told("DuplicateProven", proven)).to.include({ evidenceClass: 0, isFrozen: true });
    expect(await told("DevicesSwapped", { identityRoot: word(10) })).to.include({ identityRoot: word(10) });
    await attested("2");
    expect(await told("Unfrozen", {})).to.include({ evidenceClass: 2, isFrozen: false });
  });

  it("the lien is the holder's who took it last, until it is released", async () => {
    expect((await model.lot(1n))?.lienHolder).to.equal(null);
    expect(await told("LienTaken", { holder: facility })).to.include({ lienHolder: facility });
    expect(await told("LienReleased", { holder: facility })).to.include({ lienHolder: null });
    expect(await told("LienTaken", { holder: lessee })).to.include({ lienHolder: lessee });
    expect(await told("LienReleased", { holder: lessee })).to.include({ lienHolder: null });
  });

  it("a retired lot has no class", async () => {
    expect(await told("LotRetired", {})).to.include({ evidenceClass: 0, isRetired: true, isFrozen: false });
  });
});
