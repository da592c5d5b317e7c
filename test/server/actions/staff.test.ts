import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, parseEther, type Provider, type Wallet } from "ethers";

import { curvePointsIn } from "../../../server/actions/staff/curve.ts";
import { rateLessee } from "../../../server/actions/staff/rating.ts";
import { ROLES } from "../../../server/deploy/governance.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { NO_CLAUSES } from "../../../server/protocol/lease.ts";
import { lotValueOf } from "../../../server/protocol/lotValue.ts";
import { domainOf, structOf } from "../../../server/protocol/typed.ts";
import { Leases__factory } from "../../../types/factories/lease/Leases__factory.ts";
import { headAt } from "../../../world/blockTime.ts";
import { signQuotes } from "../../../world/quotes.ts";
import { actAs, deploySafes } from "../../../world/safe.ts";
import { runHere } from "../../worlds/commands.ts";
import { FREE, hour, LEASED, MODEL, PLEDGED, startMarket, USD, type MarketStage } from "../../worlds/market.ts";

// Bob leases lot 2 of Rackbond One. The administrator has every office without a delay, and Alice two with one.

const [HOUR, DAY] = [3600, 86_400];
const MODEL_ID = id(MODEL.name);
const CURVE = `staff curve --model ${MODEL_ID}`;

interface Marks {
  valueAssets: string;
  ltvBps: string;
  lotsAssets: string[];
  pricesWad: (string | null)[];
}
interface Preview {
  proposalId: string;
  impacts: { lotIds: string[]; before: Marks; after: Marks }[];
}

