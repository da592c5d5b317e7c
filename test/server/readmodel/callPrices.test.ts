import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import type { Wallet } from "ethers";

import { directBuilder } from "../../../server/deploy/builder.ts";
import { placeVault } from "../../../server/deploy/deploy.ts";
import { worstAt } from "../../../server/model/call/worst.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { contractsAt, INTERFACES, send } from "../../../server/protocol/contracts.ts";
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
  const publish = (addresses = w.world.deployment.addresses) =>
    writeFileSync(join(w.world.folder, "public.json"), JSON.stringify({ ...w.world.deployment, addresses }));
  const payOff = (flags: string) => run(w.world.cast.sponsor, `workout pay-off --facility ${w.address} ${flags}`);

  before(async () => {
    w = await startCallable();
    drawnAssets = await w.program.contracts.facility(w.address).drawnAssets(1);
  });
  beforeEach(() => publish());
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

  describe("in a vault that may hold equity", () => {
    let vault: string;
    let equity: string;
    const govern = (line: string) => run(w.world.cast.admin, `govern ${line}`);
    const check = async () => {
      const { admin } = w.world.cast;
      const verified = await run(admin, "deploy verify --json");
      const { vaultEquityWithCallPrices: found } = JSON.parse(verified.out) as Record<string, unknown>;
      return { found, status: (await run(admin, `deploy status --api ${w.program.apiUrl}`)).text };
    };
    before(async () => {
      const { cast, provider, deployment } = w.world;
      vault = await placeVault(await directBuilder(cast.admin.connect(provider)), deployment.addresses, "USD");
      equity = deployment.facilities[0]!.classTokens[1]!;
    });
    beforeEach(() => publish({ ...w.world.deployment.addresses, vault }));

    it("govern lists its senior tranche, and neither lists nor buys its equity", async () => {
      for (const line of [`vault.list ${w.address} 1 1000`, `vault.subscribe ${equity} 1000`])
        expect((await govern(`call ${line}`)).text).to.contain("no vault may hold it");
      const data = INTERFACES.vault.encodeFunctionData("list", [w.address, 1, 1000]);
      expect((await govern(`decode ${w.world.cast.admin.address} ${vault} ${data}`)).text).to.contain("Do not sign");
      const { code, text } = await govern(`call vault.list ${w.address} 0 1000`);
      expect(code, text).to.equal(0);
    });

    it("the checks of the deployment name the equity once it is listed", async () => {
      const clean = await check();
      expect([clean.found, clean.status.includes("call prices")]).to.deep.equal([[], false]);
      const { cast, provider, deployment } = w.world;
      const own = contractsAt({ ...deployment.addresses, vault }, cast.admin.connect(provider));
      await send(own.vault.list(w.address, 1, 1000));
      const { found, status } = await check();
      expect(found).to.deep.equal([equity]);
      expect(status).to.match(new RegExp(`Vault[^]+${equity}[^]+closeClass`));
    });
  });

  it("cannot be applied for where the valuation has the mark of older contracts", async () => {
    const { provider, cast, folder } = w.world;
    const deal = JSON.stringify({ ...dealTemplate("2026-03-02"), callableMonth: 1, callPricesBps: [12_000] });
    writeFileSync(join(folder, "deal.json"), deal);
    const api = `--api ${w.program.apiUrl}`;
    const submit = () =>
      run(cast.sponsor, `sponsor submit --deal deal.json --lessees ${cast.lessees[0]!.address} ${api}`);
    const filed = await submit();
    expect(filed.code, filed.text).to.equal(0);
    expect(filed.text).to.contain("does not follow").and.contain("No refinancing is possible");

    const lotValue = await w.program.contracts.valuation.lotValue();
    const code = await provider.getCode(lotValue);
    await provider.send("anvil_setCode", [lotValue, "0x00"]);
    await provider.send("evm_mine", []);
    await w.program.follow();
    const parties = {
      operator: cast.sponsor.address,
      lessees: [cast.lessees[0]!.address],
      payees: [cast.sponsor.address],
    };
    const refusals = [
      (await submit()).text,
      (await run(cast.admin, `sponsor approve --application 1001 ${api}`)).text,
      await w.program.sources
        .putApplication(cast.sponsor.address, { ...parties, deal, asset: w.world.deployment.addresses.asset })
        .then(() => "filed", String),
    ];
    await provider.send("anvil_setCode", [lotValue, code]);
    for (const text of refusals) expect(text).to.contain("take no table of call prices");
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
