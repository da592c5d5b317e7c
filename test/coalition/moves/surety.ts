import { id } from "ethers";
import { identifiedLeaf, identityRootOf } from "../../../server/protocol/telemetry/identityTree.ts";
import { hashFiling, meterWordsOf, type Filing } from "../../../server/protocol/telemetry/report.ts";
import { hashOf, idle, pack } from "../../contracts/reports.ts";
import type { Game } from "../game.ts";
import { amount, amountOf, anyone, first, kind, one } from "../move.ts";
import { GROUP, UNIT } from "../stage.ts";
import { BONDED, ELDER } from "../surety.ts";

// The operator's bond, boards that are in two lots, and disputes. All reports are true: whoever
// disputes one is wrong, and the arbiter says so.

const HOUR = 3_600;
const BOND = 50_000n * UNIT;
const CREDITORS = ["lender", "trader", "borrower"] as const;
const [OPEN, ANSWERED] = [1n, 2n];

/** Who has the lien on the bonded lot. */
async function creditorOf({ stage }: Game) {
  const holder = await stage.registry.lienHolder(BONDED.lotId);
  return CREDITORS.find((who) => stage.people[who].address === holder);
}

/** Runs `act` on the newest dispute, if it is in one of `states`. */
async function withDispute(game: Game, states: readonly bigint[], act: (disputeId: bigint) => Promise<unknown>) {
  const { disputes } = game.stage;
  const disputeId = await disputes.disputeCount();
  if (!states.includes((await disputes.disputes(disputeId)).state)) return false;
  return act(disputeId);
}

export const SURETY_MOVES = {
  "post a bond": kind(2, [anyone, amount], (game, who, part) => {
    const { bonds, bondId } = game.stage;
    return game.compare(() => bonds.connect(game.person(who)).post(bondId, amountOf(part, BOND)));
  }),
  "ask for the bond": kind(1, [amount], (game, part) =>
    first(GROUP, async (who) => {
      const { bonds, bondId } = game.stage;
      const [staked] = await bonds.stakeOf(bondId, game.person(who));
      if (staked === 0n) return false;
      return game.compare(() => bonds.connect(game.person(who)).startUnbonding(bondId, amountOf(part, staked)));
    }),
  ),
  "take the stake": kind(1, [], (game) =>
    first(GROUP, async (who) => {
      const { bonds, bondId } = game.stage;
      const [, unbonding] = await bonds.stakeOf(bondId, game.person(who));
      return unbonding > 0n && game.compare(() => bonds.connect(game.person(who)).withdraw(bondId, game.person(who)));
    }),
  ),
  /** A creditor of the operator takes the lien. */
  pledge: kind(3, [one("lender", "lender", "trader", "borrower")], async (game, creditor) => {
    const { registry } = game.stage;
    if ((await creditorOf(game)) !== undefined) return false;
    return game.compare(async () => {
      await registry.connect(game.person("operator")).offerLien(BONDED.lotId, game.person(creditor));
      return registry.connect(game.person(creditor)).takeLien(BONDED.lotId);
    });
  }),
  "loan is repaid": kind(2, [], async (game) => {
    const creditor = await creditorOf(game);
    if (creditor === undefined) return false;
    return game.compare(() => game.stage.registry.connect(game.person(creditor)).releaseLien(BONDED.lotId));
  }),
  "double a board": kind(2, [], async (game) => {
    const { registry } = game.stage;
    const root = identityRootOf(BONDED.doubled);
    if ((await registry.lot(BONDED.lotId)).identityRoot === root) return false;
    return game.compare(() => registry.connect(game.person("operator")).swapDevices(BONDED.lotId, root));
  }),
  "prove a doubled board": kind(2, [anyone], async (game, who) => {
    const { registry, bonds } = game.stage;
    const isDoubled = (await registry.lot(BONDED.lotId)).identityRoot === identityRootOf(BONDED.doubled);
    if (!isDoubled || (await registry.isFrozen(BONDED.lotId))) return false;
    const leaves = [identifiedLeaf(ELDER.lotId, ELDER.boards, 1), identifiedLeaf(BONDED.lotId, BONDED.doubled, 1)];
    return game.compare(() => bonds.connect(game.person(who)).proveDuplicate(leaves[0]!, leaves[1]!));
  }),
  dispute: kind(2, [anyone], async (game, who) => {
    const { windows, disputes, clock } = game.stage;
    const epoch = BigInt(Math.floor(clock.now() / HOUR) - 1);
    const filing: Filing = {
      reportHash: hashOf("report"),
      meters: [pack(idle(BONDED.lotId))],
      submittedAt: BigInt(clock.now()),
    };
    await windows.file(epoch, hashFiling(filing));
    const words = meterWordsOf(filing.meters);
    const by = disputes.connect(game.person(who));
    return game.compare(() =>
      by.dispute(BONDED.lotId, epoch, filing.reportHash, words, 0, filing.submittedAt, id("evidence")),
    );
  }),
  "answer a dispute": kind(1, [], (game) =>
    withDispute(game, [OPEN], (disputeId) =>
      game.compare(() => game.stage.disputes.connect(game.person("operator")).answer(disputeId, id("answer"))),
    ),
  ),
  "rule on a dispute": kind(1, [], (game) =>
    withDispute(game, [ANSWERED], (disputeId) => game.compare(() => game.stage.disputes.rule(disputeId, false))),
  ),
  "close a dispute": kind(1, [], (game) =>
    withDispute(game, [OPEN, ANSWERED], (disputeId) => game.compare(() => game.stage.disputes.close(disputeId))),
  ),
  "claim from the courts": kind(1, [anyone], (game, who) => {
    const { bonds, disputes } = game.stage;
    return first([bonds, disputes], async (court) => {
      if ((await court.claimableAssets(game.person(who))) === 0n) return false;
      return game.compare(() => court.connect(game.person(who)).claimTo(game.person(who)));
    });
  }),
};
