import { id } from "ethers";

import { send } from "../../../server/protocol/contracts.ts";
import { filingAt } from "../../../server/protocol/filingAt.ts";
import { meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { fund } from "../../../world/seed.ts";
import { USD, type Cases, type Parties } from "./parties.ts";

/** A new lot with its deposit, which is offered to the facility that takes lots. */
async function offerLot({ admit, registerLot, act, stage }: Parties) {
  const operator = await admit();
  const lot = await registerLot(operator);
  await act(operator, "operator bond", { lot });
  await act(operator, "operator pledge", { lot, facility: stage.funding });
  return { operator, lot };
}

export const FINANCING = {
  async "operator bond"({ admit, registerLot }) {
    const by = await admit();
    return { by, texts: { lot: await registerLot(by), amount: "400" }, change: -400n * USD };
  },
  async "operator draw"(parties) {
    const { act, cast, stage, readCash } = parties;
    await act(cast.sponsor, "operator start-funding", { facility: stage.funding });
    const { operator, lot } = await offerLot(parties);
    const texts = { lot, amount: "10000", pay: "operator" };
    return { by: cast.sponsor, texts, change: 10_000n * USD, read: () => readCash(operator) };
  },
  async "operator withdraw"(parties) {
    const { as, cast, stage } = parties;
    const { lot } = await offerLot(parties);
    await send(
      as(cast.sponsor)
        .facility(stage.funding)
        .draw(lot, 10_000n * USD),
    );
    return { by: cast.sponsor, texts: { facility: stage.funding }, change: 10_000n * USD };
  },
  async "operator start-performing"({ contracts, cast, stage }) {
    const read = () => contracts.facility(stage.funding).escrowAssets();
    return { by: cast.sponsor, texts: { facility: stage.funding }, change: -(await read()), read };
  },
  async "staff rule"({ admit, as, cast, contracts, addresses, stage }) {
    const { disputes, telemetry } = contracts;
    const [disputer, stakeAssets, epoch] = [await admit(), await disputes.bondAssets(), await telemetry.lastEpoch()];
    const { reportHash, submittedAt, meters } = await filingAt(telemetry, epoch);
    await fund({ provider: stage.job.provider, addresses }, disputer, addresses.disputes, stakeAssets);
    await send(as(disputer).disputes.dispute(1, epoch, reportHash, meterWordsOf(meters), 0, submittedAt, id("claim")));
    const dispute = await disputes.disputeCount();
    await send(as(cast.operator).disputes.answer(dispute, id("answer")));
    const read = async () =>
      (await disputes.claimableAssets(cast.operator)) +
      (await disputes.claimableAssets(stage.performing)) +
      (await disputes.burnedAssets());
    return { by: cast.offices.ARBITER, texts: { dispute, winner: "operator" }, change: stakeAssets, read };
  },
} satisfies Cases;
