import { Readable } from "node:stream";
import { zstdCompressSync } from "node:zlib";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { PublicDeploymentSchema, toDeploymentId, type PublicDeployment } from "../../../server/protocol/deployment.ts";
import { DROP_REASONS } from "../../../server/protocol/telemetry/drops.ts";
import type * as api from "../../../server/schemas/api.ts";
import type { Payment } from "../../../server/schemas/facilities.ts";
import type { DeviceProof } from "../../../server/protocol/telemetry/proof.ts";
import type { SignedReadingJson } from "../../../server/protocol/telemetry/reading.ts";
import { expect } from "chai";
import type { InjectOptions } from "fastify";
import { sampleMoney } from "./sampleMoney.ts";
import type { Api } from "../../../server/api/http.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";
import type { EvidenceSink, ReadingReceipt, ReadingSink, Sinks, Taken } from "../../../server/ingest/sinks.ts";
import type { Sources } from "../../../server/readmodel/readmodel.ts";
import { emptyMeter } from "../../../server/protocol/telemetry/meter.ts";
import { figuresOf } from "../../../server/readmodel/telemetry/figures.ts";
import { usesOf } from "../../../server/readmodel/telemetry/lastHour.ts";
import { sampleAbsence, sampleAudit } from "./sampleAudit.ts";
import { deadlinesAt, NOW_AT, SCHEDULED_CALL } from "./sampleDeadlines.ts";
import { sampleCapital } from "./sampleCapital.ts";
import { sampleReport, sampleReportFacts } from "./sampleReport.ts";
import { samplePower } from "./samplePower.ts";
import { sampleRecord } from "./sampleRecord.ts";
import { sampleCompute } from "./sampleCompute.ts";

const FIXING = { rateE7: 0, publishedAt: "1763000000", ageSec: 60 };

// One small world for the API's tests: a facility, three lots, three epochs.

export const ADDRESS = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";
export const HASH: Hex = `0x${"ab".repeat(32)}`;

export const signedReading: SignedReadingJson = {
  reading: {
    version: 1,
    nodeId: "1",
    lotId: "1",
    epoch: "490000",
    sequenceIndex: "0",
    prevReadingHash: HASH,
    periodStartAt: "1764000000",
    periodEndAt: "1764003600",
    itEnergyStartMJ: null,
    itEnergyEndMJ: null,
    drops: Object.fromEntries(DROP_REASONS.map((reason) => [reason, 0])) as SignedReadingJson["reading"]["drops"],
    devices: [
      {
        deviceIndex: 0,
        deviceId: HASH,
        energyStartMJ: "9007199254740993",
        energyEndMJ: "18446744073709551615",
        availableSec: "3600",
        allocatedSec: "3600",
        smActiveMilliSec: "1000",
        curtailedSec: "0",
        workUnits: "0",
        flagsBitmap: 0,
        droppedCount: 0,
      },
    ],
  },
  signature: `0x${"01".repeat(64)}`,
};

const summary: api.Summary = {
  months: 2,
  cash: { received: "10", fees: "1", claimable: "2", claimed: "3", reserve: "4", collections: "0" },
  chainId: "31337",
  blockCount: "100",
  chainTimeAt: "1764000000",
  asset: ADDRESS,
  assetDecimalCount: 6,
  gpuCount: "64",
  lastEpoch: "490002",
  finalEpoch: null,
  modules: { unsafeFacilities: "open", lending: "open", spot: "open", auctions: "open", power: "open" },
  usedModules: [],
};