describe("the staff's commands", () => {
  let s: MarketStage;
  let restore: () => Promise<void>;
  let rate: string;

  before(async () => {
    s = await startMarket();
    rate = `staff rate --lessee ${s.bob.address}`;
    writeFileSync(join(s.folder, "deployment.json"), JSON.stringify(s.deployment));
    const { valuation, authority } = s.as(s.cast.admin);
    for (const { roleId } of [ROLES.RATER, ROLES.RISK]) await send(authority.grantRole(roleId, s.alice, HOUR));
    await send(valuation.setCurve(MODEL_ID, hour(-60), 400 * DAY, 0, [6_000, 4_000, 2_000]));
    await s.report(2);
    const terms = {
      ...NO_CLAUSES,
      lotId: PLEDGED,
      lessee: s.bob.address,
      payee: s.facility,
      asset: s.deployment.addresses.asset,
      pricing: 0,
      startAt: hour(24),
      periodCount: 24,
      baseRentAssets: 6_000n * USD,
      gpuHourRateAssets: 0n,
      exit: { ...NO_CLAUSES.exit, minPeriodCount: 24n },
      documentHash: id("lease"),
      salt: id("salt"),
    };
    const domain = domainOf(await s.contracts.leases.eip712Domain());
    const signature = await s.bob.signTypedData(domain, structOf(Leases__factory.abi, "open", "terms").types, terms);
    await send(s.as(s.cast.operator).leases.open(terms, signature));
    restore = await s.mark();
  });
  afterEach(() => restore());
  after(() => s.stop());

  const place = () => ({ RACKBOND_DEPLOYMENT: "deployment.json", RACKBOND_RPC_URL: s.rpcUrl });
  async function run(wallet: Wallet, line: string, code = 0): Promise<string> {
    const variables = { ...place(), RACKBOND_GAS_KEY: `plain:${wallet.privateKey}` };
    const outcome = await runHere(s.folder, variables, [...line.split(" "), "--state", `${crypto.randomUUID()}.json`]);
    expect(outcome.code, outcome.said).to.equal(code);
    return code === 0 ? outcome.out : outcome.said;
  }
  const previewOf = async (line: string, wallet = s.cast.admin) =>
    (JSON.parse(await run(wallet, `${line} --json`)) as { preview: Preview }).preview;
  const waitAnHour = async () => s.reach((await headAt(s.provider)) + HOUR);

  async function fix(dayAt: number, dollars: string) {
    const { computeIndex } = s.contracts;
    const quote = { modelId: MODEL_ID, dayAt, rateWad: parseEther(dollars) };
    await send(computeIndex.fix(...(await signQuotes(computeIndex, s.cast.publishers, quote))));
  }

  /** The contracts' figures after a real appraisal, in the order of `figuresOf`. */
  async function appraised(lotIds: bigint[]): Promise<bigint[]> {
    const { valuation, facility } = s.contracts;
    await send(valuation.appraise(s.facility, [LEASED, PLEDGED]));
    const { exitAssets } = await valuation.facilityValue(s.facility);
    const { appraiseBeforeFixedFees } = await lotValueOf(valuation);
    const lots = lotIds.map((lotId) => appraiseBeforeFixedFees(s.facility, s.deployment.addresses.asset, [lotId]));
    return [
      exitAssets,
      ((await facility(s.facility).owedAssets(0)) * 10_000n) / exitAssets + 1n,
      ...(await Promise.all(lots)).map((worth) => worth.exitAssets),
      ...(await Promise.all([0, 1].map((index) => valuation.exitPriceWad(s.facility, index)))),
    ];
  }
  const figuresOf = ({ valueAssets, ltvBps, lotsAssets, pricesWad }: Marks) =>
    [valueAssets, ltvBps, ...lotsAssets, ...pricesWad].map((text) => BigInt(text!));

  /** Hardware ages and interest accrues between two blocks, so figures may differ by a basis point. */
  function expectSame(actual: bigint[], expected: bigint[]) {
    expect(actual).to.have.length(expected.length);
    for (const [at, figure] of expected.entries())
      expect(actual[at], `figure ${at}`).to.be.closeTo(figure, figure / 10_000n + 1n);
  }

  it("predict the lot values, loan to value and share prices that the contracts then have", async () => {
    const changes: [string, bigint[]][] = [
      [`${rate} --grade prime`, [PLEDGED]],
      [`${rate} --grade distressed`, [PLEDGED]],
      [`${CURVE} --values 20,10`, [LEASED, PLEDGED]],
      [`${rate} --grade withdrawn`, [PLEDGED]],
    ];
    for (const [line, lotIds] of changes) {
      const former = await appraised(lotIds);
      const { before, after } = (await previewOf(line)).impacts[0]!;
      expectSame(figuresOf(before), former);
      expectSame(figuresOf(after), await appraised(lotIds));
      expect(BigInt(after.valueAssets), line).not.to.be.closeTo(former[0]!, 10_000n * USD);
    }
  });

  it("show the old grade beside the new, and warn of a markdown and of a broken covenant", async () => {
    await run(s.cast.admin, `${rate} --grade strong`);
    expect(await run(s.alice, `${rate} --dry-run`))
      .to.match(/Grade +strong \(1\) +strong \(1\)/)
      .and.not.contain("can lower values");
    expect(await run(s.alice, `${rate} --grade weak --dry-run`))
      .to.match(/Grade +strong \(1\) +weak \(5\)/)
      .and.contain("can lower values")
      .and.not.contain("above its limit");
    expect(await run(s.alice, `${CURVE} --values 2,1 --dry-run`)).to.contain("above its limit");
  });

  it("say that the effect is not known if the node has no state overrides", async () => {
    const provider = Object.assign({} as Provider, {
      getBlock: s.provider.getBlock.bind(s.provider),
      getBlockNumber: () => s.provider.getBlockNumber(),
      getLogs: s.provider.getLogs.bind(s.provider),
      send: (method: string, params: unknown[]) => s.provider.send(method, params.slice(0, 2)),
    });
    const context = { ...s, provider, account: s.cast.admin.address, asset: { symbol: "tUSD", decimalCount: 6 } };
    const plan = await rateLessee.plan(context, { lessee: s.bob.address, grade: "good", days: 9_000_000n });
    expect(plan.warnings![0]!.en).to.contain("The effect on Rackbond One is not known");
  });

  it("date a rating so that a late node accepts it, but not before the last one", async () => {
    const { valuation } = s.as(s.cast.admin);
    const headAt = async () => (await s.provider.getBlock("latest"))!.timestamp;
    const plannedAt = await headAt();
    await run(s.cast.admin, `${rate} --grade good`);
    expect(Number((await valuation.ratingOf(s.bob)).asOfAt)).to.equal(plannedAt - 30);
    const asOfAt = await headAt();
    await send(valuation.rate(s.bob, { asOfAt, maxAgeSec: 90 * DAY, lesseeBucket: 2 }));
    await run(s.cast.admin, `${rate} --grade weak`);
    expect(Number((await valuation.ratingOf(s.bob)).asOfAt)).to.equal(asOfAt);
  });

  it("propose, wait, and then execute or cancel", async () => {
    const first = await previewOf(`${rate} --grade weak`, s.alice);
    expect(await run(s.alice, `${rate} --grade good`, 1)).to.contain(first.proposalId);
    expect(await run(s.alice, `staff cancel --proposal ${first.proposalId}`)).to.contain("weak (5)");
    const execute = `staff execute --proposal ${(await previewOf(`${rate} --grade good --days 90`, s.alice)).proposalId}`;
    expect(await run(s.alice, execute, 1)).to.contain("Staff_TooEarly");
    await waitAnHour();
    expect(await run(s.cast.admin, execute, 1)).to.contain("Staff_NotProposer");
    expect(await run(s.alice, execute)).to.match(/Grade +not rated +good \(2\)/);
    expect([...(await s.contracts.valuation.ratingOf(s.bob))].slice(1)).to.deep.equal([BigInt(90 * DAY), 2n]);
    expect(await run(s.alice, execute, 1)).to.contain("Staff_NoProposal");
  });

  it("work for a Safe whose owners sign days later", async () => {
    const safe = await (await deploySafes(s.bob.connect(s.provider))).create();
    const { authority } = s.as(s.cast.admin);
    await send(authority.grantRole(ROLES.RATER.roleId, safe.address, HOUR));
    const later = async () => s.reach((await headAt(s.provider)) + 2 * DAY);
    const act = (line: string) =>
      actAs(safe, s.folder, (args) => runHere(s.folder, place(), args), line.split(" "), later);
    await act(`${rate} --grade adequate`);
    await waitAnHour();
    const [proposed] = await authority.queryFilter(authority.filters.OperationScheduled());
    await act(`staff execute --proposal ${proposed!.args.operationId}`);
    expect((await s.contracts.valuation.ratingOf(s.bob)).lesseeBucket).to.equal(3n);
  });

  it("renew a curve without moving values, whether it starts, goes on or stops following the index", async () => {
    const renew = async (flags = "") => {
      const formerAssets = await s.contracts.valuation.bookAssets(PLEDGED);
      await run(s.cast.admin, CURVE + flags);
      expectSame([await s.contracts.valuation.bookAssets(PLEDGED)], [formerAssets]);
      const { referenceWad, residualBps } = await s.contracts.valuation.curve(MODEL_ID);
      return [referenceWad, residualBps[0]];
    };
    expect(await renew()).to.deep.equal([0n, 6_000n]);
    await fix(hour(-72), "2.2");
    await fix(hour(-48), "2");
    expect(await renew()).to.deep.equal([parseEther("2"), 6_000n]);
    await fix(hour(-24), "1.8");
    expect(await renew()).to.deep.equal([parseEther("2"), 6_000n]);
    const back = await s.mark();
    expect(await renew(" --ignore-index")).to.deep.equal([0n, 5_400n]);
    await back();
    expect(await run(s.alice, `${CURVE} --dry-run`)).not.to.contain("ends the link");
    await s.reach(hour(24 * 7));
    expect(await run(s.cast.admin, CURVE, 1)).to.contain("Staff_IndexStopped");
    expect(await run(s.alice, `${CURVE} --ignore-index --dry-run`)).to.contain("ends the link");
    expect(await renew(" --ignore-index")).to.deep.equal([0n, 5_400n]);
  });

  it("refuse an account without the office, a renewal of nothing, and an unknown model", async () => {
    expect(await run(s.bob, `${rate} --grade prime`, 1)).to.contain("needs the role RATER");
    expect(await run(s.alice, rate, 1)).to.contain("Choose a grade");
    expect(await run(s.alice, "staff curve --model H1000", 1)).to.contain(MODEL.name);
  });

  it("rule on a dispute once it is answered, for either side", async () => {
    writeFileSync(join(s.folder, "file.txt"), "the meter's log");
    for (const [disputeId, winner, state] of [
      [1, "disputer", 3n],
      [2, "operator", 4n],
    ] as const) {
      const rule = `staff rule --dispute ${disputeId} --winner ${winner}`;
      await run(s.bob, `dispute open --lot ${FREE} --hour ${hour(1) / HOUR} --evidence file.txt --yes`);
      expect(await run(s.cast.admin, rule, 1)).to.contain("Staff_NotAnswered");
      await send(s.as(s.cast.operator).disputes.answer(disputeId, id("answer")));
      const [loser, { address }] = winner === "operator" ? ["disputer", s.bob] : ["operator", s.cast.operator];
      expect(await run(s.cast.admin, rule))
        .to.contain(id("answer"))
        .and.match(new RegExp(`Loser .the ${loser}\\W+${address}`));
      expect((await s.contracts.disputes.disputes(disputeId)).state).to.equal(state);
    }
  });
});

describe("the points of a curve", () => {
  it("are read with any usual separator and decimal mark", () => {
    const texts = [
      "100 62.5 40",
      "100,62.5,40",
      "100, 62.5, 40",
      "100;62,5;40",
      "100 %\t62,5 %\r\n40 %\n",
      "100%,62.5%,40%",
      "１００、６２．５、４０",
    ];
    for (const text of texts) expect(curvePointsIn(text), text).to.deep.equal([10_000n, 6_250n, 4_000n]);
  });

  it("are refused as fractions, as basis points, with a gap, or if they rise", () => {
    for (const text of ["1 0.62 0.4", "10000 6250", "100;;40", "100,62,5,40", "60 70", "100", "100 -5", ""])
      expect(() => curvePointsIn(text), text).to.throw("Config_BadValue");
  });
});
