import { getAddress } from "ethers";

import { isLocalChain } from "../../protocol/localChain.ts";
import type { Operation } from "../../schemas/access.ts";
import type { CredentialRequest } from "../../schemas/credentials.ts";
import { checkCommand } from "../../schemas/deadlineCommands.ts";
import type { Deadline } from "../../schemas/deadlines.ts";
import { countryName } from "../../wording/countries.ts";
import type { ActionContext } from "../action.ts";
import { clausesOf } from "../sponsor/callWords.ts";
import { listRoleItems } from "./facilityRoles.ts";
import { inputOf, modelNameOf } from "./inputs.ts";
import { unfrozenWarnings } from "./lostWallet.ts";
import { listMarketItems } from "./newMarket.ts";
import { findCallItem } from "./queuedCalls.ts";
import { dealItems } from "./queuedDeals.ts";
import type { QueueItem } from "./queueItem.ts";

// The staff's queue, for the portal and the command: the offices' deadlines, and the private requests of holders and
// sponsors.

const KINDS: Partial<Record<Deadline["kind"], QueueItem["kind"]>> = {
  RatingExpiring: "rating",
  RatingMissing: "rating",
  CurveExpiring: "curve",
  CurveMissing: "curve",
  IndexStale: "curve",
  Dispute: "dispute",
  LeaseDefault: "standstill",
  StandstillEnding: "standstill",
  ListedLeaseEnd: "workout",
  Acceleration: "workout",
  AuctionEnding: "workout",
  Casualty: "workout",
  CallScheduled: "workout",
  CallToCancel: "workout",
};

const EXECUTE = {
  rating: { en: "Execute the proposed rating.", ja: "提案済みの格付けを実行してください。" },
  curve: { en: "Execute the proposed value curve.", ja: "提案済みの価値曲線を実行してください。" },
};

/** What can be done now comes first, and within that the earliest deadline. */
const RANKS = { ready: 0, open: 0, waiting: 1, later: 2 };

/** All items. Admissions and deals are private, and need `viewer`: the account that is signed in at the API. */
export async function queueOf(
  chain: Omit<ActionContext, "account">,
  apiUrl: string,
  viewer?: string,
): Promise<QueueItem[]> {
  const [deadlines, operations] = await Promise.all([
    chain.api!.list<Deadline>("v1/deadlines", "after", { role: "staff" }),
    chain.api!.list<Operation>("v1/access/operations", "before", { isOfAgent: "false" }),
  ]);
  const proposals = operations.filter(({ state }) => state === "Waiting" || state === "Ready");
  const own = viewer === undefined ? undefined : { ...chain, account: getAddress(viewer) };
  const items =
    own === undefined ? [] : [...(await admissionItems(own, apiUrl)), ...(await dealItems(own, apiUrl, proposals))];
  items.push(...(await listRoleItems(chain, proposals)), ...(await listMarketItems(chain, proposals)));
  const dealsProposalIds = items.flatMap(({ proposalIds = [] }) => proposalIds);
  for (const deadline of deadlines) {
    const item = itemOf(checkCommand(deadline, { portal: apiUrl }));
    const callItem = await findCallItem(chain, deadline, item);
    if (callItem !== undefined) items.push(callItem);
    else if (deadline.kind === "ProposalReady") {
      const proposal = proposals.find(({ operationId }) => operationId === deadline.target);
      if (proposal !== undefined && !dealsProposalIds.includes(proposal.operationId))
        items.push(await proposalItem(chain, item, proposal, deadlines));
    }
    // A renewal that is proposed has no command, and its proposal takes its place.
    else if (deadline.command !== null || !(item.kind in EXECUTE)) items.push(item);
  }
  const timeOf = ({ actByAt }: QueueItem) => Number(actByAt ?? Number.MAX_SAFE_INTEGER);
  return items.sort((a, b) => RANKS[a.state] - RANKS[b.state] || timeOf(a) - timeOf(b));
}

function itemOf(deadline: Deadline): QueueItem {
  const { deadlineId, kind, role, accounts, severity, actByAt, isOverdue, what, otherwise, command, blanks, target } =
    deadline;
  const unlinking = kind === "IndexStale" ? [["staff", "curve", "--model", target!, "--ignore-index"]] : [];
  return {
    itemId: deadlineId,
    kind: KINDS[kind] ?? "other",
    role,
    accounts,
    // The agent should see overdue rent from its first day.
    state: severity === null && kind !== "LeaseDefault" ? "later" : "open",
    actByAt,
    isOverdue,
    what,
    details: [otherwise],
    commands: command === null ? [] : [command, ...unlinking],
    blanks,
    ...(kind === "Dispute" && { disputeId: target! }),
  };
}

async function proposalItem(
  chain: Omit<ActionContext, "account">,
  item: QueueItem,
  { operationId, target, callData, state }: Operation,
  deadlines: readonly Deadline[],
): Promise<QueueItem> {
  const call = { to: target, data: callData };
  const verb = (name: string) => ["staff", name, "--proposal", operationId];
  const isReady = state === "Ready";
  const shared = { ...item, state: isReady ? "ready" : "waiting", proposalIds: [operationId] } as const;
  const input = inputOf(chain, call);
  if (input === undefined)
    return {
      ...shared,
      details: [...(await unfrozenWarnings(chain, call)), ...item.details],
      commands: [["govern", "show", operationId], ...(isReady ? item.commands : []), verb("cancel")],
    };
  const { kind, subject } = input;
  const clauses = await clausesOf(chain, call, kind === "curve" ? [await modelNameOf(chain, subject)] : []);
  // The old rating or curve can expire before the proposal does.
  const earlier = deadlines.find(
    (one) => one.deadlineId === `${kind}/${subject}` && Number(one.dueAt) < Number(item.actByAt),
  );
  return {
    ...shared,
    ...(earlier && { actByAt: earlier.dueAt, isOverdue: earlier.isOverdue }),
    kind,
    what: EXECUTE[kind],
    details: [...clauses.map(({ text }) => text), ...item.details],
    commands: [...(isReady ? [verb("execute")] : []), verb("cancel")],
  };
}

async function admissionItems({ api, account, deployment }: ActionContext, apiUrl: string): Promise<QueueItem[]> {
  const requests = await api!.list<CredentialRequest>("v1/credential-requests", "before", { state: "Requested" });
  // The provider states what it has checked, because a false portal would choose a value that is filled in.
  const isFilled = isLocalChain(deployment.chainId);
  return requests.reverse().map((request) => {
    const { requestId, holder, contact, country, category } = request;
    const verb = (name: string, ...more: string[]) => [
      "credential",
      name,
      "--holder",
      holder,
      "--api",
      apiUrl,
      ...more,
    ];
    return {
      itemId: `admission/${requestId}`,
      kind: "admission",
      role: "provider",
      accounts: [account],
      state: "open",
      actByAt: null,
      what: { en: "Answer a request for permission to hold shares.", ja: "持分の保有資格の申請に回答してください。" },
      details: [
        {
          en: `The applicant in ${countryName(country, "en")} writes: "${contact}"`,
          ja: `申請者（${countryName(country, "ja")}）の連絡先:「${contact}」`,
        },
      ],
      commands: [
        verb("sign", "--country", isFilled ? country : "COUNTRY", "--category", isFilled ? category : "CATEGORY"),
        verb("decline", "--reason", "REASON"),
      ],
      blanks: isFilled ? ["REASON"] : ["COUNTRY", "CATEGORY", "REASON"],
      request,
    };
  });
}
