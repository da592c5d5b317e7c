import { Box, Button, Select, Text } from "@mantine/core";
import { useQueries } from "@tanstack/react-query";
import { Link, useSearchParams } from "wouter";
import type { LotDetail } from "../../../server/schemas/api.ts";
import { API_KEY, fetchAnswer, useWholeList } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered, Empty, Loading } from "../../components/States.tsx";
import { countText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { isOwnLoan } from "../../menu/ownLoan.ts";
import { SealedNote } from "../../sealed/SealedNote.tsx";
import { useOwnViewer } from "../../wallet/ownViewer.ts";
import { useWallet } from "../../wallet/wallet.tsx";
import { financingWords } from "../../parts/servicing/financingWords.ts";
import { LotFinancing } from "./financing/LotFinancing.tsx";
import { SponsorPart } from "./financing/SponsorPart.tsx";
import { useMoney } from "../../parts/fleet/money.ts";
import { RentPart } from "../../parts/leases/RentPart.tsx";
import { LienBreaches } from "./LienBreaches.tsx";
import { useLotStatus } from "./useLotStatus.ts";
import { useAskedLot } from "../../parts/fleet/askedLot.ts";
import { useIsOwn } from "../../parts/fleet/whose.ts";

/** The financing of lots, for their operator and for the sponsor of a facility. Without a wallet, any lot can be read. */
export default function FinancingPage() {
  const words = useWords(financingWords);
  const { account } = useWallet();
  const isOwn = useIsOwn();
  const money = useMoney();
  const isOlderSystem = useIsOlderSystem();
  const query = { operator: account, isRetired: "false", isCounted: "true", limit: 200 };
  const own = useWholeList("/v1/lots", "after", { query });
  const [search] = useSearchParams();
  const asked = useAskedLot(search.get("lot"));
  const facilities = useWholeList("/v1/facilities", "after", { query: { limit: 200 } });
  const applications =
    useWholeList("/v1/applications", "before", useOwnViewer() ? { query: { state: "Created" } } : null).data ?? [];
  const loans = applications.filter((one) => isOwn(one.sponsor) && isOwnLoan(one)).map(({ facility }) => facility);
  const sponsored = facilities.data?.filter(({ sponsor, address }) => isOwn(sponsor) && !loans.includes(address)) ?? [];
  const taken = useQueries({
    queries: sponsored
      .flatMap(({ address }) => [{ offeredTo: address, isCounted: "true" }, { facility: address }])
      .map((filter) => ({
        queryKey: [API_KEY, "sponsored", filter],
        queryFn: () => fetchAnswer("/v1/lots", { query: { ...filter, limit: 200 } }),
      })),
  }).flatMap(({ data }) => data?.items ?? []);
  const offered = taken.filter(({ lienHolder }) => lienHolder === null);
  const linked = asked !== undefined && (account === undefined || isOwn(asked.operator)) ? [asked] : [];
  const byId = new Map([...offered, ...(own.data ?? []), ...taken, ...linked].map((lot) => [lot.lotId, lot]));
  const lots = [...byId.values()];
  const chosen = byId.get(search.get("lot") ?? "") ?? lots[0];
  const none = (
    <Empty title={words.noLots}>
      {!isOlderSystem && (
        <Button component={Link} href="/operator/register" size="xs" variant="default" mt="sm">
          {words.register}
        </Button>
      )}
    </Empty>
  );
  return (
    <>
      <PageHead title={words.title} lead={isOlderSystem ? undefined : words.lead} />
      <LienBreaches holders={(account === undefined ? [chosen] : lots).map((lot) => lot?.lienHolder)} />
      {money === undefined ? (
        <Loading />
      ) : (
        <>
          <SponsorPart
            facilities={sponsored}
            offered={offered}
            shown={chosen && isOwn(chosen.operator) ? chosen.lienHolder : null}
          />
          <Answered of={own} isEmpty={() => byId.size === 0} empty={none}>
            {() => (
              <>
                <ChosenLot lots={lots} lot={chosen!} />
                <LotFinancing key={chosen!.lotId} lot={chosen!} loans={loans} />
              </>
            )}
          </Answered>
          {account !== undefined && <RentPart account={account} money={money} />}
        </>
      )}
    </>
  );
}

function ChosenLot({ lots, lot }: { lots: readonly LotDetail[]; lot: LotDetail }) {
  const words = useWords(financingWords);
  const { language } = useLanguage();
  const status = useLotStatus(lot);
  const [, setSearch] = useSearchParams();
  return (
    <Box mb="lg">
      <Select
        aria-label={words.lot}
        data={lots.map(({ lotId, modelName, gpuCount }) => ({
          value: lotId,
          label: words.lotOption(lotId, modelName, countText(gpuCount, language)),
        }))}
        value={lot.lotId}
        onChange={(lotId) => setSearch({ lot: lotId ?? lot.lotId })}
        allowDeselect={false}
        searchable
        maw={420}
      />
      <Text size="sm" c="dimmed" mt="xs" data-testid="lot-status">
        {status ?? "…"}
      </Text>
      <SealedNote lots={[lot]} mt="sm" />
    </Box>
  );
}
