import {
  Contract,
  ErrorFragment,
  Interface,
  isError,
  type BaseContract,
  type ContractRunner,
  type ContractTransactionResponse,
  type TransactionReceipt,
} from "ethers";

import { KinkedRate__factory } from "../../types/factories/credit/KinkedRate__factory.ts";
import { ClassToken__factory } from "../../types/factories/facility/ClassToken__factory.ts";
import { Facility__factory } from "../../types/factories/facility/Facility__factory.ts";
import { LotFeed__factory } from "../../types/factories/telemetry/LotFeed__factory.ts";
import { ClassPrice__factory } from "../../types/factories/valuation/ClassPrice__factory.ts";
import type { Addresses } from "./deployment.ts";
import { inclusionOf, type Inclusion } from "./mined.ts";
import { nodeErrorOf } from "./nodeError.ts";
import { Refusal } from "./refusal.ts";
import { isOlderSystem, type ReleasedHandles } from "./released.ts";
import RELEASED_ABI from "./releasedAbi.json" with { type: "json" };
import {
  SYSTEM_FACTORIES,
  deployedContracts,
  type OptionalContract,
  type RequiredContract,
  type RetiredContract,
} from "./systemContracts.ts";
import { gasLimitOn } from "./gasLimit.ts";

/** The contracts of a system, those that facilities bring along, and the telemetry feed. */
const FACTORIES = {
  ...SYSTEM_FACTORIES,
  facility: Facility__factory,
  classToken: ClassToken__factory,
  classPrice: ClassPrice__factory,
  lotFeed: LotFeed__factory,
} as const;

type Factories = typeof FACTORIES;
/** A contract that this version deploys. */
export type CurrentContract = keyof Factories;
export type ContractName = CurrentContract | RetiredContract;
type Handles = { readonly [Name in CurrentContract]: ReturnType<Factories[Name]["connect"]> } & Pick<
  ReleasedHandles,
  RetiredContract
> & { readonly rateModel: ReturnType<typeof KinkedRate__factory.connect> };
type InterfacesOf<Of extends Record<keyof Of, { readonly interface: unknown }>> = {
  readonly [Name in keyof Of]: Of[Name]["interface"];
};
type Interfaces = InterfacesOf<Pick<Handles, ContractName>>;

/** The interfaces of today's contracts by name. To decode what is on a chain, use `interfacesOf`. */
export const INTERFACES = Object.fromEntries(
  Object.entries(FACTORIES).map(([name, factory]) => [name, factory.createInterface()]),
) as unknown as Pick<Interfaces, CurrentContract>;

const RATE_MODEL = KinkedRate__factory.createInterface();

let released: InterfacesOf<ReleasedHandles> | undefined;

/** The interfaces of the contracts up to 0.10.0. They are parsed at their first use, which takes a tenth of a second. */
export function releasedInterfaces(): InterfacesOf<ReleasedHandles> {
  return (released ??= Object.fromEntries(
    Object.entries(RELEASED_ABI).map(([name, lines]) => [name, new Interface(lines)]),
  ) as unknown as InterfacesOf<ReleasedHandles>);
}

/**
 * The interfaces of a system's contracts, by its generation. They have today's types, because the released contracts
 * give the same names to what both have. The interface of a contract that the system lacks must not be used.
 */
export function interfacesOf(addresses: Pick<Addresses, "vault">): Interfaces {
  return (isOlderSystem(addresses) ? releasedInterfaces() : INTERFACES) as unknown as Interfaces;
}

/** The contracts that a system has one of, and those that are found by an address. */
type Connected<Of extends Record<ContractName | "rateModel", unknown>> = Pick<Of, RequiredContract> &
  Partial<Pick<Of, OptionalContract | "lotFeed">> & {
    readonly [Name in "facility" | "classToken" | "rateModel" | "classPrice"]: (address: string) => Of[Name];
  };

