import type { Module } from "../../server/protocol/modules.ts";
import type { shellWords } from "../words/shell.ts";

type ShellWords = (typeof shellWords)["en"];
type Named = { [K in keyof ShellWords]: ShellWords[K] extends string ? K : never }[keyof ShellWords];

export const PORTAL_ROLES = ["investor", "operator", "auditor", "buyer", "lessee", "sponsor", "staff"] as const;
export type PortalRole = (typeof PORTAL_ROLES)[number];

/** The roles that the menu always shows, with their glyphs. */
export const MAIN_ROLES = { investor: "bars", operator: "rack", auditor: "shield" } as const;

export interface MenuLink {
  href: string;
  name: Named;
  /** The name on an older deployment, where the page serves only running deals. */
  olderName?: Named;
  /** The link is hidden while this module is closed, unless it may still hold money. */
  module?: Module;
}

/** The links of the menu: those of each role, which opens its first, and everybody's. */
export const MENU: Record<PortalRole | "more", readonly MenuLink[]> = {
  investor: [
    { href: "/", name: "facilities" },
    { href: "/portfolio", name: "portfolio" },
    { href: "/markets", name: "markets", module: "lending" },
  ],
  sponsor: [{ href: "/sponsor", name: "raise", olderName: "yourFacilities" }],
  buyer: [
    { href: "/compute", name: "buyHours", module: "spot" },
    { href: "/compute/hours", name: "yourHours", module: "spot" },
  ],
  lessee: [{ href: "/lessee", name: "yourLeases" }],
  operator: [
    { href: "/operator", name: "fleet" },
    { href: "/operator/register", name: "register", olderName: "agents" },
    { href: "/operator/leases", name: "leases" },
    { href: "/operator/financing", name: "financing" },
  ],
  auditor: [
    { href: "/audit/waterfall", name: "waterfall" },
    { href: "/audit", name: "prove" },
    { href: "/audit/attest", name: "attest" },
    { href: "/audit/search", name: "search" },
    { href: "/audit/statements", name: "statements" },
  ],
  staff: [{ href: "/staff", name: "queue" }],
  more: [
    { href: "/operator/compute", name: "sellHours", olderName: "yourSeries", module: "spot" },
    { href: "/operator/power", name: "power", module: "power" },
    { href: "/audit/reserves", name: "reserves" },
    { href: "/audit/access", name: "access" },
    { href: "/start", name: "start" },
    { href: "/deadlines", name: "deadlines" },
  ],
};

/** The link of the menu that a page belongs to: its own, or the nearest one above it. */
export function menuHrefOf(location: string): string | undefined {
  if (location.startsWith("/facilities/")) return "/";
  if (location === "/audit/duplicates") return "/audit/search";
  if (location === "/audit/papers") return "/audit/statements";
  const hrefs = Object.values(MENU).flatMap((links) => links.map(({ href }) => href));
  return hrefs
    .filter((href) => `${location}/`.startsWith(`${href}/`))
    .sort()
    .at(-1);
}
