import { expect } from "chai";
import { id, MaxUint256, ZeroAddress, type Wallet } from "ethers";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { CATALOGUE } from "../../../server/actions/catalogue.ts";
import { claim } from "../../../server/exit/classes.ts";
import { openHolder, type Exit } from "../../../server/exit/steps.ts";
import { appraise } from "../../../server/exit/upkeep.ts";
import { windUp } from "../../../server/exit/windUp.ts";
import { startKeeper } from "../../../server/keeper/keeper.ts";
import { answerOrRefusal, contractsAt, send } from "../../../server/protocol/contracts.ts";
import type { Ownership } from "../../../server/protocol/deal.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { waitText } from "../../../server/protocol/waits.ts";
import { Leases__factory } from "../../../types/factories/lease/Leases__factory.ts";
import { headAt } from "../../../world/blockTime.ts";
import { createdIn, facilitySettings, PLAIN_DEBT } from "../../../world/facility.ts";
import { runHere } from "../../worlds/commands.ts";
import { FREE, hour, MODEL, RENT, startMarket, USD, type MarketStage } from "../../worlds/market.ts";

// A second facility finances lot 3, none of whose GPUs report, and lists its lease 2. Alice holds the senior class and
// Bob is the lessee. His notice makes an invoice for a fee, which needs no month of reports.

const [HOUR, DAY] = [3600, 86_400];
const DEPOSIT = 5_000n * USD;

