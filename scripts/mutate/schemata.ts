// Makes the files of a build that contains every fault, each behind its number. The address that receives the blocks'
// fees says which fault is on: a test network can set it, and no contract of the project reads it.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { relativePath, type Edit, type Fault, type Project } from "./faults.ts";
import { findFaults } from "./places.ts";
import { analyse, endOf, generationError, startOf, type CompilerError, type Node } from "./syntax.ts";

/**
 * The fee address while no fault is on; then each fault that a run reaches is recorded. Fault n is on at this address +
 * n.
 */
export const SWITCH = 0x6d7574616e74_0000_0000_0000_0000_0000_0000_0000n;
/** The fee address that turns fault n on. */
export function switchedOn(faultId: number): string {
  return `0x${(SWITCH + BigInt(faultId)).toString(16).padStart(ADDRESS_DIGITS, "0")}`;
}
/** The fault number that means "no fault". It also turns off the recording of reached faults, which costs gas. */
export const NO_FAULT = 2 ** 40;
export const SWITCH_FILE = "contracts/switch.sol";

const ADDRESS_DIGITS = 40;

/**
 * The simulated chain reports every call to this address, and so which faults a run has reached. Contracts with faults
 * have it in their bytecode.
 */
export const LISTENER = "0xc0bEc0BEc0BeC0bEC0beC0bEC0bEC0beC0beC0BE";

export const SWITCH_SOURCE = `// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

function mutated(uint256 id) view returns (bool) {
    uint256 active = uint160(address(block.coinbase));
    if (active == ${SWITCH}) {
        assembly ("memory-safe") {
            let at := mload(0x40)
            mstore(at, id)
            pop(staticcall(gas(), ${LISTENER}, at, 32, 0, 0))
        }
        return false;
    }
    unchecked {
        return active - ${SWITCH} == id;
    }
}

function asPure(function(uint256) view returns (bool) asked) pure returns (function(uint256) pure returns (bool) told) {
    assembly ("memory-safe") {
        told := asked
    }
}

function mutatedPure(uint256 id) pure returns (bool) {
    return asPure(mutated)(id);
}
`;

/** The faults of some files, and the text of those files with all of them in it. */
export interface Schemata {
  faults: Fault[];
  /** Faults whose code the compiler refuses. */
  refused: Fault[];
  files: Map<string, string>;
}

interface Found {
  path: string;
  edits: Edit[];
  imports: Set<string>;
}

const MAX_ROUNDS = 30;

