import type { ApiClient } from "../base/apiClient.ts";
import { inTurn } from "../chain/events.ts";
import type { Contracts } from "../protocol/contracts.ts";
import type { Deadline } from "../schemas/deadlines.ts";
import type { Facility } from "../schemas/api.ts";
import { deadlineNotices } from "./deadlines.ts";
import type { Notice } from "./notice.ts";
import type { Watched } from "./settings.ts";

/**
 * Tells a subscriber of a raise that waits for its funding to start. The list of deadlines does not know who has
 * subscribed, so it reaches only those who have named the facility.
 */
export async function subscriberNotices(
  api: Pick<ApiClient, "list">,
  contracts: Contracts,
  watched: Watched & { readonly account: string },
  facilities: readonly Facility[],
): Promise<Notice[]> {
  const raising = facilities.filter((one) => one.state === "Raising" && !watched.facilities.includes(one.address));
  const notices = await inTurn(raising, async ({ address, classes }) => {
    const held = await Promise.all(classes.map(({ token }) => contracts.classToken(token).balanceOf(watched.account)));
    if (held.every((shares) => shares === 0n)) return [];
    const waits = await api.list<Deadline>("v1/deadlines", "after", {
      facility: address,
      kind: "RaiseEnding",
      role: "anyone",
    });
    return waits.flatMap((deadline) => deadlineNotices(deadline, watched));
  });
  return notices.flat();
}
