import { expect } from "chai";
import type { Facility } from "../../server/schemas/api.ts";
import type { CalendarDate } from "../../server/schemas/facilities.ts";
import type { FleetLot } from "../../server/schemas/fleet.ts";
import { debtsOf, scheduledAssetsOf } from "../../web/pages/operator/fleet/debt.ts";
import { lenderOf, lotStepsOf, nextActionOf, type Lender } from "../../web/pages/operator/fleet/lotSteps.ts";

const LEASE = {
  pricing: "TakeOrPay",
  asset: "usd",
  isInDefault: false,
  hasBegun: true,
  promisedBps: 9900,
  rentAssets: "1",
} as const;
const FINANCED = {
  lotId: "1",
  stage: "Running",
  gpuCount: 8,
  hostCount: 1,
  reportingCount: 8,
  availabilityBps: 10_000,
  evidenceClass: 3,
  isFrozen: false,
  leaseId: "7",
  lease: LEASE,
  lienHolder: "0xA",
} as const;
const FREE = { lienHolder: null };
const VACANT = { ...FREE, leaseId: null, lease: null };
const UNREPORTED = { ...VACANT, reportingCount: 0, availabilityBps: null };
const LENDERS: Lender[] = [
  { address: "0xA", state: "Performing", listedLotIds: ["1"] },
  { address: "0xB", state: "Raising", listedLotIds: ["3"] },
];

function shown(changes: Partial<FleetLot>, isOwn = true): string {
  const lot = { ...FINANCED, ...changes };
  const action = nextActionOf(lot, lenderOf(lot, LENDERS), isOwn);
  return `${Object.values(lotStepsOf(lot)).join(" ")}: ${action?.name ?? "none"}${action?.isOwnTurn === true ? "!" : ""}`;
}

describe("portal: the fleet", () => {
  it("shows an attested lot for which the reports have no room as a fault that is not the operator's turn", () => {
    expect(shown({ ...UNREPORTED, stage: "Starting", noRoom: "ReportsFull" })).to.equal(
      "met met fault later later: seeSetUp",
    );
  });

  it("gives each lot the action of its first open step", () => {
    expect([
      shown({ ...UNREPORTED, stage: "Unattested", evidenceClass: 0, hostCount: 0 }),
      shown({ ...UNREPORTED, stage: "Unattested", evidenceClass: 0 }),
      shown({ ...UNREPORTED, stage: "Starting" }),
      shown(VACANT),
      shown(FREE),
      shown({}),
      shown({ lease: { ...LEASE, pricing: "Metered" } }),
      shown({ ...UNREPORTED, stage: "Retired", evidenceClass: 0 }),
    ]).to.deep.equal([
      "next later later later later: setUp!",
      "met next later later later: seeSetUp",
      "met met next later later: setUp!",
      "met met met next later: lease!",
      "met met met met next: finance!",
      "met met met met met: payment",
      "met met met met met: invoice",
      "met later later later later: none",
    ]);
  });

  it("raises no alarm for a planned lot, and offers a visitor nothing that only the operator can do", () => {
    const planned = {
      ...FREE,
      lotId: "3",
      stage: "Planned",
      evidenceClass: 0,
      hostCount: 0,
      reportingCount: 0,
    } as const;
    expect(shown(planned)).to.equal("met later later met later: raise");
    for (const lot of [VACANT, FREE, { reportingCount: 7 }]) expect(shown(lot, false)).not.to.contain("!");
  });

  it("marks a step that was met and no longer is", () => {
    expect([
      shown({ reportingCount: 7 }),
      shown({ reportingCount: 0, availabilityBps: 0 }),
      shown({ evidenceClass: 0, reportingCount: 0 }),
      shown({ lease: { ...LEASE, isInDefault: true } }),
    ]).to.deep.equal([
      "met met fault met met: agents!",
      "met met fault met met: agents!",
      "met fault fault met met: seeSetUp",
      "met met met fault met: seeLease",
    ]);
  });

  const facility = (address: string, changes: object = {}) =>
    ({
      address,
      asset: "usd",
      state: "Performing",
      arrears: null,
      nextPaymentAt: "200",
      lotIds: ["1"],
      classes: ["Senior", "Residual"].map((kind) => ({ kind, outstandingAssets: "100", principalPaidAssets: "5" })),
      ...changes,
    }) as unknown as Facility;

  it("adds up senior debt by token, and only that of the lots' holders", () => {
    const liens = ["A", "B", "C", "bank"].map((holder) => ({ holder, lotCount: 1 }));
    const [usd, yen] = debtsOf(liens, [
      facility("C", { asset: "yen" }),
      facility("A", { arrears: { totalAssets: "3" } }),
      facility("B", { nextPaymentAt: "100", lotIds: ["2", "9"] }),
      facility("other"),
    ]);
    expect(usd).to.include({ outstandingAssets: 200n, repaidAssets: 10n, overdueAssets: 3n, isShared: true });
    expect(usd!.dueFirst.map(({ address }) => address)).to.deep.equal(["B"]);
    expect(yen).to.include({ outstandingAssets: 100n, isShared: false });
  });

  it("names the next payment only while the schedule holds", () => {
    const date = (state: string, interestDueAssets: string) => ({
      state,
      classes: [
        { classIndex: 0, interestDueAssets, principalDueAssets: "10" },
        { classIndex: 1, interestDueAssets: null, principalDueAssets: null },
      ],
    });
    const calendar = [date("Paid", "9"), date("Scheduled", "8")] as unknown as CalendarDate[];
    const changes = [{}, { arrears: {} }, { state: "EarlyAmortisation" }];
    const amounts = changes.map((change) => scheduledAssetsOf(facility("A", change), calendar));
    expect(amounts).to.deep.equal([18n, undefined, undefined]);
  });
});
