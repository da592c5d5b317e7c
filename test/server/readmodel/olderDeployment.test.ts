import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";

import { expect } from "chai";
import { getAddress, id, ZeroAddress, type Wallet } from "ethers";

import { messageOf } from "../../../server/base/failure.ts";
import { startFollower } from "../../../server/chain/follow.ts";
import type { Program } from "../../../server/local.ts";
import { contractsAt, send, sendAppraisal } from "../../../server/protocol/contracts.ts";
import { signTerms } from "../../../server/protocol/leaseTerms.ts";
import type { LeaseDraft, LeaseTermsJson } from "../../../server/protocol/leasing/drafts.ts";
import { signOrder } from "../../../server/protocol/order.ts";
import { deployedContracts } from "../../../server/protocol/systemContracts.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import type { Access } from "../../../server/schemas/access.ts";
import type { Facility, Summary } from "../../../server/schemas/api.ts";
import type { Portfolio, TaxYear } from "../../../server/schemas/money.ts";
import type { Appraisal } from "../../../server/schemas/values.ts";
import { signProspectus } from "../../../server/wording/papers/prospectus.ts";
import { facilitySettings } from "../../../world/facility.ts";
import { fund } from "../../../world/seed.ts";
import { needs } from "../../needs.ts";
import { openStoreIn } from "../../worlds/database.ts";
import {
  getJson,
  runHour,
  START_AT,
  startRunning,
  startWorld,
  type Page,
  type RunningWorld,
} from "../../worlds/withProgram.ts";
import { getAs, postAs, signedIn } from "../api/signedIn.ts";

const USD = 1_000_000n;
const DAY_SEC = 86_400;
const REFUSED = "422 Deployment_NoNewBusiness";

