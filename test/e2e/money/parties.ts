import { id, Wallet, ZeroHash, type TransactionReceipt } from "ethers";

import { planFromTexts } from "../../../server/actions/fields.ts";
import { CATALOGUE } from "../../../server/actions/catalogue.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { Leases__factory } from "../../../types/factories/lease/Leases__factory.ts";
import { advanceTo, headAt } from "../../../world/blockTime.ts";
import { gpuModel } from "../../../world/catalogue.ts";
import { openPartiesApi } from "../../../world/demo/api.ts";
import { COUNTRY } from "../../../world/facility.ts";
import { fund } from "../../../world/seed.ts";
import type { Stage } from "../stage.ts";

// Makes the states that actions need, with keys and without a browser.

export const USD = 10n ** 6n;

export type Texts = Readonly<Record<string, string | bigint>>;

/** An action that an account can do now, and what doing it once changes. */
export interface Occasion {
  readonly by: Wallet;
  readonly texts: Texts;
  readonly change: bigint;
  /** Reads what changes. By default that is the account's cash. */
  readonly read?: () => Promise<bigint>;
}

export type Parties = ReturnType<typeof openParties>;

/** Cases by their action's group and name. They run in their order, on one chain. */
export type Cases = Readonly<Record<string, (parties: Parties) => Promise<Occasion>>>;

export function findAction(key: string) {
  return CATALOGUE.find(({ group, name }) => `${group} ${name}` === key)!;
}

export function openParties(stage: Stage) {
  const { world, provider, program, demo } = stage.job;
  const { cast, deployment } = world;
  const { addresses } = deployment;
  const { contracts } = program;
  const api = openPartiesApi(() => stage.url);
  const as = (wallet: Wallet) => contractsAt(addresses, wallet.connect(provider));
  const give = (wallet: Wallet, assets: bigint) => fund({ provider, addresses }, wallet, addresses.leases, assets);
  const readNowAt = () => headAt(provider);
  let count = 0;

  /** A new account with cash and a credential. An investor also has shares, with unclaimed income. */
  async function admit(role: "buyer" | "investor" = "buyer"): Promise<Wallet> {
    const wallet = new Wallet(id(`account ${++count} that moves money`), provider);
    await demo!.admit(wallet.address, role);
    return wallet;
  }

  /** Sends the calls of an action's own plan. Returns its figures and its outcome, such as a new id. */
  async function act<Outcome = object>(by: Wallet, key: string, given: Texts = {}): Promise<Outcome> {
    await program.follow();
    const [signer, asset] = [by.connect(provider), { symbol: "tUSD", decimalCount: 6 }];
    const context = { deployment, provider, contracts: as(by), asset, account: by.address, api: await api.as(by) };
    const texts = Object.fromEntries(Object.entries(given).map(([name, text]) => [name, String(text)]));
    const plan = await planFromTexts(findAction(key), context, texts);
    const receipts: TransactionReceipt[] = [];
    for (const step of plan.steps) {
      const call = "data" in step ? step : await step.run(signer, receipts);
      if (call !== undefined) receipts.push(await send(signer.sendTransaction({ to: call.to, data: call.data })));
    }
    return { ...plan.preview, ...(await plan.outcome?.(receipts)) } as Outcome;
  }

  /** An attested lot of eight GPUs that has no agent. */
  async function registerLot(operator: Wallet): Promise<bigint> {
    const { registry } = as(operator);
    const nowAt = await readNowAt();
    await send(registry.registerSite(COUNTRY, id("US-ERCOT")));
    const model = id(gpuModel("H100").name);
    const lot = [await registry.siteCount(), model, 8, 240_000n * USD, nowAt - DAY_SEC, id(`lot ${++count}`)] as const;
    const lotId = await registry.registerLot.staticCall(...lot);
    await send(registry.registerLot(...lot));
    await send(as(cast.auditor).registry.attest(lotId, 2, nowAt + 900 * DAY_SEC, id("report")));
    return lotId;
  }

  /**
   * Leases a new lot for three months from today. The rent is 3,000 and the deposit 2,000. Notice costs 1,000 for
   * each month that has not begun, and the lot 50,000.
   */
  async function openLease() {
    const [operator, lessee] = [await admit(), await admit()];
    const terms = {
      ...NO_CLAUSES,
      lotId: await registerLot(operator),
      lessee: lessee.address,
      payee: operator.address,
      asset: addresses.asset,
      pricing: 0,
      startAt: Math.floor((await readNowAt()) / DAY_SEC) * DAY_SEC,
      periodCount: 3,
      baseRentAssets: 3_000n * USD,
      gpuHourRateAssets: 0,
      payment: { ...NO_CLAUSES.payment, dueSec: DAY_SEC, cureSec: DAY_SEC, depositAssets: 2_000n * USD },
      exit: {
        ...NO_CLAUSES.exit,
        noticeSec: DAY_SEC,
        terminationFeeAssets: 1_000n * USD,
        purchaseAssets: 50_000n * USD,
      },
      documentHash: ZeroHash,
      salt: ZeroHash,
    };
    const { leases } = as(operator);
    const { types } = structOf(Leases__factory.abi, "open", "terms");
    await give(lessee, terms.payment.depositAssets);
    await send(leases.open(terms, await lessee.signTypedData(domainOf(await leases.eip712Domain()), types, terms)));
    return { operator, lessee, lease: await leases.leaseCount() };
  }

  return {
    stage,
    cast,
    contracts,
    addresses,
    /** The facility that has paid. */
    place: deployment.facilities[0]!,
    as,
    admit,
    act,
    give,
    registerLot,
    openLease,
    readNowAt,
    readCash: ({ address }: Pick<Wallet, "address">) => contracts.classToken(addresses.asset).balanceOf(address),
    /** Lets days pass without a report or the keeper. */
    skipDays: async (dayCount: number) => await advanceTo(provider, (await readNowAt()) + dayCount * DAY_SEC),
    /** The start of a later hour, as a form takes it. */
    writeHour: async (aheadCount: number) =>
      `${new Date(((await readNowAt()) + aheadCount * HOUR_SEC) * 1000).toISOString().slice(0, 13)}:00Z`,
  };
}
