import type { Application } from "../../schemas/applications.ts";
import type { ActionContext } from "../action.ts";
import type { Text } from "../figures.ts";
import { isSeen, rememberOnly, seenUnder, shorten } from "../seen.ts";

// An application's hash does not bind its lots, because its operator may name others. So they are the ones that the
// account has named or was last shown.

type Listing = Pick<Application, "applicationId" | "lotIds">;

const lotsNameOf = (applicationId: string) => `choice of lots of application ${BigInt(applicationId)}`;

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
