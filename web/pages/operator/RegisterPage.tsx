import { Alert, Button, Group, Select, Text } from "@mantine/core";
import { useRef } from "react";
import { Link, useLocation, useSearchParams } from "wouter";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { isSameModel } from "../../../server/protocol/hardware/gpuModels.ts";
import { DAY_SEC } from "../../../server/protocol/seconds.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { useWholeList } from "../../api/api.tsx";
import { useIsOlderSystem } from "../../api/olderSystem.ts";
import { useAmountInput } from "../../components/AmountField.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Section } from "../../components/Section.tsx";
import { countText, dateValue } from "../../format.ts";
import { forgetKept, useKept } from "../../kept.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { useWallet } from "../../wallet/wallet.tsx";
import { agentWords } from "../../parts/fleet/agentWords.ts";
import { registerWords } from "./register/registerWords.ts";
import { useMoney } from "../../parts/fleet/money.ts";
import { useIsOwn, useWhose } from "../../parts/fleet/whose.ts";
import { DevicesPart } from "./register/DevicesPart.tsx";
import type { EnrolledLot, Enrolling } from "./register/enrolAction.ts";
import { LotPart, useDayOf, type LotFields } from "./register/LotPart.tsx";
import { isGridZone, NEW_SITE, NOWHERE, SitePart } from "./register/SitePart.tsx";
import { useDeviceList } from "./register/useDeviceList.ts";
import { EnrolPart } from "./way/EnrolPart.tsx";
import { LotWay } from "./way/LotWay.tsx";
import { StepList } from "./way/StepList.tsx";
import { agentsOf, stepsOfList, wayOf } from "./way/steps.ts";
import { useUnfinished } from "./way/useUnfinished.ts";
import { wayWords } from "../../parts/fleet/wayWords.ts";

const NOTHING: LotFields = { modelId: null, day: "" };
/** What the demo's host fills into the fields that are empty. */
const SIMULATED = {
  place: { country: "US", gridZone: "ERCOT" },
  model: "NVIDIA H100 80GB HBM3",
  cost: "240000",
  ageSec: 30 * DAY_SEC,
};

/** The way from hardware to its first reading. `?lot=` goes on with a lot that is registered. */
export default function RegisterPage() {
  const lotId = useSearchParams()[0].get("lot");
  const isOlderSystem = useIsOlderSystem();
  if (lotId !== null) return <LotWay lotId={lotId} />;
  return isOlderSystem ? <AgentsOnly /> : <NewLot />;
}

/** An older deployment takes no new lot, but its hosts still need their agents. */
function AgentsOnly() {
  const words = useWords(agentWords);
  return <PageHead title={words.title} lead={words.lead} actions={<RegisteredLots />} />;
}

