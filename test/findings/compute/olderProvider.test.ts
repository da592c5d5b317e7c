import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { RENT } from "../../../server/actions/compute/renting.ts";
import { planFromTexts } from "../../../server/actions/fields.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { SIGNALS } from "../../../server/protocol/compute/signals.ts";
import { addressOf } from "../../../server/protocol/compute/ssh.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { openBastion } from "../../../server/provider/bastion.ts";
import { needsSshd, startGround, type Ground } from "../../server/provider/ground.ts";
import { runHere } from "../../worlds/commands.ts";
import { hour, startMarket, type MarketStage } from "../../worlds/market.ts";

// Every new offer once claimed a provider that gives signals. One of 0.3.0 gives none, so nobody could rent from it.

describe("Finding: a new offer of a seller whose provider gives no signals", () => {
  let s: MarketStage;
  let g: Ground;
  let seriesId: string;

  function run(line: string, by = s.alice) {
    const place = { HOME: s.folder, RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: s.rpcUrl };
    return runHere(s.folder, { ...place, RACKBOND_GAS_KEY: `plain:${by.privateKey}` }, ["compute", ...line.split(" ")]);
  }
  const rent = (flags: string) => run(`rent --series ${seriesId} --hours 2 --price 2 ${flags}`);
  const endpoint = () => `${g.bastion.user}@${addressOf(g.bastion)}`;
  const hosting = () => `--bastion ${endpoint()} --host-key ${g.at("bastion-key.pub")} --daemon ${s.bob.address}`;

  before(async function () {
    needsSshd(this);
    s = await startMarket();
    g = await startGround();
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    const { out } = await run(
      `offer --lot 3 --from 2026-01-01 --days 2 --price 2 --step 0 ${hosting()} --json`,
      s.cast.operator,
    );
    ({ seriesId } = JSON.parse(out) as { seriesId: string });
    await s.reach(hour(0));
  });
  beforeEach(() => openBastion(g.at("data"))([]));
  after(async () => {
    await (g as Ground | undefined)?.stop();
    await (s as MarketStage | undefined)?.stop();
  });

  it("is rented, and the buyer is told before paying", async () => {
    const { code, said } = await rent("--from 2026-01-02 --wait 0");
    expect(code, said).to.equal(0);
    expect(said).to.match(/its provider cannot be checked.*Paid\./s);
  });

  it("has a warning in the plan that the portal shows", async () => {
    const contracts = contractsAt(s.deployment.addresses, s.provider);
    const asset = await unitOf({ contracts }, s.deployment.addresses.asset);
    const context = { contracts, asset, provider: s.provider, deployment: s.deployment, account: s.alice.address };
    const plan = await planFromTexts(RENT, context, {
      series: seriesId,
      hours: "2",
      price: "2",
      key: g.key("buyer").accessKey,
    });
    expect(plan.warnings!.map(({ en }) => en).join()).to.contain("cannot be checked");
  });

  it("is mended by naming the bastion again, if 0.4.0 gave it an empty statement", async () => {
    const stated = { endpoint: endpoint(), hostKey: `${g.bastion.hostKey} rackbond:{}`, daemon: s.bob };
    await send(s.marketOf(s.cast.operator).setBastion(seriesId, stated));
    const { out } = await run(`bastion --series ${seriesId} ${hosting()}`, s.cast.operator);
    expect(out).not.to.contain("0.4.0");
    expect((await rent("--dry-run")).code).to.equal(0);
  });

  it("has no such note once the provider gives signals", async () => {
    const running = [0, 60, 120].map((sec) => SIGNALS.running(Date.now() / 1000 + sec));
    openBastion(g.at("data"))([], [SIGNALS.installed(), SIGNALS.ready(BigInt(seriesId)), ...running]);
    const { code, out, said } = await rent("--dry-run");
    expect(code, said).to.equal(0);
    expect(out + said).not.to.contain("cannot be checked");
  });
});
