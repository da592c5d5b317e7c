import { AbiCoder, concat, hexlify, id, isHexString, toUtf8Bytes, type ParamType } from "ethers";

import { ALL_ROLES } from "../../deploy/governance.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { readJsonFile } from "../../base/jsonFile.ts";
import type { Deployment } from "../../protocol/deployment.ts";
import { countryCodeOf } from "../../wording/countries.ts";
import { typedAddress } from "../../wording/typedAddress.ts";
import { typedTime } from "../../wording/typedTime.ts";
import type { OfficeCall } from "./authority.ts";
import { contractBy, isTimeName, marketBy, officeFunctions } from "./names.ts";

// Encodes a call that a person typed. It is stricter than the ABI coder, which takes the text "false" for true.

/** The call of a function such as `gate.listProvider`, with one text for each argument. */
export function typedCall(deployment: Deployment, name: string, texts: readonly string[]): OfficeCall {
  const dot = name.lastIndexOf(".");
  const contract = contractBy(deployment, name.slice(0, dot));
  const found = officeFunctions(contract?.kind, deployment.addresses).find(
    ({ fragment }) => fragment.name === name.slice(dot + 1),
  );
  if (contract === undefined || found === undefined)
    throw new Failure(
      "Config_Function",
      `${name} is no function of a role in this deployment; \`rackbond govern functions\` lists them`,
    );
  const { inputs, selector } = found.fragment;
  if (texts.length !== inputs.length)
    throw new Failure(
      "Config_Argument",
      `${name} takes ${inputs.length} arguments, not ${texts.length}: (${parametersText(inputs)}); give one value for each`,
    );
  const values = inputs.map((input, index) =>
    valueOf(deployment, input, givenIn(deployment, input, texts[index]!), input.name),
  );
  return { to: contract.address, data: concat([selector, AbiCoder.defaultAbiCoder().encode(inputs, values)]) };
}

export function parametersText(inputs: readonly ParamType[]): string {
  return inputs.map((input) => input.format("full")).join(", ");
}

function wrong(path: string, expected: string): Failure {
  return new Failure("Config_Argument", `the argument ${path} must be ${expected}`);
}

/** Lists and structures are JSON, in the text itself or in the file after an @. A plain list may have only commas. */
function givenIn(deployment: Deployment, type: ParamType, text: string): unknown {
  if (!type.isArray() && !type.isTuple()) return text;
  try {
    if (text.startsWith("@")) return readJsonFile(text.slice(1));
    if (/^\s*[[{]/.test(text)) return JSON.parse(text);
  } catch (error) {
    throw wrong(type.name, `JSON, or @ and the name of a JSON file: ${messageOf(error)}`);
  }
  return type.isArray() ? text.split(",").map((one) => one.trim()) : marketBy(deployment, text);
}

function valueOf(deployment: Deployment, type: ParamType, given: unknown, path: string): unknown {
  if (type.isArray()) {
    const { arrayLength, arrayChildren } = type;
    if (!Array.isArray(given)) throw wrong(path, "a list");
    if (arrayLength >= 0 && given.length !== arrayLength) throw wrong(path, `a list of ${arrayLength} values`);
    return given.map((one, index) => valueOf(deployment, arrayChildren, one, `${path}[${index}]`));
  }
  if (type.isTuple()) {
    const fields = Object(given) as Record<string, unknown>;
    const names = type.components.map(({ name }) => name);
    if (String(Object.keys(fields).sort()) !== String(names.toSorted()))
      throw wrong(path, `a JSON object with exactly these fields: ${names.join(", ")}`);
    return type.components.map((one) => valueOf(deployment, one, fields[one.name], `${path}.${one.name}`));
  }
  if (typeof given !== "string" && typeof given !== "boolean" && !Number.isSafeInteger(given))
    throw wrong(path, `of the type ${type.type}; in JSON, write large numbers in quotes`);
  const text = String(given);
  if (type.type === "string") return text;
  if (type.type === "address") return addressOf(deployment, text, path);
  if (type.type.startsWith("bytes")) return bytesOf(type, text, path);
  if (type.type !== "bool") return integerOf(type, text, path);
  if (text !== "true" && text !== "false") throw wrong(path, "true or false");
  return text === "true";
}

function addressOf(deployment: Deployment, text: string, path: string): string {
  const { value, fault } = typedAddress(contractBy(deployment, text)?.address ?? text);
  if (fault !== undefined)
    throw wrong(path, `an address with a right checksum, or the name of a contract. ${fault.en}`);
  return value;
}

function bytesOf({ name, type }: ParamType, text: string, path: string): string {
  if (name === "modelId" && !text.startsWith("0x")) return id(text);
  // Two capitals are sent as they are, because the chain may hold letters that are no country.
  const code = /^[A-Z]{2}$/.test(text) ? text : countryCodeOf(text);
  if (type === "bytes2" && code !== undefined) return hexlify(toUtf8Bytes(code));
  const byteCount = type === "bytes" ? undefined : Number(type.slice("bytes".length));
  if (isHexString(text, byteCount ?? true)) return text;
  const country = type === "bytes2" ? ", or a country such as DE" : "";
  throw wrong(path, `0x and ${byteCount ?? "whole"} bytes in hexadecimal${country}`);
}

function integerOf({ name, type }: ParamType, text: string, path: string): bigint {
  if (name === "roleId" && Object.hasOwn(ALL_ROLES, text)) return ALL_ROLES[text as keyof typeof ALL_ROLES].roleId;
  // Digits alone are seconds, even if they look like 20270301.
  const typed = isTimeName(name) && /\D/.test(text) ? typedTime(text) : undefined;
  if (typed?.meanings !== undefined) throw wrong(path, `one time. ${typed.fault.en}`);
  const digits = String(typed?.value ?? text);
  if (/^-?\d+$/.test(digits)) {
    const [value, bitCount] = [BigInt(digits), Number(type.replace(/\D+/, ""))];
    const fitted = type.startsWith("u") ? BigInt.asUintN(bitCount, value) : BigInt.asIntN(bitCount, value);
    if (fitted === value) return value;
  }
  const time = isTimeName(name) ? ", or a time in UTC such as 2027-03-01T12:00:00Z" : "";
  throw wrong(path, `a whole number that fits ${type}${time}`);
}
