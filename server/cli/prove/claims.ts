import { contractsAt } from "../../protocol/contracts.ts";
import { sharedBoards, type NamedLot } from "../../audit/boardClaims.ts";
import type { Place } from "../../audit/duplicates.ts";
import { isHolding } from "../../audit/listings.ts";
import { namesDomain, parseNames, type ReadNames } from "../../audit/signedNames.ts";
import { Refusal, demand } from "../../protocol/refusal.ts";
import { namesOf } from "../../protocol/telemetry/boardNames.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import type { RootedLot, RootedLots } from "./duplicates.ts";
import type { Search } from "./search.ts";

// Finds boards that two lots registered under different names, for `rackbond prove`. The chain cannot decide these,
// because each lot committed to another name. So there is nothing to send, and an auditor has to look at the boards.

/** What one of the two lots says about the board. */
export interface Claimant {
  readonly lotId: bigint;
  readonly deviceIndex: number;
  readonly operator: string;
  /** The anchor of the name under which the lot registered the board. */
  readonly anchor: string;
  /** All names of the board in the lot's published names, the registered one first. Empty if they are not published. */
  readonly names: readonly string[];
  /** Whether the lot's operator signed these names. */
  readonly isSigned: boolean;
  /** From 2 on, the vendor attested the lot's boards. */
  readonly evidenceClass: number;
}

/** Two lots that have the same board by the names that their operators published. */
export interface BoardClaim {
  /** The name that both boards have. */
  readonly name: string;
  /** How many boards the two lots share. The claimants are about the first. */
  readonly boardCount: number;
  readonly claimants: readonly Claimant[];
}

export interface BoardClaims {
  readonly claims: readonly BoardClaim[];
  /** Lots whose boards were compared only by their registered names, because no source has the others. */
  readonly withoutNames: readonly bigint[];
}

interface KnownLot extends RootedLot, NamedLot {
  readonly operator: string;
  readonly isSigned: boolean;
}

/** Compares all lots by all names of their boards. */
export async function claimedBoards(search: Search, { lots: counting }: RootedLots): Promise<BoardClaims> {
  const { registry } = contractsAt(search.deployment.addresses, search.provider);
  const lots: KnownLot[] = [];
  const holding = counting.filter(({ listing }) => isHolding(listing));
  const registered = await Promise.all(holding.map(({ lotId }) => registry.lot(lotId)));
  for (const [place, lot] of holding.entries()) {
    const { operator } = registered[place]!;
    const { boards, signer } = (await namesOfLot(search, lot, operator)) ?? {};
    lots.push({ ...lot, operator, boards, isSigned: signer !== undefined });
  }
  const claimantOf = async ({ lot, deviceIndex }: Place): Promise<Claimant> => {
    const { lotId, operator, devices, boards, isSigned } = lot as KnownLot;
    const board = boards?.[deviceIndex];
    return {
      lotId,
      deviceIndex,
      operator,
      anchor: devices[deviceIndex]!.anchor,
      names: board === undefined ? [] : namesOf(board),
      isSigned,
      evidenceClass: Number(await registry.evidenceClass(lotId)),
    };
  };
  const claims: BoardClaim[] = [];
  for (const { places, name, boardCount } of sharedBoards(lots))
    claims.push({ name, boardCount, claimants: [await claimantOf(places[0]), await claimantOf(places[1])] });
  const withoutNames = lots.filter(({ boards }) => boards === undefined).map(({ lotId }) => lotId);
  return { claims, withoutNames: [...new Set(withoutNames)] };
}

/**
 * The published names of a lot's boards; undefined if no source has names that fit the lot's identities. Names that
 * somebody else signed are not the word of the lot's operator, and do not count.
 */
async function namesOfLot(
  { files, deployment }: Search,
  { root, devices }: RootedLot,
  operator: string,
): Promise<ReadNames | undefined> {
  const domain = namesDomain(deployment.chainId, deployment.addresses.registry);
  try {
    return await files.file("boards", root, async (lines) => {
      const names = await parseNames(domain, root, lines);
      const { boards, signer = operator } = names;
      demand(signer === operator, "Names_NotOperator", { signer, operator });
      const other = devices.findIndex(
        ({ anchor }, index) => boards[index] === undefined || identityAnchor(boards[index].name) !== anchor,
      );
      const isSame = other === -1 && boards.length === devices.length;
      demand(isSame, "Names_OtherBoards", { deviceIndex: other, name: boards[other]?.name ?? "none" });
      return names;
    });
  } catch (error) {
    if (error instanceof Refusal) return undefined;
    throw error;
  }
}

/** A claim in words: who registered what, what backs it, and what to do. */
export function claimText({ name, boardCount, claimants }: BoardClaim): string {
  const lots = claimants.map(({ lotId }) => lotId).join(" and ");
  const more = boardCount > 1 ? ` and ${boardCount - 1} more` : "";
  const said = claimants.map(({ lotId, deviceIndex, operator, anchor, names, isSigned, evidenceClass }) => {
    const [registered = anchor, ...others] = names;
    const word = isSigned ? "its operator signed" : "a file without its operator's signature gives";
    const also = others.length === 0 ? "" : `; ${word} the further names ${others.join(", ")}`;
    const backed = evidenceClass >= 2 ? "attested by the vendor" : "not attested by the vendor";
    return `lot ${lotId} of ${operator} registered it as ${registered} at index ${deviceIndex}${also}; evidence class ${evidenceClass}, ${backed}`;
  });
  return [
    `claimed: lots ${lots} claim the same board, ${name}${more}`,
    ...said.map((line) => `  ${line}`),
    "  the chain cannot prove this, and the names can be false: an auditor has to find out which lot has the board (docs/rules/verification.md)",
  ].join("\n");
}
