import { id } from "ethers";

import { modelCallsOf } from "../../model/deal/creation.ts";
import { symbolOf } from "../../model/dealFile.ts";
import { earlyEndNotes, raiseEndOf } from "../../model/deal/raiseEnd.ts";
import type { Role } from "../../schemas/access.ts";
import { listableLeaseOf } from "../../protocol/financing/listing.ts";
import { referenceDayOf } from "../../protocol/financing/referenceDay.ts";
import { demand } from "../../protocol/refusal.ts";
import { demandNewBusiness } from "../../protocol/released.ts";
import { AUTHORITY_ROLES } from "../../protocol/roles.ts";
import { demandAgent, demandTimeForRoles } from "../../protocol/securityAgent.ts";
import { chainTimeAt, stepOf, type ActionContext, type Call, type CallStep, type Plan } from "../action.ts";
import { figureText, time, type Text } from "../figures.ts";
import { lendersOf } from "../operator/lenders.ts";
import { clausesOf, type Clause } from "./callWords.ts";
import { encodeCreation } from "./creation.ts";
import { demandSoundCreation } from "./creationChecks.ts";
import { demandOpen, differencesOf, lettingsOf, readFiling, type Dossier } from "./dossier.ts";
import { listLaunchStops } from "./launchStops.ts";
import { callWarnings } from "./platform.ts";

// An approval is an ordinary call of an office, with its delay. Each party derives the call from the application, so
// the server stores none, and refuses another list of lots while the issuer's proposal is open.

export interface Request {
  readonly office: "risk" | "issuer";
  readonly calls: readonly Call[];
}

const PROPOSE = { en: "Propose the call", ja: "呼び出しを提案" };
const EXECUTE = { en: "Make the call", ja: "呼び出しを実行" };

/** What an office is asked to approve: new GPU models first, and the facility once its lots are let. */
export async function requestOf(context: ActionContext, dossier: Dossier): Promise<Request | undefined> {
  if (dossier.facility !== null) return undefined;
  const { contracts, deployment } = context;
  const { addresses } = deployment;
  const { deal, lotIds } = dossier;
  const calls: Call[] = [];
  const [asOfAt, nowAt] = [Number(dossier.submittedAt), Number(await chainTimeAt(context))];
  for (const model of new Set(deal.lots.map((lot) => lot.model))) {
    const dayAt = await referenceDayOf(contracts, model, asOfAt, nowAt);
    const [curve, entry] = modelCallsOf(addresses, deal, [model], asOfAt, new Map([[model, dayAt]]));
    if ((await contracts.valuation.curve(id(model))).residualBps.length === 0) calls.push(curve!);
    if ((await contracts.registry.models(id(model))).tdpW === 0n) calls.push(entry!);
  }
  if (calls.length > 0) return { office: "risk", calls };
  if (lotIds.length === 0 || (await lettingsOf(context, dossier)).some(({ leaseId }) => leaseId === 0n))
    return undefined;
  const data = encodeCreation(context, dossier, await listingsOf(context, dossier));
  return { office: "issuer", calls: [{ to: addresses.facilities, data }] };
}

function listingsOf({ contracts }: ActionContext, { lotIds, asset }: Dossier) {
  const listingOf = async (lotId: bigint) => ({ lotId, leaseId: await listableLeaseOf(contracts, lotId, asset) });
  return Promise.all(lotIds.map(BigInt).map(listingOf));
}

export async function requestClauses(context: ActionContext, { deal }: Dossier, { calls }: Request): Promise<Clause[]> {
  const models = deal.lots.map(({ model }) => model);
  return (await Promise.all(calls.map((call) => clausesOf(context, call, models)))).flat();
}

/** When a holder's proposal of a call can be executed; 0 if it has none open. */
async function readyAtOf(
  { contracts: { authority } }: ActionContext,
  holder: string,
  { to, data }: Call,
): Promise<bigint> {
  return await authority.getSchedule(await authority.hashOperation(holder, to, data));
}

