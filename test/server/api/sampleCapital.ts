import { fleetFiguresOf } from "../../../server/readmodel/operator/fleetDays.ts";
import type { Sources } from "../../../server/readmodel/readmodel.ts";
import { Refusal } from "../../../server/protocol/refusal.ts";

// Capital in the small world of the API's tests: nothing is lent, offered, drafted or disputed.

const NOBODY = `0x${"0".repeat(40)}`;

/** The sources of markets, exchange, registry, access and drafts. */
export function sampleCapital() {
  const none = () => Promise.resolve([]);
  const unknown = () => Promise.resolve(undefined);
  const refused = () => Promise.reject(new Refusal("Order_NotFillable", { status: "MakerShort" }));
  return {
    markets: none,
    market: unknown,
    marketOutlook: unknown,
    positions: unknown,
    accountPositions: none,
    marketHistory: unknown,
    liquidations: unknown,
    orders: () => Promise.resolve({ items: [], next: null }),
    order: unknown,
    putOrder: refused,
    fills: none,
    gate: () => Promise.resolve({ providers: [], minCategory: "Retail" }),
    permission: () => Promise.resolve({ mayReceive: false, isFrozen: false, presented: null, requests: [] }),
    credentialRequests: none,
    putCredentialRequest: refused,
    putCredential: refused,
    declineCredential: unknown,
    prospectuses: none,
    acceptedRisks: none,
    putProspectus: refused,
    application: unknown,
    applications: none,
    putApplication: refused,
    nameLots: refused,
    closeApplication: refused,
    prices: none,
    indexDays: unknown,
    sites: none,
    nodes: none,
    models: none,
    bonds: none,
    disputes: none,
    alerts: none,
    identity: (anchor) =>
      Promise.resolve({
        anchor,
        places: [],
        claims: [],
        duplicates: [],
        liens: [],
        unknownRoots: [],
        unnamedRoots: [],
      }),
    access: none,
    roles: none,
    operations: none,
    statements: none,
    drafts: none,
    draft: unknown,
    putDraft: refused,
    signDraft: unknown,
    withdrawDraft: unknown,
    fleet: () =>
      Promise.resolve({
        operatorCount: 0,
        operator: null,
        modelName: null,
        gpuCounts: { Running: 0, Starting: 0, Unattested: 0, Planned: 0 },
        rents: [],
        liens: [],
        promisedBps: [],
        ...fleetFiguresOf([], []),
      }),
    fleetLots: none,
    financing: unknown,
    lotPrice: unknown,
    comparison: unknown,
    maintenance: unknown,
    waitingRent: (payee) => Promise.resolve({ payee, asset: NOBODY, collectableAssets: "0" }),
    hosts: none,
    putHosts: () => Promise.resolve(),
  } satisfies Partial<Sources>;
}
