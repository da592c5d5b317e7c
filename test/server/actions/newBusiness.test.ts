import { readFileSync } from "node:fs";
import { zstdDecompressSync } from "node:zlib";

import { expect } from "chai";
import type { Command } from "commander";
import { id, type Wallet } from "ethers";

import { CATALOGUE } from "../../../server/actions/catalogue.ts";
import { isOffered } from "../../../server/actions/modules.ts";
import { NEW_BUSINESS } from "../../../server/actions/newBusiness.ts";
import { program } from "../../../server/cli/program.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { identityLines } from "../../../server/protocol/telemetry/identityTree.ts";
import { createdIn, facilitySettings } from "../../../world/facility.ts";
import { fund } from "../../../world/seed.ts";
import { USD } from "../../contracts/facilityWorld.ts";
import { startLending } from "../signing/cases/lending.ts";
import { startStage, type Stage } from "../signing/stage.ts";
import { GUARDED_VERBS, UNGUARDED_VERBS } from "./newBusinessVerbs.ts";

function listVerbs(command: Command, path = command.name()): string[] {
  const own = Reflect.get(command, "_actionHandler") === null ? [] : [path];
  return [...own, ...command.commands.flatMap((verb) => listVerbs(verb, `${path} ${verb.name()}`))];
}

describe("new business", () => {
  it("is decided once for each action and each verb", async () => {
    const actions = CATALOGUE.map(({ group, name }) => `${group} ${name}`);
    const verbs = (await program()).commands.flatMap((command) => listVerbs(command));
    const decided = [...Object.keys(NEW_BUSINESS), ...GUARDED_VERBS, ...UNGUARDED_VERBS];
    expect(decided.sort(), "decide it in server/actions/newBusiness.ts or in newBusinessVerbs.ts").to.deep.equal(
      [...new Set([...actions, ...verbs])].sort(),
    );
  });

  it("is not listed in the portal of an older deployment, unless it has an exception", () => {
    const hidden = CATALOGUE.filter(
      (one) => !isOffered(one, { isOpen: () => true, isInUse: () => true, isOlder: true }),
    );
    expect(hidden.map(({ name }) => name)).to.have.members(
      "subscribe supply borrow offer resume rent order bid correct open announce join commit".split(" "),
    );
  });
});

