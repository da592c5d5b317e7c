import { chainTimeAt, type ActionContext } from "../../actions/action.ts";
import type { Text } from "../../actions/figures.ts";
import { forget, isSeen, rememberOnly, seenUnder, unseen, type Facts } from "../../actions/seen.ts";
import { DAY_SEC } from "../../protocol/seconds.ts";
import type { CredentialRequest } from "../../schemas/credentials.ts";
import { countryName } from "../../wording/countries.ts";

// A holder can replace its request at any time, and so can the portal. So a holder stands for the request that its
// provider was last shown, until that one is answered or has lapsed.

/** A request lapses after this time. */
const BOUND_SEC = 90 * DAY_SEC;
const REMEDY = "Give --country and --category as you have checked them, or read it with: rackbond credential list";

type Stated = Partial<Pick<CredentialRequest, "country" | "category">>;

const nameOf = (holder: string) => `request of ${holder}`;

const factsOf = ({ country, category }: Required<Stated>) => ({ country: countryName(country, "en"), category });

/** Returns a note for each request that was shown with other facts before. */
export async function rememberRequests(
  context: ActionContext,
  requests: readonly CredentialRequest[],
): Promise<string[]> {
  const shownAt = Number(await chainTimeAt(context));
  const notes = requests.flatMap((request) => {
    const { country, category } = context.memory?.get(nameOf(request.holder))[0]?.facts ?? factsOf(request);
    const isSame = country === factsOf(request).country && category === request.category;
    return isSame
      ? []
      : `Note: The request of ${request.holder} was for ${country}, ${category}, when you last saw it.`;
  });
  for (const request of requests)
    rememberOnly(
      context,
      nameOf(request.holder),
      { ...factsOf(request), shownAt: String(shownAt) },
      shownAt + BOUND_SEC,
    );
  return notes;
}

export function forgetRequest(context: ActionContext, holder: string): void {
  forget(context, nameOf(holder));
}

/** Refuses a request that differs from the one shown in a fact that the provider has not stated. Returns any note. */
export async function checkShown(context: ActionContext, request: CredentialRequest, stated: Stated): Promise<Text[]> {
  const taken = Object.entries(factsOf(request)).filter(([word]) => stated[word as keyof Stated] === undefined);
  if (taken.length === 0) return [];
  const name = nameOf(request.holder);
  const [shown] = await seenUnder(context, name);
  if (shown === undefined || (await isAnswered(context, request.holder, shown))) return [unseen(name, REMEDY)];
  await isSeen(context, name, { ...shown, ...Object.fromEntries(taken) }, REMEDY);
  return [];
}

/** Whether the gate has a credential that the provider has signed since, in the portal or on another machine. */
async function isAnswered({ contracts: { gate }, account }: ActionContext, holder: string, shown: Facts) {
  const [{ provider }, issuedAt] = await Promise.all([gate.holderOf(holder), gate.lastIssuedAt(holder)]);
  return provider === account && Number(issuedAt) >= Number(shown["shownAt"]);
}
