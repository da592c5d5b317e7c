import {
  getAddress,
  Interface,
  TypedDataEncoder,
  type BaseContract,
  type FunctionFragment,
  type TypedDataDomain,
  type TypedDataField,
} from "ethers";
import { artifacts } from "hardhat";
import type { Signer } from "../../contracts/capitalValues.ts";
import { ANYTHING, keyOf, type Chain } from "./chain.ts";

// Contracts and signers with the interface of ethers and a fraction of its cost. A history makes thousands of calls,
// most of them the same, so what was encoded or decoded once is kept.

/** Views whose answer changes only with an event of their own contract. */
const STEADY = new Set([
  "balanceOf",
  "totalSupply",
  "lot",
  "lienHolder",
  "position",
  "heldLoan",
  "market",
  "leaseOf",
  "lesseeOf",
  "payeeOf",
  "lease",
  "periodAt",
  "state",
  "nextPaymentAt",
  "breachCount",
  "breachedAt",
  "outstandingAssets",
  "missedAt",
  "listedLeaseOf",
]);
/** Functions that are mostly refused, so that it pays to ask first. None depends on whether its caller has code. */
const OFTEN_REFUSED = new Set([
  "showAlive",
  "settleLoan",
  "borrow",
  "claimIncome",
  "startAuction",
  "release",
  "completePurchase",
  "close",
  "payOff",
  "declareLtv",
  "cureLtv",
  "declareAmortisation",
  "declareInterestDefault",
  "declareMaturityDefault",
]);
/** The most encodings or decodings that are kept of one function. */
const MOST_KEPT = 500;
const PANIC = "0x4e487b71";

/** The address of a contract that a test deployed. */
export const placeOf = ({ target }: BaseContract): string => target as string;

/** Replaces contracts and signers by their addresses, at any depth. */
function plain(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return Array.from(value, plain);
  const { target, address } = value as { target?: string; address?: string };
  if ("getAddress" in value) return target ?? address;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, plain(field)]));
}

const fullNameOf = (file: string, library: string) => `${file.replace(/^project\//, "")}:${library}`;

const textOf = (value: unknown) =>
  JSON.stringify(value, (_, field: unknown) => (typeof field === "bigint" ? String(field) : field));

function kept<T>(values: Map<string, T>, key: string, make: () => T): T {
  if (values.size > MOST_KEPT) values.clear();
  if (!values.has(key)) values.set(key, make());
  return values.get(key)!;
}

/** Encodes the calls of one function and decodes its answers. */
class Coder {
  readonly fragment: FunctionFragment;
  private readonly face: Interface;
  private readonly calls = new Map<string, string>();
  private readonly answers = new Map<string, unknown>();

  constructor(face: Interface, name: string) {
    [this.face, this.fragment] = [face, face.getFunction(name)!];
  }

  encode(args: readonly unknown[]): string {
    const values = args.map(plain);
    return kept(this.calls, textOf(values), () => this.face.encodeFunctionData(this.fragment, values));
  }

  decode(answer: string): unknown {
    return kept(this.answers, answer, () => {
      const values = this.face.decodeFunctionResult(this.fragment, answer);
      return values.length === 1 ? (values[0] as unknown) : values;
    });
  }
}

export class Contracts {
  /** The address of each library that was deployed, by its name. */
  readonly libraries: Record<string, string> = {};
  private readonly chain: Chain;
  private readonly deployer: string;
  private readonly faces = new Map<string, Interface>();
  private readonly coders = new Map<Interface, Map<string, Coder>>();
  private readonly errors = new Map<string, string>();
  private readonly connected = new Map<string, BaseContract>();

  constructor(chain: Chain, deployer: string) {
    [this.chain, this.deployer] = [chain, deployer];
  }

  /** Deploys a contract, after the libraries that it links to. */
  async deploy(name: string, args: readonly unknown[] = []): Promise<BaseContract> {
    const { bytecode, linkReferences } = await artifacts.readArtifact(name);
    let code = bytecode;
    for (const [file, libraries] of Object.entries(linkReferences))
      for (const [library, places] of Object.entries(libraries)) {
        const address = (this.libraries[library] ??= placeOf(await this.deploy(fullNameOf(file, library))));
        for (const { start } of places)
          code = code.slice(0, 2 + 2 * start) + address.slice(2) + code.slice(42 + 2 * start);
      }
    const encoded = (await this.faceOf(name)).encodeDeploy(args.map(plain));
    return this.at(name, await this.place(code + encoded.slice(2)));
  }

