import { id, type ContractTransaction, type JsonRpcProvider, type Wallet } from "ethers";

import type { SimLot } from "../../../scripts/chaos/fleet.ts";
import { pagesOf } from "../../../server/base/pages.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { TERMS } from "../../../server/protocol/leaseTerms.ts";
import { DAY_SEC, YEAR_SEC } from "../../../server/protocol/seconds.ts";
import { nodeKeyHash } from "../../../server/protocol/telemetry/identity.ts";
import { identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { DEAL, gpuModel } from "../../../world/catalogue.ts";
import { COUNTRY, facilitySettings } from "../../../world/facility.ts";
import { addModel, costOf, fund, seed, type SeedOptions } from "../../../world/seed.ts";
import { createLoan } from "../../worlds/loans.ts";

// Registers, finances and lets a fleet. The first two lots are the seed's loan, whose shares have a market. The
// others are of another model, and have a take-or-pay lease each, in facilities of equal size.

const OTHER_FACILITY_COUNT = 4;
const GPU_COUNT = 8;
/** A creation or an opening needs less. */
const GAS = "0xf42400";

type Options = Pick<SeedOptions, "seed" | "provider" | "addresses" | "cast" | "genesisAt" | "startAt">;

/** The other facilities pay at `paymentAt`, and the first one later. */
export async function openDeals(options: Options, lots: readonly SimLot[], paymentAt: number) {
  const { provider, addresses, cast, genesisAt } = options;
  const model = gpuModel("H100");
  const fleet = lots.slice(0, 2).map(({ nodes }) => {
    const hosts = nodes.map(({ hostname, boards }) => ({ hostname, gpus: boards.map(({ name }) => ({ uuid: name })) }));
    return { model, gpuCount: GPU_COUNT, hosts: hosts as never };
  });
  const seeded = await seed({ ...options, fleet, firstPaymentAt: paymentAt + 15 * DAY_SEC });
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const { registry, leases } = as(cast.operator);
  const [others, lessee] = [lots.slice(2), cast.lessees[0]!];
  const otherModel = { ...model, name: `${model.name}, the others` };
  await addModel(as(cast.admin), otherModel, genesisAt);
  const points = others.flatMap(({ nodes }) => nodes.map(({ x, y }) => ({ x, y })));
  await send(registry.registerNodes(1, points));
  const lotAssets = costOf(fleet[0]!);
  await fund(options, lessee, addresses.leases, lotAssets * BigInt(others.length));
  const like = ((await leases.lease(1)).terms as unknown as { toObject(deep: true): object }).toObject(true);
  const domain = domainOf(await leases.eip712Domain());
  await provider.send("anvil_autoImpersonateAccount", [true]);

  const facilities: Deployment["facilities"] = [...seeded.facilities];
  for (const own of pagesOf(others, Math.ceil(others.length / OTHER_FACILITY_COUNT))) {
    const costAssets = lotAssets * BigInt(own.length);
    const settings = facilitySettings(addresses, cast, {
      name: `Deal ${facilities.length + 1}`,
      symbol: `D${facilities.length + 1}`,
      seniorAssets: costAssets / 2n,
      costAssets,
      raiseUntilAt: genesisAt + DAY_SEC,
      firstPaymentAt: paymentAt,
    });
    const { facility: address, classTokens } = await createLoan(as(cast.admin), settings, cast.equity);
    facilities.push({ address, classTokens, prices: [], markets: [] });
    const facility = as(cast.equity).facility(address);
    await fund(options, cast.equity, address, costAssets);
    for (const [index, { terms }] of settings.classes.entries())
      await send(facility.subscribe(index, terms.targetAssets));
    await send(facility.startFunding());
    for (const { lotId, nodes } of own) {
      const root = identityRootOf(
        nodes.flatMap(({ x, y, boards }) =>
          boards.map((one) => ({ anchor: one.deviceId, nodeKeyHash: nodeKeyHash(x, y) })),
        ),
      );
      const lot = [1, id(otherModel.name), GPU_COUNT, lotAssets, genesisAt - DAY_SEC, root] as const;
      const terms = { ...like, lotId, payee: address, countries: [COUNTRY], sla: DEAL.sla } as never;
      const signature = await lessee.signTypedData(domain, TERMS.types, terms);
      for (const [from, call] of [
        [cast.operator, registry.registerLot.populateTransaction(...lot)],
        [cast.auditor, registry.attest.populateTransaction(lotId, 3, genesisAt + YEAR_SEC, id("inventory"))],
        [cast.operator, registry.offerLien.populateTransaction(lotId, address)],
        [cast.sponsor, facility.draw.populateTransaction(lotId, lotAssets)],
        [cast.operator, leases.open.populateTransaction(terms, signature)],
      ] as const)
        await sendUnsigned(provider, from, await call);
    }
    await send(as(cast.sponsor).facility(address).startPerforming());
  }
  return { facilities, indexFeeds: seeded.indexFeeds };
}

/** The local chain takes a transaction without a signature, which is several times as quick. */
async function sendUnsigned(provider: JsonRpcProvider, { address }: Wallet, { to, data }: ContractTransaction) {
  const { status } = (await provider.send("eth_sendTransactionSync", [{ from: address, to, data, gas: GAS }])) as {
    status: string;
  };
  if (Number(status) !== 1) throw new Error(`the call ${data.slice(0, 10)} to ${to} has failed`);
}
