import { FileFault } from "../../../server/protocol/files/text.ts";
import { nameInField } from "../../../server/protocol/telemetry/boardNames.ts";
import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import type { IdentitySearch } from "../../../server/schemas/registry.ts";

/** What was typed for a board: its identity anchor, or why there is none. */
export type TypedBoard = { readonly anchor: string } | { readonly fault: "unknown" | "digitsLost" };

/**
 * Reads an identity anchor or a board's name: UUID, serial or attestation id, in any case of letters. A serial that a
 * spreadsheet changed is restored, as in the lists of devices.
 */
export function boardIn(text: string): TypedBoard {
  const trimmed = text.trim();
  if (/^0x[0-9a-f]{64}$/i.test(trimmed)) return { anchor: trimmed.toLowerCase() };
  try {
    const name = nameInField(trimmed);
    return name === undefined ? { fault: "unknown" } : { anchor: identityAnchor(name) };
  } catch (error) {
    return { fault: error instanceof FileFault ? "digitsLost" : "unknown" };
  }
}

/** The first of these texts that is the name behind an identity anchor. */
export function findName(anchor: string, texts: readonly (string | undefined)[]): string | undefined {
  return texts.find((text) => {
    const typed = boardIn(text ?? "");
    return "anchor" in typed && typed.anchor === anchor && text?.trim().toLowerCase() !== anchor;
  });
}

/** The lot that was typed. A serial has at least six characters, so a longer number needs the word "lot" before it. */
export function readLotId(text: string): string | undefined {
  const [, short, named] = /^(?:(\d{1,5})|(?:lot|ロット)\s*(\d{1,18}))$/i.exec(text.normalize("NFKC").trim()) ?? [];
  return (short ?? named)?.replace(/^0+(?=\d)/, "");
}

/** The one place that a search leads to. There is none if the GPU is in no lot or in several, or was a proven copy. */
export function findOnlyPlace({
  places,
  claims,
  duplicates,
}: Pick<IdentitySearch, "places" | "claims" | "duplicates">) {
  const [first, ...others] = [...places, ...claims].filter(({ state }) => state === "Live");
  const isAlone = others.every(({ lotId, anchor }) => lotId === first?.lotId && anchor === first.anchor);
  return isAlone && duplicates.length === 0 ? first : undefined;
}
