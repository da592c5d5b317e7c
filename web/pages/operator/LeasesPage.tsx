import { Button } from "@mantine/core";
import { useState } from "react";
import { Link, useSearchParams } from "wouter";
import { useWholeList } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { Opened } from "../../components/Opened.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Loading } from "../../components/States.tsx";
import { forgetKept, isKept } from "../../kept.ts";
import { useWords } from "../../language.tsx";
import { useOwnViewer } from "../../wallet/ownViewer.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { useOwnLots } from "./useOwnLots.ts";
import { WhoseSwitch } from "./WhoseSwitch.tsx";
import { draftWords } from "./leases/draftWords.ts";
import { leasesWords } from "../../parts/leases/leasesWords.ts";
import { DraftForm } from "./leases/DraftForm.tsx";
import { DraftsPart } from "../../parts/leases/DraftsPart.tsx";
import { LeasePart } from "../../parts/leases/LeasePart.tsx";
import { LeasesPart } from "../../parts/leases/LeasesPart.tsx";
import { useMoney } from "../../parts/fleet/money.ts";
import { RentPart } from "../../parts/leases/RentPart.tsx";
import { wayWords } from "../../parts/fleet/wayWords.ts";
import { useWhose } from "../../parts/fleet/whose.ts";

/** Leases, from the draft to the last invoice. */
export default function LeasesPage() {
  const words = useWords(leasesWords);
  const drafting = useWords(draftWords);
  const { toFinancing } = useWords(wayWords);
  const { account } = useWallet();
  const { isMine, operator, choose } = useWhose();
  const [search, setSearch] = useSearchParams();
  const [isAsked, setDrafting] = useState<boolean>();
  const money = useMoney();
  const own = useOwnLots();
  const isOlderSystem = useIsOlderSystem();
  const free = (own.data ?? [])
    .filter(({ leaseId, isRetired }) => leaseId === null && !isRetired)
    // An older deployment leases only the lots that a facility needs. The fleet links to those that are not pledged yet.
    .filter(({ lotId, lienHolder }) => !isOlderSystem || lienHolder !== null || lotId === search.get("lot"));
  const leaseId = search.get("lease") ?? undefined;
  const drafts = useWholeList(
    "/v1/lease-drafts",
    "before",
    useOwnViewer() ? { query: { isCounted: "true" } } : null,
  ).data;
  const isFirst = free.length > 0 && drafts?.length === 0 && own.data!.every((lot) => lot.leaseId === null);
  const unfinanced = own.data?.find((lot) => lot.leaseId !== null && lot.lienHolder === null);
  const askedLot = free.find(({ lotId }) => lotId === search.get("lot"));
  const keptAs = `lease/${search.get("lot") ?? "any"}`;
  const isBegun = free.length > 0 && isKept(keptAs);

  if (isAsked ?? ((isFirst || isBegun || askedLot !== undefined) && leaseId === undefined))
    return (
      <>
        <PageHead title={drafting.title} />
        {money === undefined || own.data === undefined ? (
          <Loading />
        ) : (
          <Opened takesFocus={isAsked === true}>
            <DraftForm
              key={keptAs}
              lots={[...new Set([askedLot ?? [], free].flat())]}
              dollar={money}
              keptAs={keptAs}
              onDone={() => {
                forgetKept(keptAs);
                setDrafting(false);
              }}
            />
          </Opened>
        )}
      </>
    );
  return (
    <>
      <PageHead
        title={words.title}
        lead={words.lead}
        actions={
          account !== undefined && (
            <>
              <WhoseSwitch words={words} isMine={isMine} onChoose={choose} />
              {free.length > 0 && (
                <Button variant="default" onClick={() => setDrafting(true)}>
                  {words.draft}
                </Button>
              )}
              {unfinanced && !isOlderSystem && (
                <Button component={Link} href={`/operator/financing?lot=${unfinanced.lotId}`}>
                  {toFinancing}
                </Button>
              )}
            </>
          )
        }
      />
      {money === undefined ? (
        <Loading />
      ) : (
        <>
          {account !== undefined && <DraftsPart account={account} />}
          <LeasesPart
            party={operator}
            ownLotIds={own.data?.map(({ lotId }) => lotId)}
            chosenLeaseId={leaseId}
            onChoose={(chosen) => setSearch({ lease: chosen })}
          />
          {leaseId !== undefined && (
            <Opened key={leaseId}>
              <LeasePart leaseId={leaseId} />
            </Opened>
          )}
          {account !== undefined && <RentPart account={account} money={money} />}
        </>
      )}
    </>
  );
}
