import type {
  Epoch,
  EpochDetail,
  Facility,
  LotDetail,
  LotHour,
  LotMeterRecord,
  Ready,
  Summary,
} from "../../server/protocol/api/api.ts";
import type { Access, Statement } from "../../server/protocol/api/access.ts";
import type { CredentialRequest, GateFacts, Permission } from "../../server/protocol/api/credentials.ts";
import type { Demo } from "../../server/protocol/api/demo.ts";
import type { CurvePoint, ForwardPoint, SpotPrice } from "../../server/protocol/api/compute/curves.ts";
import type * as holdings from "../../server/protocol/api/compute/holdings.ts";
import type { IncomeMonth } from "../../server/protocol/api/compute/income.ts";
import type { Match } from "../../server/protocol/api/compute/match.ts";
import type { Series, SeriesDay, SeriesHour } from "../../server/protocol/api/compute/series.ts";
import type { LeaseDraft } from "../../server/protocol/api/drafts.ts";
import type {
  FillRecord,
  IndexDay,
  OrderRecord,
  Price,
  Vault,
  VaultHolding,
  VaultRequest,
} from "../../server/protocol/api/exchange.ts";
import type { CalendarDate, Holder, NextPayment, Payment } from "../../server/protocol/api/facilities.ts";
import type { HistoryEvent, Reserve } from "../../server/protocol/api/history.ts";
import type { Invoice, Lease, Receivable } from "../../server/protocol/api/leases.ts";
import type { Allowance, Commitment, PowerEvent, Programme } from "../../server/protocol/api/power.ts";
import type { Liquidation, Market, MarketPoint, Position } from "../../server/protocol/api/markets.ts";
import type { Flow, Portfolio, TaxYear } from "../../server/protocol/api/money.ts";
import type { Comparison, Financing, Hosts, Maintenance, WaitingRent } from "../../server/protocol/api/operators.ts";
import type {
  Alert,
  Bond,
  Dispute,
  IdentitySearch,
  Model,
  NodeRecord,
  Site,
} from "../../server/protocol/api/registry.ts";
import type { PublishedProspectus } from "../../server/protocol/api/prospectus.ts";
import type { Profile } from "../../server/protocol/api/profiles.ts";
import type { MonthlyReport, ReportListItem } from "../../server/protocol/api/reports.ts";
import type { VaultOutlook } from "../../server/protocol/api/vaultOutlook.ts";
import type { WalletChain } from "../../server/protocol/api/walletChain.ts";
import type { Appraisal, FacilityTelemetry, FacilityValue } from "../../server/protocol/api/values.ts";
import type { DeviceProof } from "../../server/protocol/audit/proof.ts";
import type { PublicDeployment } from "../../server/protocol/deployment.ts";

/** A page of a list. `next` is the `after` or `before` of the request for the next page. */
export interface Page<T> {
  items: T[];
  next: string | null;
}

/** The account that signed in (ERC-4361), and its roles on-chain. */
export interface Session {
  viewer: { address: string; roles: string[] } | null;
}

/**
 * The type of each route's answer, by its path. The types come from the schemas in server/protocol. Every route that
 * the portal uses has a line.
 */
