import pg from "pg";

import { Failure, messageOf } from "../base/failure.ts";
import { isOutage } from "../base/outage.ts";
import type { DatabaseHost } from "./hosts.ts";
import { explainConnection } from "./refusals.ts";
import { connectionOf } from "./remote.ts";

type Connected = (error: Error | undefined, client: pg.PoolClient | undefined, release: () => void) => void;

/** How the pool says that all its connections are in use, which is no fault of the host. */
const IS_BUSY = /^timeout exceeded when trying to connect/;

/**
 * A pool over several hosts. It stays with a host until a new connection to it fails, and then tries the next ones.
 * The settings lead to the first host, and their `onConnect` must refuse a server that is not the primary.
 */
export class FailoverPool extends pg.Pool {
  readonly #hosts: readonly DatabaseHost[];
  /** The settings are made anew at each change, because `sslmode=prefer` has to ask a host that runs. */
  #current: { readonly place: number; connection?: Promise<pg.ClientConfig> };

  constructor(hosts: readonly DatabaseHost[], settings: pg.PoolConfig) {
    super(settings);
    this.#hosts = hosts;
    this.#current = { place: 0, connection: Promise.resolve({ connectionString: settings.connectionString }) };
  }

  override connect(): Promise<pg.PoolClient>;
  /** The pool's own `query` uses this form. */
  override connect(callback: Connected): void;
  override connect(callback?: Connected): Promise<pg.PoolClient> | void {
    if (callback === undefined) return this.#connectInTurn();
    this.#connectInTurn().then(
      (client) => callback(undefined, client, () => client.release()),
      (error: unknown) => callback(error as Error, undefined, () => undefined),
    );
  }

  async #connectInTurn(): Promise<pg.PoolClient> {
    const reasons: string[] = [];
    let cause: unknown;
    for (;;) {
      const tried = this.#current;
      const host = this.#hosts[tried.place]!;
      try {
        Object.assign(this.options, await (tried.connection ??= connectionOf(host.url)));
        return await super.connect();
      } catch (error) {
        if (this.ending || IS_BUSY.test(messageOf(error))) throw error;
        if (this.#current === tried) this.#current = { place: (tried.place + 1) % this.#hosts.length };
        // A host that is away may be the primary, so a standby's refusal must not hide that waiting can help.
        if (!isOutage(cause)) cause = error;
        const reason = explainConnection(error, this.options).message;
        if (reasons.push(`At ${host.name}, ${reason}`) === this.#hosts.length)
          throw new Failure(
            "Store_Unreachable",
            `no host of DATABASE_URL can be used; check that it names the primary server. ${reasons.join(". ")}`,
            { cause },
          );
      }
    }
  }
}
