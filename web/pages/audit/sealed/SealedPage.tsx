import { useQuery } from "@tanstack/react-query";
import { Button, Radio, Select, SimpleGrid, Stack, TextInput } from "@mantine/core";
import { useState } from "react";
import { useSearchParams } from "wouter";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import type { ViewingKeys } from "../../../../server/protocol/sealed/keys.ts";
import { missingHistoryIn } from "../../../../server/protocol/history.ts";
import { useApiQuery, useWholeList } from "../../../api/api.tsx";
import { Hint } from "../../../components/Hint.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty, Loading } from "../../../components/States.tsx";
import { WalletFailure } from "../../../components/WalletFailure.tsx";
import { epochText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { KeysField } from "../../../sealed/KeysField.tsx";
import { isSealedLot } from "../../../sealed/SealedNote.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { partsWords } from "../../../words/parts.ts";
import { proofWords } from "../../../parts/fleet/auditProofWords.ts";
import { epochIn, hourText } from "../hourField.ts";
import { useLotOption } from "../../../parts/fleet/lotOption.ts";
import { NoHistory } from "../NoHistory.tsx";
import { checkMeter } from "./checkMeter.ts";
import { MeterOutcome, MeterSteps } from "./MeterOutcome.tsx";
import { meterWords } from "./meterWords.ts";
import { OpenedFigures } from "./OpenedFigures.tsx";

export default function SealedPage() {
  const words = useWords(meterWords);
  const { noHour } = useWords(proofWords);
  const lots = useWholeList("/v1/lots", "after", { query: { isCounted: "true", limit: 200 } });
  const empty = <Empty title={noHour} />;
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Answered of={useApiQuery("/v1/summary")}>
        {({ lastEpoch }) => (
          <Answered of={lots} empty={empty}>
            {(list) => (lastEpoch === null ? empty : <Check lots={list} lastEpoch={lastEpoch} />)}
          </Answered>
        )}
      </Answered>
    </>
  );
}

function Check({ lots, lastEpoch }: { lots: LotDetail[]; lastEpoch: string }) {
  const words = useWords(meterWords);
  const proof = useWords(proofWords);
  const { retry } = useWords(partsWords);
  const { language } = useLanguage();
  const optionOf = useLotOption();
  const [asked] = useSearchParams();
  const [lotId, setLotId] = useState(asked.get("lot"));
  const [hour, setHour] = useState(hourText(BigInt(/^\d{1,7}$/.exec(asked.get("epoch") ?? "")?.[0] ?? lastEpoch)));
  const [against, setAgainst] = useState("api");
  // The count stands for the keys in the query's name.
  const [{ keys, changeCount }, setHeld] = useState<{ keys?: ViewingKeys | undefined; changeCount: number }>({
    changeCount: 0,
  });
  const connected = useWallet().wallet;
  const wallet = against === "wallet" ? connected : undefined;
  const lot = lots.find((one) => one.lotId === lotId) ?? lots.find(isSealedLot) ?? lots[0]!;
  const epoch = epochIn(hour);
  const { data, error, refetch } = useQuery({
    queryKey: ["meter", lot.lotId, epoch, wallet?.info.uuid, changeCount],
    queryFn: ({ signal }) =>
      epoch >= 0 ? checkMeter({ lot, epoch: String(epoch), keys, wallet: wallet?.provider }, signal) : null,
    networkMode: "always",
    retry: false,
    staleTime: Infinity,
    gcTime: 0,
    structuralSharing: false,
  });
  return (
    <>
      <SimpleGrid cols={{ base: 1, lg: 2 }} spacing="xl" verticalSpacing={0}>
        <Section title={words.choice}>
          <Stack gap="md">
            <Select
              label={proof.lot}
              data={lots.map(optionOf)}
              value={lot.lotId}
              onChange={setLotId}
              allowDeselect={false}
            />
            <TextInput
              type="datetime-local"
              step={3600}
              label={proof.hour}
              description={proof.hourHint(epochText(lastEpoch, language))}
              value={hour}
              onChange={(event) => setHour(event.currentTarget.value)}
            />
            <Radio.Group label={proof.against} value={wallet === undefined ? "api" : "wallet"} onChange={setAgainst}>
              <Stack gap="xs" mt={4}>
                <Radio value="api" label={proof.againstApi} />
                <Radio value="wallet" label={proof.againstWallet} disabled={connected === undefined} />
                <Hint isSmall>{connected === undefined ? proof.noWallet : words.walletHint}</Hint>
              </Stack>
            </Radio.Group>
            <KeysField
              label={words.keys}
              keys={keys}
              onKeys={(given) =>
                setHeld((held) => (given === held.keys ? held : { keys: given, changeCount: held.changeCount + 1 }))
              }
            />
          </Stack>
        </Section>
        <div>
          {error !== null && (
            <Section title={words.failed}>
              {missingHistoryIn(error) === undefined ? <WalletFailure error={error} /> : <NoHistory />}
              <Button size="xs" variant="default" mt="xs" onClick={() => void refetch()}>
                {retry}
              </Button>
            </Section>
          )}
          {error === null && data === undefined && <Loading lineCount={8} />}
          {data === null && <Empty title={words.absent}>{words.absentHint}</Empty>}
          {data && (
            <MeterOutcome
              result={data}
              about={words.about(lot.lotId, epochText(String(epoch), language))}
              hasKeys={keys !== undefined}
            />
          )}
        </div>
      </SimpleGrid>
      {data && data.opened.length > 0 && <OpenedFigures result={data} />}
      {data && <MeterSteps result={data} />}
    </>
  );
}
