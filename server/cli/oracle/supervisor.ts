import { fork, type ChildProcess } from "node:child_process";
import { getCompileCacheDir } from "node:module";
import { dirname } from "node:path";

import type { VoterFigures } from "../../api/metrics.ts";
import type { Relay } from "../../api/peerRelay.ts";
import type { Config } from "../../base/config.ts";
import { Failure, messageOf } from "../../base/failure.ts";
import { environmentForOthers } from "../../base/subprocess.ts";
import type { PeerPlace } from "../../oracle/peerBook.ts";
import type { SignToken, TokenClaim } from "../../oracle/peerToken.ts";
import { HEAP_FLAGS } from "./parts.ts";
import type { SelfFacts } from "./selfWatch.ts";

// The voting process starts the public one, and replaces it if it ends or hangs. It does not end with it, because the
// public could then stop the vote.

export interface Opening {
  readonly config: Config;
  readonly relay: Relay | undefined;
}

/** What only the voting process knows, and the public one shows. */
export interface VoterState extends Omit<VoterFigures, keyof SelfFacts>, SelfFacts {
  readonly isCurrent: boolean;
  readonly places: readonly PeerPlace[];
  /** Cause and remedy while events are missing. */
  readonly gap?: string | undefined;
  /** Changes whenever the stored events change. */
  readonly version: number;
  /** How often the follower has caught up with the chain. */
  readonly turnCount: number;
  readonly chainRequests: readonly (readonly [string, number])[];
}

export type ToPublic =
  | { readonly type: "open"; readonly opening: Opening; readonly state: VoterState }
  | { readonly type: "state"; readonly state: VoterState }
  | { readonly type: "token"; readonly id: number; readonly token?: string };

export type FromPublic =
  | { readonly type: "listening"; readonly url: string; readonly port: number }
  | { readonly type: "failed"; readonly code: string; readonly message: string }
  | { readonly type: "alive" }
  | { readonly type: "sign"; readonly id: number; readonly claim: TokenClaim };

export interface Voter {
  readonly state: () => VoterState;
  readonly signToken: SignToken;
  readonly log: (line: string) => void;
}

export interface Supervisor {
  /** The address of the public port. It is rejected if the first start fails. */
  readonly url: Promise<string>;
  /** Sends the voter's state now. */
  tell(): void;
  stop(): Promise<void>;
}

const PROGRAM = new URL("./publicProcess.ts", import.meta.url);
const BEAT_MS = 1_000;
/** Beats are counted rather than time, so a machine that was suspended does not look like a process that hangs. */
const MAX_SILENT_BEATS = 120;
const STOP_MS = 15_000;

export function supervisePublic(
  { config, relay }: Opening,
  voter: Voter,
  program = PROGRAM,
  beatMs = BEAT_MS,
): Supervisor {
  const first = Promise.withResolvers<string>();
  let { port } = config;
  let child: ChildProcess | undefined;
  let ended: Promise<unknown>;
  let timer: NodeJS.Timeout | undefined;
  let [isListening, isStopped, silentCount] = [false, false, 0];

  // A message to a process that has just ended is dropped.
  const send = (message: ToPublic, to = child) => void to?.send(message, () => undefined);
  const tell = () => send({ type: "state", state: voter.state() });

  const start = () => {
    const cache = getCompileCacheDir();
    const own = fork(program, {
      execArgv: [...process.execArgv, ...HEAP_FLAGS],
      env: { ...environmentForOthers(), NODE_COMPILE_CACHE: cache && dirname(cache) },
    });
    let failure: Error | undefined;
    [child, isListening, silentCount] = [own.connected ? own : undefined, false, 0];
    own.on("error", (error) => (failure = error));
    send({ type: "open", opening: { config: { ...config, port }, relay }, state: voter.state() });
    own.on("message", (message: FromPublic) => {
      silentCount = 0;
      if (message.type === "failed") failure = new Failure(message.code, message.message);
      else if (message.type === "sign") {
        const answer = (token?: string) => send({ type: "token", id: message.id, token }, own);
        voter.signToken(message.claim).then(answer, () => answer());
      } else if (message.type === "listening") {
        isListening = true;
        port = message.port; // a successor takes the same one, also if any free one was asked for
        if (!isStopped) timer ??= setInterval(beat, beatMs);
        first.resolve(message.url);
      }
    });
    ended = new Promise((resolve) => own.once("close", resolve)).then(() => {
      child = undefined;
      const cause = failure?.message ?? own.signalCode ?? `exit code ${own.exitCode}`;
      first.reject(
        failure ??
          new Failure(
            "Oracle_NoPublicProcess",
            `the public process ended at its start (${cause}); check the log and the limit of memory`,
          ),
      );
      if (timer !== undefined && !isStopped) voter.log(`the public process ended (${cause}); starting another`);
    });
  };

  const beat = () => {
    if (child === undefined) {
      try {
        start();
      } catch (error) {
        voter.log(`the public process cannot be started; trying again: ${messageOf(error)}`);
      }
    } else if (++silentCount === MAX_SILENT_BEATS) {
      voter.log("the public process hangs, and is killed");
      child.kill("SIGKILL");
    } else tell();
  };

  start();
  return {
    url: first.promise,
    tell,
    async stop() {
      isStopped = true;
      clearInterval(timer);
      child?.kill(isListening ? "SIGTERM" : "SIGKILL");
      const impatient = setTimeout(() => child?.kill("SIGKILL"), STOP_MS);
      await ended;
      clearTimeout(impatient);
    },
  };
}
