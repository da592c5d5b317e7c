// Made from the API's routes by `npm run snapshots:update`. Do not edit.
import type { Static } from "typebox";
import type { EvidenceBlockSchema, SignedEvidenceSchema } from "../../server/audit/nodeEvidence.ts";
import type { PublicDeploymentSchema } from "../../server/protocol/deployment.ts";
import type { LeaseDraftSchema } from "../../server/protocol/leasing/drafts.ts";
import type { AbsenceProofSchema, DeviceProofSchema } from "../../server/protocol/telemetry/proof.ts";
import type { AccessSchema, OperationSchema, RoleSchema, StatementSchema } from "../../server/schemas/access.ts";
import type { HistoryRowSchema } from "../../server/schemas/accountHistory.ts";
import type {
  EpochDetailSchema,
  EpochSchema,
  HealthSchema,
  LotHourSchema,
  LotMeterSchema,
  LotSchema,
  ReadySchema,
  SummarySchema,
} from "../../server/schemas/api.ts";
import type { ApplicationHeadSchema, ApplicationSchema } from "../../server/schemas/applications.ts";
import type {
  AllocationDetailSchema,
  AllocationHourSchema,
  HourProofSchema,
} from "../../server/schemas/compute/allocation.ts";
import type { CurvePointSchema, ForwardPointSchema, SpotPriceSchema } from "../../server/schemas/compute/curves.ts";
import type {
  AllocationSchema,
  HeldRightSchema,
  HoursPaymentSchema,
  ListingSchema,
  OwnBidSchema,
  PaidRefundSchema,
  StandingOrderSchema,
} from "../../server/schemas/compute/holdings.ts";
import type { IncomeMonthSchema } from "../../server/schemas/compute/income.ts";
import type { MatchSchema } from "../../server/schemas/compute/match.ts";
import type {
  ProviderCheckSchema,
  SeriesDaySchema,
  SeriesHourSchema,
  SeriesSchema,
} from "../../server/schemas/compute/series.ts";
import type { CredentialRequestSchema, GateSchema, PermissionSchema } from "../../server/schemas/credentials.ts";
import type { DeadlineSchema } from "../../server/schemas/deadlines.ts";
import type { DemoSchema } from "../../server/schemas/demo.ts";
import type { EnergyMonthSchema } from "../../server/schemas/energy.ts";
import type { FillSchema, IndexDaySchema, OrderSchema, PriceSchema } from "../../server/schemas/exchange.ts";
import type {
  CalendarDateSchema,
  FacilitySchema,
  HolderSchema,
  ImplementationsSchema,
  NextPaymentSchema,
  PaymentSchema,
  ReleasePricesSchema,
} from "../../server/schemas/facilities.ts";
import type { FleetLotSchema, FleetSchema } from "../../server/schemas/fleet.ts";
import type { HistoryEventSchema, ReserveSchema } from "../../server/schemas/history.ts";
import type { NumberedInvoiceSchema } from "../../server/schemas/invoices.ts";
import type { LastHourSchema } from "../../server/schemas/lastHour.ts";
import type { InvoiceSchema, LeaseSchema, ReceivableSchema } from "../../server/schemas/leases.ts";
import type { FacilityListingSchema } from "../../server/schemas/listing.ts";
import type {
  AccountPositionSchema,
  LiquidationSchema,
  MarketOutlookSchema,
  MarketPointSchema,
  MarketSchema,
  PositionSchema,
} from "../../server/schemas/markets.ts";
import type { CurrencySchema, FlowSchema, PortfolioSchema, TaxYearSchema } from "../../server/schemas/money.ts";
import type { MonitorLoansSchema } from "../../server/schemas/monitor.ts";
import type {
  ComparisonSchema,
  FinancingSchema,
  HostsSchema,
  MaintenanceSchema,
  WaitingRentSchema,
} from "../../server/schemas/operators.ts";
import type { OracleListSchema } from "../../server/schemas/oracles.ts";
import type { EquityOutcomesSchema } from "../../server/schemas/outcomes.ts";
import type { FindingsSchema } from "../../server/schemas/papers.ts";
import type { PaymentBasisSchema, PaymentHoursSchema } from "../../server/schemas/paymentBasis.ts";
import type { PaymentFlowSchema } from "../../server/schemas/paymentFlow.ts";
import type { FacilityPoolSchema } from "../../server/schemas/pool.ts";
import type {
  AllowanceSchema,
  CommitmentSchema,
  PowerEventSchema,
  ProgrammeSchema,
} from "../../server/schemas/power.ts";
import type { LotPriceSchema } from "../../server/schemas/price.ts";
import type { ProfileSchema } from "../../server/schemas/profiles.ts";
import type { ProspectusVersionsSchema } from "../../server/schemas/prospectus.ts";
import type { SealingSchema } from "../../server/schemas/readings.ts";
import type { RecordRowsSchema, RecordSchema } from "../../server/schemas/record.ts";
import type {
  AlertSchema,
  BondSchema,
  DisputeSchema,
  IdentitySearchSchema,
  ModelSchema,
  NodeSchema,
  SiteSchema,
} from "../../server/schemas/registry.ts";
import type { MonthlyReportSchema, ReportListSchema } from "../../server/schemas/reports.ts";
import type { ServicingSchema } from "../../server/schemas/servicing.ts";
import type { SessionSchema } from "../../server/schemas/session.ts";
import type { KeeperStatusSchema, OracleStatusSchema } from "../../server/schemas/status.ts";
import type {
  AppraisalSchema,
  FacilityTelemetrySchema,
  FacilityValueSchema,
  LotValueSchema,
  SeniorFeesSchema,
} from "../../server/schemas/values.ts";
import type { WalletChainSchema } from "../../server/schemas/walletChain.ts";
import type { LotAuctionSchema, ScheduledCallSchema } from "../../server/schemas/workout.ts";

