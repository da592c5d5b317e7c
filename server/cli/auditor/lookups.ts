import { formulaText } from "../../model/formulas.ts";
import { ledgerOf } from "../../model/replay.ts";
import { partyName, stepName } from "../../model/stepName.ts";
import { replayFor } from "../../older/replay.ts";
import type { Facility } from "../../schemas/api.ts";
import type { Access } from "../../schemas/access.ts";
import type { HistoryEvent, Reserve } from "../../schemas/history.ts";
import type { Profile } from "../../schemas/profiles.ts";
import type { IdentitySearch } from "../../schemas/registry.ts";
import { exactText } from "../../audit/exactAmounts.ts";
import { allItems } from "../../audit/servedLots.ts";
import { utcText } from "../../protocol/calendar.ts";
import { isAccepted, type Accepting } from "../../protocol/losses.ts";
import { identityAnchor } from "../../protocol/telemetry/identity.ts";
import type { VerbResult } from "../verb.ts";
import { checkAttestedLots } from "./attestedLots.ts";
import { facilityNamed, openApi, type ApiOptions, type PortalApi } from "./portalApi.ts";

// The verbs of `rackbond auditor` that only read: what the portal's pages for search, payments, reserves and access show.

export async function searchBoard(options: ApiOptions & { readonly gpu: string }): Promise<VerbResult> {
  const anchor = /^0x[0-9a-f]{64}$/i.test(options.gpu) ? options.gpu.toLowerCase() : identityAnchor(options.gpu);
  const found = await openApi(options).request<IdentitySearch>("GET", `/v1/search/identity/${anchor}`);
  const { places, claims, duplicates, unknownRoots } = found;
  const placeText = (place: IdentitySearch["places"][number]) =>
    `lot ${place.lotId}, index ${place.deviceIndex}, as ${place.registeredName}: ${place.state}${place.isFrozen ? ", frozen" : ""}, ` +
    `evidence class ${place.evidenceClass}, operator ${place.operator}, lien ${place.lienHolder ?? "none"}`;
  const liveCount = places.filter(({ state }) => state === "Live").length;
  const lines = [
    ...places.map((place) => `registered in ${placeText(place)}`),
    ...claims.map((place) => `by an operator's word also in ${placeText(place)}`),
    ...duplicates.map(
      ({ lotId, injuredLotId, provenAt }) =>
        `proven on ${utcText(provenAt)}: lot ${lotId} copied it from lot ${injuredLotId}`,
    ),
    `live registrations: ${liveCount}; lists that could not be searched: ${unknownRoots.length}`,
  ];
  return { json: found, lines, isAmiss: liveCount > 1 };
}

export async function checkPayments(options: ApiOptions & { readonly facility?: string }): Promise<VerbResult> {
  const api = openApi(options);
  const facility = await facilityNamed(api, options.facility);
  const { dates, differenceCount, settings } = await replayed(api, facility);
  const money = (assets: bigint) => exactText(assets, facility.assetDecimalCount);
  const accounts = [...new Set(settings.fees.map(({ payee }) => payee))].join();
  const profiles = accounts === "" ? [] : await api.list<Profile>("v1/profiles", "after", { accounts });
  const nameOf = (account: string) => partyName(account, profiles.find((one) => one.account === account)?.name);
  const lines = dates.flatMap((date) => [
    `${utcText(date.dueAt)}: ${money(date.cashAssets)} ${facility.assetSymbol} available; differences: ${date.differenceCount}`,
    ...date.steps.map(({ step, formula, due, paid }) => {
      const isEqual = due.modelled === due.onChain && paid.modelled === paid.onChain;
      const chain = isEqual ? "" : `; THE CHAIN HAS ${money(due.onChain)} due, ${money(paid.onChain)} paid`;
      return `  ${stepName(step, { settings, nameOf })}: ${formulaText(formula, money)} = ${money(due.modelled)} due, ${money(paid.modelled)} paid${chain}`;
    }),
  ]);
  return {
    json: { facility: facility.address, dates, differenceCount },
    lines: [...lines, `${facility.name}: payment dates: ${dates.length}; differences: ${differenceCount}`],
    isAmiss: differenceCount > 0,
  };
}

export async function checkReserves(options: ApiOptions & Accepting): Promise<VerbResult> {
  const api = openApi(options);
  const reserves: (Reserve & { owedAssets: bigint; isWhole: boolean })[] = [];
  for (let after: string | null = ""; after !== null;) {
    const { body, headers } = await api.answer("GET", `/v1/reserves?limit=200${after === "" ? "" : `&after=${after}`}`);
    const page = JSON.parse(body.toString()) as { items: Reserve[]; next: string | null };
    for (const reserve of page.items) {
      const owedAssets = await owedBy(api, reserve, Number(headers["x-block-number"] ?? Infinity));
      const isWhole = owedAssets === BigInt(reserve.bookedAssets) && BigInt(reserve.balanceAssets) >= owedAssets;
      reserves.push({ ...reserve, owedAssets, isWhole });
    }
    after = page.next;
  }
  const lines = reserves.map(({ kind, address, owedAssets, bookedAssets, balanceAssets, isWhole, ...token }) => {
    const money = (assets: bigint | string) =>
      `${exactText(BigInt(assets), token.assetDecimalCount)} ${token.assetSymbol}`;
    const owed = kind === "facility" ? `owes ${money(owedAssets)} by its events, ` : "";
    return `${kind} ${address}: ${owed}has recorded ${money(bookedAssets)}, holds ${money(balanceAssets)}: ${isWhole ? "covered" : "DIFFERS"}`;
  });
  const facilities = new Set(reserves.flatMap(({ kind, address }) => (kind === "facility" ? address : [])));
  const lots = await checkAttestedLots(api, facilities);
  return {
    json: { reserves, lotWarnings: lots.warnings },
    lines: [...lines, ...lots.lines],
    isAmiss:
      reserves.some(({ isWhole }) => !isWhole) ||
      lots.warnings.some(({ kind }) => kind !== "unchecked" || !isAccepted(options, "partial")),
  };
}

/** What a contract owes at a block: a facility by its events, any other by its own books. */
async function owedBy(api: PortalApi, { kind, address, bookedAssets }: Reserve, block: number): Promise<bigint> {
  if (kind !== "facility") return BigInt(bookedAssets);
  const { facility } = await replayed(api, await api.request<Facility>("GET", `/v1/facilities/${address}`), block);
  return Object.values(ledgerOf(facility)).reduce((sum, assets) => sum + assets);
}

export async function listAccess(options: ApiOptions): Promise<VerbResult> {
  const functions = await openApi(options).list<Access>("/v1/access", "after");
  const lines = functions.map(({ contract, signature, role, members, isTargetClosed }) => {
    const who = members.map(
      ({ account, name, delaySec }) => `${name ?? account}${delaySec === 0 ? "" : ` after ${delaySec} s`}`,
    );
    return `${contract}.${signature}: ${role}: ${isTargetClosed ? "closed" : who.join(", ") || "nobody"}`;
  });
  return { json: { functions }, lines };
}

async function replayed(api: PortalApi, facility: Facility, lastBlock = Infinity) {
  const events = await allItems<HistoryEvent>(api.read, `/v1/facilities/${facility.address}/events`);
  return replayFor(facility)(events.filter(({ block }) => Number(block) <= lastBlock));
}
