import { sum } from "../../../server/protocol/bigints.ts";
import { BPS } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import { countryName } from "../../../server/wording/countries.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { coverLimitText, percentExactText, percentUpText } from "../../../server/wording/ratios.ts";
import { useApiQuery } from "../../api/api.tsx";
import { StateBadge } from "../../components/Badges.tsx";
import { DealKind } from "../../components/DealKind.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { Money } from "../../components/Money.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { countText, dateText, percentText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useSigns } from "../../signs.tsx";
import { facilityWords } from "../../parts/servicing/facilityWords.ts";
import { hardwareWords } from "./hardware/hardwareWords.ts";
import { coverageOf, hasValue, createTokenFormatter, type Facts } from "../../parts/tranche/explained.ts";
import { hasEnded } from "./offer/stack.ts";

/** A facility's name and state, what it finances, and its key figures. */
export function FacilityHead({ facility }: { facility: Facility }) {
  const words = useWords(hardwareWords);
  const { language } = useLanguage();
  const signs = useSigns();
  const { address, state, arrears, unwoundAt } = facility;
  const value = useApiQuery("/v1/facilities/:address/value", { params: { address } }).data;
  const pool = useApiQuery("/v1/facilities/:address/pool", { params: { address } }).data;
  const { countries = [], models = [] } = pool ?? {};
  const place =
    countries.length > 2
      ? words.countries(countries.length)
      : countries.map((code) => countryName(code, language)).join(" / ");
  const summary =
    pool &&
    words.summary(
      countText(pool.gpuCount, language),
      models.length > 1 ? "" : (models[0] ?? ""),
      place,
      pool.lesseeCount,
    );
  return (
    <PageHead
      title={shownName(facility.name, language)}
      badge={<StateBadge state={state} isInArrears={arrears !== null} isUnwound={unwoundAt !== null} />}
      lead={
        <>
          {state === "Raising" && (pool?.lotCount ?? 0) > 0 && words.planned}
          {pool?.lotCount === 0 ? words.noLots : summary}
          <DealKind facility={facility} />
        </>
      }
      figures={value && !hasEnded(facility) && <Ratios facts={{ facility, value, calendar: [], language, signs }} />}
    />
  );
}

function Ratios({ facts }: { facts: Facts }) {
  const words = useWords(facilityWords);
  const { facility, value, language } = facts;
  const { maxLtvBps, trapDscrBps } = facility.covenants;
  const targets = facility.classes.map(({ targetAssets }) => BigInt(targetAssets));
  if (facility.state === "Raising")
    return (
      <Figures>
        <Figure label={words.raised} note={words.target(createTokenFormatter(facts)(sum(targets)))}>
          <Money assets={facility.escrowAssets} isShort />
        </Figure>
        <Figure label={words.leverage} note={words.atTargets}>
          {percentText((sum(targets.slice(0, -1)) * BPS) / sum(targets), language, 1)}
        </Figure>
        <Figure label={words.raiseEnds} note={`${dateText(facility.raiseUntilAt, language, "year")} · UTC`}>
          {dateText(facility.raiseUntilAt, language, "day")}
        </Figure>
      </Figures>
    );
  const hasLots = facility.lotIds.length > 0;
  const isOld = hasLots && (value.computedAt === null || !value.isUsable);
  const valued = isOld ? (
    <span className="warn">{words.stale}</span>
  ) : hasLots ? (
    words.valuedOn(dateText(value.computedAt!, language, "day"))
  ) : (
    words.cashOnly
  );
  const ltvBps = value.computedAt === null ? null : value.ltvBps;
  const dscr = coverageOf(facts);
  const figures = (
    <Figures>
      <Figure label={words.worth} note={valued} tone={isOld ? "warn" : undefined}>
        <Money assets={hasValue(facility, value) ? value.exitAssets : null} isShort />
      </Figure>
      {hasLots && (
        <Figure
          label={words.ltv}
          note={maxLtvBps === 0 ? words.untested : words.ltvNote(percentExactText(maxLtvBps))}
          tone={maxLtvBps > 0 && (ltvBps ?? 0) > maxLtvBps ? "bad" : isOld ? "warn" : undefined}
        >
          {ltvBps === null ? "—" : percentUpText(ltvBps)}
        </Figure>
      )}
      {facility.cover !== null && (
        <Figure
          label={dscr.label}
          note={trapDscrBps === 0 ? words.untested : words.coverageNote(coverLimitText(trapDscrBps, language))}
          tone={dscr.tone}
        >
          {dscr.figure}
        </Figure>
      )}
      {facility.trappedAssets !== "0" && (
        <Figure label={words.trapped} note={words.trappedNote} tone="warn">
          <Money assets={facility.trappedAssets} isShort />
        </Figure>
      )}
    </Figures>
  );
  if (!hasLots || maxLtvBps <= BPS) return figures;
  return (
    <div className="head-figures">
      {figures}
      <small>{words.ltvAbove(percentExactText(maxLtvBps))}</small>
    </div>
  );
}
