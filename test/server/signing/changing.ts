import { cpSync, rmSync } from "node:fs";

import { expect } from "chai";
import { id } from "ethers";

import { IS_DEEP } from "../../deep.ts";
import type { Answer, Upstream } from "./relay.ts";
import { replaceMethod, type Line, type Stage, type Watched } from "./stage.ts";
import { listVariants, watchReads, type Others, type Variant } from "./variants.ts";

// Runs a command with true inputs, and again with one field changed. This file has no test.

const SEED = process.env["SUITE_SEED"] ?? "1";
const SAMPLE_COUNT = 4;

/** One use of a verb in a world that was prepared for it. */
export interface Use extends Omit<Line, "line"> {
  readonly flags?: string;
  /** The files that somebody else has supplied. */
  readonly files?: readonly string[];
  /** Signs a changed file again, as its author can. */
  readonly signAgain?: (text: string) => Promise<string>;
  readonly others?: Others;
  /** Answers in place of the portal. */
  readonly upstream?: Upstream;
  /** Asserts the limit that protects the user. It is called after each run. */
  readonly checkBound?: (signed: readonly string[]) => void | Promise<void>;
  readonly exitCode?: number;
  /** Takes the next command line from what the verb prints. What that line signs counts as the verb's. */
  readonly findNext?: (out: string) => string | undefined;
}

export interface Case<On extends Stage = Stage> {
  readonly verbs: readonly string[];
  /** Tells the cases of one verb apart. */
  readonly when?: string;
  /** The options and arguments whose content is changed; by default `--api`. */
  readonly inputs?: readonly string[];
  /** `reads`: it signs nothing but a sign-in. `ignoresPortal`: it reads no field of an answer. */
  readonly only?: "reads" | "ignoresPortal";
  /** The fields that may change what is signed, each with its reason. */
  readonly mayDecide?: readonly (readonly [field: RegExp, reason: string])[];
  /** Fields that must not decide, and are changed in every run of the suite. */
  readonly always?: RegExp;
  /** A sign-in is the same for all verbs, so only one case changes its answers. */
  readonly changesSignIn?: boolean;
  /** Only a deep run has the time for it. */
  readonly isSlow?: boolean;
  readonly needsSsh?: boolean;
  prepare(stage: On): Use | Promise<Use>;
}

interface Change extends Variant {
  /** The key of an answer, or the name of a file. */
  readonly source: string;
  /** Such as "GET /v1/orders.items.0.order.maker". */
  readonly name: string;
}

/** The key was asked for the same, or the command ended with an error before it asked for anything else. */
function isHarmless({ signed, code }: Watched, honest: Watched): boolean {
  const isStart = signed.every((one, at) => one === honest.signed[at]);
  return isStart && (signed.length === honest.signed.length || code !== 0);
}

/** Notes which fields of these answers are read while `work` runs. */
async function withReads<Result>(answers: ReadonlyMap<string, Answer>, work: () => Promise<Result>) {
  const reads = new Map<string, Set<string>>();
  const bodies = new Set([...answers.values()].map(({ body }) => body));
  const undo = replaceMethod(JSON, "parse", (real, text: string) => {
    if (!bodies.has(text)) return real();
    if (!reads.has(text)) reads.set(text, new Set([""]));
    return watchReads(real(), reads.get(text)!);
  });
  return { result: await work().finally(undo), reads };
}