export const facility: api.Facility = {
  address: ADDRESS,
  name: "Rackbond One",
  state: "Performing",
  asset: ADDRESS,
  assetSymbol: "USDX",
  assetDecimalCount: 6,
  sponsor: ADDRESS,
  isOlder: false,
  datesAt: [],
  principalAssets: "0",
  cautions: [{ code: "NoReserve", text: "It has no reserve." }],
  listedLotIds: [],
  deficiencyAssets: "0",
  hasWorkout: true,
  hasAgentPowers: true,
  ownership: null,
  borrower: null,
  plantedLeaseIds: ["7"],
  knownIssues: [3, 5],
  isBeforeRevision: false,
  formerLeases: [{ leaseId: "8", isOwing: true }],
  standstill: { untilAt: null, leftSec: 15_552_000 },
  lowDscr: { sinceAt: "1764000000", cureUntilAt: "1766592000", amortisesAt: "1766592000" },
  paidOffAt: null,
  unwindableAt: null,
  unwoundAt: null,
  workoutEvents: [
    {
      kind: "LossSettled",
      at: "1764000000",
      transactionHash: `0x${"ab".repeat(32)}`,
      untilAt: "1764000000",
      lotId: "1",
      assets: "1",
    },
  ],
  createdAt: "1763000000",
  raiseUntilAt: "1763100000",
  firstPaymentAt: "1764000000",
  anticipatedRepaymentAt: null,
  callableAt: null,
  escrowAssets: "0",
  drawnAssets: "1",
  reserveTargetAssets: "1",
  reserveRule: { debtBps: 250, floorAssets: "0", dueAssets: "1" },
  cutOffDayCount: 20,
  monthlyCarryAssets: "2",
  coverageBps: null,
  relatedPartyBps: 0,
  evidenceClass: 3,
  gpuCount: "64",
  covenants: {
    trapDscrBps: 13_500,
    amortiseDscrBps: 12_500,
    dscrPeriodCount: 3,
    maxLtvBps: 9_000,
    minCoverageBps: 9_000,
    covenantCureSec: 2_592_000,
    interestCureSec: 864_000,
    countries: ["US"],
  },
  ratchet: [{ maxPueE4: 12_000, marginBps: 25 }],
  collectionsAssets: "0",
  reserveAssets: `1${"0".repeat(77)}`,
  trappedAssets: "0",
  feesPaidAssets: "1",
  dscrBps: 13_500,
  marginBps: 25,
  breaches: [{ trigger: "Coverage", subjectId: "1", openedAt: "1764000000" }],
  paymentCount: 1,
  nextPaymentAt: null,
  classes: [
    {
      classIndex: 0,
      token: ADDRESS,
      name: "Senior <A>",
      symbol: "A",
      kind: "Senior",
      principalKind: "LevelPay",
      dayCount: "Thirty360",
      termMonthCount: 24,
      targetAssets: "1",
      poolFactorWad: "1000000000000000000",
      interestDueAssets: "0",
      missedAt: null,
      interestPaidAssets: "0",
      principalPaidAssets: "0",
      holderCount: 2,
      largestHolderBps: 6_000,
      topTenHoldersBps: 10_000,
      couponBps: 950,
      floating: { index: "SOFR", floorBps: 0, capBps: 800, rateE7: 950_000, fixing: FIXING, latest: FIXING },
      totalShares: "1",
      outstandingAssets: "1",
      owedAssets: "1",
      claimableAssets: "0",
      claimedAssets: "0",
      recoveredAssets: "0",
      lossAssets: "0",
    },
  ],
  lotIds: ["1"],
  cover: { paymentCount: 1, netAssets: "3", serviceAssets: "2", ratioBps: 15_000 },
  arrears: {
    totalAssets: "1",
    sinceAt: "1764000000",
    parts: [{ kind: "Fee", subjectIndex: 0, assets: "1", sinceAt: "1764000000" }],
  },
};

const payment: Payment = {
  paymentIndex: "0",
  dueAt: "1764000000",
  steps: [{ stepIndex: 0, kind: "Fee", subjectIndex: 0, dueAssets: "2", paidAssets: "1" }],
  collectionsAssets: "0",
  reserveAssets: "0",
  principalAssets: "0",
  recourseAssets: "0",
  prepaidAssets: "0",
  trappedAssets: "0",
  netAssets: "0",
  serviceAssets: "0",
  transactionHash: HASH,
};

const lot = (lotId: bigint): api.LotDetail => ({
  lotId: String(lotId),
  siteId: "1",
  operator: ADDRESS,
  country: "FI",
  modelId: HASH,
  modelName: "H100",
  gpuCount: 8,
  tdpW: 700,
  costAssets: "1",
  commissionedAt: "1764000000",
  identityRoot: HASH,
  evidenceClass: 2,
  valuedEvidenceClass: 2,
  sealedHostCount: 1,
  noRoom: "ReportsFull" as const,
  levels: [
    { level: 1, expiresAt: "1900000000" },
    { level: 2, expiresAt: "1900000000" },
  ],
  isFrozen: false,
  isRetired: false,
  lienHolder: null,
  leaseId: "1",
});

const meter: api.LotMeterRecord["meter"] = {
  gpuCount: 8,
  reportingCount: 8,
  availableGpuSec: "1",
  allocatedGpuSec: "1",
  smActiveGpuSec: "1",
  gpuEnergyWh: "18446744073709551615",
  itEnergyWh: "1",
  facilityEnergyWh: "1",
  cfeMatchedWh: "1",
  waterMl: "1",
  emissionsGCO2e: "1",
  curtailedGpuSec: "0",
  workUnits: "0",
};

