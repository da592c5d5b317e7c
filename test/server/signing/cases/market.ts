import type { Wallet } from "ethers";

import { facilitySettings } from "../../../../world/facility.ts";
import { createLoan } from "../../../worlds/loans.ts";
import { USD, hour } from "../../../worlds/market.ts";
import type { Metered } from "../../compute/metered.ts";
import type { Case } from "../changing.ts";
import type { Stage } from "../stage.ts";

// What the cases in the world with a compute market share. This file has no test.

export type Market = Stage<Metered>;
export type MarketCase = Case<Market>;

/** Runs a command that must succeed, and returns its JSON. */
export async function runForJson(s: Stage, by: Wallet, line: string): Promise<Record<string, string>> {
  return JSON.parse(await s.done(by, `${line} --json`)) as Record<string, string>;
}

/** Returns a function that tells how much of a token has left a wallet since now. */
export async function watchOutflow(s: Market, wallet: Wallet, token = s.deployment.addresses.asset) {
  const readBalance = () => s.contracts.classToken(token).balanceOf(wallet);
  const before = await readBalance();
  return async () => before - (await readBalance());
}

/** Creates a second facility, which is raising, and adds it to the deployment file. */
export async function createFacility(s: Market): Promise<string> {
  const offering = {
    name: "Rackbond Two",
    symbol: "RB2",
    seniorAssets: 100_000n * USD,
    costAssets: 200_000n * USD,
    raiseUntilAt: hour(24 * 10),
    firstPaymentAt: hour(24 * 40),
  };
  const settings = facilitySettings(s.deployment.addresses, s.cast, offering);
  const { facility, classTokens } = await createLoan(s.as(s.cast.admin), settings, s.cast.equity);
  const facilities = [...s.deployment.facilities, { address: facility, classTokens, prices: [], markets: [] }];
  s.write("deployment.json", { ...s.deployment, facilities });
  return facility;
}
