import { messageOf } from "../base/failure.ts";
import { readKept, writeKept } from "./keptFiles.ts";

// Keeps what a node has answered about old blocks, beside their kept events, and is removed with those. Each key includes a
// block's hash, so no answer outlasts its block. Only one numbered part is in memory, because all can have gigabytes.

export interface KeptAnswers {
  /** The answers to some keys of one part. `ask` gets those that are not kept. Calls must not overlap. */
  answersTo(part: number, keys: readonly string[], ask: Ask): Promise<(string | undefined)[]>;
  /** Writes the open part, if it has grown. */
  save(): Promise<void>;
}

/** Undefined stands for no answer, which is not kept. */
type Ask = (key: string) => Promise<string | undefined>;

/** `stem` begins the files' paths, and `what` names the answers in a sentence. */
export function keptAnswers(stem: string, what: string, say: (line: string) => void): KeptAnswers {
  let open = { part: NaN, answers: new Map<string, string>(), hasGrown: false };
  let [isNamed, canWrite] = [false, true];

  const save = async () => {
    if (!open.hasGrown || !canWrite) return;
    open.hasGrown = false;
    await writeKept(`${stem}${open.part}`, [...open.answers]).catch((error: unknown) => {
      canWrite = false;
      say(`${what} cannot be kept: ${messageOf(error)}; make room, or name another folder in RACKBOND_EVENTS`);
    });
  };

  const turnTo = async (part: number) => {
    await save();
    const kept = await readKept<[string, string][]>(`${stem}${part}`);
    if (kept === "damaged") say(`${stem}${part} is damaged, so the node is asked again`);
    open = { part, answers: new Map(kept === "damaged" ? [] : kept), hasGrown: false };
    if (isNamed || open.answers.size === 0) return;
    isNamed = true;
    say(`${what} of old blocks come from an earlier run too, kept in ${stem}*`);
  };

  return {
    save,
    async answersTo(part, keys, ask) {
      if (part !== open.part) await turnTo(part);
      const asked = open;
      const answerTo = async (key: string) => {
        const answer = asked.answers.get(key) ?? (await ask(key));
        if (answer === undefined || asked.answers.has(key)) return answer;
        asked.answers.set(key, answer);
        asked.hasGrown = true;
        return answer;
      };
      return await Promise.all(keys.map(answerTo));
    },
  };
}
