import { id, parseEther, toQuantity, Wallet } from "ethers";

import { disputeOf } from "../../server/actions/disputes.ts";
import { drawOnLot } from "../../server/actions/operator/financing.ts";
import { planSubmission } from "../../server/actions/sponsor/applying.ts";
import { requestOf } from "../../server/actions/sponsor/approval.ts";
import { dossierOf } from "../../server/actions/sponsor/dossier.ts";
import { planProspectus } from "../../server/actions/sponsor/prospectus.ts";
import { dealIn } from "../../server/model/deal/application.ts";
import { defaultPayeesOf } from "../../server/model/deal/budget.ts";
import { dayOf } from "../../server/model/deal/dates.ts";
import { dealTemplate } from "../../server/model/deal/template.ts";
import { send } from "../../server/protocol/contracts.ts";
import { FACILITY_STATES } from "../../server/protocol/deal.ts";
import { filingAt } from "../../server/protocol/filingAt.ts";
import { RESIDUAL_BPS } from "../../server/protocol/hardware/gpuModels.ts";
import { DAY_SEC, YEAR_SEC } from "../../server/protocol/seconds.ts";
import { meterWordsOf } from "../../server/protocol/telemetry/report.ts";
import type { ApplicationHead } from "../../server/schemas/applications.ts";
import { headAt } from "../blockTime.ts";
import { fund } from "../seed.ts";
import type { Scene } from "./scene.ts";
import { act, answerApplication, applicationsOf, contextOf } from "./sponsors.ts";
import { appointStaff } from "./staffOffices.ts";

// The work that waits for visiting staff. The rating, the curve and the standstill belong to a small facility with its
// own lessee and GPU model, so the rest of the demo keeps its prices if a visitor leaves them undone.

const MODEL = { model: "Demo GPU", tdpW: 700 };
const NOTICE_SEC = 20 * DAY_SEC;
/** A visitor may give the lessee any rating, and one below the file's grade would refuse the deal that waits. */
const WORST_GRADE = 7;

/** The files of the simulated dispute. */
export const DISPUTE_FILES = {
  claim:
    "We could not reach this lot's hosts during the whole hour. We believe that they were switched off, and that the reported use is false.",
  answer:
    "The hosts were running, and each signed its reading with the energy that its GPUs drew. Only the disputer's own network link was down.",
};

const partyOf = ({ seed }: Scene, name: string) => new Wallet(id(`rackbond/${seed}/staff/${name}`));

/** Whether the simulated offices leave an application to visitors. */
export function isLeftToStaff(scene: Scene, { sponsor, facility }: ApplicationHead): boolean {
  return facility === null && sponsor === partyOf(scene, "Applicant").address;
}

/** Appoints a visitor. Each new one finds an admission, a deal and a dispute; the first also the facility's items. */
export async function admitStaff(scene: Scene, account: string): Promise<void> {
  if (await scene.as(scene.cast.usher).gate.isProvider(account)) return;
  if (scene.takesNewBusiness) await openDeals(scene);
  await openDispute(scene);
  await appointStaff(scene, account);
  await scene.follow();
  const request = { provider: account, contact: "Demo Pension Fund", country: "JP", category: "Institutional" };
  await (await scene.api.as(partyOf(scene, account))).request("POST", "/v1/credential-requests", request);
}

/** Opens the staff's facility, and an application that waits for them, unless these exist. */
async function openDeals(scene: Scene): Promise<void> {
  const applications = await applicationsOf(scene);
  if (!applications.some(({ sponsor }) => sponsor === partyOf(scene, "Purchaser").address)) await openFacility(scene);
  if (!applications.some((one) => isLeftToStaff(scene, one) && one.closing === null))
    await submit(scene, await namedParty(scene, "Applicant"), "Rackbond Five", WORST_GRADE);
}

/** A party with gas and a name. */
async function namedParty(scene: Scene, name: string): Promise<Wallet> {
  const wallet = partyOf(scene, name);
  await scene.provider.send("hardhat_setBalance", [wallet.address, toQuantity(parseEther("100"))]);
  const { profiles } = scene.as(wallet);
  if (profiles !== undefined) await send(profiles.setProfile(`Demo ${name}`, ""));
  return wallet;
}

