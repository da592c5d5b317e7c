import { Alert, Button, Checkbox, Group, Select, SimpleGrid, Stack, Text, TextInput } from "@mantine/core";
import { useQueryClient } from "@tanstack/react-query";
import { useState } from "react";
import { commitmentSummary } from "../../../../server/actions/lessee/commitment.ts";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import { PRICINGS } from "../../../../server/protocol/lease.ts";
import { openingAssets, termsFaults } from "../../../../server/protocol/leaseTerms.ts";
import { DAY_SEC } from "../../../../server/protocol/seconds.ts";
import {
  USUAL,
  fieldOf,
  termsFromFields,
  type DraftFields,
  type DraftField,
} from "../../../../server/wording/draftFields.ts";
import { NO_LIVE_INDEX } from "../../../../server/wording/indexWords.ts";
import { dialogWords } from "../../../action/dialogWords.ts";
import { browserLocale } from "../../../amount.ts";
import { API_KEY, sendApiRequest, useApiQuery } from "../../../api/api.tsx";
import { useCoins } from "../../../api/coins.ts";
import { AddressText } from "../../../components/AddressText.tsx";
import { Amount } from "../../../components/Amount.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Section } from "../../../components/Section.tsx";
import { countText, dateValue } from "../../../format.ts";
import { useDemo } from "../../../demo/useDemo.ts";
import { useKept } from "../../../kept.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { useChainReader } from "../../../wallet/useChain.ts";
import { fieldWords } from "../../../words/field.ts";
import { draftWords } from "./draftWords.ts";
import type { Money } from "../../../parts/fleet/money.ts";
import { ClausesPart } from "./ClausesPart.tsx";
import { Commitment } from "../../../parts/leases/Commitment.tsx";
import { Field, type FormHold } from "./Field.tsx";
import { useErrorText } from "../../../components/useErrorText.ts";

/** The fields that are not folded. */
const ASKED: readonly DraftField[] = ["lotId", "lessee", "startDay", "months", "baseRent"];

interface DraftFormProps {
  lots: readonly LotDetail[];
  dollar: Money;
  /** The name under which the typed terms are kept. */
  keptAs: string;
  onDone: () => void;
}

