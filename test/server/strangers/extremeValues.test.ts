import { join } from "node:path";

import { expect } from "chai";

import type { Program } from "../../../server/local.ts";
import { randomOf } from "../../../server/model/risk/random.ts";
import { invoiceNumber } from "../../../server/protocol/leasing/invoiceNumber.ts";
import { readBook } from "../../../server/protocol/systemEvents.ts";
import { ROLE_FILTERS } from "../../../server/schemas/deadlines.ts";
import { IS_DEEP } from "../../deep.ts";
import { START_AT, advanceTo, runHour, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";
import { openDoubles } from "../notify/doubles.ts";
import { capitalCases } from "./capitalCases.ts";
import { idsUpTo, withSignatures, type Case, type Stage } from "./case.ts";
import { ENDS, blindValue, listFields, push, type End, type Field, type Values } from "./ends.ts";
import { DAY_SEC, HOUR_SEC, openHoldings, type Holdings } from "./holdings.ts";
import { leaseCases } from "./leaseCases.ts";
import { lotCases } from "./lotCases.ts";
import { marketCases } from "./marketCases.ts";
import { WITHOUT_CASE } from "./refused.ts";
import { WITHOUT_ROWS, askRoutes, honestSubjects, type Asked, type Subjects } from "./routes.ts";
import { openNotify, runCommands, runKeeper } from "./services.ts";
import { ACCOMPLICE, OPEN_FUNCTIONS, STRANGER, inputsOf, openSender, toValues, type FunctionName } from "./stranger.ts";

// A stranger calls every function that needs no role, with the furthest values that the contracts accept. Whatever worked
// for others before must still work.

const SEED = Number(process.env["SUITE_SEED"] ?? 1);
/** How many of the stranger's rows of each kind are asked for by their ids. */
const ROW_COUNT = IS_DEEP ? 8 : 2;
/** How often a case is also sent with only one field pushed. */
const SINGLE_COUNT = IS_DEEP ? 3 : 0;
const SIGNATURE = /(^|\.)(v|r|s)$|[sS]ignature/;

describe(`a stranger's extreme values (seed ${SEED})`, function () {
  this.timeout(0);
  const random = randomOf(SEED);
  const shuffled = <Item>(items: readonly Item[]) =>
    items
      .map((item) => ({ item, rank: random() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ item }) => item);
  const limitBefore = process.env["RACKBOND_REQUESTS_PER_MINUTE"];
  const acceptedCounts = new Map<FunctionName, number>();
  let world: RunningWorld;
  let program: Program;
  let doubles: ReturnType<typeof openDoubles>;
  let notify: Awaited<ReturnType<typeof openNotify>>;
  let own: Holdings;
  let cases: Case[];
  let honest: Subjects;
  let earlier = new Map<string, Asked>();

  /** The next calls come a minute after the hour's end. */
  const reportHour = async () => {
    const epoch = await runHour(world, program);
    await advanceTo(world.provider, Number(epoch + 1n) * HOUR_SEC + 60);
    return epoch;
  };

  before(async () => {
    process.env["RACKBOND_REQUESTS_PER_MINUTE"] = "10000000";
    doubles = openDoubles();
    world = await startWorld();
    program = await startRunning(world, join(world.folder, "program"));
    notify = await openNotify(world, doubles, ROLE_FILTERS);
    // The chain's clock moves only by the test, so a slow machine gets the same calls.
    await world.provider.send("anvil_setBlockTimestampInterval", [0]);
    own = await openHoldings(world, await openSender(world));
    const reportedLotId = await own.newAttestedLot();
    const nextAt = START_AT + 3 * HOUR_SEC;
    cases = [...lotCases(own, reportedLotId), ...leaseCases(own), ...marketCases(own, nextAt), ...capitalCases(own)];
    await reportHour();
    // An order is filled only an hour after its series was issued.
    await cases.find(({ name }) => name === "compute.reprice")!.args();
    await reportHour();
    honest = await honestSubjects(world, program);
  });
  after(async () => {
    if (limitBefore === undefined) delete process.env["RACKBOND_REQUESTS_PER_MINUTE"];
    else process.env["RACKBOND_REQUESTS_PER_MINUTE"] = limitBefore;
    own.close();
    doubles.close();
    await program.stop();
    await world.stop();
  });

  /** Sends a case with all fields at an end, and in a deep run with single fields. A call that changes nothing new is left out. */
  const call = async (one: Case) => {
    const { name, from } = one;
    const pushing = {
      accepts: async (values: Values) => (await own.refusalOf(name, withSignatures(one, values), from)) === undefined,
      addresses: [world.cast.operator.address, own.facility.address, ...own.oddTokens],
      shuffled,
      furthest: new Map<string, bigint>(),
    };
    const prepared = async () => {
      await own.refill();
      const args = await one.args();
      await own.refill();
      return args && toValues(name, args);
    };
    let base = await prepared();
    if (base === undefined) return;
    const refusal = await own.refusalOf(name, withSignatures(one, base), from);
    if (refusal !== undefined) return `${name} refuses its case: ${refusal}`;
    const fields = listFields(inputsOf(name), base).filter((field) => !SIGNATURE.test(field.name));
    const singles = shuffled(fields.flatMap((field) => ENDS.map((end): [End, Field[]] => [end, [field]])));
    // CI has time for the high end and one other.
    const ends = IS_DEEP ? ENDS : (["high", shuffled(["low", "odd"] as const)[0]!] as const);
    const whole = shuffled(ends).map((end): [End, Field[]] => [end, fields]);
    let sentCount = 0;
    const send = async (values: Values) => {
      if (await own.send(name, withSignatures(one, values), from))
        acceptedCounts.set(name, (acceptedCounts.get(name) ?? 0) + 1);
      sentCount++;
    };
    for (const [end, chosen] of [...whole, ...singles.slice(0, fields.length > 1 ? SINGLE_COUNT : 0)]) {
      base ??= await prepared();
      if (base === undefined || !(await pushing.accepts(base))) break;
      const pushed = await push(base, chosen, end, pushing);
      if (String(pushed) === String(base)) continue;
      await send(pushed);
      base = undefined;
    }
    if (sentCount === 0 && base !== undefined) await send(base);
    return undefined;
  };

  const callAll = async (stage: Stage) => {
    const failures = [];
    for (const one of cases.filter((each) => (each.stage ?? "early") === stage)) {
      failures.push(await call(one).catch((error: unknown) => `${one.name}: ${String(error)}`));
    }
    expect(failures.filter(Boolean)).to.deep.equal([]);
  };

  /** Some of the stranger's rows. All of them are in the lists. */
  const strangersRows = async (): Promise<Subjects> => {
    const { registry, leases, compute } = own.contracts;
    const book = await readBook(world.provider, world.deployment);
    const some = (ids: readonly bigint[]) => shuffled(ids).slice(0, ROW_COUNT).map(String);
    const all = [...book.series.values()];
    const accounts = [STRANGER.address, ACCOMPLICE.address];
    const invoices = await leases.queryFilter(leases.filters.Invoiced());
    const assigned = await compute!.queryFilter(compute!.filters.DevicesAssigned());
    // One that was not stopped has a reported hour, and so a proof.
    const stoppedIds = (await compute!.queryFilter(compute!.filters.Stopped())).map(({ args }) => args.allocationId);
    const used = assigned.find(({ args }) => !stoppedIds.includes(args.allocationId))!.args;
    return {
      ...Object.fromEntries(["account", "operator", "payee", "lessee", "seller"].map((name) => [name, accounts])),
      lotId: some(idsUpTo(await registry.lotCount())),
      leaseId: some(idsUpTo(await leases.leaseCount())),
      number: shuffled(invoices.map(({ args }) => invoiceNumber(args.leaseId, args.periodIndex))).slice(0, ROW_COUNT),
      seriesId: some(all.map(({ seriesId }) => seriesId)),
      allocationId: [String(used.allocationId), ...some(assigned.map(({ args }) => args.allocationId))],
      hourAt: [String(used.fromAt)],
    };
  };

  /** No route fails, and one that answered before still does. */
  const failingRoutes = async (others: Subjects, withPapers: boolean) => {
    await program.follow();
    const answers = await askRoutes(world, program, { honest, others, withPapers });
    const failures = [...answers]
      .filter(([request, { status }]) => status >= 500 || (status !== 200 && earlier.get(request)?.status === 200))
      .map(([request, { status, body }]) => `${request}: ${status} ${body}`);
    earlier = answers;
    return failures;
  };

  /** PDF, Excel and zip files take seconds, so CI asks for them only at the end. */
  const expectUnharmed = async (others: Subjects = {}, withPapers = IS_DEEP) => {
    const routes = await failingRoutes(others, withPapers);
    const told = await notify(program);
    const failures = [...routes, ...told.failures, ...(await runCommands(world, program))];
    expect(failures).to.deep.equal([]);
    return told;
  };

  /** A call for one of the stranger's own leases may fail, because its token or its index can refuse anything. */
  const expectKeeping = async (turnCount: number) => {
    const { failures, done } = await runKeeper(world, turnCount);
    expect(failures.filter((line) => !(Number(/^(?:arrears of )?lease (\d+):/.exec(line)?.[1]) > 2))).to.deep.equal([]);
    return done;
  };

  it("have a case for each function of the ABIs that needs no role, or a reason", () => {
    const withCase = new Set(cases.map(({ name }) => name));
    expect([...withCase, ...Object.values(WITHOUT_CASE).flat()].sort()).to.deep.equal(OPEN_FUNCTIONS.toSorted());
  });

  it("find everything working", async () => {
    await expectKeeping(1);
    await expectUnharmed();
  });

  it("are refused by the functions without a case", async () => {
    for (const name of Object.values(WITHOUT_CASE).flat())
      for (const end of ["high", "low"] as const) {
        const values = inputsOf(name).map((type) => blindValue(type, end));
        expect(await own.refusalOf(name, values), `${name} at its ${end} end`).to.be.a("string");
      }
  });

  it("are accepted in a deal's first hours", () => callAll("early"));

  it("leave the reports, the keeper, the commands, the notices and the routes working", async () => {
    await reportHour();
    await callAll("nextHour");
    const epoch = await reportHour();
    expect(await own.contracts.telemetry.lastEpoch()).to.equal(epoch);
    await expectKeeping(1);
    await expectUnharmed(await strangersRows());
  });

  it("are accepted when the dates have come", async () => {
    await program.stop();
    await advanceTo(world.provider, START_AT + 50 * DAY_SEC);
    // Reporting these weeks would take minutes. So three oracles stay away, and rent is invoiced after their silence.
    program = await startRunning(
      { ...world, cast: { ...world.cast, oracles: world.cast.oracles.slice(0, 1) } },
      join(world.folder, "program"),
    );
    await callAll("due");
  });

  it("leave the deal's invoices and payment dates to the keeper", async () => {
    // Rent that is invoiced only after a date belongs to a later one. The stranger may have invoiced this month already.
    if ((await own.contracts.leases.lease(1)).status.settledCount === 0n) await own.prepare("leases.settle", [1, 0]);
    // By now the third date has come, which pays the first month's rent out.
    await advanceTo(world.provider, START_AT + 95 * DAY_SEC);
    await own.prepare("telemetry.declareSilence", []);
    const senior = own.contracts.classToken(own.facility.classTokens[0]!);
    const claimable = async () => Number(await senior.claimableAssets(world.cast.investors[1]!));
    const beforeAssets = await claimable();
    const done = await expectKeeping(3);
    expect(done).to.include(`distribute ${own.facility.address}`);
    expect(done).to.include.members(["settle lease 1, period 1", "settle lease 2, period 1"]);
    expect(await claimable()).to.be.above(beforeAssets);
    expect(Number(await own.contracts.facility(own.facility.address).paymentCount())).to.be.at.least(3);
  });

  it("leave the commands, the notices, the routes and the papers working then too", async () => {
    await callAll("paid");
    const { noticeIds, mailCount } = await expectUnharmed(await strangersRows(), true);
    const reads = [...earlier.values()].filter(({ route }) => route.startsWith("GET"));
    const unserved = new Set(reads.map(({ route }) => route));
    for (const { route, status } of reads) if (status === 200) unserved.delete(route);
    expect([...unserved]).to.have.members(WITHOUT_ROWS);
    expect([noticeIds.length, mailCount]).to.not.include(0);
  });

  it("were accepted by every function that has a case", function () {
    const callCount = [...acceptedCounts.values()].reduce((sum, count) => sum + count, 0);
    this.test!.title += `: ${callCount} calls of ${acceptedCounts.size} of ${OPEN_FUNCTIONS.length} functions`;
    expect(cases.map(({ name }) => name).filter((name) => !acceptedCounts.has(name))).to.deep.equal([]);
  });
});
