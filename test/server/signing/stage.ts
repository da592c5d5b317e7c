import { AsyncLocalStorage } from "node:async_hooks";
import nodeCrypto from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import timers from "node:timers/promises";

import { expect } from "chai";
import { TypedDataEncoder, getBytes, id, parseEther, toQuantity, type JsonRpcProvider, type Wallet } from "ethers";

import { GasSigner } from "../../../server/keys/gasSigner.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";
import { runHere, type Outcome, type Variables } from "../../worlds/commands.ts";
import type { Served } from "../compute/served.ts";
import { startRelay, type Tape, type Upstream } from "./relay.ts";
import { STRANGER } from "./variants.ts";

// Runs commands in a world whose real API stands behind a relay, and notes all that they sign. This file has no test.

/** A chain with its API. */
export interface Place {
  readonly folder: string;
  readonly rpcUrl: string;
  readonly provider: JsonRpcProvider;
  readonly deployment: Deployment;
  readonly api: Served;
  /** Brings the chain back to its start. */
  reset(): Promise<void>;
  stop(): Promise<void>;
}

export interface Line {
  readonly by: Wallet;
  readonly line: string;
  readonly variables?: Variables | undefined;
  /** The verb signs the time of its machine. */
  readonly stoppedClockMs?: number | undefined;
}

export interface Watched extends Outcome {
  /**
   * Each transaction and message that the key has signed, in order. What the command hands to the portal is among
   * them, because a later command takes that for the account's own.
   */
  readonly signed: readonly string[];
}

/** The pause between two turns that a case gives to a service. */
export const TURN_SEC = 111;

/** What the API keeps although the chain goes back. */
const PAPERS = ["orders", "lease_drafts", "credential_requests", "prospectuses", "applications", "findings", "hosts"];

const toJson = (value: unknown) =>
  JSON.stringify(value, (_, one: unknown) => (typeof one === "bigint" ? `${one}` : one));

/** Replaces a method, and returns a function that undoes this. */
export function replaceMethod<Owner extends object>(
  owner: Owner,
  name: keyof Owner,
  instead: (real: () => unknown, ...args: never[]) => unknown,
): () => void {
  const real = owner[name] as (...args: never[]) => unknown;
  Reflect.set(owner, name, function (this: unknown, ...args: never[]) {
    return instead(() => real.apply(this, args), ...args);
  });
  return () => void Reflect.set(owner, name, real);
}

export type Stage<World extends Place = Place> = World & Awaited<ReturnType<typeof addCommands>>;

export async function startStage<World extends Place>(world: World): Promise<Stage<World>> {
  return { ...world, ...(await addCommands(world)) };
}

async function addCommands(world: Place) {
  const { provider, api } = world;
  const relay = await startRelay();
  const home = join(world.folder, "home");
  /** Tells the command from the servers of this process. */
  const commanding = new AsyncLocalStorage<true>();

  /** Each case has an address of its own, or the API's limits for one address would make later cases wait. */
  let caseCount = 0;

  const portal: Upstream = async ({ method, url, headers, payload }) => {
    // The API of these worlds has no files, so the lists are served from the folder `oracle`.
    const list = join(home, "oracle", url.replace("/v1/files/", ""));
    if (url.startsWith("/v1/files/") && existsSync(list))
      return { status: 200, headers: {}, body: readFileSync(list, "utf8") };
    await api.get("/v1/gate"); // lets the API see the newest block
    const remoteAddress = `127.0.1.${caseCount}`;
    const real = await api.app.inject({ method: method as "GET", url, headers, payload, remoteAddress });
    return { status: real.statusCode, headers: real.headers, body: real.body };
  };

  const run = ({ by, line, variables }: Line) => {
    const usual = {
      HOME: home,
      RACKBOND_API: relay.url,
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    const words = [...line.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
    return runHere(home, { ...usual, ...variables }, words);
  };

  const write = (name: string, content: string | object) => {
    mkdirSync(dirname(join(home, name)), { recursive: true });
    writeFileSync(join(home, name), typeof content === "string" ? content : toJson(content), { mode: 0o600 });
  };

  return {
    home,
    url: relay.url,
    portal,
    write,
    read: (name: string) => readFileSync(join(home, name), "utf8"),

    /** Runs a command with the true portal, and returns its output. It must succeed. */
    async done(by: Wallet, line: string, variables?: Variables): Promise<string> {
      relay.load({ answers: new Map(), isRecording: true, upstream: portal });
      const { code, out, said } = await run({ by, line, variables });
      expect(code, `${line}\n${said}${out}`).to.equal(0);
      return out;
    },

    /** Runs a command to its end. Its salts are the same in each run. */
    async watch(line: Line, tape: Tape): Promise<Watched> {
      const signed: string[] = [];
      const note = (real: () => unknown, what: unknown) => (signed.push(toJson(what)), real());
      const signIn = `${new URL(relay.url).host} wants you to sign in with your Ethereum account:\n${line.by.address}\n`;
      const isCommand = () => commanding.getStore() === true;
      let saltCount = 0;
      const makeSalt = () => Buffer.from(getBytes(id(`${line.line} ${saltCount++}`)));
      const undoings = [
        replaceMethod(GasSigner.prototype, "signTransaction", (real, { to, value, data }: Record<string, unknown>) =>
          note(real, { to, value, data }),
        ),
        replaceMethod(GasSigner.prototype, "signTypedData", (real, ...typed: Parameters<GasSigner["signTypedData"]>) =>
          note(real, TypedDataEncoder.getPayload(...typed)),
        ),
        replaceMethod(GasSigner.prototype, "signMessage", (real, message: unknown) =>
          String(message).replace("http://", "").startsWith(signIn) ? real() : note(real, message),
        ),
        replaceMethod(nodeCrypto, "randomBytes", (real, size: number) =>
          isCommand() && size === 32 ? makeSalt() : real(),
        ),
        replaceMethod(crypto, "getRandomValues", (real, bytes: Uint8Array) =>
          isCommand() && bytes.length === 32 ? (bytes.set(makeSalt()), bytes) : real(),
        ),
        // A service is ended after its first turn.
        replaceMethod(timers, "setTimeout", (real, waitMs: number) =>
          isCommand() && waitMs === TURN_SEC * 1000 ? Promise.reject(new Error("the first turn is over")) : real(),
        ),
        replaceMethod(Date, "now", (real) => (isCommand() ? (line.stoppedClockMs ?? real()) : real())),
      ];
      syncBuiltinESMExports();
      relay.load({
        ...tape,
        onRequest({ method, url, payload }) {
          if (method !== "GET" && !/^\/v1\/session|^\/auth\//.test(url)) signed.push(`${method} ${url} ${payload}`);
        },
      });
      try {
        return { ...(await commanding.run(true, () => run(line))), signed };
      } finally {
        for (const undo of undoings) undo();
        syncBuiltinESMExports();
      }
    },

    /** Empties the home folder and the portal, and brings the chain back to its start. */
    async clear() {
      caseCount++;
      await world.reset();
      // Otherwise a block's time, and with it what is signed after the block, would differ from run to run.
      await provider.send("anvil_setBlockTimestampInterval", [1]);
      await provider.send("anvil_setBalance", [STRANGER.address, toQuantity(parseEther("1"))]);
      for (const table of PAPERS) await api.store.db.query(`delete from ${table}`);
      rmSync(home, { recursive: true, force: true });
      write("deployment.json", world.deployment);
    },

    async stop() {
      await relay.close();
      await world.stop();
    },
  };
}