describe("the API on a deployment of 0.10.0", () => {
  let world: RunningWorld;
  let program: Program;
  let facility: string;
  let saver: Wallet;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const post = async (wallet: Wallet, path: string, json: object) => {
    await program.follow();
    const cookie = await signedIn(program, wallet);
    const { status, body } = await postAs<LeaseDraft & { code?: string; result: unknown }>(
      program,
      cookie,
      path,
      JSON.stringify(json),
    );
    return { body, outcome: `${status} ${body.code ?? ""}`.trim() };
  };

  before(async () => {
    world = await startWorld({ release: "0.10.0" });
    const { provider, deployment, cast } = world;
    [facility, saver] = [deployment.facilities[0]!.address, cast.saver];
    program = await startRunning(world, join(world.folder, "program"));
    await runHour(world, program);
    await sendAppraisal(as(cast.admin).valuation, facility, [1n, 2n]);
    const vault = as(saver).vault!;
    await fund({ provider, addresses: deployment.addresses }, saver, deployment.addresses.vault!, 1_000n * USD);
    await send(vault.deposit(1_000n * USD, saver));
    await send(vault.requestRedeem((await vault.balanceOf(saver)) / 4n, saver, saver));
    await program.follow();
  });

  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("serves each contract's logs as the node does, and reads the appraisals", async () => {
    for (const [name, address] of deployedContracts(world.deployment.addresses)) {
      const params = [{ address, fromBlock: "0x0", toBlock: "latest" }];
      const { body } = await post(saver, "/v1/chain/reads", { method: "eth_getLogs", params });
      expect(body.result, name).to.deep.equal(await world.provider.send("eth_getLogs", params));
    }
    const [newest] = (await getJson<Page<Appraisal>>(program, `/v1/facilities/${facility}/values`)).items;
    const { exitAssets } = await program.contracts.valuation.facilityValue(facility);
    expect(newest).to.include({ exitAssets: String(exitAssets), heldUntilAt: null });
  });

  it("counts a vault's shares in the portfolio, also those that wait for their redemption", async () => {
    const path = `/v1/accounts/${saver.address}/portfolio`;
    const { body } = await getAs<Portfolio>(program, await signedIn(program, saver), path);
    expect(body.vault).to.include({ valueAssets: String(1_000n * USD), queuedShares: String(250n * USD * USD) });
    expect(body.wealth[0]).to.include({ vaultAssets: String(1_000n * USD), netAssets: String(1_000n * USD) });
  });

  it("has the deposit in the tax file and in the statement", async function () {
    const cookie = await signedIn(program, saver);
    const path = `/v1/accounts/${saver.address}/tax/2026`;
    const download = (ending: string) => fetch(program.apiUrl + path + ending, { headers: { cookie } });
    expect((await getAs<TaxYear>(program, cookie, path)).body.totals[0]).to.include({ vaultGainAssets: "0" });
    expect(await (await download(".csv")).text()).to.match(/,Vault,\w+,Bought,1000,tUSD,-1000,/);

    needs(this, spawnSync("pdftotext", ["-v"]).error === undefined, "install Debian's poppler-utils");
    const input = Buffer.from(await (await download(".pdf")).arrayBuffer());
    expect(execFileSync("pdftotext", ["-raw", "-", "-"], { input, encoding: "utf8" }))
      .to.match(/Income vault 1,000/)
      .and.match(/Bought.*1,000/);
  });

  it("takes a holder's order, also one that is bound to the principal repaid", async () => {
    const { addresses, facilities } = world.deployment;
    const [maker, shareToken] = [world.cast.investors[0]!, facilities[0]!.classTokens[0]!];
    const { classToken, exchange } = as(maker);
    await send(classToken(shareToken).approve(exchange, USD));
    const amounts = {
      shares: USD,
      assets: USD,
      maxAccruedAssets: USD,
      expiresAt: BigInt(START_AT + DAY_SEC),
      nonce: 0n,
    };
    const named = {
      maker: maker.address,
      taker: ZeroAddress,
      shareToken,
      asset: addresses.asset,
      isSell: true,
      salt: id("bound"),
    };
    const domain = domainOf(await exchange.eip712Domain());
    const signature = await signOrder(maker, domain, { ...named, ...amounts, maxFeeBps: 100n }, 0n);
    const texts = Object.fromEntries(Object.entries(amounts).map(([name, value]) => [name, String(value)]));
    const { body } = await post(maker, "/v1/orders", {
      order: { ...named, ...texts, maxFeeBps: 100 },
      signature,
    });
    expect(body).to.include({ status: "Open", signature });
  });

  it("names the vault's restricted functions", async () => {
    const path = `/v1/access?target=${world.deployment.addresses.vault}`;
    const { items } = await getJson<Page<Access>>(program, path);
    expect(items.map(({ signature }) => signature)).to.include("pause()");
  });

  it("calls every module closed, and says which ones may hold money", async () => {
    const { modules, usedModules } = await getJson<Summary>(program, "/v1/summary");
    expect([[...new Set(Object.values(modules))], usedModules]).to.deep.equal([["closed"], ["lending"]]);
  });

  it("refuses an application, and lots for a stored one", async () => {
    const { sponsor } = world.cast;
    const application = { deal: "{}", asset: ZeroAddress, operator: sponsor.address, lessees: [], payees: [] };
    expect((await post(sponsor, "/v1/applications", application)).outcome).to.equal(REFUSED);
    const naming = program.sources.nameLots(application as never, [1n]);
    expect(await naming.catch((error: unknown) => error)).to.include({ code: "Deployment_NoNewBusiness" });
  });

  it("takes a lease draft and its signature only for a lot that a lender holds", async () => {
    const { operator, sponsor, lessees } = world.cast;
    const [lessee] = lessees as [Wallet];
    const { registry, leases } = as(operator);
    await send(registry.registerLot(1, id(world.fleet[0]!.model.name), 2, 1_000n * USD, START_AT, id("third")));
    const termsOf = (lotId: string, payee: string): LeaseTermsJson => ({
      lotId,
      lessee: lessee.address,
      payee,
      asset: world.deployment.addresses.asset,
      pricing: "Metered",
      startAt: String(START_AT + DAY_SEC),
      periodCount: 12,
      baseRentAssets: "0",
      gpuHourRateAssets: "2500000",
      index: { source: ZeroAddress, participationBps: 0, floorAssets: "0", capAssets: "0" },
      efficiency: { metric: "None", targetUnits: 0, sharedBps: 0, maxBps: 0, kWhRateAssets: "0" },
      payment: { dueSec: DAY_SEC, lateFeeBps: 1_000, cureSec: DAY_SEC, prepaidMonthCount: 0, depositAssets: "0" },
      exit: {
        minPeriodCount: 0,
        noticeSec: 0,
        renewalPeriodCount: 0,
        renewalRentBps: 0,
        terminationFeeAssets: "0",
        purchaseAssets: "0",
      },
      tripleNet: false,
      relatedParty: false,
      lesseeBucket: 1,
      countries: ["US"],
      sla: [],
      documentHash: id("contract"),
      salt: id("salt"),
    });
    const draft = (terms: LeaseTermsJson) => post(operator, "/v1/lease-drafts", { terms });
    const sign = async ({ draftId, terms }: LeaseDraft) => {
      const signature = await signTerms(lessee, domainOf(await leases.eip712Domain()), terms);
      return (await post(lessee, `/v1/lease-drafts/${draftId}/signature`, { signature })).outcome;
    };
    expect((await draft(termsOf("3", operator.address))).outcome).to.equal(REFUSED);
    expect(await sign((await draft(termsOf("1", facility))).body)).to.equal("200");

    await send(registry.offerLien(3, sponsor));
    await send(as(sponsor).registry.takeLien(3));
    const { body: whilePledged } = await draft(termsOf("3", sponsor.address));
    await send(as(sponsor).registry.releaseLien(3));
    expect(await sign(whilePledged)).to.equal(REFUSED);
  });

  it("takes the prospectus of a running facility, but not that of a raise", async () => {
    const { cast, deployment } = world;
    const deal = { name: "Late", symbol: "L", seniorAssets: 600n * USD, costAssets: 1_000n * USD };
    const dates = { raiseUntilAt: START_AT + 10 * DAY_SEC, firstPaymentAt: START_AT + 40 * DAY_SEC };
    await send(
      as(cast.admin).released!.facilities.create(facilitySettings(deployment.addresses, cast, { ...deal, ...dates })),
    );
    await program.follow();
    const { items } = await getJson<Page<Facility>>(program, "/v1/facilities");
    const outcomes: Record<string, string> = {};
    for (const { address, state, classes } of items) {
      const assets = String(classes.reduce((sum, one) => sum + BigInt(one.targetAssets), 0n));
      const body = await signProspectus(
        cast.sponsor,
        { chainId: deployment.chainId, facility: address },
        {
          version: 1,
          summary: "Two lots.",
          gpus: [{ model: "H100", gpuCount: 4, country: "US" }],
          uses: [{ purpose: "Servers", assets }],
          risks: [{ title: "One lessee", text: "It may fail." }],
          dates: [],
          documents: [],
        },
      );
      outcomes[state] = (await post(cast.sponsor, `/v1/facilities/${address}/prospectus`, body)).outcome;
    }
    expect(outcomes).to.deep.equal({ Performing: "200", Raising: REFUSED });
  });

  it("checks a vault's shares against its events, unless it is no longer in the deployment file", async () => {
    const { provider, deployment } = world;
    const vault = deployment.addresses.vault!;
    const store = await openStoreIn(join(world.folder, "followed"));
    const follow = (address: string) =>
      startFollower({
        store,
        provider,
        deployment: { ...deployment, addresses: { ...deployment.addresses, vault: address } },
      }).catchUp();
    try {
      await follow(vault);
      // A transfer that the chain has since undone, in blocks for which the vault was not followed.
      await store.db.query(
        `insert into events (block, log_index, tx_hash, address, contract, name, args)
         select block, 1000000, tx_hash, address, contract, 'Transfer', $1 from events where name = 'VaultUpdate'`,
        [{ from: ZeroAddress, to: vault, value: "1" }],
      );
      expect(await follow(vault).catch(messageOf)).to.contain(`shares of ${vault}`);
      await follow(getAddress(`0x${"1".repeat(40)}`));
    } finally {
      await store.close();
    }
  });
});