/** Puts the chosen faults of `paths` into their text. Throws if the files do not compile without faults. */
export function makeSchemata(root: string, paths: string[], isChosen = (_: Fault) => true): Schemata {
  const texts = new Map(paths.map((path) => [path, readFileSync(join(root, path), "latin1")]));
  const utf8 = (text: string) => Buffer.from(text, "latin1").toString("utf8");
  const { trees, errors } = analyse(root, new Map([...texts].map(([path, text]) => [path, utf8(text)])));
  if (errors.length > 0) throw new Error(errors.map(({ formattedMessage }) => formattedMessage).join("\n"));
  const project = projectOf(trees, texts);

  let lastId = 0;
  const found = paths.map((path) => ({
    path,
    ...findFaults(path, trees.get(path)!, texts.get(path)!, project, () => ++lastId),
  }));
  const all = found.flatMap((one) => one.faults).sort((a, b) => a.id - b.id);
  const faults = all.filter(isChosen);

  const refusedIds = new Set(all.filter((fault) => !isChosen(fault)).map(({ id }) => id));
  const checked = new Set<string>();
  for (let round = 0; round < MAX_ROUNDS; ++round) {
    const marked = new Map(found.map((one) => [one.path, write(texts.get(one.path)!, one, refusedIds)]));
    const files = new Map([...marked].map(([path, text]) => [path, utf8(text)]));
    files.set(SWITCH_FILE, SWITCH_SOURCE);
    const refusals = analyse(root, files).errors;
    if (refusals.length === 0) refusals.push(...overflows(root, files, checked));
    if (refusals.length === 0) {
      const isRefused = ({ id }: Fault) => refusedIds.has(id);
      const plain = new Map([...files].map(([path, text]) => [path, text.replace(/\/\*\d+[<>]\*\//g, "")]));
      return { faults: faults.filter((fault) => !isRefused(fault)), refused: faults.filter(isRefused), files: plain };
    }
    for (const error of refusals) refusedIds.add(blamed(error, marked));
  }
  throw new Error(`The faults of ${paths.join(", ")} do not compile.`);
}

/**
 * Errors in the generation of code, at most one for each file: with faults in it, a function may have more variables
 * than the stack holds. `checked` collects the files without such an error. A file that fails without faults too is
 * compiled by way of the intermediate language, which has no such limit.
 */
function overflows(root: string, files: Map<string, string>, checked: Set<string>): CompilerError[] {
  return [...files.keys()].flatMap((path) => {
    if (checked.has(path) || path === SWITCH_FILE) return [];
    const error = generationError(root, files, path);
    const isOwn = () =>
      generationError(root, new Map([[path, readFileSync(join(root, path), "utf8")]]), path) !== undefined;
    if (error !== undefined && !isOwn()) return [error];
    checked.add(path);
    return [];
  });
}

function projectOf(trees: Map<string, Node>, texts: Map<string, string>): Project {
  const project: Project = { functions: new Map(), constants: new Map() };
  for (const [file, tree] of trees) {
    for (const top of tree.nodes ?? []) {
      for (const node of [top, ...(top.nodeType === "ContractDefinition" ? top.nodes! : [])]) {
        if (node.nodeType === "FunctionDefinition") project.functions.set(node.id, { ...node, file });
        const text = texts.get(file);
        const isCount = /^u?int\d+$/.test(node.typeDescriptions?.typeString ?? "");
        if (text === undefined || node.nodeType !== "VariableDeclaration" || !node.constant || !isCount) continue;
        const line = text.slice(0, startOf(node)).split("\n").length;
        const value = text.slice(startOf(node.value as Node), endOf(node.value as Node)).replace(/\s+/g, " ");
        const subject = top === node ? node.name! : `${top.name!}.${node.name!}`;
        project.constants.set(node.id, { file, line, subject, value });
      }
    }
  }
  return project;
}

/** The text with its edits. Marks around each edit name its fault, so that a compiler error can be traced to it. */
function write(text: string, { path, edits, imports }: Found, refusedIds: Set<number>): string {
  const left = edits
    .filter(({ id }) => !refusedIds.has(id))
    .map((edit, order) => ({ ...edit, order }))
    .sort((a, b) => a.start - b.start || b.end - a.end || b.order - a.order);
  let next = 0;
  function render(start: number, end: number): string {
    let result = "";
    let at = start;
    while (next < left.length && left[next]!.start < end) {
      const edit = left[next++]!;
      const inner = render(edit.start, edit.end);
      result += `${text.slice(at, edit.start)}/*${edit.id}<*/${edit.write(inner)}/*${edit.id}>*/`;
      at = edit.end;
    }
    return result + text.slice(at, end);
  }
  const body = render(0, text.length);
  const lines = [`import {mutated, mutatedPure} from "${relativePath(path, SWITCH_FILE)}";`, ...imports];
  return body.replace(/^pragma solidity [^\n]*$/m, (pragma) => `${pragma} ${lines.join(" ")}`);
}

/**
 * The fault that causes a compiler error: the innermost one around the error's place, or else the first one inside it.
 */
function blamed(error: CompilerError, marked: Map<string, string>): number {
  const { file = "", start = 0, end = 0 } = error.sourceLocation ?? {};
  const text = marked.get(file) ?? "";
  const open: string[] = [];
  for (const [, id, side] of text.slice(0, start).matchAll(/\/\*(\d+)([<>])\*\//g)) {
    if (side === "<") open.push(id!);
    else open.pop();
  }
  const id = open.at(-1) ?? /\/\*(\d+)<\*\//.exec(text.slice(start, end))?.[1];
  if (id === undefined) throw new Error(`The faults do not compile:\n${error.formattedMessage}`);
  return Number(id);
}