/** Tries a case, and returns the number of changes that it has and the number that were tried. */
export async function tryCase<On extends Stage>(stage: On, verb: string, one: Case<On>): Promise<[number, number]> {
  const { provider, home } = stage;
  await stage.clear();
  const use = await one.prepare(stage);
  const { files = [], upstream = stage.portal } = use;
  const line = { ...use, line: `${verb} ${use.flags ?? ""}` };
  const prepared = `${home}.prepared`;
  rmSync(prepared, { recursive: true, force: true });
  cpSync(home, prepared, { recursive: true });

  const answers = new Map<string, Answer>();
  const run = async (change?: Change, isRecording = false) => {
    const snapshot: unknown = await provider.send("evm_snapshot", []);
    const given = isRecording ? answers : new Map(answers);
    if (change !== undefined && files.includes(change.source))
      stage.write(change.source, (await use.signAgain?.(change.text).catch(() => undefined)) ?? change.text);
    else if (change !== undefined) given.set(change.source, { ...answers.get(change.source)!, body: change.text });
    const tape = { answers: given, isRecording, upstream };
    let watched = await stage.watch(line, tape);
    if (use.findNext !== undefined) {
      const next = use.findNext(watched.out);
      // Without a line, the user has nothing to sign.
      const then =
        next === undefined ? { ...watched, code: 1, signed: [] } : await stage.watch({ ...line, line: next }, tape);
      watched = { ...then, said: watched.said + watched.out + then.said, signed: [...watched.signed, ...then.signed] };
    }
    try {
      await use.checkBound?.(watched.signed);
    } catch (error) {
      expect.fail(`${change?.name ?? "no field"} as ${change?.change ?? "it is"} passes the bound: ${String(error)}`);
    }
    await provider.send("evm_revert", [snapshot]);
    rmSync(home, { recursive: true });
    cpSync(prepared, home, { recursive: true });
    return watched;
  };

  const honest = await run(undefined, true);
  expect(honest.code, honest.said + honest.out).to.equal(use.exitCode ?? 0);
  expect(honest.signed.length > 0, `it signs: ${honest.signed.join("\n")}`).to.equal(one.only !== "reads");
  if (one.only === "reads" && one.changesSignIn !== true) return [0, 0];

  // Without this run, a command that fails on the recorded answers would pass every change.
  const { result: again, reads } = await withReads(answers, () => run());
  expect([again.code, again.signed], `a second run is the same\n${again.said}`).to.deep.equal([
    honest.code,
    honest.signed,
  ]);

  const changesOf = (source: string, text: string, read?: ReadonlySet<string>) =>
    listVariants(text, use.others)
      // A field that a command does not read cannot change what it does.
      .filter(({ field }) => read?.has(field) ?? true)
      .map((variant) => ({ ...variant, source, name: source.replace(/\?\S*/, "") + variant.field }));
  const changes = [
    ...[...answers]
      .filter(([key, { status }]) => status < 300 && (one.changesSignIn === true || !key.includes("/v1/session")))
      .flatMap(([key, { body }]) => changesOf(key, body, reads.get(body))),
    ...files.flatMap((file) => changesOf(file, stage.read(file))),
  ];
  expect(changes.length > 0, `it reads fields, such as ${changes[0]?.name}`).to.equal(one.only !== "ignoresPortal");
  const always = changes.filter(({ name }) => one.always?.test(name));
  if (one.always !== undefined) expect(always, `fields like ${one.always}`).to.not.have.length(0);
  const drawn = changes
    .filter((change) => !always.includes(change))
    .map((change, at) => ({ change, lot: id(`${SEED} ${verb} ${at}`) }))
    .sort((a, b) => a.lot.localeCompare(b.lot));
  const tried = IS_DEEP ? changes : [...always, ...drawn.slice(0, SAMPLE_COUNT).map(({ change }) => change)];

  const allowed = (one.mayDecide ?? []).map(([field]) => field);
  const deciding: (Change & Watched)[] = [];
  for (const change of tried) {
    const watched = await run(change);
    if (!isHarmless(watched, honest)) deciding.push({ ...change, ...watched });
  }
  const faults = deciding
    .filter(({ name }) => !allowed.some((field) => field.test(name)))
    .map(
      ({ name, change, signed, code }) =>
        `${name} as ${change}: ${signed.length} of ${honest.signed.length} signed, exit code ${code}`,
    );
  expect(faults, `these fields decide what is signed:\n${faults.join("\n")}\n`).to.have.length(0);
  const stale = IS_DEEP ? allowed.filter((field) => !deciding.some(({ name }) => field.test(name))) : [];
  expect(stale.map(String), "these fields do not decide any more").to.deep.equal([]);
  return [changes.length, tried.length];
}
