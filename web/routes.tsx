import { lazy, type ComponentType } from "react";

// All pages of the portal (docs/reference/portal.md). The code of a page is loaded when it is first shown.

interface PageRoute {
  path: string;
  load: () => Promise<{ default: ComponentType }>;
}

const searchPage = () => import("./pages/audit/SearchPage.tsx");
const statementsPage = () => import("./pages/audit/StatementsPage.tsx");

const PAGES: readonly PageRoute[] = [
  { path: "/", load: () => import("./pages/home/HomePage.tsx") },
  { path: "/start", load: () => import("./pages/start/StartPage.tsx") },
  { path: "/deadlines", load: () => import("./pages/deadlines/DeadlinesPage.tsx") },
  { path: "/actions", load: () => import("./pages/actions/ActionsPage.tsx") },
  { path: "/multisig", load: () => import("./pages/multisig/MultisigPage.tsx") },
  { path: "/facilities/:address", load: () => import("./pages/facility/FacilityPage.tsx") },
  { path: "/portfolio", load: () => import("./pages/portfolio/PortfolioPage.tsx") },
  { path: "/profile", load: () => import("./pages/profile/ProfilePage.tsx") },
  { path: "/markets", load: () => import("./pages/markets/MarketsPage.tsx") },
  { path: "/markets/:id", load: () => import("./pages/markets/MarketPage.tsx") },
  { path: "/compute", load: () => import("./pages/compute/ComputePage.tsx") },
  { path: "/compute/hours", load: () => import("./pages/compute/hours/HoursPage.tsx") },
  {
    path: "/compute/allocations/:allocationId",
    load: () => import("./pages/compute/allocation/AllocationPage.tsx"),
  },
  { path: "/compute/series/:seriesId", load: () => import("./pages/compute/series/SeriesPage.tsx") },
  { path: "/lessee", load: () => import("./pages/lessee/LesseePage.tsx") },
  { path: "/operator", load: () => import("./pages/operator/FleetPage.tsx") },
  { path: "/operator/register", load: () => import("./pages/operator/RegisterPage.tsx") },
  { path: "/operator/compute", load: () => import("./pages/operator/compute/SellingPage.tsx") },
  { path: "/operator/financing", load: () => import("./pages/operator/FinancingPage.tsx") },
  { path: "/operator/leases", load: () => import("./pages/operator/LeasesPage.tsx") },
  { path: "/operator/power", load: () => import("./pages/operator/power/PowerPage.tsx") },
  { path: "/sponsor", load: () => import("./pages/sponsor/SponsorPage.tsx") },
  { path: "/sponsor/facilities/:address", load: () => import("./pages/sponsor/servicing/ServicingPage.tsx") },
  { path: "/sponsor/:applicationId", load: () => import("./pages/sponsor/ApplicationPage.tsx") },
  { path: "/staff", load: () => import("./pages/staff/StaffPage.tsx") },
  { path: "/audit", load: () => import("./pages/audit/ProofPage.tsx") },
  { path: "/audit/attest", load: () => import("./pages/audit/attest/AttestPage.tsx") },
  { path: "/audit/sealed", load: () => import("./pages/audit/sealed/SealedPage.tsx") },
  { path: "/audit/search", load: searchPage },
  { path: "/audit/duplicates", load: searchPage },
  { path: "/audit/reserves", load: () => import("./pages/audit/reserves/ReservesPage.tsx") },
  { path: "/audit/waterfall", load: () => import("./pages/audit/payout/PayoutPage.tsx") },
  { path: "/audit/access", load: () => import("./pages/audit/access/AccessPage.tsx") },
  { path: "/audit/statements", load: statementsPage },
  { path: "/audit/papers", load: statementsPage },
];

export const MONITOR_ROUTES = [{ path: "*", page: lazy(() => import("./pages/monitor/MonitorPage.tsx")) }];

export const ROUTES = PAGES.map((route) => ({ ...route, page: lazy(route.load) as ComponentType }));
