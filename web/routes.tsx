import { lazy, type ComponentType } from "react";

// All pages of the portal (docs/reference/portal.md). The code of a page is loaded when it is first shown.

export interface PageRoute {
  path: string;
  page: ComponentType;
}

const lazily = (load: () => Promise<{ default: ComponentType }>) => lazy(load);
const searchPage = lazily(() => import("./pages/audit/SearchPage.tsx"));
const statementsPage = lazily(() => import("./pages/audit/StatementsPage.tsx"));

export const ROUTES: readonly PageRoute[] = [
  { path: "/", page: lazily(() => import("./pages/home/HomePage.tsx")) },
  { path: "/start", page: lazily(() => import("./pages/start/StartPage.tsx")) },
  { path: "/deadlines", page: lazily(() => import("./pages/deadlines/DeadlinesPage.tsx")) },
  { path: "/actions", page: lazily(() => import("./pages/actions/ActionsPage.tsx")) },
  { path: "/multisig", page: lazily(() => import("./pages/multisig/MultisigPage.tsx")) },
  { path: "/facilities/:address", page: lazily(() => import("./pages/facility/FacilityPage.tsx")) },
  { path: "/portfolio", page: lazily(() => import("./pages/portfolio/PortfolioPage.tsx")) },
  { path: "/profile", page: lazily(() => import("./pages/profile/ProfilePage.tsx")) },
  { path: "/trade", page: lazily(() => import("./pages/trade/TradePage.tsx")) },
  { path: "/vault", page: lazily(() => import("./pages/vault/VaultPage.tsx")) },
  { path: "/markets", page: lazily(() => import("./pages/markets/MarketsPage.tsx")) },
  { path: "/markets/:id", page: lazily(() => import("./pages/markets/MarketPage.tsx")) },
  { path: "/compute", page: lazily(() => import("./pages/compute/ComputePage.tsx")) },
  { path: "/compute/hours", page: lazily(() => import("./pages/compute/hours/HoursPage.tsx")) },
  {
    path: "/compute/allocations/:allocationId",
    page: lazily(() => import("./pages/compute/allocation/AllocationPage.tsx")),
  },
  { path: "/compute/series/:seriesId", page: lazily(() => import("./pages/compute/series/SeriesPage.tsx")) },
  { path: "/lessee", page: lazily(() => import("./pages/lessee/LesseePage.tsx")) },
  { path: "/operator", page: lazily(() => import("./pages/operator/FleetPage.tsx")) },
  { path: "/operator/register", page: lazily(() => import("./pages/operator/RegisterPage.tsx")) },
  { path: "/operator/agent", page: lazily(() => import("./pages/operator/AgentPage.tsx")) },
  { path: "/operator/compute", page: lazily(() => import("./pages/operator/compute/SellingPage.tsx")) },
  { path: "/operator/financing", page: lazily(() => import("./pages/operator/FinancingPage.tsx")) },
  { path: "/operator/leases", page: lazily(() => import("./pages/operator/LeasesPage.tsx")) },
  { path: "/operator/power", page: lazily(() => import("./pages/operator/power/PowerPage.tsx")) },
  { path: "/sponsor", page: lazily(() => import("./pages/sponsor/SponsorPage.tsx")) },
  { path: "/sponsor/facilities/:address", page: lazily(() => import("./pages/sponsor/servicing/ServicingPage.tsx")) },
  { path: "/sponsor/:applicationId", page: lazily(() => import("./pages/sponsor/ApplicationPage.tsx")) },
  { path: "/staff", page: lazily(() => import("./pages/staff/StaffPage.tsx")) },
  { path: "/audit", page: lazily(() => import("./pages/audit/ProofPage.tsx")) },
  { path: "/audit/attest", page: lazily(() => import("./pages/audit/attest/AttestPage.tsx")) },
  { path: "/audit/sealed", page: lazily(() => import("./pages/audit/sealed/SealedPage.tsx")) },
  { path: "/audit/search", page: searchPage },
  { path: "/audit/duplicates", page: searchPage },
  { path: "/audit/reserves", page: lazily(() => import("./pages/audit/reserves/ReservesPage.tsx")) },
  { path: "/audit/waterfall", page: lazily(() => import("./pages/audit/payout/PayoutPage.tsx")) },
  { path: "/audit/access", page: lazily(() => import("./pages/audit/access/AccessPage.tsx")) },
  { path: "/audit/statements", page: statementsPage },
  { path: "/audit/papers", page: statementsPage },
];
