import { NativeSelect } from "@mantine/core";
import { useState } from "react";
import { useSearchParams } from "wouter";
import { compareDebtWithSale, leasesAhead, stakeOf, type Backing } from "../../../../server/model/backing.ts";
import type { Facility } from "../../../../server/schemas/api.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Loading, Problem } from "../../../components/States.tsx";
import { priceText } from "../../../format.ts";
import { facilityWords } from "../../../parts/servicing/facilityWords.ts";
import type { Facts } from "../../../parts/tranche/explained.ts";
import { WithFacts } from "../../../parts/tranche/WithFacts.tsx";
import { whyNotOffered } from "../offer/stack.ts";
import { useChosenTranche } from "../offer/useChosenTranche.ts";
import { trancheName } from "../../../parts/tranche/trancheTexts.ts";
import { useTranche } from "../../../parts/tranche/useTranche.ts";
import { PricesSection } from "../PricesSection.tsx";
import { QuotesSection } from "../QuotesSection.tsx";
import { ValueSection } from "../ValueSection.tsx";
import { Behind, Committed, Lost } from "./Answers.tsx";
import { backingWords } from "./backingWords.ts";
import { CoverSection } from "./CoverSection.tsx";
import { LotsSection, WithBacking } from "./LotsSection.tsx";
import { StopsSection } from "./StopsSection.tsx";

/** What stands behind a share, for how long the rent is committed, and what is lost if it stops. */
export function CollateralTab({ facility }: { facility: Facility }) {
  const isOffered = facility.classes.some((of) => whyNotOffered(facility, of) === undefined);
  const hasStarted = facility.state !== "Raising" && facility.state !== "Refunding";
  return (
    <WithFacts facility={facility}>
      {(facts) => (
        <WithBacking facts={facts}>
          {(backing) => (
            <>
              {isOffered && <ForTranche facts={facts} backing={backing} />}
              <LotsSection facts={facts} backing={backing} />
              {hasStarted && <Folds facts={facts} />}
            </>
          )}
        </WithBacking>
      )}
    </WithFacts>
  );
}

/** A tranche that was chosen on the Overview stays chosen. */
function ForTranche({ facts, backing }: { facts: Facts; backing: Backing }) {
  const { facility, language } = facts;
  const { address, classes, paymentCount } = facility;
  const words = backingWords[language];
  const [chosen, choose] = useState(useSearchParams()[0].get("tranche"));
  const wanted = classes.find((one) => String(one.classIndex) === chosen && whyNotOffered(facility, one) === undefined);
  const { offered, of, heldShares } = useChosenTranche(facility, wanted);
  const { results, quote, outcomes, isLoading, problem, retry } = useTranche(facts, of);
  const equity = useTranche(facts, offered.at(-1)!).results;
  const last = paymentCount === 0 ? null : { params: { address, paymentIndex: String(paymentCount - 1) } };
  const sources = useApiQuery("/v1/facilities/:address/payments/:paymentIndex/flow", last).data?.sources;
  const usedAssets = (lotId: string) =>
    sources ? BigInt(sources.find((one) => one.lotId === lotId)?.assets ?? 0) : null;
  const name = trancheName(facility, of, language);
  const shown = {
    facts,
    of,
    debtName: of.kind !== "Senior" ? words.allDebt : of.classIndex === 0 ? words.debt(name) : words.debtThrough(name),
    backing,
    leases: leasesAhead(facts, backing.lots, usedAssets),
    cover: compareDebtWithSale(outcomes, of),
    outcomes,
  };
  const losses = { results, heldShares, stake: stakeOf(facility, of, heldShares, quote?.dirtyWad) };
  const below = of.kind === "Senior" && offered.at(-1)!.kind !== "Senior" ? equity : undefined;
  return (
    <>
      {offered.length > 1 && (classes.length > 2 || of !== offered[0] || chosen !== null) && (
        <NativeSelect
          label={facilityWords[language].class}
          data={offered.map((one) => ({ value: String(one.classIndex), label: trancheName(facility, one, language) }))}
          value={of.classIndex}
          onChange={(event) => choose(event.currentTarget.value)}
          maw={240}
          mb="md"
        />
      )}
      {problem && <Problem problem={problem} onRetry={retry} />}
      {isLoading ? (
        <Loading />
      ) : (
        <>
          <section className="card section vitals answers" data-testid="answers">
            <Behind {...shown} />
            <Committed {...shown} />
            <Lost {...shown} {...losses} equity={below} />
          </section>
          {shown.cover.length > 1 && <CoverSection {...shown} />}
          {outcomes?.stops && <StopsSection {...shown} {...losses} equity={below} />}
        </>
      )}
    </>
  );
}

function Folds({ facts: { facility, value, language } }: { facts: Facts }) {
  const words = backingWords[language];
  const prices = value.classes.flatMap(({ classIndex, exitPriceWad }) =>
    exitPriceWad === null || value.computedAt === null
      ? []
      : `${trancheName(facility, facility.classes[classIndex]!, language)} ${priceText(exitPriceWad, language)}`,
  );
  return (
    <>
      <Fold isSection title={words.computed} hint={words.computedHint}>
        <ValueSection facility={facility} value={value} />
      </Fold>
      <Fold isSection title={words.shareValue} hint={prices.join(" · ")}>
        {facility.unwoundAt === null && <QuotesSection facility={facility} />}
        <PricesSection facility={facility} />
      </Fold>
    </>
  );
}
