// Runs the compiler's model checker over one contract, in a thread: see prover.ts. The solver is the z3 that is built
// into the compiler. There is no time limit, because that build does not support one.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parentPort, workerData } from "node:worker_threads";
import { compileJson } from "../compiler/solc.ts";

/** A message of the compiler about a place in a file. */
export interface Message {
  code: string;
  text: string;
  file: string;
  line: number;
  start: number;
  end: number;
}

/**
 * CHC proves a property for any sequence of calls, but not of products of unknown numbers. BMC can multiply, but looks
 * at one call only, with any state before it.
 */
export type Engine = "chc" | "bmc";

interface Task {
  root: string;
  overlay: string | undefined;
  file: string;
  contract: string;
  engine: Engine;
}
interface CompilerError {
  severity: string;
  errorCode: string;
  message: string;
  formattedMessage: string;
  sourceLocation?: { file: string; start: number; end: number };
}

const TARGETS = ["assert", "overflow", "underflow", "divByZero", "outOfBounds"];

/** The checker does not read assembly, so it gets the formulas that OpenZeppelin's `mulDiv` computes. */
function spellMulDiv(text: string): string {
  return text
    .replaceAll("Math.mulDiv(x, y, z)", "(x * y) / z")
    .replace("Math.mulDiv(x, y, z, Math.Rounding.Ceil)", "(x * y + z - 1) / z");
}

function read({ root, overlay }: Task, path: string): string {
  for (const base of [...(overlay === undefined ? [] : [overlay]), root, join(root, "node_modules")]) {
    try {
      const text = readFileSync(join(base, path), "utf8");
      return path === "contracts/units.sol" ? spellMulDiv(text) : text;
    } catch {
      // Not in this folder: the next one is tried.
    }
  }
  throw new Error(`${path} was not found`);
}

function check(task: Task): Message[] {
  const modelChecker = {
    engine: task.engine,
    solvers: ["z3"],
    targets: TARGETS,
    contracts: { [task.file]: [task.contract] },
    showProvedSafe: true,
    showUnproved: true,
    showUnsupported: true,
  };
  const input = {
    language: "Solidity",
    sources: { [task.file]: { content: read(task, task.file) } },
    settings: { modelChecker, outputSelection: {} },
  };
  const load = (path: string) => {
    try {
      return { contents: read(task, path) };
    } catch (error) {
      return { error: String(error) };
    }
  };
  const { errors = [] } = JSON.parse(compileJson(input, load)) as { errors?: CompilerError[] };
  return errors.map(({ errorCode, message, formattedMessage, sourceLocation }) => ({
    code: errorCode,
    text: message.trim(),
    file: sourceLocation?.file ?? "",
    line: Number(/:(\d+):\d+:/.exec(formattedMessage)?.[1] ?? 0),
    start: sourceLocation?.start ?? 0,
    end: sourceLocation?.end ?? 0,
  }));
}

parentPort?.postMessage(check(workerData as Task));