  /** Deploys code, and returns its address. */
  async place(code: string): Promise<string> {
    const { status, contractAddress } = await this.chain.send(this.deployer, undefined, code);
    if (status !== "0x1") throw new Error("A deployment of the stage was refused.");
    return getAddress(contractAddress!);
  }

  async at(name: string, address: string): Promise<BaseContract> {
    return this.connect(await this.faceOf(name), address, this.deployer);
  }

  /** Makes a signer leave the hashing of typed data to the chain. */
  quicken(signer: Signer): void {
    signer.signTypedData = (domain: TypedDataDomain, types: Record<string, TypedDataField[]>, message: unknown) => {
      const named = new Set(Object.values(types).flatMap((fields) => fields.map(({ type }) => type.split("[")[0])));
      const primaryType = Object.keys(types).find((type) => !named.has(type));
      const EIP712Domain = kept(DOMAIN_TYPES, Object.keys(domain).join(), () => domainTypeOf(domain));
      const payload = { types: { ...types, EIP712Domain }, primaryType, domain, message };
      return this.chain.request<string>("eth_signTypedData_v4", [signer.address, textOf(payload)]);
    };
  }

  private async faceOf(name: string): Promise<Interface> {
    const known = this.faces.get(name);
    if (known !== undefined) return known;
    const artifact = await artifacts.readArtifact(name);
    const abi = artifact.abi as readonly { type: string }[];
    for (const [file, libraries] of Object.entries(artifact.linkReferences))
      for (const library of Object.keys(libraries)) await this.faceOf(fullNameOf(file, library));
    // A library's functions have types that the ABI cannot name, and only its errors are needed.
    const isLibrary = name.includes(":");
    const face = new Interface(isLibrary ? abi.filter(({ type }) => type === "error") : abi);
    face.forEachError((error) => this.errors.set(error.selector, error.name));
    this.faces.set(name, face);
    this.coders.set(face, new Map());
    return face;
  }

  private connect(face: Interface, target: string, from: string): BaseContract {
    const known = this.connected.get(target + from);
    if (known?.interface === face) return known;
    const members: Record<string | symbol, unknown> = {
      target,
      interface: face,
      then: undefined,
      getAddress: () => Promise.resolve(target),
      connect: ({ address }: Signer) => this.connect(face, target, address),
    };
    const get = (_: unknown, name: string | symbol) => {
      if (!(name in members))
        members[name] =
          typeof name === "string" && face.hasFunction(name) ? this.method(face, name, target, from) : undefined;
      return members[name];
    };
    const contract = new Proxy(members, { get }) as unknown as BaseContract;
    this.connected.set(target + from, contract);
    return contract;
  }

  private method(face: Interface, name: string, to: string, from: string) {
    const coder = kept(this.coders.get(face)!, name, () => new Coder(face, name));
    const key = STEADY.has(name) ? keyOf(to) : ANYTHING;
    const isRelayed = coder.fragment.constant || OFTEN_REFUSED.has(name);
    const staticCall = async (...args: unknown[]) => {
      const answer = await this.chain.call(from, to, coder.encode(args), key, isRelayed);
      // An answer has whole words, and an error has a selector before them.
      const isRefused = answer === "0x" ? coder.fragment.outputs.length > 0 : answer.length % 64 !== 2;
      if (isRefused) throw this.refusal(name, answer);
      return coder.decode(answer);
    };
    const send = async (...args: unknown[]) => {
      if (isRelayed) await staticCall(...args);
      const data = coder.encode(args);
      const receipt = await this.chain.send(from, to, data);
      if (receipt.status !== "0x1") throw this.refusal(name, await this.chain.call(from, to, data));
      return { wait: () => Promise.resolve(receipt) };
    };
    return Object.assign(coder.fragment.constant ? staticCall : send, { staticCall });
  }

  /** The error of a refused call, in the words that Hardhat has for it. */
  private refusal(name: string, data: string): Error {
    const selector = data.slice(0, 10);
    if (data === "0x") return new Error(`${name} reverted without a reason`);
    if (selector === PANIC) return new Error(`${name} reverted with panic code 0x${data.slice(-2)}`);
    return new Error(
      `${name} reverted with custom error '${this.errors.get(selector) ?? selector}(${data.slice(10)})'`,
    );
  }
}

const DOMAIN_TYPES = new Map<string, unknown>();

function domainTypeOf(domain: TypedDataDomain): unknown {
  const { types } = TypedDataEncoder.getPayload(domain, { Nothing: [] }, {}) as { types: Record<string, unknown> };
  return types["EIP712Domain"];
}
