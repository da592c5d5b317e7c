import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { worstAt } from "../../../server/model/call/worst.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { EquityOutcomes } from "../../../server/schemas/outcomes.ts";
import { CALL_PRICES_WAD, startCallable, USD } from "../../worlds/callable.ts";
import { runHere } from "../../worlds/commands.ts";
import { advanceTo, FIRST_PAYMENT_AT, getJson } from "../../worlds/withProgram.ts";

describe("a live facility with a table of call prices", () => {
  let w: Awaited<ReturnType<typeof startCallable>>;
  let drawnAssets: bigint;

  const run = async (wallet: Wallet, line: string) => {
    const variables = {
      RACKBOND_GAS_KEY: `plain:${wallet.privateKey}`,
      RACKBOND_RPC_URL: w.world.rpcUrl,
      RACKBOND_DEPLOYMENT: "public.json",
    };
    const { code, out, said } = await runHere(w.world.folder, variables, line.split(" "));
    return { code, out, text: said + out };
  };
  const payOff = (flags: string) =>
    run(
      w.world.cast.sponsor,
      `workout pay-off --facility ${w.address} --operator ${w.world.cast.operator.address} ${flags}`,
    );

  before(async () => {
    w = await startCallable();
    writeFileSync(join(w.world.folder, "public.json"), JSON.stringify(w.world.deployment));
    drawnAssets = await w.program.contracts.facility(w.address).drawnAssets(1);
  });
  after(() => w.stop());

  it("has its table and today's price in the API, and its own caution", async () => {
    const { callPrices } = await getJson<Facility>(w.program, `/v1/facilities/${w.address}`);
    expect(callPrices).to.deep.equal({ pricesWad: CALL_PRICES_WAD.map(String), drawnAssets: String(drawnAssets) });
    const outcomes = await getJson<EquityOutcomes>(w.program, `/v1/facilities/${w.address}/outcomes`);
    expect(outcomes.callPrice).to.include({ binding: "Table", priceAssets: String((drawnAssets * 13n) / 10n) });
    expect(worstAt(outcomes, USD)).not.to.equal(undefined);
    expect((await run(w.world.cast.equity, `invest facilities --api ${w.program.apiUrl}`)).text)
      .to.contain("at least the price in its table of call prices")
      .and.contain("only on lots with a listed take-or-pay lease");
  });

  it("can be applied for, with its warnings", async () => {
    const { cast, folder } = w.world;
    const deal = { ...dealTemplate("2026-03-02"), callableMonth: 1, callPricesBps: [12_000] };
    writeFileSync(join(folder, "deal.json"), JSON.stringify(deal));
    const line = `sponsor submit --deal deal.json --lessees ${cast.lessees[0]!.address} --api ${w.program.apiUrl}`;
    // This table is below the proposed one, so its yield to worst must be accepted.
    const [, acceptedYieldToWorst] = /"acceptedYieldToWorst": "(.+?)"/.exec((await run(cast.sponsor, line)).text)!;
    writeFileSync(join(folder, "deal.json"), JSON.stringify({ ...deal, acceptedYieldToWorst }));
    const filed = await run(cast.sponsor, line);
    expect(filed.code, filed.text).to.equal(0);
    expect(filed.text).to.contain("No refinancing is possible");
  });

  it("previews a payoff at the table's price, that of the next period once a date is due, and pays that", async () => {
    const previewed = async () => (JSON.parse((await payOff("--dry-run --json")).out) as { preview: object }).preview;
    expect(await previewed()).to.include({ binding: "Table", priceAssets: String((drawnAssets * 13n) / 10n) });
    expect((await payOff("--dry-run")).text).to.match(/The price is set by:? +the table of call prices/);
    await advanceTo(w.world.provider, FIRST_PAYMENT_AT);
    expect(await previewed()).to.include({ priceAssets: String((drawnAssets * 12n) / 10n) });
    const { code, text } = await payOff("--json");
    expect(code, text).to.equal(0);
    const facility = w.program.contracts.facility(w.address);
    const [paid] = await facility.queryFilter(facility.filters.PaidOff());
    expect(paid!.args.priceAssets).to.equal((drawnAssets * 12n) / 10n);
  });
});