/** A form to draft a lease on one of the operator's free lots. */
export function DraftForm({ lots, dollar, keptAs, onDone }: DraftFormProps) {
  const errorText = useErrorText();
  const words = useWords(draftWords);
  const amounts = useWords(fieldWords);
  const { language } = useLanguage();
  const client = useQueryClient();
  const { currencies = [], facilities, coinOf } = useCoins();
  const [chosenAsset, chooseAsset] = useKept(`${keptAs}/asset`, dollar.asset);
  const demo = useDemo();
  const summary = useApiQuery("/v1/summary").data;
  const nowAt = BigInt(summary?.chainTimeAt ?? 0);
  const [entered, setEntered] = useKept<Partial<DraftFields>>(`${keptAs}/terms`, {});
  const startDay = summary === undefined ? "" : dateValue(Number(nowAt) + DAY_SEC);
  // A lot that was chosen may have been leased since.
  const lot = lots.find(({ lotId }) => lotId === (entered.lotId ?? lots[0]!.lotId));
  const fields = { ...USUAL, lessee: demo?.lessee ?? "", startDay, ...entered, lotId: lot?.lotId ?? "" };
  const [salt] = useState(() => hexOf(crypto.getRandomValues(new Uint8Array(32))));
  const [isTried, setTried] = useState(false);
  // Each try that fails at a folded field opens the fold anew.
  const [foldedFaultCount, setFoldedFaultCount] = useState(0);
  const [failure, setFailure] = useState<string>();
  const [isSending, setSending] = useState(false);
  const { acceptLoss } = useWords(dialogWords);
  const readChain = useChainReader();
  const [found, setFound] = useState<{ lotId: string; en: string; ja: string; isAccepted: boolean }>();
  const stop = fields.pricing !== "TakeOrPay" && found?.lotId === fields.lotId ? found : undefined;

  const models = useApiQuery("/v1/models", fields.pricing === "IndexLinked" ? { query: { limit: 200 } } : null).data;
  const model = models?.items.find(({ modelId }) => modelId === lot?.modelId);
  const payee = lot === undefined ? "" : (lot.lienHolder ?? lot.operator);
  // A facility takes rent only in its own token.
  const lentAsset = facilities?.find(({ address }) => address === payee)?.asset;
  const asset = lentAsset ?? chosenAsset;
  const money = { asset, ...coinOf(asset) };
  const indexSource = currencies.find((one) => one.asset === asset)?.indexSource ?? undefined;
  const place = {
    payee,
    asset: money.asset,
    assetDecimalCount: money.decimalCount,
    assetSymbol: money.unit,
    salt,
    indexSource: indexSource ?? "",
  };
  const read = termsFromFields(fields, place, browserLocale());
  const terms = Array.isArray(read) ? undefined : read;
  const refused =
    terms === undefined || lot === undefined
      ? []
      : termsFaults(terms, {
          nowAt,
          payee,
          country: lot.country,
          isRetired: lot.isRetired,
          hasLien: lot.lienHolder !== null,
          assetDecimalCount: money.decimalCount,
        });
  const text = (code: string) => (words as unknown as Record<string, string>)[code] ?? code;
  const fault = (field: DraftField) => {
    if (!isTried) return undefined;
    if (Array.isArray(read)) {
      const found = read.find(({ at }) => at === field);
      if (found?.meanings !== undefined) return amounts.twoMeanings(...found.meanings);
      return found === undefined ? undefined : (found.cause?.[language] ?? words[found.what]);
    }
    const found = refused.find(({ at }) => fieldOf(at) === field);
    return found === undefined ? undefined : text(found.code);
  };
  const hold: FormHold = {
    fields,
    fault,
    money,
    change: (changed) => setEntered((before) => ({ ...before, ...changed })),
  };

  const send = async () => {
    setTried(true);
    setFailure(undefined);
    if (fields.pricing === "IndexLinked" && indexSource === undefined) {
      setFailure(words.noIndex);
      return;
    }
    const faulty = Array.isArray(read) ? read.map(({ at }) => at) : refused.map(({ at }) => fieldOf(at));
    if (faulty.some((field) => !ASKED.some((one) => one === field))) setFoldedFaultCount(foldedFaultCount + 1);
    if (terms === undefined || refused.length > 0) return;
    setSending(true);
    try {
      if (terms.pricing !== "TakeOrPay" && stop?.isAccepted !== true) {
        const { listUnallocatedStops } = await import("../../../../server/actions/operator/unallocated.ts");
        const [first] = (await readChain?.(({ contracts }) => listUnallocatedStops(contracts, [terms]))) ?? [];
        setFound(first && { ...first, lotId: terms.lotId, isAccepted: false });
        if (first !== undefined) return;
      }
      await sendApiRequest("POST", "/v1/lease-drafts", { terms });
      await client.invalidateQueries({ queryKey: [API_KEY] });
      onDone();
    } catch (error) {
      setFailure(errorText(error));
    } finally {
      setSending(false);
    }
  };

  return (
    <form
      data-testid="draft"
      onSubmit={(event) => {
        event.preventDefault();
        void send();
      }}
    >
      <Section title={words.partiesTitle} lead={words.lead}>
        <SimpleGrid cols={{ base: 1, sm: 2 }} spacing="sm">
          <Select
            label={words.lot}
            data={lots.map(({ lotId, modelName, gpuCount }) => ({
              value: lotId,
              label: words.lotOption(lotId, modelName, countText(gpuCount, language)),
            }))}
            value={fields.lotId === "" ? null : fields.lotId}
            onChange={(lotId) => hold.change({ lotId: lotId ?? "" })}
            error={fault("lotId")}
            nothingFoundMessage={words.noLots}
            allowDeselect={false}
            searchable
          />
          <TextInput
            label={words.lessee}
            description={fields.lessee === demo?.lessee ? words.demoLessee : words.lesseeHint}
            inputWrapperOrder={["label", "input", "description", "error"]}
            value={fields.lessee}
            onChange={(event) => hold.change({ lessee: event.currentTarget.value })}
            error={fault("lessee")}
            spellCheck={false}
          />
          <TextInput
            type="date"
            label={words.start}
            description={words.startHint}
            inputWrapperOrder={["label", "input", "description", "error"]}
            value={fields.startDay}
            onChange={(event) => hold.change({ startDay: event.currentTarget.value })}
            error={fault("startDay")}
          />
          <Field hold={hold} name="months" label={words.months} />
          {fields.pricing === "TakeOrPay" && <Field hold={hold} name="baseRent" label={words.baseRent} isMoney />}
        </SimpleGrid>
        {lot !== undefined && (
          <Text size="sm" c="dimmed" mt="sm" component="div">
            {words.payee} {lot.lienHolder === null ? words.payeeOperator : words.payeeHolder}{" "}
            <AddressText value={payee} />
          </Text>
        )}
        {terms !== undefined && lot !== undefined && refused.length === 0 && (
          <Commitment
            effects={commitmentSummary(terms, lot, { symbol: money.unit, decimalCount: money.decimalCount }).effects}
            mt="md"
          />
        )}
      </Section>
      <Fold key={foldedFaultCount} title={words.moreTerms} isOpen={foldedFaultCount > 0} isSection>
        <Section title={words.rent}>
          <Stack gap="sm">
            <Select
              label={words.pricing}
              data={PRICINGS.map((value) => ({ value, label: words[value] }))}
              value={fields.pricing}
              onChange={(pricing) => hold.change({ pricing: pricing ?? "TakeOrPay" })}
              allowDeselect={false}
              maw={360}
            />
            <SimpleGrid cols={{ base: 2, sm: 3 }} spacing="sm">
              {currencies.length > 1 && (
                <Select
                  label={words.currency}
                  data={currencies.map((one) => ({ value: one.asset, label: `${one.code} · ${one.assetSymbol}` }))}
                  value={asset}
                  onChange={(chosen) => chooseAsset(chosen ?? dollar.asset)}
                  disabled={lentAsset !== undefined}
                  allowDeselect={false}
                />
              )}
              {fields.pricing === "TakeOrPay" && <Field hold={hold} name="prepaidMonths" label={words.prepaidMonths} />}
              {(fields.pricing === "TakeOrPay" || fields.rentSteps !== "") && (
                <Field hold={hold} name="rentSteps" label={words.rentSteps} description={words.rentStepsHint} />
              )}
              {fields.pricing === "Metered" && (
                <Field hold={hold} name="gpuHourRate" label={words.gpuHourRate} isMoney />
              )}
              {fields.pricing === "IndexLinked" && (
                <>
                  <Field hold={hold} name="indexShare" label={words.indexShare} />
                  <Field hold={hold} name="indexFloor" label={words.indexFloor} isMoney />
                  <Field hold={hold} name="indexCap" label={words.indexCap} isMoney />
                </>
              )}
              <Field hold={hold} name="deposit" label={words.deposit} isMoney />
              <Field hold={hold} name="dueDays" label={words.dueDays} />
              <Field hold={hold} name="lateFee" label={words.lateFee} />
              <Field hold={hold} name="cureDays" label={words.cureDays} />
            </SimpleGrid>
            {fields.pricing === "IndexLinked" && model?.isIndexLive === false && (
              <Alert color="yellow">{NO_LIVE_INDEX[language]}</Alert>
            )}
          </Stack>
        </Section>
        <ClausesPart hold={hold} />
      </Fold>
      {stop !== undefined && (
        <Alert color="red" role="alert" mb="md">
          <Text size="sm" mb="sm">
            {stop[language]}
          </Text>
          <Checkbox
            label={acceptLoss}
            checked={stop.isAccepted}
            onChange={(event) => setFound({ ...stop, isAccepted: event.currentTarget.checked })}
          />
        </Alert>
      )}
      {failure !== undefined && (
        <Alert color="red" role="alert" mb="md">
          {failure}
        </Alert>
      )}
      <Group justify="space-between" mb="xl">
        <Text size="sm" c="dimmed" component="div" role="status">
          {terms !== undefined && (
            <>
              {words.opening} <Amount assets={openingAssets(terms)} {...money} />
            </>
          )}
        </Text>
        <Group gap="xs">
          <Button variant="default" onClick={onDone}>
            {words.cancel}
          </Button>
          <Button type="submit" loading={isSending}>
            {words.save}
          </Button>
        </Group>
      </Group>
    </form>
  );
}

function hexOf(bytes: Uint8Array): string {
  return `0x${[...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join("")}`;
}
