import { Type, type Static } from "typebox";
import { Address, Amount, Count, Hash, oneOf, orNull, strict, U64, UnixTime } from "../protocol/schemaTypes.ts";

// The REST API's answers about a facility in trouble, and about the sale of its lots.

const time = (description: string) => Type.String({ ...UnixTime, description });

export const WorkoutEventSchema = Type.Object(
  {
    kind: oneOf([
      "StandstillGranted",
      "StandstillEnded",
      "DscrLow",
      "DscrRecovered",
      "LossSettled",
      "PaidOff",
      "Unwound",
    ]),
    at: UnixTime,
    transactionHash: Hash,
    untilAt: Type.Optional(time("the end of the standstill that was granted")),
    lotId: Type.Optional(U64),
    assets: Type.Optional(Type.String({ ...Amount, description: "what the facility was paid" })),
  },
  strict,
);

/** These are fields of a facility. Contracts from before version 0.4.0 have null, and no events. */
export const WorkoutSchema = Type.Object(
  {
    standstill: orNull(
      Type.Object(
        {
          untilAt: orNull(time("the end of the standstill; null if none runs")),
          leftSec: Type.Integer({ ...Count, description: "what the security agent can still grant beyond that" }),
        },
        strict,
      ),
    ),
    lowDscr: orNull(
      Type.Object(
        {
          sinceAt: time("the first of the payment dates in a row with a DSCR below `amortiseDscrBps`"),
          cureUntilAt: time("the end of the cure period, or of a standstill that prolongs it"),
          amortisesAt: time("the payment date that starts early amortisation if the DSCR stays low"),
        },
        strict,
      ),
    ),
    paidOffAt: orNull(UnixTime),
    unwindableAt: orNull(time("from when the administrator can execute an `unwind` that it has scheduled")),
    unwoundAt: orNull(UnixTime),
    workoutEvents: Type.Array(WorkoutEventSchema, { description: "the newest 200, the oldest first" }),
  },
  strict,
);

/** A pledged lot that is for sale. */
export const LotAuctionSchema = Type.Object(
  {
    lotId: U64,
    startedAt: UnixTime,
    priceAssets: Type.String({ ...Amount, description: "the price at which anyone can buy the lot now" }),
    startAssets: Amount,
    floorAssets: Amount,
    endsAt: orNull(
      time(
        "when the price stops falling, and a further auction can start or an early offer lapses; null if it does not fall with time",
      ),
    ),
    stoppedUntilAt: orNull(time("the end of a standstill, until which the auction's clock stands still")),
  },
  strict,
);

/** A call of the security agent that waits or is ready. */
export const ScheduledCallSchema = Type.Object(
  {
    eventId: U64,
    operationId: Hash,
    proposer: Address,
    name: oneOf(["offerLot", "accelerate", "releaseLost"]),
    lotId: orNull(U64),
    assets: orNull(
      Type.String({ ...Amount, description: "the floor of an offer, or the most that is paid for a lost lot" }),
    ),
    scheduledAt: UnixTime,
    readyAt: time("from when it can be executed"),
    expiresAt: UnixTime,
    verdict: {
      ...oneOf(["Passes", "Standstill", "StaleValue", "Unknown", "Refused", "NoRole", "TooFar", "Malformed"]),
      description: "whether it could be executed today if its delay were over",
    },
    refusalCode: orNull(Type.String({ description: "the error with which the facility would refuse it today" })),
    mustCancel: Type.Boolean({ description: "whether the administrator should cancel it" }),
  },
  strict,
);

export type ScheduledCall = Static<typeof ScheduledCallSchema>;
export type Workout = Static<typeof WorkoutSchema>;
export type WorkoutEvent = Static<typeof WorkoutEventSchema>;
export type LotAuction = Static<typeof LotAuctionSchema>;
