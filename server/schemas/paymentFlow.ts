import { Type, type Static } from "typebox";
import { STEP_KINDS } from "../protocol/deal.ts";
import { Address, Amount, Count, Hash, oneOf, orNull, strict, U64, UnixTime } from "../protocol/schemaTypes.ts";

// Where the money of one payment date came from and where it went. Both lists have the same sum.

export const PaymentParamsSchema = Type.Object({ address: Address, paymentIndex: U64 }, strict);

const SourceSchema = Type.Object(
  {
    kind: oneOf(["Lot", "Other", "Reserve", "Trap", "PrincipalAccount"] as const),
    lotId: orNull(U64),
    epoch: Type.Union([U64, Type.Null()], { description: "the last hour for which the lot paid" }),
    assets: Amount,
  },
  strict,
);

const UseSchema = Type.Object(
  {
    kind: oneOf([...STEP_KINDS, "Refill", "Recourse"] as const),
    classIndex: orNull(Count),
    assets: Amount,
    unpaidAssets: Type.String({ ...Amount, description: "what was due beyond that" }),
  },
  strict,
);

export const PaymentFlowSchema = Type.Object(
  {
    paymentIndex: U64,
    dueAt: UnixTime,
    transactionHash: Hash,
    sources: Type.Array(SourceSchema),
    uses: Type.Array(UseSchema),
  },
  strict,
);

export type FlowSource = Static<typeof SourceSchema>;
export type FlowUse = Static<typeof UseSchema>;
export type PaymentFlow = Static<typeof PaymentFlowSchema>;
