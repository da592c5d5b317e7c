import { expect } from "chai";
import { ZeroAddress, id, toBeHex, type Interface, type Provider } from "ethers";

import type { Turn } from "../../../server/keeper/action.ts";
import { QUIET_SEC } from "../../../server/keeper/follower.ts";
import { leaseRoll } from "../../../server/keeper/leases/roll.ts";
import { marketKeeper } from "../../../server/keeper/markets.ts";
import { powerKeeper } from "../../../server/keeper/power.ts";
import { valueKeeper } from "../../../server/keeper/values.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../../server/protocol/deal.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/units.ts";

// Each part of the keeper reads a block that a re-org then replaces. The contracts are stand-ins whose answers change.

const [FACILITY, STRANGER, LEASES, MARKETS] = [1, 2, 3, 4].map((n) => toBeHex(n, 20)) as [
  string,
  string,
  string,
  string,
];
const MARKET_ID = id("market");
const answer = <T>(value: T) => Promise.resolve(value);

function turnAt(nowAt: bigint, subjects: string[] = []): Turn {
  return {
    nowAt,
    isDryRun: false,
    actions: [],
    act: ({ verb, subject }) => answer(void subjects.push(`${verb} ${subject}`)),
    isolate: (_, keep) => keep(),
    defer: () => undefined,
  };
}

/** A chain whose block 10 has the given events. `replace` makes a branch with other ones. */
function openChain() {
  const state = { branch: 0, head: 10, logs: [] as object[], afterLogs: (): unknown => undefined };
  const provider = {
    getBlockNumber: () => answer(state.head),
    getBlock(tag: number | "latest") {
      const number = tag === "latest" ? state.head : tag;
      return answer({ number, hash: id(`${state.branch} ${number}`) });
    },
    getLogs({ fromBlock }: { fromBlock: number }) {
      const logs = fromBlock <= 10 ? state.logs : [];
      state.afterLogs();
      return answer(logs);
    },
  } as unknown as Provider;
  const replace = (...logs: object[]) =>
    void Object.assign(state, { logs, branch: state.branch + 1, head: state.head + 1 });
  return { state, runner: { provider }, replace };
}

function logOf(name: "leases" | "markets", event: string, args: Record<string, unknown>) {
  const abi = INTERFACES[name] as Interface;
  const values = abi
    .getEvent(event)!
    .inputs.map((input) => args[input.name] ?? (input.type === "address" ? ZeroAddress : 0));
  return {
    address: name === "leases" ? LEASES : MARKETS,
    blockNumber: 10,
    index: 0,
    ...abi.encodeEventLog(event, values),
  };
}

const deployment = {
  chainId: 31337,
  startBlock: 1,
  addresses: { leases: LEASES, markets: MARKETS },
  facilities: [{ address: FACILITY, markets: [{ id: MARKET_ID, lltv: "0" }] }],
} as never;

