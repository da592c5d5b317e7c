import { useQuery } from "@tanstack/react-query";
import { useLocation } from "wouter";
import { AUTHORITY_ROLES } from "../../server/protocol/roles.ts";
import type { Portfolio } from "../../server/schemas/money.ts";
import { fetchAnswer, hrefOf, sharedAnswer } from "../api/api.tsx";
import { pacedInterval } from "../api/pace.ts";
import { PORTAL_ROLES, type PortalRole } from "./entries.ts";
import { useOwnViewer } from "../wallet/ownViewer.ts";
import { useWallet } from "../wallet/wallet.tsx";
import { isOwnLoan } from "./ownLoan.ts";

const AGAIN_MS = 60_000;
const OFFICES: readonly string[] = AUTHORITY_ROLES.filter((role) => role !== "auditor");

/** The roles of the connected account: the one chosen in the demo first, then those that it has. */
export function useRoles(): { roles: PortalRole[]; isLoading: boolean } {
  const { chosenRole } = useWallet();
  const { address, roles: onChain = [] } = useOwnViewer() ?? {};
  const [location] = useLocation();
  // Roles seldom change, so they are requested for each page and minute, not for each block.
  const { data: held, isLoading } = useQuery({
    queryKey: ["roles", address, location],
    queryFn: () => heldRoles(address!),
    enabled: address !== undefined,
    refetchInterval: pacedInterval(AGAIN_MS),
    gcTime: 0,
    placeholderData: (last, query) => (query?.queryKey[1] === address ? last : undefined),
  });
  const granted = onChain.filter((one) => one !== "sponsor" || held?.borrower === false);
  const had = PORTAL_ROLES.filter(
    (role) => held?.[role] === true || granted.some((one) => (OFFICES.includes(one) ? "staff" : one) === role),
  );
  return { roles: [...new Set(chosenRole === undefined ? had : [chosenRole, ...had])], isLoading };
}

/** The roles that follow from what an account holds. A part that the deployment lacks gives no role. */
async function heldRoles(address: string): Promise<Partial<Record<PortalRole | "borrower", boolean | undefined>>> {
  const first = { params: { address }, query: { limit: 1 } };
  const none = () => undefined;
  const [portfolio, applications, leases, drafts, ...hours] = await Promise.all([
    sharedAnswer<Portfolio>(hrefOf("/v1/accounts/:address/portfolio", { params: { address } })).catch(none),
    fetchAnswer("/v1/applications").catch(none),
    fetchAnswer("/v1/leases", { query: { lessee: address, limit: 1 } }).catch(none),
    fetchAnswer("/v1/lease-drafts", { query: { state: "Drafted" } }).catch(none),
    fetchAnswer("/v1/compute/accounts/:address/rights", first).catch(none),
    fetchAnswer("/v1/compute/accounts/:address/allocations", first).catch(none),
  ]);
  // A borrower is the sponsor of its own loan and holds its equity, but needs the pages of neither role.
  const loans = applications?.items.filter((one) => one.sponsor === address && isOwnLoan(one)) ?? [];
  const onlyBorrows =
    loans.length > 0 &&
    portfolio?.loans.length === 0 &&
    portfolio.wealth.every(({ vaultAssets }) => vaultAssets === "0") &&
    portfolio.positions.every(({ facility }) => loans.some((one) => one.facility === facility));
  return {
    borrower: loans.length > 0,
    investor: portfolio && portfolio.wealth.length > 0 && !onlyBorrows,
    sponsor: applications?.items.some((one) => one.sponsor === address && !isOwnLoan(one)),
    lessee: leases?.items.length === 1 || drafts?.items.some(({ terms }) => terms.lessee === address),
    buyer: hours.some((list) => list !== undefined && list.items.length > 0),
  };
}
