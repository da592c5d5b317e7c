import type { CredentialRequest } from "../../schemas/credentials.ts";
import type { Deadline } from "../../schemas/deadlines.ts";
import type { Text } from "../figures.ts";

export const QUEUE_KINDS = {
  admission: { en: "Admission", ja: "保有資格" },
  deal: { en: "Deal", ja: "案件" },
  rating: { en: "Rating", ja: "格付け" },
  curve: { en: "Curve", ja: "価値曲線" },
  dispute: { en: "Dispute", ja: "異議" },
  standstill: { en: "Standstill", ja: "スタンドスティル" },
  workout: { en: "Collateral", ja: "担保" },
  other: { en: "Other", ja: "その他" },
};

/** One thing that waits for the staff. */
export interface QueueItem {
  readonly itemId: string;
  readonly kind: keyof typeof QUEUE_KINDS;
  readonly role: Deadline["role"];
  /** The accounts that can act on it. */
  readonly accounts: readonly string[];
  /** `waiting` is a proposal in its delay, and `ready` one after it. `later` needs no attention yet. */
  readonly state: "open" | "waiting" | "ready" | "later";
  readonly actByAt: string | null;
  readonly isOverdue?: boolean;
  readonly what: Text;
  readonly details: readonly Text[];
  /** The arguments of `rackbond` for each way to go on. */
  readonly commands: readonly (readonly string[])[];
  /** The arguments that a person must replace. */
  readonly blanks: readonly string[];
  readonly request?: CredentialRequest;
  readonly applicationId?: string;
  readonly disputeId?: string;
  readonly proposalIds?: readonly string[];
}
