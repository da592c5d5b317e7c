import { Button, Group, Stack, Text } from "@mantine/core";
import { useRef, useState } from "react";
import { Link } from "wouter";
import type { Hex } from "../../../server/protocol/bytes.ts";
import type { LotTerms } from "../../../server/protocol/telemetry/enrolment.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useWholeList } from "../../api/api.tsx";
import { useAmountInput } from "../../components/AmountField.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { countText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { registerWords } from "./register/registerWords.ts";
import { useMoney } from "./money.ts";
import { useIsOwn } from "./whose.ts";
import { DevicesPart } from "./register/DevicesPart.tsx";
import type { EnrolledLot, Enrolling } from "./register/enrolAction.ts";
import { LotPart, useDayOf, type LotFields } from "./register/LotPart.tsx";
import { SitePart } from "./register/SitePart.tsx";
import { useDeviceList } from "./register/useDeviceList.ts";

const NOTHING: LotFields = { modelId: null, day: "" };

/** Registers a site, its hosts and a lot, from a CSV that is read in the browser. */
export default function RegisterPage() {
  const words = useWords(registerWords);
  const { account } = useWallet();
  const sites = useWholeList("/v1/sites", "after", account === undefined ? null : { query: { operator: account } });
  const models = useWholeList("/v1/models", "after");
  const money = useMoney();
  const { reading, take, chooseColumns, clear } = useDeviceList();
  const [chosenSiteId, chooseSite] = useState<string | null>(null);
  const [fields, setFields] = useState(NOTHING);
  const cost = useAmountInput(money?.decimalCount ?? 0);
  const dayOf = useDayOf();
  const [enrolled, setEnrolled] = useState<EnrolledLot>();

  const siteId = chosenSiteId ?? (sites.data?.length === 1 ? sites.data[0]!.siteId : null);
  const list = reading.kind === "read" && reading.list.faultCount === 0 ? reading.list : undefined;
  const [costAssets, commissionedAt] = [money && cost.units, dayOf(fields.day)];
  const missing = [
    account === undefined && words.missingWallet,
    siteId === null && words.missingSite,
    fields.modelId === null && words.missingModel,
    costAssets === undefined && words.missingCost,
    commissionedAt === undefined && words.missingDay,
    list === undefined && words.missingList,
  ].filter((what) => what !== false);
  const terms: LotTerms | undefined =
    siteId === null || fields.modelId === null || costAssets === undefined || commissionedAt === undefined
      ? undefined
      : { siteId: BigInt(siteId), modelId: fields.modelId as Hex, costAssets, commissionedAt };

  const restart = () => {
    setEnrolled(undefined);
    setFields(NOTHING);
    cost.set("");
    clear();
  };
  if (enrolled !== undefined) return <Enrolled lot={enrolled} onAnother={restart} />;
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <SitePart account={account} sites={sites} siteId={siteId} onChoose={chooseSite} />
      <LotPart fields={fields} cost={cost} models={models} money={money} onChange={setFields} />
      <DevicesPart reading={reading} onFiles={(files) => void take(files)} onColumns={chooseColumns} onClear={clear} />
      <SendPart
        missing={missing}
        given={list === undefined || terms === undefined || account === undefined ? undefined : { list, terms }}
        onEnrolled={setEnrolled}
      />
    </>
  );
}

interface SendPartProps {
  missing: string[];
  given: Pick<Enrolling, "list" | "terms"> | undefined;
  onEnrolled: (lot: EnrolledLot) => void;
}

function SendPart({ missing, given, onEnrolled }: SendPartProps) {
  const words = useWords(registerWords);
  const { language } = useLanguage();
  const count = (value: number) => countText(value, language);
  const isSignedIn = useIsOwn()(useWallet().viewer?.address);
  const lot = useRef<EnrolledLot>(undefined);
  return (
    <Section title={words.sendTitle} lead={words.sendLead}>
      <Group justify="space-between" gap="sm">
        <Text size="sm" c="dimmed" role="status">
          {missing.length > 0 && `${words.missing}: ${missing.join(", ")}`}
        </Text>
        <ActionButton
          disabled={given === undefined}
          action={{
            // eslint-disable-next-line react-hooks/refs -- the plan is made when the dialog opens, not while rendering
            ...planned(words.registerTitle(count(given?.list.names.length ?? 0)), async (context) => {
              if (given === undefined) throw new Error(missing.join(", "));
              const { planEnrolling } = await import("./register/enrolAction.ts");
              const onEnrolledLot = (enrolled: EnrolledLot) => (lot.current = enrolled);
              return await planEnrolling(context, { ...given, isSignedIn, onEnrolled: onEnrolledLot });
            }),
            onDone: () => lot.current !== undefined && onEnrolled(lot.current),
          }}
        >
          {words.register}
        </ActionButton>
      </Group>
    </Section>
  );
}

/** The next steps after a lot was registered. */
function Enrolled({ lot, onAnother }: { lot: EnrolledLot; onAnother: () => void }) {
  const words = useWords(registerWords);
  const [href] = useState(() => URL.createObjectURL(lot.identities));
  const id = String(lot.lotId);
  return (
    <>
      <PageHead title={words.done(id)} lead={words.doneLead} />
      <Stack gap="md" align="flex-start" data-testid="enrolled" data-lot={id}>
        <Button
          component="a"
          href={href}
          download={`identities-lot-${id}.ndjson`}
          variant="default"
          leftSection={<Glyph name="download" size={14} />}
        >
          {words.identitiesFile}
        </Button>
        <Group gap="xs">
          <Button component={Link} href={`/operator/agent?lot=${id}`}>
            {words.toAgent}
          </Button>
          <Button component={Link} href={`/operator/financing?lot=${id}`} variant="default">
            {words.toFinancing}
          </Button>
          <Button component={Link} href="/operator" variant="default">
            {words.toFleet}
          </Button>
          <Button variant="subtle" onClick={onAnother}>
            {words.another}
          </Button>
        </Group>
      </Stack>
    </>
  );
}