const meterRecord = (number: bigint): api.LotMeterRecord => ({
  epoch: String(number),
  state: "Final",
  meter,
  ratios: {
    allocationBps: 10_000,
    smActiveBps: 5000,
    pueE4: 12_000,
    gpuHoursPerMWh: "900",
    cfeBps: 0,
    gCO2ePerKWh: "100",
    coverageBps: 10_000,
  },
  figures: figuresOf(
    "1",
    { ...emptyMeter(1n), availableGpuSec: 3600n, smActiveGpuSec: 1800n, facilityEnergyWh: 1000n },
    1,
  ),
});

const epoch = (number: bigint): api.Epoch => ({
  epoch: String(number),
  state: "Final",
  reportHash: HASH,
  submittedAt: "1764000000",
  transactionHash: HASH,
  devicesRegisteredCount: "8",
  devicesReportingCount: "8",
});

const proof: DeviceProof = {
  leaf: {
    leafIndex: 0,
    epoch: "490001",
    lotId: "1",
    nodeId: "1",
    sequenceIndex: "0",
    device: signedReading.reading.devices[0]!,
  },
  leafHash: HASH,
  leafCount: 8,
  proof: [HASH],
  root: HASH,
  reportHash: HASH,
  transactionHash: HASH,
  signed: { ...signedReading, leafIndex: 0, leafCount: 2, proof: [HASH], dataHash: HASH },
};

/** The text of a published file. */
export const FILE_TEXT = `${JSON.stringify(signedReading)}\n`.repeat(100);

const sampleDeployment: PublicDeployment = {
  id: toDeploymentId("00000000-0000-4000-8000-000000000000"),
  chainId: 31_337,
  startBlock: 1,
  addresses: Object.fromEntries(
    Object.keys(PublicDeploymentSchema.properties.addresses.properties)
      .filter((name) => name !== "vault" && name !== "leverage")
      .map((name) => [name, ADDRESS]),
  ) as unknown as PublicDeployment["addresses"],
  facilities: [],
  indexFeeds: [],
};

const EPOCHS = [490_002n, 490_001n, 490_000n];
const LOTS = [1n, 2n, 3n];