export type Contracts = Connected<Handles> & {
  /** Only on an older deployment: the same handles, with the functions and fields that today's contracts lack. */
  readonly released?: Connected<ReleasedHandles> & Pick<ReleasedHandles, RetiredContract>;
};

/**
 * Typed handles to the contracts of a system. They are not made by the factories, which parse the whole ABI for each
 * handle: that takes 20 ms for one system.
 */
export function contractsAt(addresses: Addresses, runner: ContractRunner): Contracts {
  const isOlder = isOlderSystem(addresses);
  const interfaces = { rateModel: RATE_MODEL, ...interfacesOf(addresses) };
  const connect = (name: keyof typeof interfaces) => (address: string) =>
    new Contract(address, interfaces[name], runner);
  const handles = {
    ...Object.fromEntries(deployedContracts(addresses).map(([name, address]) => [name, connect(name)(address)])),
    facility: connect("facility"),
    classToken: connect("classToken"),
    rateModel: connect("rateModel"),
    classPrice: connect("classPrice"),
    ...(addresses.lotFeed !== undefined && { lotFeed: connect("lotFeed")(addresses.lotFeed) }),
  };
  return { ...handles, ...(isOlder && { released: handles }) } as unknown as Contracts;
}

const RECEIPT_WAIT_MS = 180_000;
const FIRST_POLL_MS = 10;
const LAST_POLL_MS = 3_000;

/** Appraises a facility's lots. The gas limit has a margin, because the cost depends a little on the block's time. */
export function sendAppraisal(
  valuation: Contracts["valuation"],
  facility: string,
  lotIds: bigint[],
): Promise<TransactionReceipt> {
  const appraise = async () => {
    const gasUnits = await valuation.getFunction("appraise").estimateGas(facility, lotIds);
    return await valuation.appraise(facility, lotIds, {
      gasLimit: await gasLimitOn(valuation.runner?.provider, gasUnits),
    });
  };
  return send(appraise());
}

