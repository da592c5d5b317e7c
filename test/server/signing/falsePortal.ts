import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";

import { expect } from "chai";
import { parseEther, toQuantity, type Wallet } from "ethers";

import { connectChain } from "../../../server/chain/provider.ts";
import { runHere, type Variables } from "../../worlds/commands.ts";
import { writeKeystore } from "../../worlds/keystores.ts";
import { MODEL, startMarket } from "../../worlds/market.ts";
import { serve } from "../agent/places.ts";
import { serveChain } from "../compute/served.ts";
import { STRANGER } from "./variants.ts";

// A real API behind a server that tells whole lies. The user has the true deployment file and its own node. This file has
// no test.

export type FalsePortal = Awaited<ReturnType<typeof startFalsePortal>>;

interface Lies {
  /** Gives the address that the real API is asked instead. */
  redirect?: (url: string) => string;
  /** By the method and the path of a request. */
  changes: Record<string, (answer: never) => object>;
  isDown?: boolean;
}

async function startChain(chainId: number | undefined) {
  const market = await startMarket();
  if (chainId === undefined) return market;
  await market.provider.send("anvil_setChainId", [chainId]);
  const provider = await connectChain(market.rpcUrl, chainId);
  const stop = () => market.stop().finally(() => provider.destroy());
  return { ...market, deployment: { ...market.deployment, chainId }, provider, stop };
}

/** `chainId`: the chain passes for this public one. */
export async function startFalsePortal(chainId?: number) {
  const s = await startChain(chainId);
  const api = await serveChain(s.provider, s.deployment);
  let lies: Lies = { changes: {} };
  let testCount = 0;
  const write = (name: string, json: object) => writeFileSync(join(s.folder, name), JSON.stringify(json));
  write("own.json", s.deployment);
  const portal = await serve((request, response) => {
    const { method, url = "", headers } = request;
    if (lies.isDown === true) return void request.destroy();
    void buffer(request).then(async (payload) => {
      await api.get("/v1/leases"); // lets the API see the newest block
      const asked = { method: method as "GET", url: lies.redirect?.(url) ?? url, headers, payload };
      const real = await api.app.inject({ ...asked, remoteAddress: `127.0.1.${testCount}` });
      const change = lies.changes[`${method} ${url.split("?")[0]}`];
      const { "content-length": _, ...kept } = real.headers;
      response.writeHead(real.statusCode, kept).end(change ? JSON.stringify(change(real.json())) : real.rawPayload);
    });
  });
  await s.provider.send("anvil_setBalance", [STRANGER.address, toQuantity(parseEther("1"))]);
  const rewind = await s.mark();

  const run = (by: Wallet, line: string, more: Variables = {}) => {
    const usual = {
      HOME: s.folder,
      RACKBOND_API: portal.url,
      RACKBOND_RPC_URL: s.rpcUrl,
      RACKBOND_DEPLOYMENT: "own.json",
      RACKBOND_GAS_KEY: chainId === undefined ? `plain:${by.privateKey}` : writeKeystore(s.folder, by),
    };
    return runHere(s.folder, { ...usual, ...more }, line.split(" "));
  };
  const done = async (by: Wallet, line: string, more?: Variables) => {
    const { code, out, said } = await run(by, line, more);
    expect(code, `${line}\n${said}`).to.equal(0);
    return out;
  };
  /** The portal comes back from a backup that is older than its papers. */
  const restorePortal = async () => {
    for (const table of ["lease_drafts", "applications"]) await api.store.db.query(`delete from ${table}`);
  };
  const forgetAll = () => rmSync(join(s.folder, ".rackbond"), { recursive: true, force: true });

  return {
    ...s,
    api,
    url: portal.url,
    write,
    run,
    done,
    restorePortal,
    forgetAll,
    lie: (given: Partial<Lies>) => void (lies = { changes: {}, ...given }),

    /** Submits application 1001, of one lot that is to be let to Bob at 12,000 a month. */
    async submit(by: Wallet, flags = "") {
      const lots = [{ model: MODEL.name, gpus: 8, country: "US", cost: "200000", lease: { rent: "12000" } }];
      const classes = [{ principal: "50000", coupon: "8.25%" }];
      write("deal.json", { start: "2026-02-01", name: "own", ownership: "loan", termMonths: 24, lots, classes });
      return await done(by, `sponsor submit --deal deal.json --lessees ${s.bob.address}${flags}`);
    },

    async clear() {
      lies = { changes: {} };
      testCount++;
      await rewind();
      await restorePortal();
      forgetAll();
    },

    async stop() {
      await portal.close();
      await api.stop();
      await s.stop();
    },
  };
}