/** A page of a list. `next` is the `after` or `before` of the request for the next page. */
export interface Page<T> {
  items: T[];
  next: string | null;
}

/** The type of each route's answer, by its path. What has no schema that the pure core exports is `unknown`. */
export interface Answers {
  "/health": Static<typeof HealthSchema>;
  "/openapi.json": unknown;
  "/ready": Static<typeof ReadySchema>;
  "/v1/access": Page<Static<typeof AccessSchema>>;
  "/v1/access/operations": Page<Static<typeof OperationSchema>>;
  "/v1/access/roles": Page<Static<typeof RoleSchema>>;
  "/v1/accounts/:address/flows": Page<Static<typeof FlowSchema>>;
  "/v1/accounts/:address/history": Page<Static<typeof HistoryRowSchema>>;
  "/v1/accounts/:address/permission": Static<typeof PermissionSchema>;
  "/v1/accounts/:address/portfolio": Static<typeof PortfolioSchema>;
  "/v1/accounts/:address/positions": Page<Static<typeof AccountPositionSchema>>;
  "/v1/accounts/:address/tax/:year": Static<typeof TaxYearSchema>;
  "/v1/alerts": Page<Static<typeof AlertSchema>>;
  "/v1/applications": Page<Static<typeof ApplicationHeadSchema>>;
  "/v1/applications/:applicationId": Static<typeof ApplicationSchema>;
  "/v1/bonds": Page<Static<typeof BondSchema>>;
  "/v1/chain": Static<typeof WalletChainSchema>;
  "/v1/compute/accounts/:address/allocations": Page<Static<typeof AllocationSchema>>;
  "/v1/compute/accounts/:address/bids": Page<Static<typeof OwnBidSchema>>;
  "/v1/compute/accounts/:address/orders": Page<Static<typeof StandingOrderSchema>>;
  "/v1/compute/accounts/:address/payments": Page<Static<typeof HoursPaymentSchema>>;
  "/v1/compute/accounts/:address/refunds": Page<Static<typeof PaidRefundSchema>>;
  "/v1/compute/accounts/:address/rights": Page<Static<typeof HeldRightSchema>>;
  "/v1/compute/allocations/:allocationId": Static<typeof AllocationDetailSchema>;
  "/v1/compute/allocations/:allocationId/hours": Page<Static<typeof AllocationHourSchema>>;
  "/v1/compute/allocations/:allocationId/hours/:hourAt/proof": Static<typeof HourProofSchema>;
  "/v1/compute/curves": Page<Static<typeof CurvePointSchema>>;
  "/v1/compute/forwards": Page<Static<typeof ForwardPointSchema>>;
  "/v1/compute/listings": Page<Static<typeof ListingSchema>>;
  "/v1/compute/match": Static<typeof MatchSchema>;
  "/v1/compute/prices": Page<Static<typeof SpotPriceSchema>>;
  "/v1/compute/series": Page<Static<typeof SeriesSchema>>;
  "/v1/compute/series/:seriesId": Static<typeof SeriesSchema>;
  "/v1/compute/series/:seriesId/allocations": Page<Static<typeof AllocationSchema>>;
  "/v1/compute/series/:seriesId/days": Page<Static<typeof SeriesDaySchema>>;
  "/v1/compute/series/:seriesId/hours": Page<Static<typeof SeriesHourSchema>>;
  "/v1/compute/series/:seriesId/provider": Static<typeof ProviderCheckSchema>;
  "/v1/credential-requests": Page<Static<typeof CredentialRequestSchema>>;
  "/v1/currencies": Page<Static<typeof CurrencySchema>>;
  "/v1/deadlines": Page<Static<typeof DeadlineSchema>>;
  "/v1/demo": Static<typeof DemoSchema>;
  "/v1/deployment": Static<typeof PublicDeploymentSchema>;
  "/v1/disputes": Page<Static<typeof DisputeSchema>>;
  "/v1/epochs": Page<Static<typeof EpochSchema>>;
  "/v1/epochs/:epoch": Static<typeof EpochDetailSchema>;
  "/v1/epochs/:epoch/devices/:deviceId/proof": Static<typeof DeviceProofSchema>;
  "/v1/epochs/:epoch/lots/:lotId": Static<typeof LotHourSchema>;
  "/v1/epochs/:epoch/lots/:lotId/devices/:deviceIndex/absence": Static<typeof AbsenceProofSchema>;
  "/v1/epochs/:epoch/lots/:lotId/devices/:deviceIndex/proof": Static<typeof DeviceProofSchema>;
  "/v1/evidence/block": Static<typeof EvidenceBlockSchema>;
  "/v1/facilities": Page<Static<typeof FacilitySchema>>;
  "/v1/facilities/:address": Static<typeof FacilitySchema>;
  "/v1/facilities/:address/auctions": Page<Static<typeof LotAuctionSchema>>;
  "/v1/facilities/:address/calendar": Page<Static<typeof CalendarDateSchema>>;
  "/v1/facilities/:address/energy": Static<typeof EnergyMonthSchema>;
  "/v1/facilities/:address/events": Page<Static<typeof HistoryEventSchema>>;
  "/v1/facilities/:address/holders": Page<Static<typeof HolderSchema>>;
  "/v1/facilities/:address/implementations": Static<typeof ImplementationsSchema>;
  "/v1/facilities/:address/income": Page<Static<typeof IncomeMonthSchema>>;
  "/v1/facilities/:address/invoices": Page<Static<typeof ReceivableSchema>>;
  "/v1/facilities/:address/listing": Static<typeof FacilityListingSchema>;
  "/v1/facilities/:address/lot-values": Page<Static<typeof LotValueSchema>>;
  "/v1/facilities/:address/next-payment": Static<typeof NextPaymentSchema>;
  "/v1/facilities/:address/outcomes": Static<typeof EquityOutcomesSchema>;
  "/v1/facilities/:address/payments": Page<Static<typeof PaymentSchema>>;
  "/v1/facilities/:address/payments/:paymentIndex/basis": Static<typeof PaymentBasisSchema>;
  "/v1/facilities/:address/payments/:paymentIndex/flow": Static<typeof PaymentFlowSchema>;
  "/v1/facilities/:address/payments/:paymentIndex/hours": Static<typeof PaymentHoursSchema>;
  "/v1/facilities/:address/pool": Static<typeof FacilityPoolSchema>;
  "/v1/facilities/:address/prospectus": Static<typeof ProspectusVersionsSchema>;
  "/v1/facilities/:address/receivables": Page<Static<typeof ReceivableSchema>>;
  "/v1/facilities/:address/release-prices": Static<typeof ReleasePricesSchema>;
  "/v1/facilities/:address/reports": Page<Static<typeof ReportListSchema>>;
  "/v1/facilities/:address/reports/:month": Static<typeof MonthlyReportSchema>;
  "/v1/facilities/:address/reports/:month.json": Static<typeof MonthlyReportSchema>;
  "/v1/facilities/:address/scheduled-calls": Page<Static<typeof ScheduledCallSchema>>;
  "/v1/facilities/:address/senior-fees": Static<typeof SeniorFeesSchema>;
  "/v1/facilities/:address/servicing": Static<typeof ServicingSchema>;
  "/v1/facilities/:address/telemetry": Page<Static<typeof FacilityTelemetrySchema>>;
  "/v1/facilities/:address/value": Static<typeof FacilityValueSchema>;
  "/v1/facilities/:address/values": Page<Static<typeof AppraisalSchema>>;
  "/v1/fills": Page<Static<typeof FillSchema>>;
  "/v1/findings/:findingsHash": Static<typeof FindingsSchema>;
  "/v1/fleet": Static<typeof FleetSchema>;
  "/v1/fleet/lots": Page<Static<typeof FleetLotSchema>>;
  "/v1/gate": Static<typeof GateSchema>;
  "/v1/hosts": Static<typeof HostsSchema>;
  "/v1/indexes/:model/history": Page<Static<typeof IndexDaySchema>>;
  "/v1/invoices": Page<Static<typeof NumberedInvoiceSchema>>;
  "/v1/invoices/:number": Static<typeof NumberedInvoiceSchema>;
  "/v1/last-hour": Static<typeof LastHourSchema>;
  "/v1/lease-drafts": Page<Static<typeof LeaseDraftSchema>>;
  "/v1/lease-drafts/:draftId": Static<typeof LeaseDraftSchema>;
  "/v1/leases": Page<Static<typeof LeaseSchema>>;
  "/v1/leases/:leaseId": Static<typeof LeaseSchema>;
  "/v1/leases/:leaseId/invoices": Page<Static<typeof InvoiceSchema>>;
  "/v1/leases/:leaseId/maintenance": Static<typeof MaintenanceSchema>;
  "/v1/lots": Page<Static<typeof LotSchema>>;
  "/v1/lots/:lotId": Static<typeof LotSchema>;
  "/v1/lots/:lotId/comparison": Static<typeof ComparisonSchema>;
  "/v1/lots/:lotId/financing": Static<typeof FinancingSchema>;
  "/v1/lots/:lotId/financing/:address": Static<typeof LotPriceSchema>;
  "/v1/lots/:lotId/income": Page<Static<typeof IncomeMonthSchema>>;
  "/v1/lots/:lotId/meters": Page<Static<typeof LotMeterSchema>>;
  "/v1/lots/:lotId/record": Static<typeof RecordSchema>;
  "/v1/lots/:lotId/record/gpus": Static<typeof RecordRowsSchema>;
  "/v1/markets": Page<Static<typeof MarketSchema>>;
  "/v1/markets/:id": Static<typeof MarketSchema>;
  "/v1/markets/:id/history": Page<Static<typeof MarketPointSchema>>;
  "/v1/markets/:id/liquidations": Page<Static<typeof LiquidationSchema>>;
  "/v1/markets/:id/outlook": Static<typeof MarketOutlookSchema>;
  "/v1/markets/:id/positions": Page<Static<typeof PositionSchema>>;
  "/v1/models": Page<Static<typeof ModelSchema>>;
  "/v1/monitor/loans": Static<typeof MonitorLoansSchema>;
  "/v1/nodes": Page<Static<typeof NodeSchema>>;
  "/v1/nodes/:nodeId/evidence": Static<typeof SignedEvidenceSchema>;
  "/v1/oracles": Static<typeof OracleListSchema>;
  "/v1/orders": Page<Static<typeof OrderSchema>>;
  "/v1/orders/:orderHash": Static<typeof OrderSchema>;
  "/v1/payees/:address/rent": Static<typeof WaitingRentSchema>;
  "/v1/power/allowances": Page<Static<typeof AllowanceSchema>>;
  "/v1/power/commitments": Page<Static<typeof CommitmentSchema>>;
  "/v1/power/events": Page<Static<typeof PowerEventSchema>>;
  "/v1/power/programmes": Page<Static<typeof ProgrammeSchema>>;
  "/v1/prices": Page<Static<typeof PriceSchema>>;
  "/v1/profiles": Page<Static<typeof ProfileSchema>>;
  "/v1/receivables": Page<Static<typeof ReceivableSchema>>;
  "/v1/reserves": Page<Static<typeof ReserveSchema>>;
  "/v1/sealing": Static<typeof SealingSchema>;
  "/v1/search/identity/:anchor": Static<typeof IdentitySearchSchema>;
  "/v1/session": Static<typeof SessionSchema>;
  "/v1/sites": Page<Static<typeof SiteSchema>>;
  "/v1/statements": Page<Static<typeof StatementSchema>>;
  "/v1/status/keeper": Static<typeof KeeperStatusSchema>;
  "/v1/status/oracle": Static<typeof OracleStatusSchema>;
  "/v1/summary": Static<typeof SummarySchema>;
}