/** Submits a deal, and takes it as far as the issuer. `advance` lets the simulated parties take the next stage. */
async function submit(scene: Scene, sponsor: Wallet, title: string, bucket = 0) {
  const { cast, provider } = scene;
  const [lessee, operator] = [await namedParty(scene, "AI Lab"), cast.operator.address];
  const template = dealTemplate(dayOf((await headAt(provider)) + NOTICE_SEC));
  const lot = template.lots[0]!;
  // At this rent the lot is worth less than its cost, so each grade gives another value.
  const lease = { ...lot.lease, lessee: "Demo AI Lab", rentPerGpuHour: "1.75", bucket };
  const deal = JSON.stringify({
    ...template,
    name: title.toLowerCase().replace(" ", "-"),
    title,
    lots: [{ ...lot, ...MODEL, gpus: 8, cost: "320,000", lease }],
    classes: [{ ...template.classes[0]!, principal: "160,000" }],
  });
  const payees = defaultPayeesOf(dealIn(deal), sponsor.address, operator);
  await act(scene, sponsor, (own) => planSubmission(own, { deal, operator, lessees: [lessee.address], payees }));
  const context = await contextOf(scene, sponsor);
  const { applicationId } = (await applicationsOf(scene)).find((one) => one.sponsor === sponsor.address)!;
  const advance = async () => {
    await answerApplication(
      { ...scene, cast: { ...cast, lessees: [lessee] } },
      await dossierOf(context, applicationId),
    );
    return await dossierOf(context, applicationId);
  };
  // A new GPU model adds the risk office's stage.
  if ((await requestOf(context, await advance()))?.office !== "issuer") await advance();
  return advance;
}

/** A facility whose lessee is unrated, and whose curve and standstill end soon. */
async function openFacility(scene: Scene): Promise<void> {
  const { cast, as } = scene;
  const { valuation } = as(cast.usher);
  const asOfAt = (await headAt(scene.provider)) + NOTICE_SEC - YEAR_SEC;
  await send(valuation.setCurve(id(MODEL.model), asOfAt, YEAR_SEC, 0, [...RESIDUAL_BPS]));
  const sponsor = await namedParty(scene, "Purchaser");
  const advance = await submit(scene, sponsor, "Rackbond Four");
  const dossier = await advance();
  // A demo that has too many lots declines the deal.
  if (dossier.facility === null) return;
  const facility = as(sponsor).facility(dossier.facility);
  await act(scene, sponsor, (own) => planProspectus(own, dossier));
  await advance();
  await send(facility.startFunding());
  await act(scene, sponsor, (own) => drawOnLot.plan(own, { lot: BigInt(dossier.lotIds[0]!), pay: "operator" }));
  if (FACILITY_STATES[Number(await facility.state())] === "Funding") await send(facility.startPerforming());
  await send(
    as(cast.offices.AGENT)
      .facility(dossier.facility)
      .standstill(5 * DAY_SEC),
  );
}

/** Somebody disputes the last reported hour of a lot, and the operator answers. */
async function openDispute(scene: Scene): Promise<void> {
  const { cast, addresses, deployment, as } = scene;
  const contracts = as(cast.operator);
  const { disputes, telemetry, bonds } = contracts;
  const [count, epoch] = await Promise.all([disputes.disputeCount(), telemetry.lastEpoch()]);
  if (count > 0n && (await disputeOf({ contracts, deployment }, count)).state === "Answered") return;
  if (BigInt(await telemetry.commitments(epoch)) === 0n) return;
  const { reportHash, submittedAt, meters } = await filingAt(telemetry, epoch);
  const { lotId } = meters[0]!;
  const [disputer, stakeAssets] = [await namedParty(scene, "Disputer"), await disputes.bondAssets()];
  // With this margin, a ruling against the operator leaves the bond that the lot needs.
  await fund(scene, cast.operator, addresses.bonds, stakeAssets);
  await send(bonds.post(await bonds.lotBondId(lotId), stakeAssets));
  await fund(scene, disputer, addresses.disputes, stakeAssets);
  const words = meterWordsOf(meters);
  await send(as(disputer).disputes.dispute(lotId, epoch, reportHash, words, 0, submittedAt, id(DISPUTE_FILES.claim)));
  await send(disputes.answer(count + 1n, id(DISPUTE_FILES.answer)));
}
