import { Type, type Static } from "typebox";
import { Address, Amount, Count, U64, UnixTime, oneOf, orNull, strict } from "../protocol/schemaTypes.ts";

// The demo of the main job: what it offers to visitors, and what they may ask of it. No other server has it.

export const DEMO_ROLES = ["investor", "operator", "auditor", "buyer", "lessee", "sponsor", "staff"] as const;
export const DEMO_SKIPS = ["hour", "day", "week", "payment"] as const;

/**
 * How the world's time passes. `Steady`: a second each second. `Racing`: as fast as it goes, until `untilAt`. `Driven`:
 * as the options of the main job say.
 */
const DemoTimeSchema = Type.Object(
  {
    pace: oneOf(["Steady", "Racing", "Driven"]),
    nowAt: UnixTime,
    untilAt: UnixTime,
    /** How far visitors have skipped ahead of the wall clock. */
    aheadSec: Count,
  },
  strict,
);

/** What a simulated party did about a visitor's lot, or why it did not. */
const DemoNoteSchema = Type.Object(
  {
    kind: oneOf(["Attested", "Signed", "RentTooHigh", "OtherToken", "Drawn", "NotDrawn"]),
    at: UnixTime,
    lotId: U64,
    /** What was drawn, or the highest rent for a month that the lessee signs. */
    assets: orNull(Amount),
    /** The contract's error. */
    code: orNull(Type.String()),
  },
  strict,
);

export const DemoSchema = Type.Object(
  {
    time: DemoTimeSchema,
    /** The facility that pays, the one that takes subscriptions, and the one that takes lots. */
    performing: Address,
    raising: Address,
    funding: Address,
    /** The simulated lessee that signs drafts. */
    lessee: Address,
    /** The simulated operator that delivers the lots of a sponsor's deal. */
    operator: Address,
    /** The newest lot that was left to visiting auditors. */
    waitingLotId: orNull(U64),
    /** The newest first. */
    notes: Type.Array(DemoNoteSchema),
    /** The texts whose hashes the simulated parties give in a dispute. */
    disputeFiles: Type.Optional(Type.Array(Type.String())),
    /** The lot whose hosts the simulated operator lets. Its connection is simulated where no sshd could be started. */
    bastion: Type.Object({ lotId: orNull(U64), isSimulated: Type.Boolean() }, strict),
  },
  strict,
);

export const FaucetSchema = Type.Object({ address: Address, role: oneOf(DEMO_ROLES) }, strict);
export const SkipSchema = Type.Object({ until: oneOf(DEMO_SKIPS) }, strict);
export const DeviceListParamsSchema = Type.Object({ address: Address }, strict);
export const InventoryParamsSchema = Type.Object({ lotId: U64 }, strict);
/** One call of JSON-RPC. */
export const RelayedSchema = Type.Object(
  { method: Type.String({ maxLength: 64 }), params: Type.Array(Type.Unknown(), { maxItems: 8 }) },
  strict,
);

export type Demo = Static<typeof DemoSchema>;
export type DemoNote = Static<typeof DemoNoteSchema>;
export type DemoTime = Static<typeof DemoTimeSchema>;
export type DemoRole = (typeof DEMO_ROLES)[number];
export type DemoSkip = (typeof DEMO_SKIPS)[number];
export type Relayed = Static<typeof RelayedSchema>;

/** The faucet's answer if it has filled up the test money of an account that was in use. */
export interface Refill {
  readonly refilledAssets: string;
}

/** A node's answer to a call. */
export interface RelayAnswer {
  readonly result?: unknown;
  readonly error?: { readonly code: number; readonly message: string; readonly data?: unknown };
}

/** What the main job does for the demo's routes. */
export interface DemoContext {
  state(): Promise<Demo>;
  /** Gives an account gas, test money and a credential, and what its role needs. Returns the money of a refill. */
  admit(address: string, role: DemoRole): Promise<bigint>;
  skip(until: DemoSkip): Promise<void>;
  /** Lets the simulated parties answer, skips the rest of the running hour, and waits until that hour is reported. */
  finishHour(): Promise<void>;
  /** A list of simulated devices that only this operator has, as CSV. */
  deviceList(operator: string): string;
  /** The inventory of a lot that was left to visiting auditors, as CSV; undefined for other lots. */
  inventory(lotId: bigint): string | undefined;
  /** Passes a call to the chain's node. */
  relay(call: Relayed): Promise<RelayAnswer>;
}
