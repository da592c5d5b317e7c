import { Type, type Static } from "typebox";
import { Address, Amount, Hash, oneOf, orNull, SignedAmount, strict, UnixTime } from "../protocol/schemaTypes.ts";
import { FLOW_KINDS, FlowSchema, FlowsQuerySchema } from "./money.ts";

// The REST API's history of one account: its tranches, its deposits and loans in markets, and an older deployment's vaults.

/** The kinds of entries in a lending market. The section on tax files of docs/reference/methods.md explains them. */
const LOAN_KINDS = [
  "Lent",
  "Withdrawn",
  "Collected",
  "WrittenOff",
  "Held",
  "PaidOut",
  "TakenBack",
  "Repaid",
  "Unpaid",
  "PassedOn",
  "Inherited",
  // Only on a deployment of 0.10.0 or earlier:
  "Borrowed",
  "Liquidated",
] as const;

const { limit, after, method } = FlowsQuerySchema.properties;
export const HistoryQuerySchema = Type.Object({ limit, after, method }, strict);

const { key, assets, incomeAssets, unknownCostShares, uncertainGainAssets } = FlowSchema.properties;

/** Amounts are positive to the account. `Carried` is unclaimed principal that moved with the shares in a recovery. */
export const HistoryRowSchema = Type.Object(
  {
    key,
    at: UnixTime,
    product: oneOf(["Class", "Vault", "Market"] as const),
    kind: oneOf([...FLOW_KINDS, "Carried", ...LOAN_KINDS] as const),
    symbol: Type.String({ description: "of the class or the vault; for a market, of its collateral" }),
    shareDecimalCount: Type.Integer({ minimum: 0, maximum: 255 }),
    asset: Address,
    assetSymbol: Type.String(),
    assetDecimalCount: Type.Integer({ minimum: 0, maximum: 255 }),
    shares: SignedAmount,
    assets,
    accruedAssets: Type.String({ ...SignedAmount, description: "what was added to the money to claim" }),
    heldAssets: Type.String({ ...SignedAmount, description: "the change of borrowed money that a market holds" }),
    incomeAssets,
    basisAssets: Amount,
    gainAssets: SignedAmount,
    heldShares: orNull(Type.String({ ...Amount, description: "shares held afterwards; null in a market" })),
    counterparty: orNull(Address),
    transactionHash: Hash,
    unknownCostShares,
    uncertainGainAssets,
  },
  strict,
);

export type HistoryRow = Static<typeof HistoryRowSchema>;
