import { DAY_SEC } from "../protocol/units.ts";
import type { EquityOutcome } from "../schemas/outcomes.ts";
import { BID_SHARE } from "./risk/bids.ts";

/** The time from a lessee's or the facility's default to a sale. It is cautious: the security agent's auction can end sooner. */
export const SALE_SEC = 90n * DAY_SEC;

interface Premise {
  /** Which lessees stop paying now. */
  readonly stopping: "none" | "largest" | "all";
  /** The market price of the lots as a part of their book value. */
  readonly resale: number;
  /** The part of the market price that buyers bid. */
  readonly bid: number;
}

/** What each scenario of a facility's outcomes assumes. The portal writes its captions from this table. */
export const PREMISES: Record<EquityOutcome["scenario"], Premise> = {
  Strong: { stopping: "none", resale: 1, bid: 1 },
  Base: { stopping: "none", resale: 1, bid: BID_SHARE },
  Default: { stopping: "largest", resale: 1, bid: BID_SHARE },
  Downturn: { stopping: "all", resale: 0.5, bid: BID_SHARE },
};
