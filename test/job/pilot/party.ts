import { cpSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

import { expect } from "chai";

import type { Closing } from "../../../server/base/closing.ts";
import { launch, type Outcome, type Running, type Variables } from "../../../world/launch.ts";
import { blocks } from "../../docs/markdown.ts";
import type { PilotChain } from "./chain.ts";
import type { Printed } from "./warnings.ts";

// A party of the pilot: a folder, a shell's variables and an account at a node. It types the guide's lines.

/** Stands in the path of every party's node, as a provider's access key does. */
export const PROVIDER_KEY = "k3yOfTheProvider0123456789";
const PREFIX = "sh pilot ";
const CLOCK = pathToFileURL(join(import.meta.dirname, "clock.ts")).href;
/** A service says where it serves, the keeper its address, and an agent where its metrics are. */
const STARTED = /rackbond: (?:\w+ at http|keeper 0x)|metrics are served/;

const guide = () => readFileSync("docs/guide/running/pilot.md", "utf8");

/** The first day of service that the guide gives as its example. */
export const guideInService = () => /first day of service, as in ([\d-]+)/.exec(guide())![1]!;

/** The guide's blocks of commands, by their names. */
export function guideBlocks(): Map<string, string> {
  const marked = blocks(guide()).filter(({ info }) => info.startsWith(PREFIX));
  return new Map(marked.map(({ info, code }) => [info.slice(PREFIX.length), code]));
}

/** The line of the hosting guide's crontab that has these words, as cron gives it to the shell. */
export function findCronLine(words: string): { readonly schedule: string; readonly line: string } {
  const entries = readFileSync("docs/guide/running/hosting.md", "utf8").matchAll(/^((?:[\d*/]+ +){5})(.*)$/gm);
  const entry = [...entries].find(([, , line]) => line!.includes(words));
  if (entry === undefined) throw new Error(`the crontab has no line with ${words}`);
  return { schedule: entry[1]!, line: entry[2]!.replaceAll("\\%", "%") };
}

export interface Ground {
  readonly folder: string;
  readonly chain: PilotChain;
  /** Has the installed `rackbond`. */
  readonly PATH: string;
  readonly closing: Closing;
  /** The values that all parties know, such as the portal's address. */
  readonly known: Record<string, string>;
  /** Each command of the guide that was run, and each funding. */
  readonly steps: { readonly party: string; readonly block: string }[];
  /** What the commands have printed. */
  readonly printed: Printed[];
}

export type Party = Awaited<ReturnType<typeof openParty>>;

export async function openParty(ground: Ground, name: string, own: Variables = {}) {
  const { chain, closing, known, steps } = ground;
  const folder = join(ground.folder, name);
  mkdirSync(folder, { mode: 0o755 });
  const node = await chain.openAccount(name);
  const logFile = (what: string) => join(ground.folder, `${name}.${what}.log`);
  const exported: Record<string, string> = {};
  const variablesWith = (more: Variables): Variables => ({
    // The test runner's own allowances are no defaults of the product.
    RACKBOND_PORT: undefined,
    RACKBOND_MAX_DELAY_MS: undefined,
    SUITE_TIME_FACTOR: undefined,
    PATH: ground.PATH,
    HOME: folder,
    NODE_OPTIONS: `--import ${CLOCK}`,
    CLOCK_FILE: chain.clockFile,
    NODE: `${node.url}/v2/${PROVIDER_KEY}`,
    ...known,
    ...own,
    ...exported,
    ...more,
  });
  const bash = (script: string) => ["bash", "--norc", "-euo", "pipefail", "-c", script];

  /** Runs lines in the party's shell, which remembers the settings that they export. */
  async function run(script: string, more: Variables = {}): Promise<Pick<Outcome, "code" | "out">> {
    const saved = join(ground.folder, `${name}.exports`);
    const variables = variablesWith(more);
    const running = launch(bash(`${script}\nenv -0 > '${saved}'`), { folder, variables, logFile: logFile("shell") });
    closing.add(() => running.stop());
    const { code } = await running.ended;
    const settings = existsSync(saved) ? readFileSync(saved, "utf8").matchAll(/(?<=^|\0)(RACKBOND_\w+)=([^\0]*)/g) : [];
    for (const [, setting, value] of settings) if (variables[setting!] !== value) exported[setting!] = value!;
    rmSync(saved, { force: true });
    const out = running.transcript();
    // The status is often asked for while something is broken on purpose, so `untilStatus` judges its warnings.
    if (!script.includes("deploy status")) ground.printed.push({ script, out });
    return { code, out };
  }

  function linesOf(block: string): string {
    const code = guideBlocks().get(block);
    if (code === undefined) throw new Error(`the guide has no block ${block}`);
    steps.push(...[...code.matchAll(/^rackbond /gm)].map(() => ({ party: name, block })));
    return code;
  }

  const services = new Map<string, Running>();
  async function serve(service: string, line: string, more: Variables = {}): Promise<void> {
    const running = launch(bash(`exec ${line}`), { folder, variables: variablesWith(more), logFile: logFile(service) });
    closing.add(() => running.stop());
    services.set(service, running);
    await running.ready(STARTED);
  }

  return {
    name,
    folder,
    run,
    serve,
    /** Runs a block of the guide, whatever its exit code. */
    attempt: (block: string, more?: Variables) => run(linesOf(block), more),
    /** Runs a block of the guide, which must succeed at its first try, and returns what it printed. */
    async follow(block: string, more?: Variables, adapt = (lines: string) => lines): Promise<string> {
      const { code, out } = await run(adapt(linesOf(block)), more);
      expect(code, `${name}, ${block}:\n${out.slice(-3000)}`).to.equal(0);
      return out;
    },
    /** Runs a line of the crontab, and returns what cron would mail, which is nothing after a success. */
    async runCron(words: string, more?: Variables): Promise<string> {
      const { line } = findCronLine(words);
      const { out } = await run(line, more);
      const log = readFileSync(join(folder, />(\S+\.log) /.exec(line)![1]!), "utf8");
      ground.printed.push({ script: line, out: log });
      return out.trim();
    },
    /** Leaves the party with an empty folder and a new shell, and with only the named folder, which was kept elsewhere. */
    async loseMachine(kept: string): Promise<void> {
      await Promise.all([...services.values()].map((service) => service.stop()));
      for (const entry of readdirSync(folder)) if (entry !== kept) rmSync(join(folder, entry), { recursive: true });
      for (const setting of Object.keys(exported)) Reflect.deleteProperty(exported, setting);
    },
    /** Starts the service of a block of the guide. */
    start: (block: string, more?: Variables) => serve(block, linesOf(block), more),
    stop: (service: string) => services.get(service)!.stop(),
    readLog: (service: string) => readFileSync(logFile(service), "utf8"),
    read: (file: string) => readFileSync(join(folder, file), "utf8"),
    /** Hands a file or a folder to another party, as by mail. */
    send(file: string, to: { readonly folder: string }, as = file): void {
      cpSync(join(folder, file), join(to.folder, as), { recursive: true });
    },
  };
}
