import { eventSql } from "../../chain/eventFields.ts";
import { bytesOf, type Hex } from "../../protocol/bytes.ts";
import { keccakText } from "../../protocol/keccak.ts";
import { demand } from "../../protocol/refusal.ts";
import type { Db } from "../../store/db.ts";

// The texts of auditors' statements. A text needs no signature: only the one with the recorded hash is accepted.

/** The text with this hash; undefined if nobody handed it in. */
export async function findingsOf(db: Db, findingsHash: Hex): Promise<string | undefined> {
  const { rows } = await db.query<{ hex: string }>(
    `select encode(text, 'hex') hex from findings where findings_hash = $1`,
    [Buffer.from(bytesOf(findingsHash))],
  );
  return rows[0] && findingsText(rows[0].hex);
}

/** A stored text, from its bytes in hexadecimal. */
export function findingsText(hex: string): string {
  return Buffer.from(hex, "hex").toString("utf8");
}

/** Stores a text. Returns false if no recorded statement has its hash, and refuses a text that has another hash. */
export async function keepFindings(db: Db, findingsHash: Hex, text: string): Promise<boolean> {
  const foundHash = keccakText(text);
  demand(foundHash === findingsHash, "Findings_OtherText", {
    findingsHash,
    foundHash,
    remedy: "hand in the text exactly as it was signed, with the same spaces and line ends",
  });
  const recorded = eventSql("statements", "Recorded", "e");
  const { rowCount } = await db.query(
    `select from events e where ${recorded.is} and ${recorded.text("statement.findingsHash")} = $1 limit 1`,
    [findingsHash],
  );
  if (rowCount === 0) return false;
  await db.query("insert into findings values ($1, $2) on conflict do nothing", [
    Buffer.from(bytesOf(findingsHash)),
    Buffer.from(text),
  ]);
  return true;
}
