import type { Advance } from "../api/operators.ts";

// Why a facility cannot draw on a lot or release it, and what to do about it. The portal has this in Japanese too.

export type AnyObstacle = Advance["obstacles"][number] | Advance["releaseObstacles"][number];
export type ObstacleWords = Record<AnyObstacle["code"], (found: string, needed: string) => string>;

export const OBSTACLE_WORDS: ObstacleWords = {
  Retired: () => "The lot is retired.",
  Frozen: () => "The lot is frozen because one of its boards is in another lot. Replace that board.",
  OtherLien: () => "Another lender holds the lien on the lot. It has to release the lot first.",
  StillRaising: () => "The facility is still raising money. It can draw when the raise has ended.",
  FundingOver: () => "The facility no longer draws on lots.",
  Paused: () => "Draws are paused for all facilities.",
  NoMoney: () => "The facility has drawn all its money.",
  Full: (_found, needed) => `The facility has ${needed} lots and can take no more.`,
  WeakEvidence: (found, needed) =>
    `The lot has evidence class ${found}, and the facility needs ${needed}. Ask an auditor to attest it.`,
  AllDrawn: (_found, needed) => `All ${needed} that the facility may draw on this lot are drawn.`,
  HoursIssued: () =>
    "Hours of the lot are on the compute market for more than 31 days ahead. Wait until they are nearer.",
  Bought: () => "The lessee has bought the lot.",
  RentElsewhere: () => "The rent of the lot goes to a third party. That party has to assign it to the operator.",
  RentInOther: () => "The lot's rent is paid in another token than the facility's.",
  RentTooLow: (found, needed) => `The lease brings ${found} a year at worst, and the facility needs ${needed}.`,
  OptionTooLow: (found, needed) =>
    `The lessee may buy the lot for ${found}, and the facility needs at least ${needed}.`,
  LeaseTooLong: (found, needed) => `The lease can last until ${found}, and the facility allows only until ${needed}.`,
  UnpaidTooLong: (found, needed) =>
    `The lessee may leave an invoice unpaid for ${found}, and the facility allows ${needed}.`,
  NotPaying: () => "The facility has not begun to pay its investors.",
  SeniorsOwed: (found) => `The senior classes are still owed ${found}.`,
  ResidualOwed: (found) => `The residual class is still owed ${found}.`,
  HoursUnsettled: () => "Hours of the lot are on the compute market and not settled yet.",
  Leased: (found) => `Lease ${found} of the lot has not ended.`,
};

/** How the figures of an obstacle are written. */
export interface ObstacleFormatter {
  readonly words: ObstacleWords;
  amount(assets: string): string;
  time(at: string): string;
  span(sec: number): string;
}

/** An obstacle as a sentence, its figures with their units. */
export function obstacleText({ code, found, needed }: AnyObstacle, formatter: ObstacleFormatter): string {
  const shown = (figure: string | null) => {
    if (figure === null) return "";
    if (code === "Full" || code === "WeakEvidence" || code === "Leased") return figure;
    if (code === "LeaseTooLong") return formatter.time(figure);
    return code === "UnpaidTooLong" ? formatter.span(Number(figure)) : formatter.amount(figure);
  };
  return formatter.words[code](shown(found), shown(needed));
}
