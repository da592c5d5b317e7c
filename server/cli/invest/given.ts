import type { Command } from "commander";
import { getAddress } from "ethers";

import { decimalCountOf } from "../../chain/provider.ts";
import { Failure } from "../../base/failure.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { demand } from "../../protocol/refusal.ts";
import { amountOf } from "../../actions/fields.ts";
import type { CommandContext } from "../commandContext.ts";
import { classTokenOf, facilityOf, type Investor } from "./plans.ts";

// What an investor gives on the command line: amounts, addresses and classes.

export const AMOUNT = ["--amount <amount>", "amount in the settlement asset"] as const;
export const SHARES = ["--shares <amount>", "number of shares, with decimals"] as const;
export const API = ["--api <url>", "address of the portal"] as const;

export interface ClassOptions {
  readonly facility?: string;
  readonly class: string;
}

export function withClass(command: Command): Command {
  return command
    .option("--class <symbol>", "symbol of the class; or its index in the facility, where 0 is the most senior", "0")
    .option("--facility <address>", "address of the facility; needed with an index if there are several");
}

/** A class of the deployment. */
export interface NamedClass {
  readonly place: Deployment["facilities"][number];
  readonly classIndex: bigint;
  readonly token: string;
}

/** The class that the options name. Anyone can repeat a symbol, so one that several classes have is refused. */
export async function classIn({ deployment, contracts }: CommandContext, options: ClassOptions): Promise<NamedClass> {
  if (/^\d{1,19}$/.test(options.class)) {
    const [place, classIndex] = [facilityOf(deployment, options.facility), BigInt(options.class)];
    return { place, classIndex, token: classTokenOf(place, classIndex) };
  }
  const places = options.facility === undefined ? deployment.facilities : [facilityOf(deployment, options.facility)];
  const all = places.flatMap((place) =>
    place.classTokens.map((token, index) => ({ place, classIndex: BigInt(index), token })),
  );
  const symbols = await Promise.all(all.map(({ token }) => contracts.classToken(token).symbol()));
  const found = all.filter((_, index) => symbols[index]!.toLowerCase() === options.class.toLowerCase());
  demand(found.length === 1, "Invest_WhichClass", { symbol: options.class.slice(0, 40), classCount: found.length });
  return found[0]!;
}

export function investorOf({ deployment, contracts, signer }: CommandContext): Investor {
  return { deployment, contracts, account: signer.address };
}

export function assetsIn(context: CommandContext, text: string): Promise<bigint> {
  return unitsIn(context, context.deployment.addresses.asset, text);
}

export async function unitsIn({ provider }: CommandContext, token: string, text: string): Promise<bigint> {
  return amountOf(text, await decimalCountOf(provider, token));
}

export function addressIn(text: string): string {
  try {
    return getAddress(text);
  } catch {
    throw new Failure("Config_NoAddress", `${text.slice(0, 60)} is not an address`);
  }
}
