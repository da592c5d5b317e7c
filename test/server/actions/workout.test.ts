import { expect } from "chai";
import { id, ZeroAddress } from "ethers";

import { listDefaultStops } from "../../../server/actions/sponsor/defaultedParties.ts";
import { CATALOGUE } from "../../../server/actions/catalogue.ts";
import { claim } from "../../../server/exit/classes.ts";
import { openHolder, type Exit } from "../../../server/exit/steps.ts";
import { appraise } from "../../../server/exit/upkeep.ts";
import { windUp } from "../../../server/exit/windUp.ts";
import { answerOrRefusal, contractsAt, send } from "../../../server/protocol/contracts.ts";
import { AGENT_ROLE_ID, ENFORCER_ROLE_ID } from "../../../server/protocol/roles.ts";
import { headAt } from "../../../world/blockTime.ts";
import { FREE, hour, MODEL, RENT, USD, type MarketStage } from "../../worlds/market.ts";
import { DAY, HOUR, startWorkout, type WorkoutStage } from "./workoutStage.ts";

describe("a deal in trouble", () => {
  let w: WorkoutStage;
  let s: MarketStage;
  let restore: () => Promise<void>;

  before(async () => {
    w = await startWorkout();
    s = w.s;
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  /** What an exit verb offers Alice, who declines it all. */
  async function offered(verb: (exit: Exit, choice: { facility: string }) => Promise<void>): Promise<string> {
    const texts: string[] = [];
    const note = (text: string) => void texts.push(text);
    const offer: Exit["offer"] = ({ text }) => {
      texts.push(text);
      return Promise.resolve(false);
    };
    await verb(
      { ...(await openHolder(w.made.deployment, s.provider, s.alice.address)), offer, note },
      { facility: w.made.address },
    );
    return texts.join("\n");
  }

  it("tells an operator that an offer to a purchase is a sale, and promises it no release", async () => {
    await w.create("purchase");
    await w.fund();
    await w.run(s.cast.operator, "operator pledge --lot 3 --withdraw");
    expect(await w.run(s.cast.operator, "operator pledge --lot 3", 1)).to.match(/SELLING.* add --accept-others-deal/);
    const said = await w.run(s.cast.operator, "operator pledge --lot 3 --accept-others-deal");
    expect(said).to.include("SELLING").and.include("at most 150,000.00").and.include(s.cast.sponsor.address);
    expect(said).to.match(new RegExp(`Offered to\\W+facility .+, ${await s.contracts.registry.lienOfferedTo(3)}`));
    expect(said).not.to.match(/Lien released|if it is not repaid/);
    expect(await w.run(s.cast.sponsor, "operator draw --lot 3", 1)).to.match(/--pay operator .* --pay sponsor/);
    const hadAssets = await s.coinOf(s.cast.sponsor).balanceOf(s.cast.sponsor);
    await w.run(s.cast.sponsor, "operator draw --lot 3 --pay sponsor");
    expect(await s.coinOf(s.cast.sponsor).balanceOf(s.cast.sponsor)).to.equal(hadAssets + 150_000n * USD);
    expect(await w.run(s.cast.operator, "operator release --lot 3", 1)).to.include("buy it in its auction");
  });

  it("tells it the same before it agrees to a successor that is a purchase", async () => {
    await w.perform("loan");
    const old = w.made.address;
    await w.create("purchase");
    const move = `allow-move --from ${old} --to ${w.made.address}`;
    for (const line of [`operator ${move}`, `exit ${move} --yes`])
      expect(await w.run(s.cast.operator, line, 1)).to.include("add --accept-others-deal");
    await w.run(s.cast.operator, `exit ${move} --yes --accept-others-deal`);
    const said = await w.run(s.cast.operator, `operator ${move} --accept-others-deal`);
    expect(said).to.include("SELLING your hardware, for at most 150,000.00");
  });

  it("shows the hours that need no consent, and that a reporting covenant excuses no maintenance", async () => {
    expect(await w.run(s.bob, "operator lease agree-curtailment --lease 2 --hours 10")).to.match(/excuses.*24.*34/);
    await w.run(s.bob, "operator lease agree --lease 2 --hours 100");
    const announce = "operator lease announce --lease 2 --from earliest --hours 4 --reason firmware --dry-run";
    expect(await w.run(s.cast.operator, announce)).not.to.include("midnight");
    await w.perform("loan", { minCoverageBps: 8_000 });
    expect(await w.run(s.cast.operator, announce)).to.include("Two dark midnights");
  });

  it("keeps a loan's equity for its borrower, and shares the draws", async () => {
    await send(s.as(s.cast.operator).registry.registerLot(1, id(MODEL.name), 8, 100_000n * USD, hour(0), id("lot 4")));
    await w.create("loan", {}, [
      { lotId: FREE, leaseId: 2 },
      { lotId: 4n, leaseId: 0 },
    ]);
    expect(await w.run(s.alice, "invest subscribe --class 1 --amount 1", 1)).to.include("only its borrower");
    await w.fund();
    expect(await w.run(s.cast.operator, "operator draw --lot 3 --amount 150000", 1)).to.include("raise would fail");
    for (let count = 0; count < 2; count++) await w.run(s.cast.operator, "operator draw --lot 3");
    expect(await w.facility().drawnAssets(FREE)).to.equal(100_000n * USD);
  });

  it("appraises once for an invoice, its due time and its payment, and cures the breach that the doubt caused", async () => {
    await w.perform("purchase", { maxLtvBps: 5_300, covenantCureSec: HOUR });
    const turn = w.keeper();
    const expectOnce = async (at: number, ...verbs: string[]) => {
      expect((await turn(at)).verbs).to.include.members(["appraise", ...verbs]);
      expect((await turn()).verbs).to.deep.equal([]);
    };
    await expectOnce(0);
    const { period, dueAt } = await w.invoice();
    await expectOnce(0);
    expect((await turn()).waits).to.include("when an open invoice is due");
    await expectOnce(dueAt + 1, "declareLtv");
    expect((await turn(dueAt + 2 * HOUR)).verbs).to.deep.equal([]);
    expect(await offered((exit) => appraise(exit, w.made.address))).to.equal("");
    await send(s.as(s.bob).leases.pay(2, period, 2n * RENT));
    expect(await offered((exit) => appraise(exit, w.made.address))).to.equal(`appraise ${w.made.address}`);
    await expectOnce(dueAt + 4 * HOUR, "cureLtv");
  });

  it("renews the value as soon as an invoice is paid in time", async () => {
    await w.perform("purchase");
    const turn = w.keeper();
    const { period, dueAt } = await w.invoice();
    await turn();
    await send(s.as(s.bob).leases.pay(2, period, 2n * RENT));
    await turn();
    const { computedAt, maxAgeSec } = await s.contracts.valuation.facilityValue(w.made.address);
    expect(Number(computedAt + maxAgeSec)).to.be.above(dueAt);
  });

  it("waits during a standstill, and offers a repaid purchase's lot while it is not well let", async () => {
    const { admin } = s.cast;
    await w.perform("purchase", {}, 1n);
    const { dueAt } = await w.invoice();
    const turn = w.keeper();
    expect(await w.run(s.alice, "workout standstill --days 30", 1)).to.include("cannot act as the security agent");
    expect(await w.run(admin, "workout standstill --days 0", 1)).to.include("none to end");
    expect(await w.run(admin, "workout standstill --days 30")).to.match(/180\.00 +150\.00/);
    expect((await turn(dueAt + DAY)).verbs).not.to.include("default");
    expect(await w.run(admin, "workout standstill --days 179", 1)).to.include("Only 178.58 of");
    expect(await w.run(admin, "workout standstill --days 0")).to.include("Lease 2 has arrears");
    expect((await turn(dueAt + DAY + 2 * HOUR)).verbs)
      .to.include("default")
      .and.not.include("startAuction");
    await send(s.coinOf(admin).mint(w.made.address, 200_000n * USD));
    await send(w.facility().sync());
    await w.run(admin, "workout standstill --days 1");
    expect((await turn(hour(97))).verbs).not.to.include("startAuction");
    expect(await w.facility().owedAssets(0)).to.equal(0n);
    await send(s.as(admin).authority.grantRole(AGENT_ROLE_ID, s.alice, 0));
    await send(s.as(admin).authority.grantRole(ENFORCER_ROLE_ID, s.alice, 7 * DAY));
    const unoffered = await s.mark();
    await w.open(w.made.address, RENT);
    await s.reach(hour(97) + 5 * DAY);
    expect(await w.run(s.alice, "workout offer --lot 3", 1)).to.match(/can end lease 3.* add --accept-broken-lease/);
    await w.run(s.alice, "workout offer --lot 3 --accept-broken-lease --dry-run");
    await unoffered();
    expect((await w.keeper()(hour(121))).verbs).to.include("startAuction");

    const endedAt = hour(122) + 30 * DAY;
    const back = await s.mark();
    await w.open(w.made.address, RENT);
    expect((await w.keeper()(endedAt)).verbs).not.to.include("startAuction");
    expect(await w.run(s.alice, `exit wind-up --facility ${w.made.address} --yes`, 1)).to.match(
      /which a sale ends.* add --accept-broken-lease/,
    );
    const accepted = await w.run(s.alice, `exit wind-up --facility ${w.made.address} --yes --accept-broken-lease`, 1);
    expect(accepted).to.include("start the auction of lot 3").and.not.include("--accept-broken-lease");
    await w.run(s.alice, "workout offer --lot 3 --dry-run"); // holds the price of the auction that runs
    await back();
    await w.open(w.made.address, RENT / 10n);
    expect((await w.keeper()(endedAt)).verbs).to.include("startAuction");
    expect(await w.run(s.alice, "operator buy --lot 3 --keep-lease", 1)).to.include("sells lot 3 vacant");
    expect(await w.run(s.alice, "operator buy --lot 3")).to.include("ends within 30 days");
    expect((await s.contracts.leases.lease(3)).status.endCount).to.be.below(3n);
  });

  it("stops a new facility for a lessee that owes this one after its default, and for nobody else", async () => {
    await w.perform("purchase");
    const { dueAt } = await w.invoice();
    const listLosses = async (party: string) =>
      (await listDefaultStops({ ...s, deployment: w.made.deployment }, [party])).map(({ loss }) => loss);
    await s.reach(dueAt + DAY + 2 * HOUR);
    expect(await listLosses(s.bob.address), "arrears alone").to.deep.equal([]);
    expect((await w.keeper()()).verbs).to.include("default");
    expect([await listLosses(s.bob.address), await listLosses(s.alice.address)]).to.deep.equal([["inDefault"], []]);
  });

  it("pays a purchase off at the previewed price, after the date that is due and an appraisal", async () => {
    const { sponsor, operator } = s.cast;
    const payOff = `workout pay-off --operator ${operator.address.toLowerCase()}`;
    await w.perform("purchase");
    expect(await w.run(sponsor, "workout pay-off", 1)).to.include("can be repaid early from");
    const back = await s.mark();
    await s.reach(hour(99));
    expect(await w.run(sponsor, payOff, 1)).to.include("no fresh value");
    await back();
    await s.reach(hour(97));
    expect(await w.run(operator, "workout pay-off", 1)).to.include("not the facility's sponsor");
    expect(await w.run(sponsor, `${payOff} --max-price 1000`, 1)).to.include("above your limit");
    const before = await s.coinOf(sponsor).balanceOf(sponsor);
    for (const line of ["workout pay-off", `workout pay-off --operator ${s.alice.address}`])
      expect(await w.run(sponsor, line, 1)).to.include(`The lots go to ${operator.address}`);
    const said = await w.run(sponsor, payOff);
    expect(said)
      .to.match(/Price .* 200,000\.00/)
      .and.include(`Lots that go to ${operator.address}`);
    expect(before - (await s.coinOf(sponsor).balanceOf(sponsor))).to.equal(200_000n * USD);
    expect(await w.run(sponsor, "workout pay-off", 1)).to.include("nothing to pay off");
  });

  it("lets the deposit pay a facility that the lot has left during the lessee's cure period", async () => {
    await w.perform("loan");
    const { dueAt } = await w.invoice();
    await s.reach(dueAt);
    expect(await w.run(s.cast.operator, "workout pay-off")).to.match(/Price .* 150,01\d\./);
    await s.reach(dueAt + DAY);
    expect(await offered(windUp)).to.include("declare lease 2 in default");
    await w.keeper()();
    expect((await s.contracts.leases.revenueAssets(w.made.address, s.deployment.addresses.asset))[0]).to.equal(
      w.depositAssets,
    );
  });

  it("quotes a payoff and a lost lot in a dry run without the money, and says what is lacking", async () => {
    const { operator, admin } = s.cast;
    await w.perform("loan", { minCoverageBps: 9_000 });
    await w.keeper()(hour(57));
    await send(s.coinOf(admin).mint(admin, 1_000_000n * USD));
    for (const [wallet, verb] of [
      [operator, "pay-off"],
      [admin, "release-lost --lot 3"],
    ] as const) {
      if (wallet === admin) {
        await w.run(admin, `workout ${verb}`);
        await s.reach((await headAt(s.provider)) + 7 * DAY);
      }
      const [quote] = /(?<=You pay at most +)[1-9][\d,]+/.exec(await w.run(wallet, `workout ${verb} --dry-run`))!;
      await send(s.coinOf(wallet).transfer(s.alice, await s.coinOf(wallet).balanceOf(wallet)));
      expect(await w.run(wallet, `workout ${verb} --dry-run`, 1)).to.match(
        new RegExp(`You pay at most +${quote}[^]*you have 0`),
      );
      expect(await w.run(wallet, `workout ${verb}`, 1))
        .to.include("you have 0")
        .and.not.include("You pay at most");
    }
  });

  it("releases a lost lot for cash, and goes on with its lease", async () => {
    const { operator, admin } = s.cast;
    await w.perform("loan", { minCoverageBps: 9_000 });
    expect(await w.run(admin, "workout release-lost --lot 3", 1)).to.include("no open breach");
    const turn = w.keeper();
    await turn(hour(57));
    expect(await w.run(operator, "workout release-lost --lot 3", 1)).to.include("needs the role AGENT");
    await w.run(admin, "workout release-lost --lot 3");
    await turn(hour(58 + 24 * 7));
    await send(s.coinOf(admin).mint(admin, 1_000_000n * USD));
    expect(await w.run(admin, "workout release-lost --lot 3")).to.include("Lease 2 goes on");
    expect(await s.contracts.registry.lienHolder(FREE)).to.equal(ZeroAddress);
    await w.run(operator, "workout pay-off");
    expect((await turn(hour(60 + 24 * 7))).verbs).not.to.include("close");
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
    const addresses = { ...s.deployment.addresses, vault: ZeroAddress };
    const context = {
      ...holder,
      deployment: { ...s.deployment, addresses },
      contracts: contractsAt(addresses, wallet),
    };
    const actions = CATALOGUE.filter(({ group }) => group === "workout");
    expect(actions).to.have.lengthOf(5);
    for (const action of actions)
      expect(await answerOrRefusal(action.plan(context, { lot: 1n, days: 1n }))).to.include({
        code: "Workout_OlderContracts",
      });
  });
});