/** A sentence for each holder of the office who has proposed the whole request. */
export async function proposalTexts(context: ActionContext, { office, calls }: Request): Promise<Text[]> {
  const roles = await context.api!.list<Role>("v1/access/roles", "after");
  const members = roles.find(({ roleId }) => AUTHORITY_ROLES[Number(roleId)] === office)?.members ?? [];
  const texts: Text[] = [];
  for (const { account } of members) {
    const timesAt = await Promise.all(calls.map((call) => readyAtOf(context, account, call)));
    if (timesAt.includes(0n)) continue;
    const from = figureText(time(timesAt.reduce((last, at) => (at > last ? at : last))));
    texts.push({
      en: `${account} has proposed this, and can make the call from ${from}.`,
      ja: `${account}が提案済みです。${from}から実行できます。`,
    });
  }
  return texts;
}

/** The server can be some blocks behind, and a repeated approval must not create a second facility. */
async function facilityOnChain(
  context: ActionContext,
  { applicationId, deal, sponsor }: Dossier,
): Promise<string | null> {
  const { facility, classToken } = context.contracts;
  for (const { address } of (await lendersOf(context)).filter((one) => one.sponsor === sponsor)) {
    const symbol = await classToken(await facility(address).classToken(0)).symbol();
    if (symbol === symbolOf(deal, 0, Number(applicationId))) return address;
  }
  return null;
}

/** An office proposes what it is asked for, or makes the calls whose delay is over. */
export async function planApproval(context: ActionContext, dossier: Dossier): Promise<Plan> {
  demandNewBusiness(context.deployment);
  const { account, contracts } = context;
  demandOpen(dossier);
  const request = await requestOf(context, dossier);
  demand(request !== undefined, "Application_NotReady", {
    en: "There is nothing to approve until the operator has named the lots and opened their leases. Ask the operator to do that.",
    ja: "GPU事業者がロットを指定してリースを開始するまで、承認するものはありません。GPU事業者に依頼してください。",
  });
  const { office, calls } = request;
  const { isMember, executionDelay } = await contracts.authority.hasRole(AUTHORITY_ROLES.indexOf(office), account);
  demand(isMember, "Application_OtherOffice", {
    en: `The next approval needs the role ${office.toUpperCase()}, which ${account} does not have. Ask a holder of that role.`,
    ja: `次の承認には役割${office.toUpperCase()}が必要ですが、${account}にはありません。その役割の保有者に依頼してください。`,
  });
  if (office === "issuer") {
    demandOpen({ ...dossier, facility: await facilityOnChain(context, dossier) });
    await demandAgent(context);
    await demandSoundCreation(context, calls[0]!.data, readFiling(dossier), dossier.lotIds.map(BigInt));
  }
  const nowAt = await chainTimeAt(context);
  const steps: CallStep[] = [];
  let doneAt = nowAt;
  for (const { to, data } of calls) {
    let readyAt = executionDelay === 0n ? nowAt : await readyAtOf(context, account, { to, data });
    if (readyAt === 0n) {
      readyAt = nowAt + executionDelay;
      steps.push(await stepOf(PROPOSE, contracts.authority.schedule.populateTransaction(to, data, 0)));
    } else if (readyAt <= nowAt) steps.push({ label: EXECUTE, to, data });
    if (readyAt > doneAt) doneAt = readyAt;
  }
  const from = figureText(time(doneAt));
  demand(doneAt < raiseEndOf(dossier.deal), "Application_Began", {
    en: `The raise would be over before ${from}, when this call can be made. The sponsor has to submit the deal with a later start.`,
    ja: `呼び出しが可能になる${from}より前に募集が終了します。スポンサーは開始日を遅らせて再申請する必要があります。`,
  });
  if (office === "issuer") await demandTimeForRoles(context, doneAt, BigInt(raiseEndOf(dossier.deal)));
  const again = {
    en: `The role has a delay. Approve again from ${from}, to make the call.`,
    ja: `この役割には待機期間があります。${from}以降に再度承認すると実行されます。`,
  };
  const clauses = await requestClauses(context, dossier, request);
  return {
    steps,
    effects: clauses.map(({ label, text }) => ({ label, after: text })),
    warnings: [
      ...(office === "issuer" ? await listLaunchStops(context, calls[0]!.data, dossier.deal) : []),
      ...callWarnings(dossier.deal),
      ...(await differencesOf(context, dossier)),
      ...earlyEndNotes(dossier.deal),
      ...(doneAt > nowAt ? [again] : []),
    ],
    preview: { office, readyAt: doneAt, calls: steps.map(({ to, data }) => ({ to, data })) },
  };
}
