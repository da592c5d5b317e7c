import { Alert, Select, SimpleGrid, TextInput, type InputWrapperProps } from "@mantine/core";
import { isOtherModel } from "../../../../server/protocol/hardware/modelNames.ts";
import type { Model } from "../../../../server/schemas/registry.ts";
import { useApiQuery, type ListAnswer } from "../../../api/api.tsx";
import { AmountField, type AmountInput } from "../../../components/AmountField.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered, Empty } from "../../../components/States.tsx";
import { countText } from "../../../format.ts";
import { useLanguage, useWords } from "../../../language.tsx";
import { registerWords } from "./registerWords.ts";
import type { Money } from "../../../parts/fleet/money.ts";

/** The visitor's entries about a lot so far, besides its cost. */
export interface LotFields {
  readonly modelId: string | null;
  readonly day: string;
}

/**
 * Reads a day of service as its first second. Undefined if the text is not a day, or the day has begun neither by the
 * visitor's clock nor by the chain's.
 */
export function useDayOf(): (day: string) => bigint | undefined {
  const chainMs = 1000 * Number(useApiQuery("/v1/summary").data?.chainTimeAt ?? 0);
  return (day) => {
    const timeMs = Date.parse(`${day}T00:00:00Z`);
    const isDay = /^\d{4}-\d{2}-\d{2}$/.test(day) && timeMs > 0 && timeMs <= Math.max(chainMs, Date.now());
    return isDay ? BigInt(timeMs / 1000) : undefined;
  };
}

const BELOW = ["label", "input", "description", "error"] satisfies InputWrapperProps["inputWrapperOrder"];

interface LotPartProps {
  fields: LotFields;
  cost: AmountInput;
  models: ListAnswer<Model>;
  /** The models that the uploaded files name. */
  exported: readonly string[];
  money: Money | undefined;
  onChange: (changed: Partial<LotFields>) => void;
}

/** The form for what a lot is registered with, besides its devices. */
export function LotPart({ fields, cost, models, exported, money, onChange }: LotPartProps) {
  const words = useWords(registerWords);
  const { language } = useLanguage();
  const dayOf = useDayOf();
  const model = models.data?.find(({ modelId }) => modelId === fields.modelId);
  return (
    <Section title={words.lotTitle} lead={words.lotLead}>
      <Answered of={models} empty={<Empty title={words.noModels} />}>
        {(list) => (
          <SimpleGrid cols={{ base: 1, sm: 3 }} spacing="sm">
            <Select
              label={words.model}
              description={model !== undefined && words.modelHint(countText(model.tdpW, language))}
              inputWrapperOrder={BELOW}
              data={list.map(({ modelId, name }) => ({ value: modelId, label: name }))}
              value={fields.modelId}
              onChange={(modelId) => onChange({ modelId })}
              allowDeselect={false}
            />
            <AmountField label={words.cost} input={cost} unit={money?.unit ?? ""} />
            <TextInput
              type="date"
              label={words.commissioned}
              description={words.commissionedHint}
              inputWrapperOrder={BELOW}
              value={fields.day}
              onChange={(event) => onChange({ day: event.currentTarget.value })}
              error={fields.day !== "" && dayOf(fields.day) === undefined && words.badDay}
            />
          </SimpleGrid>
        )}
      </Answered>
      {exported.some((name) => model === undefined || isOtherModel(name, model.name)) && (
        <Alert color="yellow" mt="sm">
          {words.otherModels(exported.slice(0, 5).join(", "))}
        </Alert>
      )}
    </Section>
  );
}