/** Sources that serve the sample; a test replaces what it is about. */
export function sampleSources(replaced: Partial<Sources & Sinks> = {}): Sources & Sinks {
  const known = (address: string) => address === ADDRESS;
  const stored = zstdCompressSync(FILE_TEXT);
  const endedSessions = new Set<string>();
  const give = <T>(value: T) => Promise.resolve(value);
  return {
    ...sampleAudit(ADDRESS, HASH),
    reportFacts: (address, month) =>
      give(known(address) && month === sampleReport.month ? sampleReportFacts(facility) : undefined),
    deadlines: () => give(deadlinesAt(NOW_AT).filter(({ kind }) => kind === "RatingExpiring")),
    scheduledCalls: (address) => give(known(address) ? [SCHEDULED_CALL] : undefined),
    isFacility: (address) => give(known(address)),
    head: () => give({ number: 99n, hash: HASH }),
    chainId: () => 31_337,
    happenings: () => give({ head: { number: 99n, hash: HASH }, isContinued: true, items: [], lastEventBlock: 99n }),
    chainRequests: () => new Map([["eth_getLogs", 7]]),
    standing: () =>
      give({
        headBlock: 99n,
        headAt: 1_764_000_000n,
        lastEpoch: 490_002n,
        finalEpoch: 490_001n,
        eventCount: 7n,
        isCurrent: true,
        rollbackCount: 0,
      }),
    deployment: () => sampleDeployment,
    rolesOf: () => give([]),
    takesSignature: () => give(false),
    askNode: () => give(null),
    takesSignIn: () => give(false),
    isContract: () => give(false),
    ownersHashOf: () => give(undefined),
    documentCount: () => give(0n),
    newestOrder: () => give(0n),
    useNonce: (nonce) => give(endedSessions.size < endedSessions.add(nonce).size),
    endSession: (sessionId) => give(void endedSessions.add(sessionId)),
    isSessionEnded: (sessionId) => give(endedSessions.has(sessionId)),
    gap: () => undefined,
    ready: () => give({ status: "ready", blockCount: "100", lastEpoch: null, chainId: "31337" }),
    summary: () => give(summary),
    token: (address) => give(known(address) ? { symbol: "USDX", decimalCount: 6 } : undefined),
    facilities: ({ after }) => give(after === undefined ? [facility] : []),
    facility: (address) => give(known(address) ? facility : undefined),
    implementations: (address) =>
      give(known(address) ? { facilityImplementation: ADDRESS, classTokenImplementation: ADDRESS } : undefined),
    paymentFlow: (address) => {
      const { paymentIndex, dueAt, transactionHash } = payment;
      return give(known(address) ? { paymentIndex, dueAt, transactionHash, sources: [], uses: [] } : undefined);
    },
    paymentBasis: (address) =>
      give(known(address) ? { invoices: [], incomes: [], computeIndex: ADDRESS, events: [] } : undefined),
    paymentHours: (address) => give(known(address) ? { lots: [], hours: [] } : undefined),
    payments: (address) => give(known(address) ? [payment] : undefined),
    lots: ({ after = 0n, limit }) =>
      give(
        LOTS.filter((lotId) => lotId > after)
          .slice(0, limit)
          .map(lot),
      ),
    lot: (lotId) => give(LOTS.includes(lotId) ? lot(lotId) : undefined),
    meters: (lotId, { fromEpoch, toEpoch, limit }) => {
      if (!LOTS.includes(lotId)) return give(undefined);
      const range = EPOCHS.toReversed().filter((number) => number >= fromEpoch && number <= toEpoch);
      return give(range.slice(0, limit).map(meterRecord));
    },
    ...sampleMoney(),
    ...samplePower(),
    ...sampleRecord(),
    profiles: () => give([{ account: ADDRESS, name: "Demo Operator", website: null, setAt: "1764000000" }]),
    epochs: ({ before, limit }) =>
      give(
        EPOCHS.filter((number) => before === undefined || number < before)
          .slice(0, limit)
          .map(epoch),
      ),
    epoch: (number) =>
      give(EPOCHS.includes(number) ? { ...epoch(number), report: null, signatures: [], readings: null } : undefined),
    file: (kind, hash) =>
      give(
        kind === "readings" && hash === HASH
          ? {
              storedByteCount: stored.length,
              stored: () => Readable.from([stored]),
              plain: () => Readable.from([Buffer.from(FILE_TEXT)]),
            }
          : undefined,
      ),
    deviceProof: (number, deviceId) => give(number === 490_001n && deviceId === HASH ? proof : undefined),
    placeProof: (number, lotId) => give(number === 490_001n && lotId === 1n ? proof : undefined),
    absenceProof: (number, lotId) => give(number === 490_001n && lotId === 1n ? sampleAbsence(proof, HASH) : undefined),
    lotProof: (number) => give(number === 490_001n ? ["{}", JSON.stringify(proof.leaf)] : undefined),
    lastHour: (_filter, pageIndex) =>
      give({
        chainTimeAt: "1764007200",
        report: null,
        ...usesOf(LOTS.map(lot), { newest: new Map(), allocated: [] }, [], pageIndex),
      }),
    lotHour: (number, lotId) =>
      give(
        number === 490_001n
          ? {
              lotId: String(lotId),
              epoch: String(number),
              reportingCount: 2,
              smActiveGpuSec: "5400",
              engineBusyCount: 1,
              engineBusyGpuSec: "3600",
            }
          : undefined,
      ),
    ...sampleCapital(),
    compute: sampleCompute(),
    ...replaced,
  };
}

/** An intake that says the same of every body: a receipt, or a refusal. */
export function intakeOf(said: ReadingReceipt["outcome"] | Refusal): ReadingSink {
  const taken: Taken =
    said instanceof Refusal
      ? { outcome: "refused", refusal: said }
      : { outcome: said, epoch: 1n, nodeId: 2n, readingHash: HASH };
  return { admit: () => undefined, take: () => Promise.resolve([taken]) };
}

/** Keeps no evidence, and has some of the first node. */
export const sampleEvidence: EvidenceSink = {
  take: (nodeId) => Promise.resolve(nodeId === 1n ? "kept" : undefined),
  find: (nodeId) => Promise.resolve(nodeId === 1n ? { text: "{}", signature: `0x${"01".repeat(64)}` } : undefined),
  async open(nodeId) {
    const found = await sampleEvidence.find(nodeId);
    const bytes = Buffer.from(JSON.stringify(found ?? null));
    return found && { json: Readable.from([bytes]), byteCount: bytes.length, stamp: "" };
  },
  block: () => Promise.resolve({ number: 1n, hash: HASH, time: 1_764_000_000n }),
};

/** The status and code of a refused request, after checking that it is a whole problem and gives nothing away. */
export async function refusalOf(app: Api, request: InjectOptions | string): Promise<string> {
  const answer = await app.inject(request);
  const problem = answer.json<api.Problem>();
  expect(answer.headers["content-type"]).to.match(/^application\/problem\+json/);
  expect(problem).to.include({ status: answer.statusCode, type: `urn:rackbond:problem:${problem.code}` });
  expect(problem.requestId).to.equal(answer.headers["x-request-id"]);
  expect(problem.title).to.be.a("string").and.not.equal("");
  expect(answer.body).not.to.match(/node_modules|\.ts:\d|at \w+ \(/);
  return `${answer.statusCode} ${problem.code}`;
}
