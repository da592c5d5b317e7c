import { Button, Group } from "@mantine/core";
import { useDocumentTitle, useIntersection, useMediaQuery } from "@mantine/hooks";
import { lazy, Suspense, useState } from "react";
import { Link } from "wouter";
import type { Facility } from "../../../server/schemas/api.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { useApiQuery, useWholeList } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { demoWords } from "../../demo/demoWords.ts";
import { TryRole } from "../../demo/TryRole.tsx";
import { useDemo, useMayTry } from "../../demo/useDemo.ts";
import { GpuMap } from "../../gpus/GpuMap.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { homeWords } from "../../words/home.ts";
import { shellWords } from "../../words/shell.ts";
import { Doors } from "./Doors.tsx";
import { FacilityTable } from "./FacilityTable.tsx";
import "./home.css";
import { featuredOf, isInTrouble, offerListOf, trancheHref, type Tranche } from "../../parts/tranche/offerList.ts";
import { Offers } from "./Offers.tsx";
import { PathOfAnHour } from "./PathOfAnHour.tsx";

const FlowSection = lazy(async () => ({ default: (await import("../../parts/flow/FlowSection.tsx")).FlowSection }));

/** The first page: live GPUs, the tranches on offer, the last payout, and the pages of each role. */
export default function HomePage() {
  const words = useWords(homeWords);
  const { language } = useLanguage();
  useDocumentTitle(`${words.facilities} · Rackbond`);
  const answer = useWholeList("/v1/facilities", "after");
  // The newest orders only rank the rows. Each row reads its own book.
  const asks = useApiQuery("/v1/orders", { query: { side: "sell", limit: 100 } });
  const summary = useApiQuery("/v1/summary");
  const facilities = answer.data ?? [];
  const isOlderSystem = useIsOlderSystem();
  const offering = facilities.filter(({ state }) => !isOlderSystem || state !== "Raising");
  const list = offerListOf(offering, asks.data?.items ?? [], Number(summary.data?.chainTimeAt ?? 0));
  const isLoading = !useOnce(!answer.isLoading && !asks.isLoading && !summary.isLoading);
  const featured = featuredOf(facilities);
  const hasPaid = featured !== undefined && featured.paymentCount > 0;
  const troubled = facilities.filter(isInTrouble);
  const loading = <Loading lineCount={10} />;
  // On a phone the map would push the first yield out of sight, so it follows the offers.
  const isPhone = useMediaQuery("(width < 600px)", undefined, { getInitialValueInEffect: false });
  const map = !isLoading && (
    <GpuMap isCompact {...(featured && { facility: featured.address, name: shownName(featured.name, language) })} />
  );
  return (
    <>
      <section className="home-hero deep full-width">
        <div className="wrap">
          <div>
            <h1>
              {words.invest} <br />
              {words.check}
            </h1>
            <p className="dim">{words.lead}</p>
            <Group gap={8} mih={46} className="no-print">
              {!isLoading && <WayIn offer={list.rows.find(({ isOffered }) => isOffered)} />}
              {!isLoading && hasPaid && (
                <Button component="a" href="#flow" variant="default" size="md">
                  {words.toPayout}
                </Button>
              )}
            </Group>
          </div>
          {!isPhone && map}
        </div>
      </section>
      <div className="wrap">
        <section className="section card home-offers">
          <Answered
            of={answer}
            loading={loading}
            empty={<Empty title={words.noFacility}>{words.noFacilityHint}</Empty>}
          >
            {() =>
              isLoading ? loading : <Offers facilities={facilities} {...list} isWhole={asks.data?.next === null} />
            }
          </Answered>
        </section>
        {isPhone && map && <div className="section card deep">{map}</div>}
        {troubled.length > 0 && (
          <Section title={words.trouble} lead={words.troubleLead} id="trouble">
            <FacilityTable caption={words.trouble} facilities={troubled} />
          </Section>
        )}
        <Payout facility={hasPaid ? featured : undefined} />
        {!isOlderSystem && <Doors />}
      </div>
    </>
  );
}

/** The main button. In the demo it makes an investor's wallet and opens the first offer. */
function WayIn({ offer }: { offer: Tranche | undefined }) {
  const { tryIt } = useWords(demoWords);
  const { toPortfolio } = useWords(homeWords);
  const { start } = useWords(shellWords);
  const demo = useDemo();
  const { account } = useWallet();
  const isNew = !useIsOlderSystem() && account === undefined;
  const href = offer ? trancheHref(offer) : `/facilities/${demo?.performing}`;
  if (useMayTry("investor"))
    return (
      <TryRole of="investor" opens={href} size="md" data-testid="way-in">
        {tryIt}
      </TryRole>
    );
  return (
    <Button component={Link} href={isNew ? "/start" : "/portfolio"} size="md" data-testid="way-in">
      {isNew ? start : toPortfolio}
    </Button>
  );
}

/** The picture's code and figures are loaded when the visitor scrolls near it. */
function Payout({ facility }: { facility: Facility | undefined }) {
  const { ref, entry } = useIntersection({ rootMargin: "100px" });
  const isSeen = useOnce(facility !== undefined && entry?.isIntersecting === true);
  return (
    <div id="flow" ref={ref}>
      <Suspense fallback={<Loading />}>
        {isSeen && facility ? (
          <FlowSection key={facility.address} facility={facility} footer={<PathOfAnHour />} />
        ) : (
          <div className="section card">
            <PathOfAnHour />
          </div>
        )}
      </Suspense>
    </div>
  );
}

/** Whether a condition has held at any time. */
function useOnce(holds: boolean): boolean {
  const [hasHeld, setHeld] = useState(holds);
  if (holds && !hasHeld) setHeld(true);
  return hasHeld;
}
