import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";

import { HDNodeWallet, MaxUint256, id, toUtf8Bytes } from "ethers";

import type { Call } from "../../../server/actions/action.ts";
import { directBuilder } from "../../../server/deploy/builder.ts";
import { buildFacility } from "../../../server/deploy/facility.ts";
import { defaultPayeesOf } from "../../../server/model/deal/budget.ts";
import { leaseTermsOf } from "../../../server/model/deal/leases.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { dollarCostOf, parseDeal } from "../../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf, later } from "../../../server/model/dealTerms.ts";
import { toDeploymentId } from "../../../server/protocol/deployment.ts";
import { countryBytes, openingData, signTerms } from "../../../server/protocol/leaseTerms.ts";
import { isOlderSystem } from "../../../server/protocol/released.ts";
import type { Domain } from "../../../server/protocol/typed.ts";
import { deploySafes } from "../../../world/safe.ts";
import { DAY } from "../../contracts/facilityWorld.ts";
import { domainOf } from "../../contracts/leasesStage.ts";
import { Pen, idle, later as anHourLater, oracleWallets } from "../../contracts/reports.ts";
import { runHere } from "../../worlds/commands.ts";
import { START, twoDealsWorld } from "./twoDealsWorld.ts";

// The guarded deployment of twoDealsWorld.ts with a yen, pools and Safes, served on loopback to the real commands.
// This file has no test.

export const TEMPLATE = dealTemplate(START);
export const IN_YEN = { currency: { code: "JPY", decimals: 18, perDollar: "150" }, calendar: "Tokyo" };
const PHRASE = `${"test ".repeat(11)}junk`;
const UUID = "00000000-0000-0000-0000-000000000000";

/** The template's lot with another number of GPUs, at the same price for each. */
export function lotOf(gpus: number, perDollar = 1) {
  const lot = TEMPLATE.lots[0]!;
  const lease = { ...lot.lease, rentPerGpuHour: (2.4 * perDollar).toFixed(2) };
  return { ...lot, name: `${gpus} GPUs`, gpus, cost: (39_062.5 * gpus * perDollar).toFixed(2), lease };
}

