import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { encodeBytes32String, id, type Wallet } from "ethers";

import { readJsonFile } from "../../server/base/jsonFile.ts";
import { assetsOf } from "../../server/model/dealFigures.ts";
import type { Deal } from "../../server/model/dealFile.ts";
import { contractsAt, send, type Contracts } from "../../server/protocol/contracts.ts";
import { parseDeployment, type Deployment } from "../../server/protocol/deployment.ts";
import { DAY_SEC, YEAR_SEC } from "../../server/protocol/seconds.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import { MockSequencer__factory } from "../../types/factories/mocks/MockSequencer.sol/MockSequencer__factory.ts";
import { readDeal } from "../../simulate/deal.ts";
import { leaseTermsOf } from "../../server/model/deal/leases.ts";
import { contractTerms, signTerms } from "../../server/protocol/leaseTerms.ts";
import { COUNTRY } from "../../world/facility.ts";
import { admit, fund, presentCredential } from "../../world/seed.ts";
import type { Stage } from "./stage.ts";

// From an empty chain to a facility whose one lot is let.

/** A stage with the contracts and a facility. */
export interface Opened extends Stage {
  readonly deployment: Deployment;
  readonly facility: Deployment["facilities"][number];
  readonly as: (wallet: Wallet) => Contracts;
  /** Marks the sequencer as down, or as up for a long time. Undefined on a chain without a sequencer. */
  readonly setSequencer: ((isUp: boolean) => Promise<unknown>) | undefined;
}

/** The rent of a GPU-hour, in dollars. */
export const RATE = "9";
const [COST, SENIOR, RESIDUAL] = ["100000", "25000", "75000"];

const dayOf = (at: number) => new Date(at * 1_000).toISOString().slice(0, 10);

export async function openFacility(stage: Stage): Promise<Opened> {
  const { cast, folder, shape, provider, network, startAt, run } = stage;
  // The programs learn the interval of blocks from the newest thousand, so no jump may be among them.
  await network.mineUpTo(startAt - 1_800);
  const oracles = cast.oracles.map(({ address }) => address).join(",");
  await run(cast.admin, "deploy", {
    "chain-id": shape.chainId,
    asset: "test",
    oracles,
    auditor: cast.auditor.address,
    "min-category": "Professional",
  });
  const feed = shape.hasSequencer ? await new MockSequencer__factory(cast.admin.connect(provider)).deploy() : undefined;
  const setSequencer = feed && ((isUp: boolean) => send(feed.set(isUp ? 0 : 1, startAt - DAY_SEC)));
  await setSequencer?.(true);
  const deal = dealOf(stage);
  writeFileSync(join(folder, "deal.json"), JSON.stringify(deal, null, 2));
  const deployed = () => parseDeployment(readJsonFile(join(folder, "deployment.json")));
  const { addresses } = deployed();
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  await registerLot(stage, as, deal);
  const flags: Record<string, string> = {
    deal: "deal.json",
    sponsor: cast.sponsor.address,
    payees: cast.trustee.address,
    lots: "1",
  };
  if (feed !== undefined) flags["sequencer"] = await feed.getAddress();
  await run(cast.admin, "deploy facility", flags);
  const deployment = deployed();
  const opened = { ...stage, deployment, facility: deployment.facilities[0]!, as, setSequencer };
  await finance(opened);
  await letLot(opened, deal);
  // The services read blocks that are older than a minute in ranges, which their providers limit.
  await network.mineUpTo(network.nowAt() + 90);
  return opened;
}

/**
 * A real deal's terms for one host. Its rent is metered, so the invoice depends on every hour, and the deal is a loan
 * that the hardware alone covers.
 */
function dealOf({ startAt, host }: Stage): Deal {
  const { callPricesBps: _table, ...deal } = readDeal("xai-2026").content;
  const { rent: _rent, purchase: _purchase, ...lease } = deal.leases[0]!;
  return {
    ...deal,
    title: "Rehearsal",
    ownership: "loan",
    startOn: dayOf(startAt),
    lots: [{ ...deal.lots[0]!, gpuCount: host.boards.length, cost: COST }],
    leases: [{ ...lease, pricing: "Metered", gpuHourRate: RATE, tripleNet: false }],
    classes: [{ ...deal.classes[0]!, target: SENIOR }],
    residual: { target: RESIDUAL },
    fees: [{ name: "trustee", fixed: "10", collectionsBps: 0, cap: "10" }],
    reserve: { target: "0", initial: "0" },
  };
}

async function registerLot({ cast, folder, host, startAt, run }: Stage, as: Opened["as"], deal: Deal): Promise<void> {
  const { model, tdpW, gridZone, evidenceClass } = deal.lots[0]!;
  await send(as(cast.admin).registry.addModel(model, tdpW));
  await send(as(cast.operator).registry.registerSite(COUNTRY, encodeBytes32String(gridZone)));
  const rows = host.boards.map(({ name }) => `${name},${host.hostname},${host.x}${host.y.slice(2)}\n`);
  writeFileSync(join(folder, "fleet.csv"), `uuid,hostname,node_point\n${rows.join("")}`);
  await run(cast.operator, "operator register", {
    devices: "fleet.csv",
    site: 1,
    model,
    cost: COST,
    commissioned: dayOf(startAt - 2 * DAY_SEC),
  });
  await send(as(cast.auditor).registry.attest(1, evidenceClass, startAt + YEAR_SEC, id("inventory")));
}

async function finance({ cast, provider, network, deployment, facility, as, run }: Opened): Promise<void> {
  const { addresses } = deployment;
  await admit({ cast, provider, addresses, genesisAt: network.nowAt() }, as(cast.admin));
  await presentCredential({ cast }, as(cast.admin), cast.operator.address, network.nowAt() - DAY_SEC);
  const parts = [
    [cast.investors[0]!, SENIOR],
    [cast.operator, RESIDUAL],
  ] as const;
  for (const [classIndex, [holder, amount]] of parts.entries()) {
    await fund({ provider, addresses }, holder, facility.address, assetsOf(amount));
    await run(holder, "invest subscribe", { class: classIndex, amount });
  }
  const own = as(cast.sponsor).facility(facility.address);
  await send(own.startFunding());
  await fund(
    { provider, addresses },
    cast.operator,
    addresses.bonds,
    await as(cast.operator).bonds.requiredLotAssets(1),
  );
  await run(cast.operator, "operator bond", { lot: 1 });
  await run(cast.operator, "operator pledge", { lot: 1, "accept-others-deal": true });
  await run(cast.sponsor, "operator draw", { lot: 1, amount: COST, pay: "sponsor" });
  await send(own.startPerforming());
}

async function letLot({ cast, deployment, facility, startAt, as }: Opened, deal: Deal): Promise<void> {
  const [lease, lessee] = [deal.leases[0]!, cast.lessees[0]!];
  const place = { lotId: 1n, lessee: lessee.address, payee: facility.address, asset: deployment.addresses.asset };
  const terms = { ...leaseTermsOf(deal, lease, place), startAt: String(startAt) };
  const { leases } = as(cast.operator);
  await send(leases.open(contractTerms(terms), await signTerms(lessee, domainOf(await leases.eip712Domain()), terms)));
}