/** Registers a site, its hosts and a lot, from files that are read in the browser. */
function NewLot() {
  const words = useWords(registerWords);
  const { steps } = useWords(wayWords);
  const { account, isNamed } = useWallet();
  const sites = useWholeList("/v1/sites", "after", account === undefined ? null : { query: { operator: account } });
  const models = useWholeList("/v1/models", "after");
  const money = useMoney();
  const { reading, add, chooseColumns, clear } = useDeviceList();
  const [chosenSiteId, chooseSite] = useKept<string | null>("lot/site", null);
  const [place, setPlace] = useKept("lot/place", NOWHERE);
  const [entered, setEntered] = useKept("lot/fields", NOTHING);
  const cost = useAmountInput(money?.decimalCount ?? 0, "", "lot/cost");
  const dayOf = useDayOf();
  const [, navigate] = useLocation();

  const siteIds = sites.data?.map((one) => one.siteId) ?? [];
  const isSiteNew = chosenSiteId === NEW_SITE || sites.data?.length === 0;
  const isMeant = (id: string) => (chosenSiteId === null ? siteIds.length === 1 : id === chosenSiteId);
  const siteId = siteIds.find(isMeant) ?? null;
  const list = reading.kind === "read" && reading.list.faultCount === 0 ? reading.list : undefined;
  const exported = list?.models?.map(({ name }) => name) ?? [];
  const alike = models.data?.filter(({ name }) => exported.length === 1 && isSameModel(name, exported[0]!));
  const named = alike?.find(({ name }) => name === exported[0]) ?? alike?.[0];
  const fields = { ...entered, modelId: entered.modelId ?? named?.modelId ?? null };
  // A saved batch cannot know the id that its site will get days later.
  const isWithLot = isSiteNew && !isNamed;
  const isPlaced = isWithLot && place.country !== "" && isGridZone(place.gridZone);
  const site = siteId !== null ? BigInt(siteId) : isPlaced ? { ...place, gridZone: place.gridZone.trim() } : undefined;
  const [costAssets, commissionedAt] = [money && cost.units, dayOf(fields.day)];
  const missing = [
    account === undefined && words.missingWallet,
    site === undefined && words.missingSite,
    fields.modelId === null && words.missingModel,
    costAssets === undefined && words.missingCost,
    commissionedAt === undefined && words.missingDay,
    list === undefined && words.missingList,
  ].filter((what) => what !== false);
  const terms =
    fields.modelId === null || costAssets === undefined || commissionedAt === undefined
      ? undefined
      : { modelId: fields.modelId as Hex, costAssets, commissionedAt };
  const simulate = (file: File, nowAt: number) => {
    add([file]);
    document.getElementById("register")?.scrollIntoView();
    if (place.country === "" && place.gridZone === "") setPlace(SIMULATED.place);
    if (cost.text === "") cost.set(SIMULATED.cost);
    setEntered({
      modelId: entered.modelId ?? models.data?.find(({ name }) => name === SIMULATED.model)?.modelId ?? null,
      day: entered.day || dateValue(nowAt - SIMULATED.ageSec),
    });
  };

  const send = (
    <SendPart
      missing={missing}
      given={list === undefined || terms === undefined || site === undefined ? undefined : { list, terms, site }}
      onEnrolled={({ lotId }) => {
        forgetKept("lot");
        navigate(wayOf(String(lotId)));
        window.scrollTo(0, 0);
      }}
    />
  );
  return (
    <>
      <PageHead title={words.title} lead={words.lead} actions={<RegisteredLots />} />
      {account !== undefined && <Unfinished operator={account} />}
      <StepList steps={stepsOfList(list !== undefined)} />
      <EnrolPart onSimulated={models.data && simulate} />
      <DevicesPart reading={reading} onFiles={add} onColumns={chooseColumns} onClear={clear} />
      <Section title={steps.register} id="register" footer={send}>
        <SitePart
          account={account}
          sites={sites}
          siteId={siteId}
          onChoose={chooseSite}
          place={place}
          onPlace={setPlace}
          isNew={isSiteNew}
          isWithLot={isWithLot}
        />
        <LotPart
          fields={fields}
          cost={cost}
          models={models}
          money={money}
          exported={exported}
          onChange={(changed) => setEntered({ ...entered, ...changed })}
        />
      </Section>
    </>
  );
}

interface SendPartProps {
  missing: string[];
  given: Pick<Enrolling, "list" | "terms" | "site"> | undefined;
  onEnrolled: (lot: EnrolledLot) => void;
}

function SendPart({ missing, given, onEnrolled }: SendPartProps) {
  const words = useWords(registerWords);
  const { language } = useLanguage();
  const count = (value: number) => countText(value, language);
  const isSignedIn = useIsOwn()(useWallet().viewer?.address);
  const lot = useRef<EnrolledLot>(undefined);
  return (
    <Group justify="space-between" gap="sm">
      <Text size="sm" c="dimmed" role="status" flex="1 1 16rem">
        {missing.length > 0 ? `${words.missing}: ${missing.join(", ")}` : words.sendLead}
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
          closesWhenDone: true,
          onDone: () => lot.current !== undefined && onEnrolled(lot.current),
        }}
      >
        {words.register}
      </ActionButton>
    </Group>
  );
}

/** Leads to the set-up of the agents of a lot that is registered. */
function RegisteredLots() {
  const words = useWords(agentWords);
  const { language } = useLanguage();
  const [, navigate] = useLocation();
  const { operator } = useWhose();
  const lots =
    useWholeList("/v1/lots", "after", { query: { operator, isRetired: "false", isCounted: "true", limit: 200 } })
      .data ?? [];
  const data = lots.map(({ lotId, modelName, gpuCount }) => ({
    value: lotId,
    label: words.lotOption(lotId, modelName, countText(gpuCount, language)),
  }));
  const open = (lotId: string | null) => navigate(agentsOf(lotId!));
  return (
    lots.length > 0 && (
      <Select aria-label={words.ofLot} placeholder={words.ofLot} data={data} onChange={open} searchable w={320} />
    )
  );
}

/** Leads back to the operator's lots that have steps left. */
function Unfinished({ operator }: { operator: string }) {
  const words = useWords(wayWords);
  const lotIds = useUnfinished(operator);
  return (
    lotIds.length > 0 && (
      <Alert color="gray" role="note" title={words.unfinished} mb="md">
        <Group gap="xs">
          {lotIds.map((lotId) => (
            <Button key={lotId} component={Link} href={wayOf(lotId)} size="xs" variant="default">
              {words.title(lotId)}
            </Button>
          ))}
        </Group>
      </Alert>
    )
  );
}
