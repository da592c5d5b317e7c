import { Link } from "wouter";
import type { Facility } from "../../../../server/schemas/api.ts";
import { shownName } from "../../../../server/wording/givenNames.ts";
import { useWholeList } from "../../../api/api.tsx";
import { StateBadge } from "../../../components/Badges.tsx";
import { DataTable, type Column } from "../../../components/DataTable.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered } from "../../../components/States.tsx";
import { When } from "../../../components/When.tsx";
import { useLanguage, useWords } from "../../../language.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { sponsorWords } from "../sponsorWords.ts";

/** The facilities whose sponsor or borrower the visitor is. */
export function SponsoredFacilities() {
  const words = useWords(sponsorWords);
  const { language } = useLanguage();
  const account = useWallet().account?.toLowerCase();
  const list = useWholeList("/v1/facilities", "after", account ? {} : null);
  const isOwn = ({ sponsor, borrower }: Facility) => [sponsor, borrower].some((one) => one?.toLowerCase() === account);
  if (!account || list.isLoading || list.data?.some(isOwn) === false) return null;
  const columns: Column<Facility>[] = [
    {
      title: words.deal,
      wraps: true,
      cell: ({ address, name }) => <Link href={`/sponsor/facilities/${address}`}>{shownName(name, language)}</Link>,
    },
    {
      title: words.state,
      cell: ({ state, arrears, unwoundAt }) => (
        <StateBadge state={state} isInArrears={arrears !== null} isUnwound={unwoundAt !== null} />
      ),
    },
    { title: words.nextDate, cell: ({ nextPaymentAt: at }) => (at === null ? "—" : <When at={at} />) },
  ];
  return (
    <Section title={words.facilities}>
      <Answered of={list}>
        {(all) => (
          <DataTable
            caption={words.facilities}
            columns={columns}
            rows={all.filter(isOwn)}
            rowKey={(one) => one.address}
          />
        )}
      </Answered>
    </Section>
  );
}