describe("Finding: the keeper remembers what a re-org has changed", () => {
  describe("borrowers", () => {
    const borrowed = logOf("markets", "Borrow", { id: MARKET_ID, onBehalf: STRANGER, shares: 1n });
    function start(chainId = 31337) {
      const chain = openChain();
      const watched = new Set<string>();
      const totals = { totalBorrowAssets: 0n, totalBorrowShares: 0n };
      const markets = {
        runner: chain.runner,
        market: () => answer(totals),
        position: (_: string, borrower: string) => answer({ borrowShares: BigInt(watched.add(borrower).size * 0) }),
        heldLoan: () => answer({ assets: 0n }),
        claimableIncome: () => answer(0n),
        isWindingUp: () => answer(false),
      };
      const parts = { dustAssets: () => answer(1n) } as never;
      const keep = marketKeeper({ markets } as never, { ...(deployment as object), chainId } as never, parts);
      const watchedAt = async (nowAt: bigint) => {
        watched.clear();
        await keep(turnAt(nowAt));
        return [...watched];
      };
      return { chain, watchedAt };
    }

    it("watches one whose loan comes in place of a block that was read", async () => {
      const { chain, watchedAt } = start();
      expect(await watchedAt(1n)).to.deep.equal([]);
      chain.replace(borrowed);
      expect(await watchedAt(2n)).to.deep.equal([STRANGER]);
    });

    it("forgets one whose loan is paid out and repaid, and watches it again if the repayment is dropped", async () => {
      const { chain, watchedAt } = start();
      const paid = { ...logOf("markets", "PayOut", { id: MARKET_ID, borrower: STRANGER }), index: 1 };
      const repaid = { ...logOf("markets", "Repay", { id: MARKET_ID, onBehalf: STRANGER, shares: 1n }), index: 2 };
      chain.replace(borrowed, paid, repaid);
      expect(await watchedAt(1n)).to.deep.equal([]);
      chain.replace(borrowed, paid);
      expect(await watchedAt(2n)).to.deep.equal([STRANGER]);
    });

    it("finds one whose event a node left out, with the next blocks", async () => {
      const { chain, watchedAt } = start(8453);
      chain.state.head = 9;
      await watchedAt(1n);
      chain.state.head = 10;
      expect(await watchedAt(1_000n)).to.deep.equal([]);
      Object.assign(chain.state, { head: 11, logs: [borrowed] });
      expect(await watchedAt(2_000n)).to.deep.equal([STRANGER]);
    });

    it("keeps those that it knows while a second re-org interrupts the new reading", async () => {
      const { chain, watchedAt } = start();
      chain.replace(borrowed);
      await watchedAt(1n);
      chain.replace(borrowed);
      chain.state.afterLogs = () => chain.replace(borrowed);
      expect(await watchedAt(2n)).to.deep.equal([STRANGER]);
    });
  });

  describe("leases", () => {
    function start(first: { payee: string; lotId: bigint }) {
      const chain = openChain();
      const lease = { ...first };
      const leases = {
        runner: chain.runner,
        leaseCount: () => answer(1n),
        leaseOf: (lotId: bigint) => answer(lotId === lease.lotId ? 1n : 0n),
        lease: () =>
          answer({
            terms: { lotId: lease.lotId },
            status: { payee: lease.payee, settledCount: 0n, endCount: 36n, owedAssets: 0n },
          }),
      };
      const facilities = { isFacility: (address: string) => answer(address === FACILITY) };
      const read = leaseRoll({ leases, facilities } as never, deployment, () => answer([1n]));
      return { chain, lease, rollAt: (nowAt: bigint) => read(turnAt(nowAt)) };
    }

    it("does not take a stranger's lease for the facility's lease that had its id", async () => {
      const { chain, lease, rollAt } = start({ payee: FACILITY, lotId: 1n });
      const before = await rollAt(1n);
      expect([before.financed[0]?.facilities, [...before.leaseIds]]).to.deep.equal([[FACILITY], [[1n, [1n]]]]);
      chain.replace();
      Object.assign(lease, { payee: STRANGER, lotId: 2n });
      const after = await rollAt(2n);
      expect([after.others[0]?.facilities, [...after.leaseIds]]).to.deep.equal([[], []]);
    });

    it("forgets a former payee whose assignment was dropped", async () => {
      const { chain, rollAt } = start({ payee: STRANGER, lotId: 2n });
      chain.replace(logOf("leases", "Assigned", { leaseId: 1n, to: FACILITY }));
      expect((await rollAt(1n)).others[0]?.facilities).to.deep.equal([FACILITY]);
      chain.replace();
      expect((await rollAt(1n + QUIET_SEC)).others[0]?.facilities).to.deep.equal([]);
    });
  });

  it("observes a listed lot again after the draw on it was dropped", async () => {
    let isPledged = true;
    const looked: bigint[] = [];
    const facility = {
      state: () => answer(FACILITY_STATES.indexOf("Funding")),
      lotCount: () => answer(isPledged ? 1n : 0n),
      isPledged: () => answer(isPledged),
      listedCount: () => answer(1n),
      isListed: () => answer(true),
    };
    const contracts = {
      facility: () => facility,
      registry: { lotCount: () => answer(1n) },
      valuation: { getAddress: () => answer(ZeroAddress), runner: { call: () => answer("0x01") } },
      telemetry: { firstEpoch: (lotId: bigint) => answer(BigInt(looked.push(lotId) * 0)) },
    };
    const keep = valueKeeper(contracts as never, {} as never);
    // The stand-ins cannot be appraised, which ends each turn after the listed lots.
    const turn: Turn = { ...turnAt(1n), isolate: (_, work) => work().catch((error: unknown) => error) };
    await keep(FACILITY, turn);
    expect(looked).to.deep.equal([]);
    isPledged = false;
    await keep(FACILITY, turn);
    expect(looked).to.deep.equal([1n]);
  });

  it("settles a power commitment on time, although a later one had its id", async () => {
    let untilAt = 30n * DAY_SEC;
    const power = {
      commitmentCount: () => answer(1n),
      commitmentOf: () => answer({ eventId: 1n, offeredWh: 1_000_000n, isSettled: false }),
      eventOf: () => answer({ terms: { programmeId: 1n, fromAt: untilAt - HOUR_SEC, untilAt, assetsPerMWh: 100n } }),
      programmeOf: () => answer({ terms: { kind: 0n } }),
    };
    const keep = powerKeeper({ power } as never, { prepare: () => answer(undefined) } as never, () => answer(1n));
    const done: string[] = [];
    await keep(turnAt(1n, done));
    untilAt = DAY_SEC;
    await keep(turnAt(2n * DAY_SEC, done));
    expect(done).to.deep.equal(["settle power commitment 1"]);
  });
});
