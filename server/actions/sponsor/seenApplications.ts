import { id } from "ethers";

import { demand } from "../../protocol/refusal.ts";
import { DEAL_RULES, type Application } from "../../schemas/applications.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { isSeen, remember, rememberOnly, seenUnder, shorten, unseen, type Facts } from "../seen.ts";
import { hashApplication, isApplicationHash } from "./applicationHash.ts";

// An application's id stands for the deal and the parties that the account submitted or first read. Its operator may
// name other lots, so those are the ones that the account has named or was last shown.

type Listing = Pick<Application, "applicationId" | "lotIds">;

const nameOf = (applicationId: string) => `application ${BigInt(applicationId)}`;
const lotsNameOf = (applicationId: string) => `choice of lots of ${nameOf(applicationId)}`;

function describeApplication(application: Application): Facts {
  const { title, deal, dealRules, asset, sponsor, operator, lessees, payees, submittedAt } = application;
  return {
    title,
    "the deal file's hash": id(deal.toWellFormed()),
    "the edition of its rules": String(dealRules ?? "none"),
    token: asset,
    sponsor,
    operator,
    "the list of lessees": lessees.join(", ") || "empty",
    "the list of payees": payees.join(", ") || "empty",
    // A new GPU model's value curve is dated by it.
    "the time of submission": submittedAt,
  };
}

/** The sponsor has checked its file by today's rules, and earlier ones read other amounts from it. Returns the hash. */
export async function bindSubmission(context: ActionContext, application: Application): Promise<string> {
  const submitted = { ...application, dealRules: DEAL_RULES };
  await bindApplication(context, submitted);
  return hashApplication(submitted);
}

/** Refuses another application than a hash stands for. Its id then stands for it too, whatever was read before. */
export function bindByHash(context: ActionContext, application: Application, hash: string): void {
  demand(hashApplication(application) === hash, "Application_OtherHash", {
    en: `The portal's application ${application.applicationId} does not have this hash, so its deal or its parties are not those that were submitted. Nothing was signed. Check the hash with the sponsor, and then tell the platform.`,
  });
  rememberOnly(context, nameOf(application.applicationId), describeApplication(application));
}

/** Refuses another application than its id stands for. */
export async function bindApplication(context: ActionContext, application: Application): Promise<void> {
  const { memory } = context;
  if (memory === undefined) return;
  const [name, facts] = [nameOf(application.applicationId), describeApplication(application)];
  const remedy = `An application never changes, so tell the platform. If it has restored its database and given this id again, delete ${memory.fileOf(name)}, and repeat your submission, or read the application with rackbond sponsor show.`;
  if (!(await isSeen(context, name, facts, remedy))) remember(context, name, facts);
}

/** The warning for an application that this machine has not read yet, unless it is named by its hash. */
export async function warnIfUnread(context: ActionContext, applicationId: string): Promise<Text[]> {
  if (isApplicationHash(applicationId)) return [];
  const name = nameOf(applicationId);
  const remedy = "Compare its deal and its parties with what was agreed, or give --application the sponsor's hash.";
  return (await seenUnder(context, name)).length > 0 ? [] : [unseen(name, remedy)];
}

export function rememberLots(context: ActionContext, applicationId: string, lotIds: readonly string[]): void {
  rememberOnly(context, lotsNameOf(applicationId), { lots: lotIds.join() });
}

/** Refuses to approve other lots than the account named or was last shown. */
export async function demandShownLots(context: ActionContext, { applicationId, lotIds }: Listing): Promise<void> {
  const remedy = `Read it again with: rackbond sponsor show --application ${applicationId}. As its operator, name the lots again with: rackbond sponsor draft`;
  await isSeen(context, lotsNameOf(applicationId), { lots: lotIds.join() }, remedy);
}

/** The warning for other lots than the account named or was last shown. */
export async function compareLots(context: ActionContext, { applicationId, lotIds }: Listing): Promise<Text[]> {
  const seen = (await seenUnder(context, lotsNameOf(applicationId))).at(-1)?.["lots"];
  if (seen === undefined && lotIds.length > 0) rememberLots(context, applicationId, lotIds);
  if (seen === undefined || seen === shorten({ lots: lotIds.join() })["lots"]) return [];
  const en = `The lots of application ${applicationId} were ${seen} on this machine, and are now ${lotIds.join() || "none"}. Ask its operator whether it has named others. As its operator, name the lots again with: rackbond sponsor draft`;
  return [{ en, ja: en }];
}
