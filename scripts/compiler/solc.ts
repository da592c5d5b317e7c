// The Solidity compiler of the npm package, which is WebAssembly, in the calling thread.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { compileFunction } from "node:vm";
import { guardedCallsModule } from "./guardedCalls.ts";

/** Gives the compiler a file that is imported and is not in its input. */
export type ReadImport = (path: string) => { contents: string } | { error: string };

interface Solc {
  compile(input: string, callbacks?: { import: ReadImport }): string;
}

/** What the compiler's script, which Emscripten has made, adds to the object that it is given. */
interface Emscripten {
  readonly wasmBinary: Uint8Array;
  readonly stackSave: unknown;
  stackRestore(stack: number): void;
  _setThrew(hasThrown: number, value: number): void;
}

interface Table {
  readonly length: number;
  get(index: number): unknown;
  set(index: number, entry: unknown): void;
  grow(count: number): void;
}
type Imports = Record<string, Record<string, unknown>>;
type Instance = { readonly exports: Record<string, unknown> };

/** Node's types lack these. */
declare const WebAssembly: {
  JSTag: unknown;
  Module: new (bytes: Uint8Array) => object;
  Instance: new (module: object, imports: Imports) => Instance;
  Table: new (shape: { element: "anyfunc"; initial: number }) => Table;
};

const require = createRequire(import.meta.url);
let solc: Solc | undefined;

/** Compiles a standard JSON input, and returns the output as JSON text. The first call loads the compiler. */
export function compileJson(input: object, readImport?: ReadImport): string {
  solc ??= load();
  return solc.compile(JSON.stringify(input), readImport === undefined ? undefined : { import: readImport });
}

/**
 * The compiler makes each call that may throw through a JavaScript function, `invoke_…`, and spends half of its time on
 * the way there and back. Here it gets functions in WebAssembly that do the same. Its own code is not changed.
 */
function load(): Solc {
  const functions = new WebAssembly.Table({ element: "anyfunc", initial: 0 });
  const stackSave = new WebAssembly.Table({ element: "anyfunc", initial: 1 });
  const caught = (thrown: unknown, stack: number) => {
    compiler.stackRestore(stack);
    if (typeof thrown !== "number") throw thrown; // an exception of C++ is its address
    compiler._setThrew(1, 0);
  };
  const instantiateWasm = (imports: Imports, receive: (instance: Instance) => void) => {
    for (const group of Object.values(imports))
      replaceInvokes(group, { functions, stackSave, thrown: WebAssembly.JSTag, caught });
    const instance = new WebAssembly.Instance(new WebAssembly.Module(compiler.wasmBinary), imports);
    for (const exported of Object.values(instance.exports))
      if (exported instanceof WebAssembly.Table) mirror(exported, functions);
    receive(instance);
    return instance.exports;
  };
  const preRun = () => stackSave.set(0, compiler.stackSave);
  const compiler = { instantiateWasm, preRun } as unknown as Emscripten;
  const filename = require.resolve("solc/soljson.js");
  const script = compileFunction(readFileSync(filename, "utf8"), ["Module", "require", "__dirname"], { filename });
  Reflect.apply(script, undefined, [compiler, require, dirname(filename)]);
  return (require("solc/wrapper.js") as (compiler: Emscripten) => Solc)(compiler);
}

/** Replaces those that pass only 32-bit integers. The others are rare. */
function replaceInvokes(imports: Imports[string], env: Imports[string]): void {
  const invokes = Object.entries(imports).flatMap(([key, imported]) => {
    const signature = typeof imported === "function" ? /^invoke_([vi]i*)$/.exec(imported.name)?.[1] : undefined;
    return signature === undefined ? [] : [{ key, signature }];
  });
  const bytes = guardedCallsModule(invokes.map(({ signature }) => signature));
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(bytes), { env });
  for (const { key, signature } of invokes) imports[key] = exports[signature];
}

/** Keeps a copy of the compiler's table of functions, which does not exist yet when its imports are made. */
function mirror(table: Table, copy: Table): void {
  const set = table.set.bind(table);
  copy.grow(table.length);
  for (let index = 0; index < table.length; index++) copy.set(index, table.get(index));
  table.set = (index, entry) => {
    set(index, entry);
    copy.grow(table.length - copy.length);
    copy.set(index, entry);
  };
}
