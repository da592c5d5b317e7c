import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";

import { openAgedNode } from "../../../scripts/rehearse/agedNode.ts";
import { RANGE_REFUSALS } from "../../../scripts/rehearse/limits.ts";
import { startProvider, type Provider } from "../../../scripts/rehearse/provider.ts";
import { freePort } from "../../../server/base/freePort.ts";
import { until } from "../../../world/until.ts";
import { runHere, startProcess } from "../../worlds/commands.ts";
import { FIRST_PAYMENT_AT, startStage, type Stage } from "../../worlds/withOracles.ts";

const FIVE_YEARS_COUNT = 5 * 365 * 432_000;

describe("rackbond keeper on a chain with the blocks of five years", function () {
  this.timeout(120_000);
  let stage: Stage;
  let node: Provider;
  const rules = { isLimited: true, sentCounts: [] as number[] };
  const variables = () => ({
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: node.url,
    RACKBOND_GAS_KEY: `plain:${stage.world.cast.keeper.privateKey}`,
  });

  // No oracle has reported, and the first payment date has waited long enough for its rent.
  before(async () => {
    stage = await startStage();
    writeFileSync(join(stage.folder, "deployment.json"), JSON.stringify(stage.world.deployment));
    const aged = openAgedNode(stage.chain.url);
    const { timestamp } = (await stage.provider.getBlock("latest"))!;
    await aged.age(FIRST_PAYMENT_AT + 25 * 86_400 - timestamp, FIVE_YEARS_COUNT);
    const onSent = () => Promise.resolve(void rules.sentCounts.push(node.calls.length));
    node = await startProvider(
      { url: stage.chain.url, aged, onSent },
      {
        refuseRange: (from, to) => (rules.isLimited ? RANGE_REFUSALS.Infura(from, to) : undefined),
        isTooMany: () => false,
      },
    );
  });
  after(async () => {
    node.close();
    await stage.stop();
  });

  it("sends the date within 1,000 calls, takes turns beside its search, says that it is not ready, and can be stopped", async () => {
    const port = await freePort();
    const keeper = startProcess(stage.folder, { ...variables(), RACKBOND_KEEPER_PORT: String(port) }, [
      "keeper",
      "--every",
      "1",
    ]);
    const ask = async (path: string) => await (await fetch(`http://127.0.0.1:${port}/${path}`)).text();
    const turnAt = async () => /^rackbond_keeper_turn_time_seconds (\d+)/m.exec(await ask("metrics"))![1];
    try {
      await until(() => node.calls.filter(({ method }) => method === "eth_getLogs").length > 50, "the search");
      expect(keeper.printed.out).to.match(/^distribute [^]*^waits: sold hours.*still searching/m);
      expect(Math.max(...rules.sentCounts)).to.be.lessThan(1_000);
      const firstAt = await turnAt();
      await until(async () => (await turnAt()) !== firstAt, "another turn");
      expect(JSON.parse(await ask("ready"))).to.include({ obstacle: "starting" });
      expect(await ask("metrics")).to.contain("rackbond_keeper_searching 1");
    } finally {
      keeper.child.kill();
    }
    const { code, said } = await keeper.ended;
    expect(node.calls.length, "the search ends with the process").to.be.lessThan(50_000);
    expect(code, said).to.equal(0);
    expect(said).not.to.contain("search");
  });

  it("with --once, searches after what is due, and then takes a turn with the events", async () => {
    rules.isLimited = false;
    node.calls.length = 0;
    const { code, said } = await runHere(stage.folder, variables(), ["keeper", "--once"]);
    expect(code, said).to.equal(0);
    const methods = node.calls.map(({ method }) => method);
    expect(methods.indexOf("eth_getLogs")).to.be.within(1, methods.lastIndexOf("eth_call"));
  });
});