describe("a deal in trouble", () => {
  let s: MarketStage;
  let restore: () => Promise<void>;
  let deployment: MarketStage["deployment"];
  let address: string;

  before(async () => {
    s = await startMarket();
    const { valuation } = s.as(s.cast.admin);
    await send(valuation.setCurve(id(MODEL.name), hour(-60), 400 * DAY, 0, [10_000, 9_000]));
    await send(valuation.rate(s.bob, { asOfAt: hour(-60), maxAgeSec: 400 * DAY, lesseeBucket: 0 }));
    await s.report(50, (lotId, _hour, _before, meter) => (lotId === FREE ? { ...meter, reportingCount: 0n } : meter));
    await send(s.coinOf(s.bob).approve(s.deployment.addresses.leases, MaxUint256));
    await send(s.coinOf(s.cast.sponsor).mint(s.cast.sponsor, 100_000n * USD));
    await open(s.cast.operator.address, RENT);
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  const facility = () => s.contracts.facility(address);

  async function open(payee: string, baseRentAssets: bigint) {
    const terms = {
      ...NO_CLAUSES,
      lotId: FREE,
      lessee: s.bob.address,
      payee,
      asset: s.deployment.addresses.asset,
      pricing: 0,
      startAt: Math.ceil((await headAt(s.provider)) / DAY + 3) * DAY,
      periodCount: 24,
      baseRentAssets,
      gpuHourRateAssets: 0n,
      payment: { ...NO_CLAUSES.payment, dueSec: BigInt(10 * HOUR), cureSec: BigInt(DAY), depositAssets: DEPOSIT },
      exit: { ...NO_CLAUSES.exit, noticeSec: BigInt(360 * DAY), terminationFeeAssets: 1_000n * USD },
      documentHash: id("lease"),
      salt: id("salt"),
    };
    const domain = domainOf(await s.contracts.leases.eip712Domain());
    const signature = await s.bob.signTypedData(domain, structOf(Leases__factory.abi, "open", "terms").types, terms);
    await send(s.as(s.cast.operator).leases.open(terms, signature));
  }

  /** Creates the facility. The holder of the residual class is a loan's borrower and its sponsor. */
  async function create(
    ownership: Ownership,
    covenants = {},
    listings = [{ lotId: FREE, leaseId: 2 }],
    monthCount?: bigint,
  ) {
    const offering = { name: "Two", symbol: "RB2", seniorAssets: 100_000n * USD, costAssets: 150_000n * USD };
    const usual = facilitySettings(s.deployment.addresses, s.cast, {
      ...offering,
      raiseUntilAt: hour(55),
      firstPaymentAt: hour(96),
    });
    if (monthCount !== undefined) usual.classes[0]!.terms.termMonthCount = monthCount;
    const isPurchase = ownership === "purchase";
    const borrower = isPurchase ? ZeroAddress : s.cast.equity.address;
    const settings = {
      ...usual,
      sponsor: isPurchase ? usual.sponsor : borrower,
      callableAt: hour(56),
      covenants: { ...usual.covenants, minCoverageBps: 0n, interestCureSec: 90 * DAY, ...covenants },
    };
    const letting = { minRentBps: 0, minPurchaseBps: 0, maxMonthCount: 0, maxUnpaidSec: 0 };
    const terms = { letting, listings, datesAt: [], bonds: ZeroAddress };
    const { facilities } = s.as(s.cast.admin);
    const made = createdIn(
      await send(facilities.createWithOwnership(settings, terms, PLAIN_DEBT, isPurchase, borrower)),
    );
    address = made.facility;
    deployment = { ...s.deployment, facilities: [{ address, classTokens: made.classTokens, prices: [], markets: [] }] };
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(deployment));
  }

  async function fund() {
    for (const [index, wallet] of [s.alice, s.cast.equity].entries()) {
      const { terms, raisedAssets } = await facility().classAt(index);
      await send(s.coinOf(wallet).approve(address, terms.targetAssets));
      await send(
        s
          .as(wallet)
          .facility(address)
          .subscribe(index, terms.targetAssets - raisedAssets),
      );
    }
    await send(facility().startFunding());
    await send(s.as(s.cast.operator).registry.offerLien(FREE, address));
  }

  async function perform(ownership: Ownership, covenants = {}, monthCount?: bigint) {
    await create(ownership, covenants, undefined, monthCount);
    await fund();
    const sponsored = s.as(ownership === "loan" ? s.cast.equity : s.cast.sponsor).facility(address);
    await send(sponsored.draw(FREE, 150_000n * USD));
    await send(sponsored.startPerforming());
  }

  /** Makes the invoice, and returns its number and its due time. */
  async function invoice() {
    await send(s.as(s.bob).leases.terminate(2));
    const period = (await s.contracts.leases.lease(2)).status.endCount;
    return { period, dueAt: Number((await s.contracts.leases.receivable(2, period)).dueAt) };
  }

  /** Runs a command with a wallet's key, and returns all that it printed. */
  async function run(wallet: Wallet, line: string, code = 0): Promise<string> {
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: s.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${wallet.privateKey}`,
    };
    const outcome = await runHere(s.folder, variables, [...line.split(" "), "--state", `${crypto.randomUUID()}.json`]);
    expect(outcome.code, outcome.said).to.equal(code);
    return outcome.out + outcome.said;
  }

  /** Starts a keeper. Its turn returns the verbs that it sent, and fails if a contract refuses something unexpectedly. */
  function keeper(options = {}) {
    const started = startKeeper(s.contracts, deployment, { isWarden: true, ...options });
    return async (at = 0) => {
      await s.reach(at);
      const { actions, waiting } = await started.run(BigInt(await headAt(s.provider)));
      const waits = waiting.map(waitText).join("\n");
      expect(waits).not.to.include("a contract refuses");
      return { verbs: actions.map(({ verb }) => verb), waits };
    };
  }

  /** What an exit verb offers Alice, who declines it all. */
  async function offered(verb: (exit: Exit, choice: { facility: string }) => Promise<void>): Promise<string> {
    const texts: string[] = [];
    const note = (text: string) => void texts.push(text);
    const offer: Exit["offer"] = ({ text }) => {
      texts.push(text);
      return Promise.resolve(false);
    };
    await verb({ ...(await openHolder(deployment, s.provider, s.alice.address)), offer, note }, { facility: address });
    return texts.join("\n");
  }

  it("tells an operator that an offer to a purchase is a sale, and promises it no release", async () => {
    await create("purchase");
    await fund();
    const said = await run(s.cast.operator, "operator pledge --lot 3");
    expect(said).to.include("SELLING").and.include("at most 150,000.00").and.include(s.cast.sponsor.address);
    expect(said).to.match(new RegExp(`Offered to\\W+facility .+, ${await s.contracts.registry.lienOfferedTo(3)}`));
    expect(said).not.to.match(/Lien released|if it is not repaid/);
    await run(s.cast.sponsor, "operator draw --lot 3");
    expect(await run(s.cast.operator, "operator release --lot 3", 1)).to.include("buy it in its auction");
  });

  it("tells it the same before it agrees to a successor that is a purchase", async () => {
    await perform("loan");
    const old = address;
    await create("purchase");
    const said = await run(s.cast.operator, `operator allow-move --from ${old} --to ${address}`);
    expect(said).to.include("SELLING your hardware, for at most 150,000.00");
  });

  it("shows the hours that need no consent, and that a reporting covenant excuses no maintenance", async () => {
    expect(await run(s.bob, "operator lease agree-curtailment --lease 2 --hours 10")).to.match(/excuses.*24.*34/);
    await run(s.bob, "operator lease agree --lease 2 --hours 100");
    const announce = "operator lease announce --lease 2 --from earliest --hours 4 --reason firmware --dry-run";
    expect(await run(s.cast.operator, announce)).not.to.include("midnight");
    await perform("loan", { minCoverageBps: 8_000 });
    expect(await run(s.cast.operator, announce)).to.include("Two dark midnights");
  });

  it("keeps a loan's equity for its borrower, says so to another operator, and shares the draws", async () => {
    await send(s.as(s.cast.operator).registry.registerLot(1, id(MODEL.name), 8, 100_000n * USD, hour(0), id("lot 4")));
    await create("loan", {}, [
      { lotId: FREE, leaseId: 2 },
      { lotId: 4n, leaseId: 0 },
    ]);
    expect(await run(s.alice, "invest subscribe --class 1 --amount 1", 1)).to.include("only its borrower");
    expect(await run(s.cast.operator, "operator pledge --lot 3")).to.include(`a loan to ${s.cast.equity.address}`);
    await fund();
    expect(await run(s.cast.equity, "operator draw --lot 3 --amount 150000 --dry-run")).to.include("raise will fail");
    for (let count = 0; count < 2; count++) await run(s.cast.equity, "operator draw --lot 3");
    expect(await facility().drawnAssets(FREE)).to.equal(100_000n * USD);
  });

  it("appraises once for an invoice, its due time and its payment, and cures the breach that the doubt caused", async () => {
    await perform("purchase", { maxLtvBps: 5_300, covenantCureSec: HOUR });
    const turn = keeper();
    const expectOnce = async (at: number, ...verbs: string[]) => {
      expect((await turn(at)).verbs).to.include.members(["appraise", ...verbs]);
      expect((await turn()).verbs).to.deep.equal([]);
    };
    await expectOnce(0);
    const { period, dueAt } = await invoice();
    await expectOnce(0);
    expect((await turn()).waits).to.include("when an open invoice is due");
    await expectOnce(dueAt + 1, "declareLtv");
    expect((await turn(dueAt + 2 * HOUR)).verbs).to.deep.equal([]);
    expect(await offered((exit) => appraise(exit, address))).to.equal("");
    await send(s.as(s.bob).leases.pay(2, period, 2n * RENT));
    expect(await offered((exit) => appraise(exit, address))).to.equal(`appraise ${address}`);
    await expectOnce(dueAt + 4 * HOUR, "cureLtv");
  });

  it("renews the value as soon as an invoice is paid in time", async () => {
    await perform("purchase");
    const turn = keeper();
    const { period, dueAt } = await invoice();
    await turn();
    await send(s.as(s.bob).leases.pay(2, period, 2n * RENT));
    await turn();
    const { computedAt, maxAgeSec } = await s.contracts.valuation.facilityValue(address);
    expect(Number(computedAt + maxAgeSec)).to.be.above(dueAt);
  });

  it("waits during a standstill, and offers a repaid purchase's lot while it is not well let", async () => {
    const { admin } = s.cast;
    await perform("purchase", {}, 1n);
    const { dueAt } = await invoice();
    const turn = keeper();
    expect(await run(s.alice, "workout standstill --days 30", 1)).to.include("cannot act as the security agent");
    expect(await run(admin, "workout standstill --days 0", 1)).to.include("none to end");
    expect(await run(admin, "workout standstill --days 30")).to.match(/180\.00 +150\.00/);
    expect((await turn(dueAt + DAY)).verbs).not.to.include("default");
    expect(await run(admin, "workout standstill --days 179", 1)).to.include("Only 178.58 of");
    expect(await run(admin, "workout standstill --days 0")).to.include("Lease 2 has arrears");
    expect((await turn(dueAt + DAY + 2 * HOUR)).verbs)
      .to.include("default")
      .and.not.include("startAuction");
    await send(s.coinOf(admin).mint(address, 200_000n * USD));
    await send(facility().sync());
    await run(admin, "workout standstill --days 1");
    expect((await turn(hour(97))).verbs).not.to.include("startAuction");
    expect(await facility().owedAssets(0)).to.equal(0n);
    expect((await turn(hour(121))).verbs).to.include("startAuction");

    const back = await s.mark();
    await open(address, RENT);
    expect((await keeper()(dueAt + 10 * DAY)).verbs).not.to.include("startAuction");
    expect(await offered(windUp)).to.include("although a sale ends its lease");
    await back();
    await open(address, RENT / 10n);
    expect((await keeper()(dueAt + 10 * DAY)).verbs).to.include("startAuction");
    expect(await run(s.alice, "operator buy --lot 3 --keep-lease", 1)).to.include("sells lot 3 vacant");
    expect(await run(s.alice, "operator buy --lot 3")).to.include("ends within 30 days");
    expect((await s.contracts.leases.lease(3)).status.endCount).to.be.below(3n);
  });

  it("pays a purchase off at the previewed price, after the date that is due and an appraisal", async () => {
    const { sponsor, operator } = s.cast;
    await perform("purchase");
    expect(await run(sponsor, "workout pay-off", 1)).to.include("can be repaid early from");
    const back = await s.mark();
    await s.reach(hour(99));
    expect(await run(sponsor, "workout pay-off", 1)).to.include("no fresh value");
    await back();
    await s.reach(hour(97));
    expect(await run(operator, "workout pay-off", 1)).to.include("not the facility's sponsor");
    expect(await run(sponsor, "workout pay-off --max-price 1000", 1)).to.include("above your limit");
    const before = await s.coinOf(sponsor).balanceOf(sponsor);
    const said = await run(sponsor, "workout pay-off");
    expect(said)
      .to.match(/Price .* 200,000\.00/)
      .and.include(`Lots that go to ${operator.address}`);
    expect(before - (await s.coinOf(sponsor).balanceOf(sponsor))).to.equal(200_000n * USD);
    expect(await run(sponsor, "workout pay-off", 1)).to.include("nothing to pay off");
  });

  it("lets the deposit pay a facility that the lot has left during the lessee's cure period", async () => {
    await perform("loan");
    const { dueAt } = await invoice();
    await s.reach(dueAt);
    expect(await run(s.cast.equity, "workout pay-off")).to.match(/Price .* 150,01\d\./);
    await s.reach(dueAt + DAY);
    expect(await offered(windUp)).to.include("declare lease 2 in default");
    await keeper()();
    expect((await s.contracts.leases.revenueAssets(address, s.deployment.addresses.asset))[0]).to.equal(DEPOSIT);
  });

  it("quotes a payoff and a lost lot in a dry run without the money, and says what is lacking", async () => {
    await perform("loan", { minCoverageBps: 9_000 });
    await keeper()(hour(57));
    for (const [wallet, verb] of [
      [s.cast.equity, "pay-off"],
      [s.cast.operator, "release-lost --lot 3"],
    ] as const) {
      const [quote] = /(?<=You pay at most +)[1-9][\d,]+/.exec(await run(wallet, `workout ${verb} --dry-run`))!;
      await send(s.coinOf(wallet).transfer(s.alice, await s.coinOf(wallet).balanceOf(wallet)));
      expect(await run(wallet, `workout ${verb} --dry-run`, 1)).to.match(
        new RegExp(`You pay at most +${quote}[^]*you have 0`),
      );
      expect(await run(wallet, `workout ${verb}`, 1))
        .to.include("you have 0")
        .and.not.include("You pay at most");
    }
  });

  it("releases a lost lot for cash, and goes on with its lease", async () => {
    const { operator, equity } = s.cast;
    await perform("loan", { minCoverageBps: 9_000 });
    expect(await run(operator, "workout release-lost --lot 3", 1)).to.include("no open breach");
    const turn = keeper();
    await turn(hour(57));
    expect(await run(s.alice, "workout release-lost --lot 3", 1)).to.include("Only the operator");
    expect(await run(operator, "workout release-lost --lot 3")).to.include("Lease 2 goes on");
    expect(await s.contracts.registry.lienHolder(FREE)).to.equal(ZeroAddress);
    await run(equity, "workout pay-off");
    expect((await turn(hour(60))).verbs).not.to.include("close");
    await s.reach(hour(24 * 42));
    expect(await offered(claim)).to.match(/lease 2|lot 3/);
    expect((await turn()).verbs).to.include("settle");
    expect((await turn(hour(24 * 44))).verbs).to.include.members(["default", "collect"]);
  });

  it("refuses each verb on contracts that lack it", async () => {
    // Such a contract reverts without a reason, as today's does for any function that it lacks.
    const lacked = id("standstillUntilAt()").slice(0, 10);
    const wallet = s.cast.admin.connect(s.provider);
    wallet.call = (call) => s.provider.call(call.data!.startsWith(lacked) ? { ...call, data: "0x00000000" } : call);
    const holder = await openHolder(s.deployment, s.provider, wallet.address);
    const context = { ...holder, contracts: contractsAt({ ...s.deployment.addresses, vault: ZeroAddress }, wallet) };
    const actions = CATALOGUE.filter(({ group }) => group === "workout");
    expect(actions).to.have.lengthOf(3);
    for (const action of actions)
      expect(await answerOrRefusal(action.plan(context, { lot: 1n, days: 1n }))).to.include({
        code: "Workout_OlderContracts",
      });
  });
});
