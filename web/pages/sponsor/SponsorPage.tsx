import { Link } from "wouter";
import type { ApplicationHead } from "../../../server/schemas/applications.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { useApiQuery, useList } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { AddressText } from "../../components/AddressText.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered } from "../../components/States.tsx";
import { When } from "../../components/When.tsx";
import { dateValue } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { NewDeal } from "./NewDeal.tsx";
import { SponsoredFacilities } from "./servicing/SponsoredFacilities.tsx";
import { sponsorWords } from "./sponsorWords.ts";

/** The form's first start leaves time for the offices' delays and a raise. */
const LEAD_SEC = 14 * DAY_SEC;

export default function SponsorPage() {
  const words = useWords(sponsorWords);
  const summary = useApiQuery("/v1/summary");
  const isOlderSystem = useIsOlderSystem();
  if (isOlderSystem)
    return (
      <>
        <PageHead title={words.facilities} />
        <SponsoredFacilities />
        <Applications />
      </>
    );
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <SponsoredFacilities />
      <Applications />
      <Answered of={summary}>
        {({ chainTimeAt }) => <NewDeal startOn={dateValue(Number(chainTimeAt) + LEAD_SEC)} />}
      </Answered>
    </>
  );
}

/** The visitor's applications, or all of them for an office. */
function Applications() {
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const isSignedIn = Boolean(useWallet().viewer);
  const list = useList("/v1/applications", "before", isSignedIn ? {} : null);
  if (!isSignedIn || list.isLoading || list.data?.length === 0) return null;
  const columns: Column<ApplicationHead>[] = [
    {
      title: words.deal,
      wraps: true,
      cell: ({ applicationId, title }) => (
        <Link href={`/sponsor/${applicationId}`}>{`${applicationId} · ${shownName(title, language)}`}</Link>
      ),
    },
    {
      title: words.state,
      cell: ({ facility, closing }) =>
        words.states[facility !== null ? "created" : closing === null ? "open" : "closed"],
    },
    { title: words.sponsor, cell: ({ sponsor }) => <AddressText value={sponsor} /> },
    { title: words.submitted, cell: ({ submittedAt }) => <When at={submittedAt} /> },
  ];
  return (
    <Section title={words.applications}>
      <ListTable of={list} caption={words.applications} columns={columns} rowKey={(one) => one.applicationId} />
    </Section>
  );
}
