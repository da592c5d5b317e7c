// Builds a copy of the project with faults in it. The user's own files, artifacts and cache stay as they are.
import { spawn } from "node:child_process";
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { LISTENER } from "./schemata.ts";

const LEFT_OUT = new Set([".git", "node_modules", "tools", "coverage", ".data"]);
const BUILT = new Set(["artifacts", "types"]);
/**
 * Hardhat's list of what it has built, by absolute paths. With adjusted paths the copy need not build unchanged files
 * again.
 */
const MEMORY = "cache/compile-cache.json";

/**
 * The environment without Hardhat's own variables: a child process must use the copy's settings, not those of a Hardhat
 * that started this process.
 */
export function ownEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(?:HARDHAT|HH)_/.test(name)));
}

export const newFolder = () => realpathSync(mkdtempSync(join(tmpdir(), "rackbond-mutate-")));

/** Copies the project to a new temporary folder, replaces the given files and builds the copy. */
export async function build(root: string, files: Map<string, string>): Promise<string> {
  const copy = newFolder();
  try {
    await buildIn(copy, root, files);
    return copy;
  } catch (error) {
    rmSync(copy, { recursive: true });
    throw error;
  }
}

/** Like `build`, in a given folder. If that has an earlier build, only the contracts that differ are compiled. */
export async function buildIn(copy: string, root: string, files: Map<string, string>): Promise<void> {
  copyTo(copy, root, files);
  await compile(copy);
}

/** Copies the project into a folder, and replaces the given files there. */
export function copyTo(copy: string, root: string, files: Map<string, string>): void {
  mkdirSync(join(copy, dirname(MEMORY)), { recursive: true });
  const isBuilt = existsSync(join(copy, MEMORY));
  const stays = (name: string) => name === dirname(MEMORY) || (isBuilt && BUILT.has(name));
  for (const name of readdirSync(copy)) if (!stays(name)) rmSync(join(copy, name), { recursive: true });
  for (const name of readdirSync(root))
    if (!stays(name) && !LEFT_OUT.has(name)) cpSync(join(root, name), join(copy, name), { recursive: true });
  symlinkSync(realpathSync(join(root, "node_modules")), join(copy, "node_modules"));
  if (!isBuilt && existsSync(join(root, MEMORY))) {
    const memory = readFileSync(join(root, MEMORY), "utf8");
    writeFileSync(join(copy, MEMORY), memory.replaceAll(JSON.stringify(`${root}/`).slice(0, -1), `"${copy}/`));
  }
  for (const [path, text] of files) writeFileSync(join(copy, path), text);
}

async function compile(copy: string): Promise<void> {
  const hardhat = realpathSync(join(copy, "node_modules/.bin/hardhat"));
  const child = spawn(process.execPath, [hardhat, "build", "--no-tests"], {
    cwd: copy,
    env: ownEnvironment(),
    stdio: ["ignore", "pipe", "pipe"],
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => (output += text));
  const code = await new Promise((done) => child.once("close", done));
  if (code !== 0) throw new Error(`The faults do not compile:\n${output}`);
}

/** A file of tests, with its own text and those of the project's modules that it imports, directly or not. */
export interface TestFile {
  file: string;
  texts: string[];
}

/**
 * The test files that may run a fault: those that start simulated chains and name, directly or through an import, a
 * contract that has a fault in its code.
 */
export function testsOf(copy: string): TestFile[] {
  const mark = LISTENER.slice(2).toLowerCase();
  const names = globSync("artifacts/contracts/**/*.json", { cwd: copy })
    .filter((path) => readFileSync(join(copy, path), "utf8").includes(mark))
    .map((path) => path.split(/[/\\]/).at(-1)!.slice(0, -".json".length));
  if (names.length === 0) return [];
  const isNamed = new RegExp(`\\b(?:${names.join("|")})(?:__factory)?\\b`);
  const graphOf = (path: string): Set<string> => {
    const graph = new Set<string>();
    const wait = [path];
    for (let next = wait.pop(); next !== undefined; next = wait.pop()) {
      if (graph.has(next)) continue;
      graph.add(next);
      wait.push(...importsOf(copy, next));
    }
    return graph;
  };
  const known = new Map<string, string>();
  const fileContent = (path: string) => {
    if (!known.has(path)) known.set(path, readFileSync(join(copy, path), "utf8"));
    return known.get(path)!;
  };
  return globSync("test/{contracts,findings}/**/*.test.ts", { cwd: copy })
    .sort()
    .map((file) => ({ file, texts: [...graphOf(file)].map(fileContent) }))
    .filter(({ texts }) => texts.some((text) => isNamed.test(text)))
    .filter(({ texts }) => texts.some((text) => text.includes("network.create(")));
}

/** The project's modules that a module imports, without the generated types. */
function importsOf(root: string, path: string): Set<string> {
  const specifiers = readFileSync(join(root, path), "utf8").matchAll(/\bfrom "(\.[^"]+\.tsx?)"/g);
  const paths = [...specifiers].map(([, specifier]) => join(dirname(path), specifier!));
  // A module that prints a test has imports in its strings, which name no file from its own folder.
  return new Set(paths.filter((imported) => !imported.startsWith("types") && existsSync(join(root, imported))));
}
