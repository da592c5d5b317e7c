import { Button, Group } from "@mantine/core";
import { Link } from "wouter";
import { shownName } from "../../../server/wording/givenNames.ts";
import { useApiQuery } from "../../api/api.tsx";
import { Amount } from "../../components/Amount.tsx";
import { StateBadge } from "../../components/Badges.tsx";
import { Loading, Problem } from "../../components/States.tsx";
import { countText, dateText, priceText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { homeWords } from "../../words/home.ts";
import type { Facts } from "../../parts/tranche/explained.ts";
import { WithFacts } from "../../parts/tranche/WithFacts.tsx";
import { trancheName } from "../../parts/tranche/trancheTexts.ts";
import { useTranche, useTrancheAhead } from "../../parts/tranche/useTranche.ts";
import { shortModelOf, trancheHref, type Tranche } from "../../parts/tranche/offerList.ts";
import { Warnings } from "./Warnings.tsx";

/** A tranche with its rank and hardware, its yield beside its loss, and the way to buy it. */
export function OfferRow({ row }: { row: Tranche }) {
  const words = useWords(homeWords);
  const { language } = useLanguage();
  const { facility, of } = row;
  const { data: pool, problem } = useApiQuery("/v1/facilities/:address/pool", {
    params: { address: facility.address },
  });
  useTrancheAhead(facility, of);
  const title = `${shownName(facility.name, language)} · ${trancheName(facility, of, language)}`;
  const above = facility.classes[of.classIndex - 1];
  const first = words.ranks[facility.ownership === "loan" ? "loan" : "first"];
  const notes = [
    of.kind !== "Senior" ? words.ranks.last : above ? words.paidAfter(trancheName(facility, above, language)) : first,
  ];
  if (pool !== undefined && pool.lotCount > 0) {
    const gpus = words.gpus(countText(pool.gpuCount, language), shortModelOf(pool.models));
    notes.push(words.leased(gpus, pool.lotCount > facility.lotIds.length, pool.lesseeCount));
  }
  return (
    <li className="offer-row" data-testid="offer">
      <Group gap={16} wrap="nowrap">
        <span className="offer-rank">
          {facility.classes.map((one) => (
            <i key={one.token} data-kind={one.kind} data-own={one === of} />
          ))}
        </span>
        <div>
          <Group gap="0 8px">
            <Link href={trancheHref(row)} className="name">
              {title}
            </Link>
            <StateBadge state={facility.state} />
          </Group>
          <small>{notes.join(" · ")}</small>
          <Warnings facility={facility} pool={pool} />
          {pool === undefined && problem !== undefined && <small className="warn">{words.noPool}</small>}
        </div>
      </Group>
      <div className="offer-terms">
        <WithFacts facility={facility}>{(facts) => <Terms facts={facts} row={row} title={title} />}</WithFacts>
      </div>
    </li>
  );
}

function Terms({ facts, row, title }: { facts: Facts; row: Tranche; title: string }) {
  const words = useWords(homeWords);
  const { facility, value, language } = facts;
  const { quote, availableAssets, isBookFailed, problem, ...tranche } = useTranche(facts, row.of);
  if (tranche.isLoading) return <Loading lineCount={2} />;
  const isRaising = facility.state === "Raising";
  const verb = words.buttons[isRaising ? "subscribe" : availableAssets > 0n || isBookFailed ? "buy" : "order"];
  const price =
    quote?.basis === "mark"
      ? words.estimated(priceText(quote.dirtyWad, language))
      : quote && words.atPrice(priceText(quote.cleanWad, language));
  const money = { decimalCount: facility.assetDecimalCount, unit: facility.assetSymbol };
  const digitCount = availableAssets < 100n * 10n ** BigInt(money.decimalCount) ? 2 : 0;
  const button = { variant: "default", "aria-label": `${verb} · ${title}`, children: verb };
  return (
    <>
      {[tranche.yield, tranche.loss].map(({ label, text, note, className }) => (
        <p key={label}>
          <small className="offer-label">{label}</small>
          <b className={className}>{text}</b>
          <small>{note}</small>
        </p>
      ))}
      <div>
        <small className="offer-label">{words.available}</small>
        <b className="name">
          {isBookFailed ? (
            "—"
          ) : availableAssets === 0n ? (
            words.none
          ) : (
            <Amount assets={availableAssets} digitCount={digitCount} {...money} />
          )}
        </b>
        <small>{isRaising ? words.until(dateText(facility.raiseUntilAt, language)) : price}</small>
        {!isRaising && value.computedAt === null && <small className="warn">{words.outOfDate}</small>}
      </div>
      {isBookFailed ? (
        <Button disabled {...button} />
      ) : (
        <Button component={Link} href={`${trancheHref(row)}#buy`} {...button} />
      )}
      {problem !== undefined && <Problem problem={problem} onRetry={tranche.retry} />}
    </>
  );
}
