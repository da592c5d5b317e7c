import { Agent, request } from "node:http";
import { json } from "node:stream/consumers";

import { AbiCoder, ErrorFragment, FunctionFragment, ParamType, Wallet, concat, id, toBeHex, toQuantity } from "ethers";

import { INTERFACES, type ContractName } from "../../../server/protocol/contracts.ts";
import { ADMINISTRATION, RESTRICTED } from "../../../server/protocol/restricted.ts";
import type { RunningWorld } from "../../worlds/withProgram.ts";
import { toValue, type Values } from "./ends.ts";

// An account without a role, and the functions that it may call. It sends thousands of calls, so it asks the test's chain
// directly, which signs for it.

/** Such as "registry.registerLot". */
export type FunctionName = `${ContractName}.${string}`;

export const STRANGER = new Wallet(id("stranger"));
/** A second account of the same person, for what needs two parties. */
export const ACCOMPLICE = new Wallet(id("accomplice"));

/** The limit of a transaction on Ethereum. */
const GAS_UNITS = toQuantity(2 ** 24);

const FRAGMENTS = new Map(
  Object.entries(INTERFACES).flatMap(([contract, { fragments }]) =>
    fragments
      .filter((one) => FunctionFragment.isFragment(one))
      .filter(({ constant }) => !constant)
      .map((one) => [`${contract}.${one.name}` as FunctionName, one] as const),
  ),
);

/** Every function that changes state and needs no role. */
export const OPEN_FUNCTIONS = [...FRAGMENTS.keys()].filter((name) => {
  const [contract, verb] = name.split(".") as [string, string];
  const guarded: Partial<Record<string, readonly string[]>> = { ...RESTRICTED, authority: ADMINISTRATION };
  return guarded[contract]?.includes(verb) !== true;
});

export const inputsOf = (name: FunctionName) => FRAGMENTS.get(name)!.inputs;
export const toValues = (name: FunctionName, args: readonly unknown[]): Values =>
  inputsOf(name).map((type, place) => toValue(type, args[place]));

const encodings = new Map<FunctionName, { selector: string; types: ParamType[] }>();

/** Texts are encoded as bytes, because a contract also takes those that are no UTF-8. */
function encode(name: FunctionName, values: Values): string {
  if (!encodings.has(name)) {
    const types = inputsOf(name).map((type) => ParamType.from(type.format().replaceAll("string", "bytes")));
    encodings.set(name, { selector: FRAGMENTS.get(name)!.selector, types });
  }
  const { selector, types } = encodings.get(name)!;
  return concat([selector, AbiCoder.defaultAbiCoder().encode(types, values)]);
}

interface Answer {
  readonly result?: unknown;
  readonly error?: { readonly message: string; readonly data?: string };
}

const ERROR_NAMES = new Map(
  Object.values(INTERFACES).flatMap(({ fragments }) =>
    fragments.filter((one) => ErrorFragment.isFragment(one)).map(({ selector, name }) => [selector, name]),
  ),
);
const reasonIn = ({ data = "", message }: NonNullable<Answer["error"]>) =>
  ERROR_NAMES.get(data.slice(0, 10)) ?? message;

export type Sender = Awaited<ReturnType<typeof openSender>>;

export async function openSender({ rpcUrl, deployment }: RunningWorld) {
  const agent = new Agent({ keepAlive: true });
  const ask = (method: string, params: unknown[]) =>
    new Promise<Answer>((resolve, reject) => {
      const options = { method: "POST", agent, headers: { "content-type": "application/json" } };
      request(rpcUrl, options, (answer) => resolve(json(answer) as Promise<Answer>))
        .on("error", reject)
        .end(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }));
    });
  const demand = async (method: string, params: unknown[]) => {
    const { result, error } = await ask(method, params);
    if (error !== undefined) throw new Error(`${method}: ${error.message}`);
    return result;
  };
  const facility = deployment.facilities[0]!;
  const addresses: Partial<Record<string, string>> = {
    ...deployment.addresses,
    facility: facility.address,
    classToken: facility.classTokens[0],
    classPrice: facility.prices[0],
  };
  const transactionOf = (name: FunctionName, values: Values, from: string) => ({
    from,
    to: addresses[name.split(".")[0]!],
    data: encode(name, values),
    gas: GAS_UNITS,
  });
  const transact = async (transaction: object) => {
    const hash = await demand("eth_sendTransaction", [transaction]);
    for (;;) {
      const receipt = (await demand("eth_getTransactionReceipt", [hash])) as { status: string } | null;
      if (receipt !== null) return receipt.status === "0x1";
    }
  };
  const trial = (name: FunctionName, values: Values, from: string) =>
    ask("eth_call", [transactionOf(name, values, from), "pending"]);

  await demand("anvil_autoImpersonateAccount", [true]);
  for (const { address } of [STRANGER, ACCOMPLICE]) await demand("anvil_setBalance", [address, toBeHex(10n ** 24n)]);

  return {
    demand,
    transact,
    /** The contract's reason, if it would refuse the call in the next block. */
    async refusalOf(name: FunctionName, values: Values, from = STRANGER.address): Promise<string | undefined> {
      const { error } = await trial(name, values, from);
      return error && reasonIn(error);
    },
    /** Returns whether the call succeeded. */
    send: (name: FunctionName, values: Values, from = STRANGER.address) => transact(transactionOf(name, values, from)),
    /** Sends a call that must succeed, and returns its first result. */
    prepare: async <Result = bigint>(name: FunctionName, args: readonly unknown[], from = STRANGER.address) => {
      const values = toValues(name, args);
      const { result, error } = await trial(name, values, from);
      if (error !== undefined || !(await transact(transactionOf(name, values, from))))
        throw new Error(`${name} was refused: ${error && reasonIn(error)}`);
      return AbiCoder.defaultAbiCoder()
        .decode(FRAGMENTS.get(name)!.outputs, result as string)
        .toArray()[0] as Result;
    },
    close: () => agent.destroy(),
  };
}
