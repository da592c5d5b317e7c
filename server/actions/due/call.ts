import type { BaseContractMethod, ContractTransactionResponse } from "ethers";

import type { FacilityInterface } from "../../../types/facility/Facility.ts";
import type { Contracts } from "../../protocol/contracts.ts";
import type { Stop } from "../../protocol/losses.ts";
import type { Filing } from "../../protocol/telemetry/report.ts";
import type { Wait } from "../../protocol/waits.ts";
import type { MarketPlace } from "../lending/marketNow.ts";

// This folder decides which permissionless calls are due; duties.ts lists them. The keeper, the exit and the
// simulations each pass a `Caller`, which sends the calls in its own way.

/** `declareVacant` may be called only where `contracts.released` is set. */
export type FacilityFunction = Parameters<FacilityInterface["getFunction"]>[0] | "declareVacant";

type LendingVerb = "record" | "showAlive" | "payOut" | "takeBack" | "sweep" | "windUp";

export interface DueCall {
  readonly method: BaseContractMethod<unknown[], unknown, ContractTransactionResponse>;
  readonly args: readonly unknown[];
  /** The verb and the subject make the line in the keeper's log. */
  readonly verb: FacilityFunction | "pay" | "default" | "refund" | "endPurchase" | LendingVerb;
  readonly subject: string;
  /** What the call does, for a person who is asked to sign it. */
  readonly text: string;
  /**
   * The errors with which the contract says that the call is not due. A call that has them must be tried before it is
   * sent. A call without them is known to be due, so every refusal of it is a failure.
   */
  readonly notDue?: readonly string[];
  /** The latest time whose meter the call reads, if it reads any. The caller records the meters first. */
  readonly lastMeterAt?: bigint;
  /** A loss that the call brings. Only a holder is offered such a call. */
  readonly stop?: Stop | undefined;
}

/** What an attempt returns if its call is due, but has failed or was put off. */
export const FAILED = "Failed";

/** The keeper pays no gas to move less than 1 / `DUST_PARTS` of a dollar for somebody else. */
export const DUST_PARTS = 10n;

export interface Caller {
  readonly contracts: Contracts;
  readonly nowAt: bigint;
  /** Returns undefined if the call was sent, and otherwise the contract's error code or a reason of the caller's own. */
  readonly attempt: (call: DueCall) => Promise<string | undefined>;
  /** The least amount of a token for which the caller pays gas; at least 1. */
  readonly dustAssets: (token: string) => Promise<bigint>;
  /** Tells a person of a call that cannot be sent until somebody acts. */
  readonly alert?: (wait: Wait) => void;
  /** Formats an amount of a token in the text of a call. Without it, amounts are in base units. */
  readonly amount?: (units: bigint, token: string) => string;
}

/** A facility, with the facts that each caller finds in its own way. */
export interface Watched {
  readonly address: string;
  readonly isOlder: boolean;
  /** The pledged lots, ascending. */
  readonly lotIds: () => Promise<readonly bigint[]>;
  /** The leases whose default may have left a lot of an older deployment vacant. */
  readonly leaseIdsOf?: (lotId: bigint) => readonly bigint[];
  /** Leases that may pay the facility. They can save a search of all leases. */
  readonly knownLeaseIds?: readonly bigint[];
  /** If set, a purchase's lots are offered even while their leases pay well. That is a choice for a holder. */
  readonly offersLetLots?: boolean;
  /** From when the agent can execute an offer of a lot that it has scheduled, if there is one. */
  readonly findOfferAt?: (lotId: bigint) => Promise<bigint | undefined>;
  /** What the oracles have reported. Without it, the coverage covenant is not tested. */
  readonly reports?: {
    /** The newest midnight whose meters are Final, if there is one. */
    readonly finalDayAt: () => Promise<bigint | undefined>;
    /** Whether too few of a lot's GPUs may have reported in the week up to a midnight. */
    readonly mayBeLow: (lotId: bigint, dayAt: bigint, minCoverageBps: bigint) => Promise<boolean>;
  };
}

/** A lending market, with the facts that each caller finds in its own way. */
export interface WatchedMarket extends MarketPlace {
  /** The facility whose shares it lends against, and its pledged lots, ascending. */
  readonly facility: string;
  readonly lotIds: () => Promise<readonly bigint[]>;
  /** Finds a report, if the caller can do that faster than `filingAt`. */
  readonly filingOf?: (epoch: bigint) => Promise<Filing>;
  /** A caller that comes back keeps this, so that the same reports are not searched again. */
  readonly memory?: { fruitlessSearch?: string };
}

/** What a duty of a facility works with. */
export interface Review extends Watched, Caller {
  readonly facility: ReturnType<Contracts["facility"]>;
  /** The facility's state when the duty begins. */
  readonly state: string;
  /** Attempts a function of the facility. `about` names the lot or class that it concerns. */
  readonly call: (
    name: FacilityFunction,
    args: readonly unknown[],
    details: Pick<DueCall, "text" | "notDue" | "lastMeterAt" | "stop"> & { readonly about?: string },
  ) => Promise<string | undefined>;
}