describe("a deployment of 0.10.0", function () {
  this.timeout(120_000);
  const FREE = 3n;
  const NEW_GPU = "GPU-11111111-2222-3333-4444-555555555555";
  let s: Stage<Awaited<ReturnType<typeof startLending>>>;

  before(async () => void (s = await startStage(await startLending("0.10.0"))));
  after(() => s.stop());
  beforeEach(async () => {
    await s.clear();
    for (const { lotId, devices } of s.deployment.identities) {
      const lines = identityLines(devices.map(({ name, nodeId }) => ({ name, nodeId: BigInt(nodeId) })));
      const [{ identityRoot }, text] = [await s.contracts.registry.lot(lotId), `${[...lines].join("\n")}\n`];
      for (const folder of ["oracle", "published"]) s.write(`${folder}/identities/${identityRoot}`, text);
    }
  });

  const as = (wallet: Wallet) => contractsAt(s.deployment.addresses, wallet.connect(s.provider));
  const readNow = async () => (await s.provider.getBlock("latest"))!.timestamp;
  const drafting = () =>
    `operator lease draft --lot ${FREE} --lessee ${s.cast.lessees[0]!.address} --months 12 --rent 100`;

  /** The command ends with the guard's sentence, and has signed and handed over nothing. */
  async function expectRefused(by: Wallet, line: string) {
    const tape = { answers: new Map(), isRecording: true, upstream: s.portal };
    const { code, said, signed } = await s.watch({ by, line }, tape);
    expect(said, line).to.contain("Deployment_NoNewBusiness").and.contain("rackbond exit takes your money out");
    expect([code, signed], line).to.deep.equal([1, []]);
  }

  /** The release's own programs could still do this. */
  async function registerFreeLot() {
    const { siteId, modelId, costAssets, commissionedAt } = await s.contracts.registry.lot(1);
    await send(as(s.cast.operator).registry.registerLot(siteId, modelId, 1, costAssets, commissionedAt, id("free")));
  }

  it("refuses new money, also in a dry run and for a Safe", async () => {
    for (const line of [
      "invest subscribe --class 0 --amount 100",
      "invest supply --amount 100",
      "invest supply --amount 100 --dry-run",
      `invest supply --amount 100 --as ${s.investor.address} --safe-file supply.json`,
      "invest borrow --amount 100",
      "invest supply-collateral --shares 100",
      "compute buy --model H100 --hours 1 --gpus 1 --price 3",
      "compute rent --model H100 --hours 1 --gpus 1 --price 3",
      "compute bid --series 1 --gpus 1 --price 3",
      "power join --programme 1",
    ])
      await expectRefused(s.borrower, line);
    expect(() => s.read("supply.json")).to.throw("ENOENT");
  });

  it("refuses new hardware and new deals", async () => {
    await registerFreeLot();
    const { operator, sponsor, lessees } = s.cast;
    const { publicX: x, publicY: y } = (
      await s.contracts.registry.queryFilter(s.contracts.registry.filters.NodeRegistered())
    )[0]!.args;
    s.write("new.csv", `uuid,hostname,node_point\n${NEW_GPU},host,0x04${x.slice(2)}${y.slice(2)}\n`);
    for (const line of [
      "operator register --site 1 --devices new.csv --model H100 --cost 100 --commissioned 2025-12-01",
      `operator correct --lot ${FREE} --cost 100`,
      `operator pledge --lot ${FREE}`,
      `operator pledge --lot ${FREE} --holder ${sponsor.address}`,
      `operator borrow --lot ${FREE}`,
      drafting(),
      `${drafting()} --dry-run`,
    ])
      await expectRefused(operator, line);
    const lots = [{ model: "H100", gpus: 8, country: "US", cost: "200000", lease: { rent: "12000" } }];
    const classes = [{ principal: "50000", coupon: "8.25%" }];
    s.write("deal.json", { name: "own", start: "2026-03-01", termMonths: 24, lots, classes });
    const parties = `--operator ${operator.address} --lessees ${lessees[0]!.address}`;
    await expectRefused(sponsor, `sponsor submit --deal deal.json ${parties}`);
  });

  it("lets an auditor renew an attestation, and attest a repair", async () => {
    const { name } = s.deployment.identities[0]!.devices[0]!;
    s.write("seen.csv", `uuid\n${name}\n`);
    await s.done(s.cast.auditor, "auditor inventory --lot 1 --list seen.csv");
    await s.done(s.cast.operator, `operator replace --lot 1 --old ${name} --uuid ${NEW_GPU}`);
    expect(await s.contracts.registry.evidenceClass(1)).to.equal(0n);
    const list = `identities/${(await s.contracts.registry.lot(1)).identityRoot}`;
    s.write(`oracle/${list}`, zstdDecompressSync(readFileSync(`${s.home}/published/${list}.ndjson.zst`)).toString());
    s.write("seen.csv", `uuid\n${NEW_GPU}\n`);
    await s.done(s.cast.auditor, "auditor inventory --lot 1 --list seen.csv");
    expect(await s.contracts.registry.evidenceClass(1)).to.be.above(0n);
  });

  it("lets an operator register a site, to which a pledged or bought lot may have to move", async () => {
    const count = await s.contracts.registry.siteCount();
    await s.done(s.cast.operator, "operator site --country FI --grid-zone FI");
    expect(await s.contracts.registry.siteCount()).to.equal(count + 1n);
  });

  it("lets a bank take a lien that was offered before the upgrade", async () => {
    await registerFreeLot();
    await send(as(s.cast.operator).registry.offerLien(FREE, s.investor));
    await s.done(s.investor, `operator take-lien --lot ${FREE}`);
    expect(await s.contracts.registry.lienHolder(FREE)).to.equal(s.investor.address);
  });

  it("takes rent, and lets a holder sell", async () => {
    const { lessee } = (await s.contracts.leases.lease(1)).terms;
    await s.done(s.investor, `lessee prepay --lease 1 --amount 100 --lessee ${lessee}`);
    const shares = s.contracts.classToken(s.deployment.facilities[0]!.classTokens[0]!);
    const before = await shares.balanceOf(s.investor);
    await s.done(s.borrower, "invest order --class 0 --side sell --shares 100 --price-per-share 1 --days 7");
    await s.done(s.investor, "invest fill --order order.json --side buy --class 0 --shares 10 --limit-price 1");
    expect(await shares.balanceOf(s.investor)).to.equal(before + 10n * USD);
  });

  it("takes collateral for a debt, and its repayment", async () => {
    const { markets, classToken } = as(s.borrower);
    const { loanToken, collateralToken, oracle, irm, lltv } = await markets.idToMarketParams(
      s.deployment.facilities[0]!.markets[0]!.id,
    );
    const [params, { address }] = [{ loanToken, collateralToken, oracle, irm, lltv }, s.borrower];
    await send(classToken(collateralToken).approve(markets, 1000n * USD));
    await send(markets.supplyCollateral(params, 1000n * USD, address, "0x"));
    await expectRefused(s.borrower, "invest supply-collateral --shares 100");
    await send(markets.borrow(params, 100n * USD, 0, address, address));
    await s.done(s.borrower, "invest supply-collateral --shares 100");
    await s.done(s.borrower, "invest repay --amount 50");
  });

  it("lets a facility that has its money draw on a lot, which can then be leased", async () => {
    await registerFreeLot();
    const { admin, operator, auditor, sponsor, equity, lessees } = s.cast;
    const { addresses } = s.deployment;
    const nowAt = await readNow();
    await send(as(auditor).registry.attest(FREE, 3, nowAt + 365 * DAY_SEC, id("inventory")));
    const offering = { name: "Two", symbol: "RB2", seniorAssets: 1000n * USD, costAssets: 2000n * USD };
    const dates = { raiseUntilAt: nowAt + DAY_SEC, firstPaymentAt: nowAt + 31 * DAY_SEC };
    const settings = facilitySettings(addresses, s.cast, { ...offering, ...dates });
    const { facility } = createdIn(await send(as(admin).released!.facilities.create(settings)));
    const pledging = `operator pledge --lot ${FREE} --facility ${facility}`;
    const [gpus, uses] = [[{ model: "H100", gpuCount: 1, country: "US" }], [{ purpose: "Servers", amount: "2000" }]];
    s.write("words.json", { summary: "Two.", gpus, uses, risks: [{ title: "Rent", text: "It may fail." }], dates: [] });
    const publishing = `prospectus --facility ${facility} --file words.json`;
    await expectRefused(operator, pledging);
    await expectRefused(sponsor, publishing);

    for (const [classIndex, holder] of [s.investor, equity].entries()) {
      await fund({ provider: s.provider, addresses }, holder, holder.address, 1000n * USD);
      await send(
        as(holder)
          .classToken(addresses.asset)
          .approve(facility, 1000n * USD),
      );
      await send(
        as(holder)
          .facility(facility)
          .subscribe(classIndex, 1000n * USD),
      );
    }
    await s.done(sponsor, publishing);
    expect(await s.done(operator, pledging).catch(String)).to.include("add --accept-others-deal");
    await s.done(operator, `${pledging} --accept-others-deal`);
    await s.done(operator, `${drafting()} --dry-run`);
    await s.done(sponsor, `sponsor start-funding --facility ${facility}`);
    await s.done(
      sponsor,
      `sponsor draw --lot ${FREE} --facility ${facility} --amount 1000 --pay sponsor --accept-breach`,
    );
    expect(await s.contracts.registry.lienHolder(FREE)).to.equal(facility);

    await fund({ provider: s.provider, addresses }, lessees[0]!, addresses.leases, 1000n * USD);
    const [, draftId] = /^draftId: (\w+)$/m.exec(await s.done(operator, drafting()))!;
    await s.done(lessees[0]!, `lessee sign --draft ${draftId!}`);
    await s.done(operator, `operator lease open --draft ${draftId!}`);
    expect(await s.contracts.leases.leaseOf(FREE)).not.to.equal(0n);
  });
});
