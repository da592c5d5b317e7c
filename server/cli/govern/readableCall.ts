import { formatUnits, id, MaxUint256, type ParamType } from "ethers";

import { RESTRICTIONS, delayText } from "../../deploy/governance.ts";
import { INTERFACES } from "../../protocol/contracts.ts";
import { codeText } from "../../protocol/currencies.ts";
import { PRINCIPAL_KINDS, STEP_KINDS } from "../../protocol/deal.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { indexNameOf } from "../../wording/debtTerms.ts";
import type { OfficeCall } from "./authority.ts";
import { contractBy, decodeCall, isTimeName, officeFunctionOf, roleName } from "./names.ts";
import { timeText } from "./outline.ts";

// Decodes a call for those who are asked to sign it. Any bytes give a result: one proposal must not hide the others.

/** What gives the values of a call their meaning. */
export interface Legend {
  readonly deployment: Deployment;
  /** The decimals of the call's amounts; undefined if they are not known. */
  readonly assetDecimalCount: number | undefined;
}

export interface ReadableCall {
  readonly target: string;
  readonly function: string;
  readonly purpose?: string | undefined;
  readonly arguments?: Record<string, unknown> | undefined;
  readonly warning?: string;
  /** The bytes, if the arguments do not say all about them. */
  readonly data?: string;
}

const MAX_DEPTH = 8;
const APPROVE = INTERFACES.classToken.getFunction("approve").selector;
/** A contract that the deployment file lacks may belong to a newer facility. */
const CLONES = ["classToken", "facility"] as const;

export function readableCall(legend: Legend, { to, data }: OfficeCall, depth = 0): ReadableCall {
  const { addresses } = legend.deployment;
  const contract = contractBy(legend.deployment, to);
  const target = `${to} (${contract?.name ?? "NOT IN THE DEPLOYMENT FILE"})`;
  const isApproval = contract?.name === "asset" && data.startsWith(APPROVE);
  const kind = isApproval
    ? "classToken"
    : contract
      ? contract.kind
      : CLONES.find((one) => officeFunctionOf(one, data, addresses) !== undefined);
  const decoded = kind !== undefined && depth < MAX_DEPTH ? decodeCall(kind, data, addresses) : undefined;
  if (decoded === undefined) return { target, function: "unknown", warning: "this call cannot be decoded", data };
  const { fragment, values, isExact } = decoded;
  const assetDecimalCount = decimalsOf(legend, to, [...values][0]);
  const fields = fieldsOf({ ...legend, assetDecimalCount }, fragment.inputs, values);
  const inner = (call: OfficeCall) => readableCall(legend, call, depth + 1);
  if (fragment.name === "multicall")
    fields[fragment.inputs[0]!.name] = Array.from(values[0] as string[], (one) => inner({ to, data: one }));
  else if (kind === "authority" && "target" in fields && "data" in fields)
    fields["data"] = inner({ to: String(values["target"]), data: String(values["data"]) });
  const readable = {
    target,
    function: fragment.name,
    purpose: officeFunctionOf(kind, data, addresses)?.purpose,
    arguments: values.length === 0 ? undefined : fields,
  };
  return isExact ? readable : { ...readable, warning: "the call has bytes that these arguments do not show", data };
}

/** The decimals of a vault's token, or of the token that the first argument names, such as a facility's settings. */
function decimalsOf({ deployment, assetDecimalCount }: Legend, to: string, first: unknown): number | undefined {
  const { addresses, vaults = [] } = deployment;
  const { asset = addresses.asset } = Object(first) as { asset?: string };
  const vault = vaults.find((one) => one.address.toLowerCase() === to.toLowerCase() || one.asset === asset);
  return vault?.assetDecimalCount ?? (asset === addresses.asset ? assetDecimalCount : undefined);
}

function fieldsOf(legend: Legend, types: readonly ParamType[], values: readonly unknown[]): Record<string, unknown> {
  const fields = types.map((type, index): [string, unknown] => {
    const word = wordsOf(type.name, types)?.[Number(values[index])];
    const value = shown(legend, type, values[index]);
    return [type.name || `argument${index}`, word === undefined ? value : `${String(value)} (${word})`];
  });
  return Object.fromEntries(fields);
}

/** The words for a field that is an enum. The ABI has only their numbers. */
function wordsOf(name: string, siblings: readonly ParamType[]): readonly string[] | undefined {
  const isBeside = (other: string) => siblings.some((one) => one.name === other);
  if (name === "kind" && isBeside("subjectIndex")) return STEP_KINDS;
  if (name === "kind" && isBeside("principalKind")) return ["Senior", "Residual"];
  if (name === "dayCount" && isBeside("principalKind")) return ["Thirty360", "Actual360", "Actual365", "BondBasis"];
  return name === "principalKind" ? PRINCIPAL_KINDS : undefined;
}

function shown(legend: Legend, type: ParamType, value: unknown): unknown {
  if (type.isArray()) return Array.from(value as unknown[], (one) => shown(legend, type.arrayChildren, one));
  if (type.isTuple()) return fieldsOf(legend, type.components, value as unknown[]);
  const text = String(value);
  const note = typeof value === "bigint" ? numberNote(legend, type.name, value) : textNote(legend, type, text);
  return note === undefined ? text : `${text} (${note})`;
}

/** What a number means, by the unit in its name. */
function numberNote({ assetDecimalCount }: Legend, name: string, value: bigint): string | undefined {
  if (["roleId", "admin", "guardian"].includes(name)) return roleName(value);
  if (value === 0n) return name === "when" ? "as soon as the delay allows" : undefined;
  if (isTimeName(name)) return timeText(Number(value));
  if (/(Sec|Delay)_?$/.test(name)) return delayText(Number(value));
  if (/Bps_?$/.test(name)) return `${formatUnits(value, 2)} %`;
  if (name.endsWith("E7")) return `${formatUnits(value, 5)} %`;
  if (/Wad_?$|^lltv$/.test(name)) return formatUnits(value, 18);
  if (!/assets_?$/i.test(name)) return undefined;
  if (value === MaxUint256) return "above any price";
  return assetDecimalCount === undefined ? "base units" : `${formatUnits(value, assetDecimalCount)} tokens`;
}

function textNote({ deployment }: Legend, { name, type }: ParamType, text: string): string | undefined {
  if (type === "bytes3") return codeText(text);
  if (name === "indexId") return BigInt(text) === 0n ? undefined : indexNameOf(text);
  if (type === "address") return contractBy(deployment, text)?.name;
  if (type === "bytes4")
    return (
      RESTRICTIONS.find(({ selector }) => selector === text)?.name ??
      officeFunctionOf("vault", text, deployment.addresses)?.fragment.name
    );
  if (type === "bytes2") return /^[A-Z]{2}$/.exec(Buffer.from(text.slice(2), "hex").toString("latin1"))?.[0];
  return type === "bytes32" ? deployment.indexFeeds.find(({ model }) => id(model) === text)?.model : undefined;
}
