import { Type, type Static } from "typebox";
import {
  Address,
  Amount,
  Bps,
  Count,
  SignedAmount,
  U64,
  UnixTime,
  oneOf,
  orNull,
  strict,
} from "../protocol/schemaTypes.ts";

// The REST API's answer on what it costs an operator to pledge a lot to a facility (docs/reference/methods.md).

/** Why no price can be computed. */
export const PRICE_GAPS = ["OlderContracts", "Pledged", "CannotDraw", "OverLimit", "NoFixedRent", "Purchase"] as const;

const amount = (description: string) => Type.String({ ...Amount, description });
const signed = (description: string) => Type.String({ ...SignedAmount, description });
const asked = (description: string) => Type.Optional(Type.String({ pattern: "^[1-9][0-9]{0,29}$", description }));

export const PriceParamsSchema = Type.Object({ lotId: U64, address: Address }, strict);

export const PriceQuerySchema = Type.Object(
  {
    drawAssets: asked("the draw on the lot, in the token's smallest unit; default: as much as the facility has for it"),
    rentAssets: asked("the rent of each month for which no lease fixes one, in the same unit; default: none"),
  },
  strict,
);

/** A lot's rent, and its part of what the facility pays. The fields from the fees to the other lots add up to the rent. */
const USES = {
  rentAssets: Amount,
  feeAssets: Amount,
  interestAssets: amount("to the senior classes"),
  principalAssets: amount("to the senior classes"),
  reserveAssets: signed("into the reserve and the trapped cash; negative if these pay"),
  residualAssets: amount("to the residual class's holders other than the operator"),
  backAssets: amount("to the operator, for its shares of the residual class and as its own fees"),
  otherLotsAssets: signed("paid in place of other lots; negative if they pay for this one"),
};

const OUTCOME = {
  totalCostAssets: signed("rent − what comes back + unpaidAssets − (drawAssets − stakeAssets)"),
  rateBps: orNull(
    Type.Integer({
      ...Bps,
      description: "effective yearly rate of these amounts, actual/365; null unless between 0 and 100,000 %",
    }),
  ),
  freeAt: orNull(Type.String({ ...UnixTime, description: "when the lien can end; null if the rent does not repay" })),
  defaultAt: orNull(Type.String({ ...UnixTime, description: "by when anyone can start an enforcement" })),
};

const allInRateBps = orNull(
  Type.Integer({
    ...Bps,
    description: "as rateBps, with depositAssets locked from the draw until it can be withdrawn",
  }),
);

const PriceSchema = Type.Object(
  {
    drawnAt: UnixTime,
    drawAssets: Amount,
    stakeAssets: amount("the lot's part of the operator's own shares of the residual class, at par"),
    ...OUTCOME,
    unpaidAssets: amount("the lot's part of poolUnpaidAssets, without what is owed to the operator"),
    poolUnpaidAssets: amount("what the facility owes beyond its cash after the last of the dates"),
    atCap: orNull(
      Type.Object({ ...OUTCOME, allInRateBps }, { ...strict, description: "if each index is at its cap from now on" }),
    ),
    coupons: Type.Array(Type.Object({ name: Type.String(), couponBps: Bps, isFloating: Type.Boolean() }, strict), {
      description: "of the senior classes, from the second period on",
    }),
    isRaising: Type.Boolean({ description: "the raise is assumed to reach its targets now" }),
    lotCount: Type.Integer({ ...Count, description: "this lot, and those that are pledged or listed" }),
    rentlessLotCount: Type.Integer({ ...Count, description: "other lots without a fixed rent; they bring nothing" }),
    poolDrawAssets: amount("the draws on all lots; until they are repaid, a lot's part is drawAssets ÷ this"),
    assumedRentAssets: orNull(Amount),
    totals: Type.Object(USES, strict),
    dates: Type.Array(
      Type.Object({ dueAt: UnixTime, ...USES, owedAssets: amount("to all classes and payees afterwards") }, strict),
    ),
    depositAssets: amount("the lot's required performance deposit, posted or not, at today's exchange rate"),
    allInRateBps,
  },
  strict,
);

/** The price of one facility for one lot, or why there is none. Amounts are in the facility's token. */
export const LotPriceSchema = Type.Object(
  { lotId: U64, facility: Address, asset: Address, gap: orNull(oneOf(PRICE_GAPS)), price: orNull(PriceSchema) },
  strict,
);

export type Price = Static<typeof PriceSchema>;
export type LotPrice = Static<typeof LotPriceSchema>;
export type PriceGap = (typeof PRICE_GAPS)[number];
export type RentUse = keyof typeof USES;

export const RENT_USES = Object.keys(USES) as RentUse[];
