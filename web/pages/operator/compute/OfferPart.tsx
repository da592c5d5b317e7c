import { Alert, Checkbox, Group, NativeSelect, Stack, TextInput } from "@mantine/core";
import { HOSTING } from "../../../../server/actions/compute/hosting.ts";
import { OFFER, PARTS } from "../../../../server/actions/compute/offer.ts";
import type { LotDetail } from "../../../../server/schemas/api.ts";
import { INTERCONNECTS } from "../../../../server/protocol/compute/names.ts";
import { WAD } from "../../../../server/protocol/units.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import { useApiQuery, useWholeList } from "../../../api/api.tsx";
import { useModules } from "../../../api/modules.ts";
import { AmountField } from "../../../components/AmountField.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty, Loading } from "../../../components/States.tsx";
import { percentText } from "../../../format.ts";
import { forgetKept, useKept } from "../../../kept.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { CountField, Fields } from "../../../parts/compute/fields.tsx";
import { seriesWords } from "../../../parts/compute/seriesWords.ts";
import { useFormatter } from "../../../parts/compute/formatter.tsx";
import { AccountsField, BastionFields } from "./hostingFields.tsx";
import { useOfferInputs, type PartName } from "./offerInputs.ts";
import { HourlyPowerFields, PowerPriceField } from "./PowerPrices.tsx";
import { sellingWords } from "./sellingWords.ts";

/** A price that is so many times the index, or so small a part of it, may be a slip. */
const FAR_FACTOR = 5n;

/** The form that issues a series on one of the operator's lots. */
export function OfferPart({ seller }: { seller: string }) {
  const { money } = useFormatter();
  const words = useWords(sellingWords);
  const lots = useWholeList("/v1/lots", "after", { query: { operator: seller, evidenceClass: 1, limit: 200 } });
  const models = useApiQuery("/v1/models", { query: { limit: 200 } });
  const [lotId, setLotId] = useKept("offer/lot", "");
  const nameOf = (lot: LotDetail) =>
    words.lotName(lot.lotId, String(lot.gpuCount), lot.modelName) + (lot.leaseId === null ? "" : ` (${words.leased})`);
  return (
    <Section title={words.offer} lead={words.offerLead}>
      <Answered of={lots} empty={<Empty title={words.noLots}>{words.noLotsHint}</Empty>}>
        {(all) => {
          if (models.isLoading) return <Loading />;
          const lot = all.find((one) => one.lotId === lotId) ?? all.find((one) => one.leaseId === null) ?? all[0]!;
          const rateWad = models.data?.items.find(({ modelId }) => modelId === lot.modelId)?.rateWad ?? undefined;
          const indexAssets =
            rateWad === undefined ? undefined : (BigInt(rateWad) * 10n ** BigInt(money.decimalCount)) / WAD;
          return (
            <Stack data-testid="offer">
              <NativeSelect
                label={words.lot}
                data={all.map((one) => ({ value: one.lotId, label: nameOf(one) }))}
                value={lot.lotId}
                onChange={(event) => setLotId(event.currentTarget.value)}
              />
              {lot.leaseId !== null && <Alert color="yellow">{words.leasedHint}</Alert>}
              <OfferForm key={lot.lotId} lot={lot} indexAssets={indexAssets} />
            </Stack>
          );
        }}
      </Answered>
    </Section>
  );
}

function OfferForm({ lot, indexAssets }: { lot: LotDetail; indexAssets: bigint | undefined }) {
  const { words: market, money, price, cash } = useFormatter();
  const words = useWords(sellingWords);
  const named = useWords(seriesWords);
  const { language } = useLanguage();
  const hasAuctions = useModules().isOpen("auctions");
  const { inputs, defaults, offer, ...form } = useOfferInputs(lot, indexAssets);
  const ifEmpty = (assets: bigint | undefined, text = price) =>
    assets === undefined ? undefined : words.ifEmpty(text(assets));
  const partField = (name: PartName) => {
    const range = named.between(
      percentText(PARTS[name].leastBps, language),
      percentText(PARTS[name].mostBps, language),
    );
    const hint = <span className={form.bpsOf(name) === undefined ? "bad" : ""}>{range}</span>;
    return <AmountField key={name} label={PARTS[name].label[language]} input={inputs[name]} unit="%" hint={hint} />;
  };
  const action = planned(OFFER.title, async (context) => {
    const { warnings = [], ...plan } = await OFFER.plan(context, offer!);
    const startAssets = offer!.price;
    const isFar =
      indexAssets !== undefined && (startAssets > FAR_FACTOR * indexAssets || FAR_FACTOR * startAssets < indexAssets);
    if (!isFar) return { ...plan, warnings };
    const far = words.farWarning(price(indexAssets));
    return { ...plan, warnings: [{ en: far, ja: far }, ...warnings] };
  });
  return (
    <>
      <Fields>
        <TextInput
          type="date"
          label={words.firstDay}
          value={form.firstDay}
          onChange={(event) => form.setFirstDay(event.currentTarget.value)}
        />
        <CountField label={words.dayCount} input={inputs.days} />
        <CountField label={market.gpus} input={inputs.gpus} />
        {hasAuctions && <CountField label={words.auctioned} input={inputs.auctioned} hint={words.auctionedHint} />}
        <AmountField
          label={words.startPrice}
          input={inputs.start}
          unit={money.unit}
          hint={indexAssets === undefined ? undefined : words.index(price(indexAssets))}
        />
        <AmountField label={words.leastPrice} input={inputs.least} unit={money.unit} hint={ifEmpty(defaults.floor)} />
        <AmountField label={named.cap} input={inputs.cap} unit={money.unit} hint={ifEmpty(defaults.cap)} />
        <AmountField label={named.bond} input={inputs.bond} unit={money.unit} hint={ifEmpty(defaults.bond, cash)} />
        <PowerPriceField input={inputs.power} />
        <NativeSelect
          label={market.interconnect}
          data={[...INTERCONNECTS]}
          value={form.interconnect}
          onChange={(event) => form.setInterconnect(event.currentTarget.value)}
        />
      </Fields>
      <HourlyPowerFields input={inputs.power} />
      <Checkbox
        label={words.hosted}
        description={words.hostedHint}
        checked={form.isHosted}
        onChange={(event) => form.setHosted(event.currentTarget.checked)}
      />
      {form.isHosted && (
        <>
          <Fields>
            <BastionFields input={inputs.bastion} />
            <CountField label={HOSTING.gpusPerHost.label[language]} input={inputs.hostGpus} />
          </Fields>
          <AccountsField label={HOSTING.buyers.label[language]} hint={words.buyersHint} input={inputs.buyers} />
        </>
      )}
      <Fold title={words.moreTerms}>
        <Fields>
          <CountField label={words.firstDevice} input={inputs.firstDevice} />
          <CountField label={named.evidence} input={inputs.evidence} />
          {(Object.keys(PARTS) as PartName[]).map(partField)}
          <CountField label={words.noticeHours} input={inputs.notice} />
          <CountField label={words.maintenanceCount} input={inputs.maintenanceCount} />
          <CountField label={words.maintenanceHours} input={inputs.maintenanceHours} />
        </Fields>
      </Fold>
      <Group>
        <ActionButton
          action={{ ...action, onDone: () => forgetKept(`offer/${lot.lotId}`) }}
          disabled={offer === undefined}
        />
      </Group>
    </>
  );
}
