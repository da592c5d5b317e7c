import type { ApiClient } from "../base/apiClient.ts";
import { connectFirst } from "../chain/provider.ts";
import { contractsAt } from "../protocol/contracts.ts";
import { parseDeployment } from "../protocol/deployment.ts";
import type { Facility } from "../schemas/api.ts";
import type { Deadline } from "../schemas/deadlines.ts";
import type { Market } from "../schemas/markets.ts";
import { deadlineNotices } from "./deadlines.ts";
import type { Notice } from "./notice.ts";
import type { Watched } from "./settings.ts";

type Api = Pick<ApiClient, "list" | "request">;

const UNSURE = 'You are told because your shares cannot be looked up; check "rpc" in the settings.';

/**
 * Tells a holder of the agent's scheduled calls on facilities that it has not named. The list of deadlines does not know
 * who holds shares, so the chain is asked. If it cannot be, the account is told once of every facility's calls.
 */
export async function listHeldCallNotices(
  api: Api,
  watched: Watched & { readonly account: string },
  facilities: readonly Facility[],
): Promise<Notice[]> {
  if (!facilities.some(({ hasAgentPowers }) => hasAgentPowers)) return [];
  const calls = (await api.list<Deadline>("v1/deadlines", "after", { role: "admin", isNear: "true" })).filter(
    ({ kind }) => kind === "CallScheduled" || kind === "CallToCancel",
  );
  const called = facilities.filter(({ address }) => calls.some((one) => one.facilities.includes(address)));
  if (called.length === 0) return [];
  const { rpc, account } = watched;
  const held = rpc === undefined ? undefined : await findHeld(api, rpc, account, called).catch(() => undefined);
  const notices = calls
    .filter((one) => held === undefined || one.facilities.some((address) => held.includes(address)))
    .flatMap((deadline) => deadlineNotices(deadline, watched));
  return held === undefined
    ? notices.map((one) => ({ ...one, text: `${one.text} ${UNSURE}`, isToldOnce: true }))
    : notices;
}

/** The facilities of which an account has shares of any tranche, in its wallet or posted in a market. */
async function findHeld(api: Api, rpc: string, account: string, facilities: readonly Facility[]): Promise<string[]> {
  const deployment = parseDeployment(await api.request("GET", "v1/deployment"));
  const markets = await api.list<Market>("v1/markets", "after");
  const provider = await connectFirst(rpc, deployment);
  try {
    const contracts = contractsAt(deployment.addresses, provider);
    const held: string[] = [];
    for (const { address, classes } of facilities) {
      const shares = await Promise.all([
        ...classes.map(({ token }) => contracts.classToken(token).balanceOf(account)),
        ...markets
          .filter(({ params }) => classes.some(({ token }) => token === params.collateralToken))
          .map(async ({ id }) => (await contracts.markets.position(id, account)).collateralShares),
      ]);
      if (shares.some((count) => count > 0n)) held.push(address);
    }
    return held;
  } finally {
    provider.destroy();
  }
}
