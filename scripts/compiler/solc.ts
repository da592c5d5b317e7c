// The Solidity compiler of the npm package, which is WebAssembly, in the calling thread.
import { createRequire } from "node:module";

/** Gives the compiler a file that is imported and is not in its input. */
export type ReadImport = (path: string) => { contents: string } | { error: string };

interface Solc {
  compile(input: string, callbacks?: { import: ReadImport }): string;
}

/** What is used here of a `WebAssembly.Table`. */
interface FunctionTable {
  readonly length: number;
  get(index: number): unknown;
  set(index: number, entry: unknown): void;
}

const require = createRequire(import.meta.url);
let solc: Solc | undefined;

/** Compiles a standard JSON input, and returns the output as JSON text. The first call loads the compiler. */
export function compileJson(input: object, readImport?: ReadImport): string {
  solc ??= load();
  return solc.compile(JSON.stringify(input), readImport === undefined ? undefined : { import: readImport });
}

function load(): Solc {
  const { asm = {} } = require("solc/soljson.js") as { asm?: Record<string, unknown> };
  Object.values(asm).filter(isTable).forEach(rememberEntries);
  return require("solc") as Solc;
}

function isTable(exported: unknown): exported is FunctionTable {
  return Object.prototype.toString.call(exported) === "[object WebAssembly.Table]";
}

/**
 * The compiler looks a function up in its table for each call that may throw, and spends a third of its time on that.
 * An array answers much faster. Entries change only by `set`.
 */
function rememberEntries(table: FunctionTable): void {
  const entries = Array.from<unknown>({ length: table.length });
  const [get, set] = [table.get.bind(table), table.set.bind(table)];
  table.get = (index) => (entries[index] ??= get(index));
  table.set = (index, entry) => {
    set(index, entry);
    entries[index] = undefined;
  };
}
