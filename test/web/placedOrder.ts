import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { build } from "vite";
import { signedDigest } from "../../server/protocol/order.ts";
import type { SignedOrder } from "../../server/protocol/api/exchange.ts";
import { USD } from "../contracts/facility-world.ts";
import { networkHelpers, stage } from "../contracts/exchange-world.ts";
import { ROOT } from "../architecture/project.ts";

// Checks what the trade page has a wallet sign against the contracts. Requests to the API are only recorded.

/** What is used of web/pages/trade/tradeActions.ts, whose own types need a browser's. */
interface TradeActions {
  placeAction(
    placement: object,
    talk: object,
  ): { plan(chain: object): Promise<{ steps: { run(chain: object): Promise<unknown> }[]; warnings: string[] }> };
}

describe("an order placed in the portal", () => {
  let outDir: string;
  let portal: TradeActions;
  const { fetch } = globalThis;

  before(async () => {
    outDir = mkdtempSync(join(tmpdir(), "rackbond-trade-"));
    await build({
      configFile: false,
      root: ROOT,
      logLevel: "error",
      ssr: { noExternal: true },
      build: { ssr: "web/pages/trade/tradeActions.ts", outDir, emptyOutDir: true },
    });
    portal = (await import(join(outDir, "tradeActions.js"))) as TradeActions;
  });
  after(() => {
    globalThis.fetch = fetch;
    rmSync(outDir, { recursive: true, force: true });
  });

  it("is bound to the principal repaid at its preview if it buys, and unbound if it sells", async () => {
    const s = await networkHelpers.loadFixture(stage);
    await s.pay(100_000n * USD);
    const repaidRay = await s.senior.principalPerShareRay();
    expect(repaidRay > 0n).to.equal(true);
    const [token, asset, exchange] = [s.selling.shareToken, s.selling.asset, await s.exchange.getAddress()];
    const said = String;
    // Each text is its own key.
    const words = new Proxy<Record<string, unknown>>(
      { placeTitle: said, allow: said },
      {
        get: (phrases, name: string) => phrases[name] ?? name,
      },
    );
    const talk = {
      words,
      field: words,
      cash: said,
      shares: said,
      price: said,
      percent: said,
      when: said,
      quote: () => undefined,
      of: { token, asset, symbol: "A", name: "A", coin: { unit: "USD", decimalCount: 6 } },
    };
    const handedIn: SignedOrder[] = [];
    globalThis.fetch = (_, init) => {
      handedIn.push(JSON.parse(init?.body as string) as SignedOrder);
      return Promise.resolve(Response.json({}));
    };
    for (const [isSell, signer] of [
      [false, s.carol],
      [true, s.alice],
    ] as const) {
      const chain = {
        account: signer.address,
        signer,
        provider: s.ethers.provider,
        addresses: { exchange },
        contracts: {
          exchange: s.exchange.connect(signer),
          classToken: (at: string) => s.senior.attach(at).connect(signer),
        },
      };
      const placement = { isSell, shares: USD, priceWad: 10n ** 18n, maxAccruedWad: 0n, lifeSec: 600n };
      const { steps, warnings } = await portal.placeAction(placement, talk).plan(chain);
      expect(warnings.includes("boundNote")).to.equal(!isSell);
      await steps.at(-1)!.run(chain);
      const { order, signature } = handedIn.at(-1)!;
      const signed = signedDigest(s.domain, order as never, signature);
      expect(signed.maxRepaidRay).to.equal(isSell ? undefined : repaidRay);
      expect(await s.exchange.statusOf(order, signature, s.ethers.ZeroAddress)).to.deep.equal([0n, USD]);
    }
  });
});