/** Sends a transaction and waits for its block; a revert is thrown with the contract's own error and numbers. */
export async function send(
  sent: Promise<Pick<ContractTransactionResponse, "hash" | "provider">>,
): Promise<TransactionReceipt> {
  try {
    const { hash, provider } = await sent;
    // ethers' wait() is not used, because it can miss a block and then waits for ever.
    const untilMs = Date.now() + RECEIPT_WAIT_MS;
    for (let pollMs = FIRST_POLL_MS; ; pollMs = Math.min(2 * pollMs, LAST_POLL_MS)) {
      // The transaction is sent. If a node does not answer now, that says nothing about it.
      const answer = await inclusionOf(provider, hash).catch((error: unknown) => asError(error));
      if (!(answer instanceof Error) && answer.receipt !== undefined) {
        if (answer.receipt.status === 0) throw new Refusal("Transaction_Reverted", { hash });
        return answer.receipt;
      }
      if (Date.now() >= untilMs) {
        const lastAnswer = describeAnswer(answer);
        throw new Refusal("Transaction_NotMined", { hash, waitedMs: RECEIPT_WAIT_MS, lastAnswer });
      }
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
  } catch (error) {
    throw explainRevert(error) ?? error;
  }
}

/** Waits for the block of a contract that a factory deploys. */
export async function deployed<T extends Pick<BaseContract, "deploymentTransaction">>(
  deploying: Promise<T>,
): Promise<T> {
  await send(deploying.then((contract) => contract.deploymentTransaction()!));
  return await deploying;
}

function describeAnswer(answer: Inclusion | Error): string {
  if (answer instanceof Error) return nodeErrorOf(answer)?.reason ?? answer.message;
  return answer.isAnnounced ? "a receipt without its block" : "no receipt";
}

function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

/**
 * A contract's answer, or `otherwise` if the contract does not have the function, as those of early releases may not. A
 * function that today's contracts lack is called only through `released`, so its absence never marks them as older.
 */
export async function answerOr<T, U>(answer: Promise<T>, otherwise: U): Promise<T | U> {
  try {
    return await answer;
  } catch (error) {
    if (!isBareRevert(error)) throw error;
    return otherwise;
  }
}

/**
 * Whether a contract reverted without a reason, as it does for a function that it lacks. ethers reports a node's own
 * errors, such as a rate limit, as failed calls without data too, so the node must have said that the call reverted.
 */
function isBareRevert(error: unknown): boolean {
  if (!isError(error, "CALL_EXCEPTION")) return false;
  if (error.data !== null) return error.data === "0x";
  return nodeErrorOf(error)?.kind === "reverted";
}

/** A contract's answer, or the error that it reverted with. */
export async function answerOrRefusal<T>(answer: Promise<T>): Promise<T | Refusal> {
  try {
    return await answer;
  } catch (error) {
    const refusal = error instanceof Refusal ? error : explainRevert(error);
    if (refusal === undefined) throw error;
    return refusal;
  }
}

/** The market's answer or refusal. The holder of a lot's lien can refuse a sale with an error that nobody knows. */
export async function trial<T>(answer: Promise<T>): Promise<T | Refusal> {
  try {
    return await answerOrRefusal(answer);
  } catch (error) {
    if (isError(error, "CALL_EXCEPTION")) return new Refusal("CALL_EXCEPTION", {});
    throw error;
  }
}

/** The custom error of a failed call, as a refusal. Undefined if it is not an error of our contracts. */
export function explainRevert(error: unknown): Refusal | undefined {
  if (!isError(error, "CALL_EXCEPTION")) return undefined;
  const { data } = error;
  if (data === null || data.length < 10) return undefined; // a revert without a selector
  try {
    const refusal = refusalIn(data);
    if (refusal !== undefined) failures.set(refusal, error);
    return refusal;
  } catch {
    return undefined; // anybody's contract can revert with a known selector and data that does not fit it
  }
}

/** The error of ethers from which each refusal was made. */
const failures = new WeakMap<Refusal, unknown>();

/** The call that failed with an error, or with the refusal that `explainRevert` made of it. */
export function failedCallOf(thrown: unknown): { from?: string | undefined; to: string; data: string } | undefined {
  const error = thrown instanceof Refusal ? failures.get(thrown) : thrown;
  if (!isError(error, "CALL_EXCEPTION")) return undefined;
  const { from, to, data } = Object(error.transaction) as Partial<typeof error.transaction>;
  return to && data ? { from, to, data } : undefined;
}

/**
 * The errors of today's and of the released contracts by selector; a contract can revert with the error of another one
 * that it called. ethers hashes every signature again in each search, which takes milliseconds.
 */
let errors: Map<string, ErrorFragment> | undefined;

/** Every error that a contract of any deployment can revert with, today's first. */
export function listErrors(): ErrorFragment[] {
  const lines = new Set(Object.values(RELEASED_ABI).flatMap((all) => all.filter((line) => line.startsWith("error "))));
  return [
    ...Object.values(INTERFACES).flatMap(({ fragments }) => fragments.filter((one) => ErrorFragment.isFragment(one))),
    ...[...lines].map((line) => ErrorFragment.from(line)),
  ];
}

function refusalIn(data: string): Refusal | undefined {
  errors ??= new Map(
    listErrors()
      .reverse()
      .map((error) => [error.selector, error]),
  );
  const error = errors.get(data.slice(0, 10).toLowerCase());
  // Even an empty interface knows Solidity's own `Error` and `Panic`.
  const parsed = new Interface(error === undefined ? [] : [error]).parseError(data);
  if (parsed === null) return undefined;
  const facts = parsed.fragment.inputs.map((input, index) => [
    input.name === "" ? `argument${index}` : input.name,
    String(parsed.args[index]),
  ]);
  return new Refusal(parsed.name, Object.fromEntries(facts) as Record<string, string>);
}