export interface Answers {
  "/ready": Ready;
  "/v1/access": Page<Access>;
  "/v1/accounts/:address/flows": Page<Flow>;
  "/v1/accounts/:address/permission": Permission;
  "/v1/accounts/:address/portfolio": Portfolio;
  "/v1/accounts/:address/positions": Page<Position>;
  "/v1/accounts/:address/tax/:year": TaxYear;
  "/v1/alerts": Page<Alert>;
  "/v1/bonds": Page<Bond>;
  "/v1/chain": WalletChain;
  "/v1/compute/accounts/:address/allocations": Page<holdings.Allocation>;
  "/v1/compute/accounts/:address/bids": Page<holdings.OwnBid>;
  "/v1/compute/accounts/:address/orders": Page<holdings.StandingOrder>;
  "/v1/compute/accounts/:address/refunds": Page<holdings.PaidRefund>;
  "/v1/compute/accounts/:address/rights": Page<holdings.HeldRight>;
  "/v1/compute/curves": Page<CurvePoint>;
  "/v1/compute/forwards": Page<ForwardPoint>;
  "/v1/compute/listings": Page<holdings.Listing>;
  "/v1/compute/match": Match;
  "/v1/compute/prices": Page<SpotPrice>;
  "/v1/compute/series": Page<Series>;
  "/v1/compute/series/:seriesId": Series;
  "/v1/compute/series/:seriesId/allocations": Page<holdings.Allocation>;
  "/v1/compute/series/:seriesId/days": Page<SeriesDay>;
  "/v1/compute/series/:seriesId/hours": Page<SeriesHour>;
  "/v1/credential-requests": Page<CredentialRequest>;
  "/v1/demo": Demo;
  "/v1/deployment": PublicDeployment;
  "/v1/disputes": Page<Dispute>;
  "/v1/epochs": Page<Epoch>;
  "/v1/epochs/:epoch": EpochDetail;
  "/v1/epochs/:epoch/devices/:deviceId/proof": DeviceProof;
  "/v1/epochs/:epoch/lots/:lotId": LotHour;
  "/v1/facilities": Page<Facility>;
  "/v1/facilities/:address": Facility;
  "/v1/facilities/:address/calendar": Page<CalendarDate>;
  "/v1/facilities/:address/events": Page<HistoryEvent>;
  "/v1/facilities/:address/holders": Page<Holder>;
  "/v1/facilities/:address/income": Page<IncomeMonth>;
  "/v1/facilities/:address/next-payment": NextPayment;
  "/v1/facilities/:address/payments": Page<Payment>;
  "/v1/facilities/:address/prospectus": { versions: PublishedProspectus[] };
  "/v1/facilities/:address/receivables": Page<Receivable>;
  "/v1/facilities/:address/reports": Page<ReportListItem>;
  "/v1/facilities/:address/reports/:month": MonthlyReport;
  "/v1/facilities/:address/telemetry": Page<FacilityTelemetry>;
  "/v1/facilities/:address/value": FacilityValue;
  "/v1/facilities/:address/values": Page<Appraisal>;
  "/v1/fills": Page<FillRecord>;
  "/v1/gate": GateFacts;
  "/v1/hosts": Hosts;
  "/v1/indexes/:model/history": Page<IndexDay>;
  "/v1/power/programmes": Page<Programme>;
  "/v1/power/events": Page<PowerEvent>;
  "/v1/power/commitments": Page<Commitment>;
  "/v1/power/allowances": Page<Allowance>;
  "/v1/lease-drafts": Page<LeaseDraft>;
  "/v1/leases": Page<Lease>;
  "/v1/leases/:leaseId": Lease;
  "/v1/leases/:leaseId/invoices": Page<Invoice>;
  "/v1/leases/:leaseId/maintenance": Maintenance;
  "/v1/lots": Page<LotDetail>;
  "/v1/lots/:lotId": LotDetail;
  "/v1/lots/:lotId/income": Page<IncomeMonth>;
  "/v1/lots/:lotId/comparison": Comparison;
  "/v1/lots/:lotId/financing": Financing;
  "/v1/lots/:lotId/meters": Page<LotMeterRecord>;
  "/v1/markets": Page<Market>;
  "/v1/markets/:id": Market;
  "/v1/markets/:id/history": Page<MarketPoint>;
  "/v1/markets/:id/liquidations": Page<Liquidation>;
  "/v1/markets/:id/positions": Page<Position>;
  "/v1/models": Page<Model>;
  "/v1/nodes": Page<NodeRecord>;
  "/v1/orders": Page<OrderRecord>;
  "/v1/orders/:orderHash": OrderRecord;
  "/v1/payees/:address/rent": WaitingRent;
  "/v1/prices": Page<Price>;
  "/v1/profiles": Page<Profile>;
  "/v1/receivables": Page<Receivable>;
  "/v1/reserves": Page<Reserve>;
  "/v1/search/identity/:anchor": IdentitySearch;
  "/v1/session": Session;
  "/v1/sites": Page<Site>;
  "/v1/statements": Page<Statement>;
  "/v1/summary": Summary;
  "/v1/vault": Vault;
  "/v1/vault/holdings": Page<VaultHolding>;
  "/v1/vault/outlook": VaultOutlook;
  "/v1/vault/requests": Page<VaultRequest>;
}