export async function commandWorld(...given: Parameters<typeof twoDealsWorld>) {
  const w = await twoDealsWorld(...given);
  const { ethers, time, admin, operator, lessee, alice, bob, stranger, addresses, registry, leases, bonds } = w;
  type Party = typeof admin;
  const parties = [admin, operator, lessee, alice, bob, stranger];
  const { deployment } = await w.exitOf(admin);
  await w.admit(stranger.address);

  const yen = await ethers.deployContract("MockCoin", [18]);
  const feed = await ethers.deployContract("MockFeed", [18, 10n ** 18n / 150n]);
  const currencies = await ethers.getContractAt("Currencies", await w.factory.currencies());
  await currencies.list(yen, toUtf8Bytes("JPY"), feed, 7 * DAY, 100);
  const setYen = (perDollar: number) => feed.set(10n ** 20n / BigInt(Math.round(perDollar * 100)));
  for (const party of parties) await yen.mint(party, 10n ** 28n);
  await yen.connect(lessee).approve(leases, MaxUint256);

  type Request = { id: number; method: string; params?: unknown[] };
  /** The node refuses every estimate once it has taken so many more transactions, which ends a command there. */
  const cut = { leftCount: Infinity };
  const ask = (method: string, params: unknown[]) => {
    if (method === "eth_sendRawTransaction") cut.leftCount--;
    const isCut = method === "eth_estimateGas" && cut.leftCount <= 0;
    return isCut ? Promise.reject(new Error("gas required exceeds allowance")) : ethers.provider.send(method, params);
  };
  const answer = ({ id: asked, method, params = [] }: Request) =>
    ask(method, params).then(
      (result: unknown) => ({ jsonrpc: "2.0", id: asked, result }),
      (thrown: unknown) => {
        const { message, data } = thrown as { message: string; data?: unknown };
        const isRevert = typeof data === "string";
        const error = isRevert ? { code: 3, message: "execution reverted", data } : { code: -32_000, message };
        return { jsonrpc: "2.0", id: asked, error };
      },
    );
  const server = createServer((request, response) => {
    void (json(request) as Promise<Request | Request[]>)
      .then((body): Promise<unknown> => (Array.isArray(body) ? Promise.all(body.map(answer)) : answer(body)))
      .then((body) => response.setHeader("content-type", "application/json").end(JSON.stringify(body)));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const folder = mkdtempSync(join(tmpdir(), "rackbond-findings-"));

  /** Runs a command with a party's key, or with `--as` for an address. */
  const run = async (by: Party | string, line: string, ...more: string[]) => {
    const file = { ...deployment, id: isOlderSystem(addresses) ? UUID : toDeploymentId(UUID) };
    writeFileSync(join(folder, "deployment.json"), JSON.stringify(file));
    const path = `m/44'/60'/0'/0/${typeof by === "string" ? 0 : parties.indexOf(by)}`;
    const variables = {
      HOME: folder,
      TMPDIR: folder,
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      RACKBOND_GAS_KEY: `plain:${HDNodeWallet.fromPhrase(PHRASE, undefined, path).privateKey}`,
    };
    const own = typeof by === "string" ? ["--as", by] : [];
    const { code, out, said } = await runHere(folder, variables, [...line.split(" "), ...more, ...own]);
    return { code, out, text: said + out };
  };

  let batchCount = 0;
  /** Saves a command's batch for an account without a key. */
  const save = async (account: string, line: string) => {
    const name = `batch-${++batchCount}`;
    const ran = await run(account, line, "--safe-file", `${name}.json`, "--session", `${name}.session`);
    const batch = readFileSync(join(folder, `${name}.json`), "utf8");
    return { ...ran, batch, calls: (JSON.parse(batch) as { transactions: Call[] }).transactions };
  };

  const safes = await deploySafes(admin);
  /** A Safe with a credential and both currencies. */
  const newSafe = async () => {
    const safe = await safes.create();
    await w.admit(safe.address);
    await w.asset.transfer(safe.address, 2n * 10n ** 7n * w.unit);
    await yen.mint(safe.address, 10n ** 28n);
    return safe;
  };

  const coinOf = (file: object) => (parseDeal("deal", file).content.currency?.code === "JPY" ? yen : w.asset);
  /** Registers, attests, bonds and lets the lots of a deal file. */
  const addLots = async (file: object, owners: Party[] = []) => {
    const deal = parseDeal("deal", file).content;
    const lotIds = [];
    for (const [i, lot] of deal.lots.entries()) {
      const owner = owners[i] ?? operator;
      const own = registry.connect(owner);
      await own.registerSite(countryBytes(lot.country), id("home"));
      const [siteId, cost] = [await own.siteCount(), dollarCostOf(deal, lot)];
      await own.registerLot(siteId, id(lot.model), lot.gpuCount, cost, w.startAt, id(`lot ${siteId}`));
      const lotId = await own.lotCount();
      await registry.attest(lotId, lot.evidenceClass, 2n ** 40n, id("report"));
      await bonds.connect(owner).post(await bonds.lotBondId(lotId), await bonds.requiredLotAssets(lotId));
      const place = { lotId, lessee: lessee.address, payee: owner.address, asset: coinOf(file).target as string };
      const terms = leaseTermsOf(deal, deal.leases[i]!, place);
      const signature = await signTerms(lessee, (await domainOf(leases)) as Domain, terms);
      await owner.sendTransaction({ to: leases, data: openingData(terms, signature) });
      lotIds.push(lotId);
    }
    return lotIds;
  };

  /** Creates the facility of a deal file. */
  const create = async (file: object, lotIds: bigint[], sponsor = operator.address, borrower = operator.address) => {
    const deal = parseDeal("deal", file).content;
    await setYen(150);
    const { facility: place } = await buildFacility(await directBuilder(admin), {
      deal,
      terms: facilityTermsOf(deal, defaultPayeesOf(deal, admin.address, borrower)),
      addresses,
      asset: coinOf(file).target as string,
      facilityNumber: deployment.facilities.length + 1,
      listings: await Promise.all(
        lotIds.map(async (lotId, i) => ({
          lotId,
          leaseId: deal.leases[i]?.pricing === "Metered" ? 0n : await leases.leaseOf(lotId),
        })),
      ),
      raiseUntilAt: calendarOf(deal).fundedAt,
      sponsor,
      borrower,
      nowAt: await time.latest(),
      newModels: [],
      modelsWithoutFeed: [],
      created: async () => (await w.factory.queryFilter(w.factory.filters.FacilityCreated())).at(-1)!.args,
    });
    deployment.facilities.push(place);
    for (const market of place.markets) await w.markets.createMarket(market);
    return place;
  };

  /** Creates and fills a facility. Alice takes all senior tranches, and Bob a purchase's equity. */
  const raise = async (file: object, lotIds: bigint[], sponsor = operator.address) => {
    const deal = parseDeal("deal", file).content;
    const coin = coinOf(file);
    const { fundedAt } = calendarOf(deal);
    const place = await create(file, lotIds, sponsor);
    const facility = await ethers.getContractAt("Facility", place.address);
    const tokens = await Promise.all(place.classTokens.map((token) => ethers.getContractAt("ClassToken", token)));
    for (const i of tokens.keys()) {
      const holder = i < deal.classes.length ? alice : deal.ownership === "loan" ? operator : bob;
      const { targetAssets } = (await facility.classAt(i)).terms;
      await coin.connect(holder).approve(facility, targetAssets);
      await facility.connect(holder).subscribe(i, targetAssets);
    }
    const unit = 10n ** (await coin.decimals());
    const whole = (assets: bigint) => Number(assets / unit);
    const cashOf = async (who: Party | string) => whole(await coin.balanceOf(who));
    /** Offers the lots, and ends the raise on its last day. */
    const fund = async () => {
      for (const lotId of lotIds) {
        const { operator: owner } = await registry.lot(lotId);
        await registry.connect(parties.find(({ address }) => address === owner)).offerLien(lotId, facility);
      }
      await time.increaseTo(fundedAt - 1);
      await facility.startFunding();
    };
    /** The oracles report the lots' first hours, in which all GPUs work. */
    const report = async () => {
      const pen = new Pen(w.telemetry, oracleWallets(1), time);
      pen.epoch = BigInt(w.startAt / 3600);
      let readings = lotIds.map((lotId, i) => idle(lotId, BigInt(deal.lots[i]!.gpuCount)));
      for (let hour = 0; hour < 14; hour++) await pen.file((readings = readings.map((one) => anHourLater(one))));
    };
    /** Ends the raise, and draws as the guide says. */
    const perform = async () => {
      await fund();
      for (const lotId of lotIds) await done(operator, `sponsor draw --lot ${lotId}`);
      await done(operator, `sponsor start-performing --facility ${place.address}`);
    };
    return { ...place, facility, tokens, coin, unit, whole, cashOf, lotIds, fund, report, perform };
  };

  const done = async (by: Party, line: string) => {
    const ran = await run(by, line);
    if (ran.code !== 0) throw new Error(`rackbond ${line}: ${ran.text}`);
    return ran;
  };

  /** Goes to a time with a fresh rate, and takes a turn of the keeper. */
  const turnAt = async (timeAt: number, perDollar = 150) => {
    await time.increaseTo(Math.floor(timeAt / DAY) * DAY);
    await setYen(perDollar);
    return await w.turnAt(timeAt);
  };
  /** Months in which the rent of these lots is prepaid. */
  const months = async (lotIds: bigint[], from: number, until: number) => {
    for (let month = from; month < until; month++) {
      for (const lotId of lotIds) {
        const leaseId = await leases.leaseOf(lotId);
        await leases.connect(lessee).prepay(leaseId, await leases.rentAt(leaseId, month));
      }
      await turnAt(later(w.startAt, month + 1) + 5 * DAY);
    }
  };

  const stop = () => {
    server.close().closeAllConnections();
    rmSync(folder, { recursive: true, force: true });
  };
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  const read = (name: string) => readFileSync(join(folder, name), "utf8");
  /** Empties what the commands have seen. */
  const forget = () => rmSync(join(folder, ".rackbond", "seen"), { recursive: true, force: true });
  return {
    ...w,
    yen,
    setYen,
    cut,
    run,
    done,
    save,
    write,
    read,
    forget,
    newSafe,
    addLots,
    create,
    raise,
    turnAt,
    months,
    stop,
  };
}

export type CommandWorld = Awaited<ReturnType<typeof commandWorld>>;

/** One world for a group of tests, each of which starts from the result of `prepare`. */
export function withWorld(
  prepare: (w: CommandWorld) => Promise<unknown>,
  ...given: Parameters<typeof commandWorld>
): void {
  let w: CommandWorld;
  let back: () => Promise<void>;
  before(async () => {
    w = await commandWorld(...given);
    await prepare(w);
    back = await w.keep();
  });
  afterEach(() => back());
  after(() => w.stop());
}
