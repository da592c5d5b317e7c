import { eventSql, type EventArgs } from "../../chain/eventFields.ts";
import type { View } from "../../chain/events.ts";
import { KEPT_SEC, requestOf } from "../papers/credentials.ts";
import { blank, days, PORTAL, renewalStages, utc, type Duty } from "./duty.ts";

// The deadlines of credentials. Who holds shares is private, so these are listed only for an account that is named, and
// say nothing of its country, its category or its holdings. Requests and their answers are not on the chain, so only the
// account itself learns of them.

export type CredentialFacts = Awaited<ReturnType<typeof credentialFactsOf>>;

export async function credentialFactsOf({ db, head }: View, account: string, isOwn: boolean) {
  const [presented, revoked] = [eventSql("gate", "Presented", "p"), eventSql("gate", "Revoked", "r")];
  const held = await db.query<{ args: EventArgs<"gate", "Presented">; isRevoked: boolean }>(
    `select p.args, exists (select from events r where ${revoked.is} and ${revoked.text("holder")} = $1
       and ${revoked.text("provider")} = ${presented.text("provider")}
       and (r.block, r.log_index) > (p.block, p.log_index)) "isRevoked"
     from events p where ${presented.is} and ${presented.text("holder")} = $1
     order by p.block desc, p.log_index desc limit 1`,
    [account],
  );
  const credential = held.rows.find(({ isRevoked }) => !isRevoked)?.args;
  const listing = eventSql("gate", "ProviderListed", "e");
  const listings = await db.query<{ isListed: boolean; at: number }>(
    `select ${listing.text("listed")}::boolean "isListed", b.time::float8 at from events e join blocks b on b.number = e.block
     where ${listing.is} and ${listing.text("provider")} = $1 order by e.block desc, e.log_index desc limit 1`,
    [credential?.provider ?? null],
  );
  /** When the credential's provider was taken off the gate's list, which voids its credentials. */
  const delistedAt = listings.rows.find(({ isListed }) => !isListed)?.at;
  const onChain = { account, nowAt: Number(head.time), credential, delistedAt };
  if (!isOwn) return { ...onChain, isRenewalSigned: false, requestedAt: null };
  const waiting = await db.query<{ at: bigint | null }>(
    `select min(requested_at) at from credential_requests
     where provider = $1 and credential is null and declined_for is null and requested_at > $2`,
    [account, head.time - BigInt(KEPT_SEC)],
  );
  return {
    ...onChain,
    isRenewalSigned:
      credential !== undefined && (await requestOf(db, account, credential.provider))?.state === "Signed",
    /** The time of the oldest request that waits for this account as a provider. */
    requestedAt: waiting.rows[0]!.at,
  };
}

export function credentialDuties({
  account,
  nowAt,
  credential,
  delistedAt,
  isRenewalSigned,
  requestedAt,
}: CredentialFacts): Duty[] {
  const duties: Duty[] = [];
  const details = ["contact", "country", "category"].flatMap((flag) => [`--${flag}`, blank(flag.toUpperCase())]);
  const isRecent = credential !== undefined && nowAt < Number(credential.expiresAt) + days(30);
  if (isRecent && delistedAt !== undefined) {
    duties.push({
      deadlineId: `credential/${account}/delisted`,
      kind: "CredentialExpiring",
      role: "investor",
      accounts: [account],
      dueAt: delistedAt,
      stages: { critical: delistedAt },
      what: {
        en: "Get a credential from another provider, and present it.",
        ja: "別の発行者から保有資格を取得し、提示してください。",
      },
      otherwise: {
        en: `Your provider ${credential.provider} was delisted at ${utc(delistedAt)}, so your credential does not count. You cannot subscribe, buy or receive shares, but can still sell and claim.`,
        ja: `発行者${credential.provider}は${utc(delistedAt)}に登録を解除されたため、現在の保有資格は無効です。持分の申込、購入、受領はできません。売却と支払いの受け取りは可能です。`,
      },
      command: ["credential", "request", "--provider", blank("PROVIDER"), ...details, "--api", PORTAL],
      page: "start",
    });
  } else if (isRecent) {
    const dueAt = Number(credential.expiresAt);
    duties.push({
      deadlineId: `credential/${account}`,
      kind: "CredentialExpiring",
      role: "investor",
      accounts: [account],
      dueAt,
      stages: renewalStages(Number(credential.issuedAt), dueAt),
      what: isRenewalSigned
        ? {
            en: "Present the new credential that your provider has signed.",
            ja: "発行者が署名した新しい保有資格を提示してください。",
          }
        : {
            en: "Get a new credential from your provider, and present it.",
            ja: "発行者から新しい保有資格を取得し、提示してください。",
          },
      otherwise: {
        en: `The present one is valid until ${utc(dueAt)}. Without it you cannot subscribe, buy or receive shares, but can still sell and claim.`,
        ja: `有効期限は${utc(dueAt)}です。失効後は持分の申込、購入、受領ができません。売却と支払いの受け取りは可能です。`,
      },
      command: [
        "credential",
        ...(isRenewalSigned ? ["present"] : ["request", "--provider", credential.provider, ...details]),
        "--api",
        PORTAL,
      ],
      page: "start",
    });
  }
  if (requestedAt !== null) {
    const dueAt = Number(requestedAt) + KEPT_SEC;
    duties.push({
      deadlineId: `credential-requests/${account}/${requestedAt}`,
      kind: "CredentialRequests",
      role: "provider",
      accounts: [account],
      dueAt,
      stages: { notice: Number(requestedAt), warning: Number(requestedAt) + days(7) },
      what: {
        en: "Sign or decline the requests for credentials.",
        ja: "保有資格の申請に署名するか、却下してください。",
      },
      otherwise: {
        en: `Nobody can invest without a valid credential. The oldest request lapses at ${utc(dueAt)}.`,
        ja: `有効な保有資格がなければ投資できません。最も古い申請は${utc(dueAt)}に失効します。`,
      },
      command: ["credential", "list", "--api", PORTAL],
      page: "staff",
    });
  }
  return duties;
}
