import { Type, type Static } from "typebox";
import { Address, Amount, Count, oneOf, orNull, SignedBps, strict, UnixTime, Wad } from "../protocol/schemaTypes.ts";

// The REST API's answer about what the vault earned and what it expects.

export const MAX_PRICE_COUNT = 180;

/** The change of a share's exit price since an earlier one. It is net of all losses, and the vault has no fee. */
const EarnedSchema = Type.Object(
  { fromAt: UnixTime, fromWad: Wad, gainBps: SignedBps, yearlyBps: orNull(SignedBps) },
  strict,
);

const PRICE_GAPS = ["NoValue", "Empty", "NotRecorded"] as const;
export type PriceGap = (typeof PRICE_GAPS)[number];

const PriceSchema = Type.Object({ at: UnixTime, exitWad: orNull(Wad), gap: Type.Optional(oneOf(PRICE_GAPS)) }, strict);

/** An account with an office, and how long its calls must be announced. */
const OfficerSchema = Type.Object({ account: Address, delaySec: Count }, strict);

export const VaultOutlookSchema = Type.Object(
  {
    asOfAt: UnixTime,
    earnings: Type.Array(Type.Object({ dayCount: Count, earned: orNull(EarnedSchema) }, strict), {
      description: "over 7 and 30 days; `earned` is null if the price then or now is not known",
    }),
    prices: Type.Array(PriceSchema, {
      maxItems: MAX_PRICE_COUNT,
      description: `a share's past exit prices from the first one on: one a day, or after ${MAX_PRICE_COUNT} days the first of each equal span of days; \`exitWad\` is null for a day or span without a price, and \`gap\` then says why: a tranche had no valid value, the vault had no shares, or this API recorded nothing`,
    }),
    allocators: Type.Array(OfficerSchema, { description: "who buys and sells classes for the vault" }),
    curators: Type.Array(OfficerSchema, { description: "who decides which classes it may hold, and how much" }),
    incomeAssets: Type.String({ ...Amount, description: "money that its classes have set aside for the vault" }),
    inflows: Type.Array(Type.Object({ dueAt: UnixTime, assets: Amount }, strict), {
      description: "what its classes pay it on coming payment dates, if they follow their schedules",
    }),
    unscheduledAssets: Type.Optional(
      Type.String({
        ...Amount,
        description:
          "exit value of the classes that add nothing to `inflows`, such as equity or a class in enforcement",
      }),
    ),
  },
  strict,
);

export type VaultOutlook = Static<typeof VaultOutlookSchema>;
