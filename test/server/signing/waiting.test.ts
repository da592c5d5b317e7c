import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";

import { expect } from "chai";

import { program } from "../../../server/cli/program.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { runHere } from "../../worlds/commands.ts";
import { hour, startMarket, USD, type MarketStage } from "../../worlds/market.ts";

const PREPAY = "operator lease prepay --lease 1 --amount 500";

describe("a command whose question is answered late", () => {
  let s: MarketStage;
  let reset: () => Promise<void>;
  before(async () => {
    s = await startMarket();
    writeFileSync(join(s.folder, "own.json"), JSON.stringify(s.deployment));
    await send(s.coinOf(s.bob).approve(s.deployment.addresses.leases, 10_000n * USD));
    reset = await s.mark();
  });
  beforeEach(() => reset());
  after(() => s.stop());

  /** The lessee says yes at a terminal, after `meanwhile` has happened. */
  async function agreeAfter(meanwhile: () => Promise<unknown>) {
    const lessee = s.cast.lessees[0]!;
    const variables = {
      HOME: s.folder,
      RACKBOND_RPC_URL: s.rpcUrl,
      RACKBOND_DEPLOYMENT: "own.json",
      RACKBOND_GAS_KEY: `plain:${lessee.privateKey}`,
    };
    async function* type() {
      await meanwhile();
      yield "y\n";
    }
    const before = await s.coinOf(lessee).balanceOf(lessee);
    const real = Object.getOwnPropertyDescriptor(process, "stdin")!;
    const { code, said } = await runHere(s.folder, variables, PREPAY.split(" "), (name) => {
      Object.defineProperty(process, "stdin", { value: Object.assign(Readable.from(type()), { isTTY: true }) });
      process.stderr.isTTY = true;
      return program(name);
    }).finally(() => Object.defineProperty(process, "stdin", real));
    return { code, said, paid: (before - (await s.coinOf(lessee).balanceOf(lessee))) / USD };
  }

  it("sends what it showed, although time has passed", async () => {
    const { code, said, paid } = await agreeAfter(() => s.reach(hour(-50)));
    expect([code, paid], said).to.deep.equal([0, 500n]);
  });

  it("sends nothing if another account has changed a figure, and names it", async () => {
    const { code, said, paid } = await agreeAfter(() => send(s.as(s.bob).leases.prepay(1, 500n * USD)));
    expect([code, paid], said).to.deep.equal([1, 0n]);
    expect(said).to.match(/It was "In the lease's escrow: 12,000.00.*It is now "In the lease's escrow: 12,500.00/);
  });

  it("sends nothing if the account has sent something else", async () => {
    const { code, said, paid } = await agreeAfter(() => send(s.coinOf(s.cast.lessees[0]!).approve(s.bob, 1)));
    expect([code, paid], said).to.deep.equal([1, 0n]);
    expect(said).to.contain("The account has sent another transaction meanwhile.");
  });
});
