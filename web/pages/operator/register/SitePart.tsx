import { Button, Group, Select, Stack, TextInput } from "@mantine/core";
import { useState } from "react";
import type { Site } from "../../../../server/schemas/registry.ts";
import { countryName } from "../../../../server/wording/countries.ts";
import { ActionButton } from "../../../action/action.tsx";
import { planned } from "../../../action/planned.tsx";
import type { ListAnswer } from "../../../api/api.tsx";
import { Hint } from "../../../components/Hint.tsx";
import { Opened } from "../../../components/Opened.tsx";
import { Section } from "../../../components/Section.tsx";
import { Answered } from "../../../components/States.tsx";
import { useLanguage, useWords } from "../../../language.tsx";
import { countryOptions } from "../countryOptions.ts";
import { registerWords } from "./registerWords.ts";

/** Where a new site is, as it is typed. */
export interface Place {
  readonly country: string;
  readonly gridZone: string;
}

export const NOWHERE: Place = { country: "", gridZone: "" };

export function isGridZone(text: string): boolean {
  return text.trim() !== "" && new TextEncoder().encode(text.trim()).length <= 31;
}

interface PlaceProps {
  place: Place;
  onPlace: (place: Place) => void;
  /** The site is registered together with the lot, so it has no button of its own. */
  isWithLot: boolean;
}

interface SitePartProps extends PlaceProps {
  account: string | undefined;
  sites: ListAnswer<Site>;
  siteId: string | null;
  onChoose: (siteId: string | null) => void;
}

/** The site of a lot: one of the account's sites or a new one. */
export function SitePart({ account, sites, siteId, onChoose, ...placing }: SitePartProps) {
  const words = useWords(registerWords);
  const { language } = useLanguage();
  const [isNew, setNew] = useState(false);
  const [isAsked, setAsked] = useState(false);
  const open = (
    <Button
      size="xs"
      variant="default"
      onClick={() => {
        setNew(!isNew);
        setAsked(true);
      }}
      aria-expanded={isNew}
    >
      {words.newSite}
    </Button>
  );
  return (
    <Section title={words.siteTitle} lead={words.siteLead} actions={sites.data?.length ? open : undefined}>
      {account === undefined ? (
        <Hint>{words.connect}</Hint>
      ) : (
        <Stack gap="md">
          <Answered of={sites} empty={false}>
            {(list) => (
              <Select
                label={words.site}
                data={list.map((site) => ({
                  value: site.siteId,
                  label: words.siteOption(site.siteId, countryName(site.country, language), site.gridZone),
                }))}
                value={siteId}
                onChange={onChoose}
                allowDeselect={false}
                maw={420}
              />
            )}
          </Answered>
          {(isNew || sites.data?.length === 0) && (
            <Opened takesFocus={isAsked}>
              <NewSite {...placing} onRegistered={() => setNew(true)} />
            </Opened>
          )}
        </Stack>
      )}
    </Section>
  );
}

function NewSite({ place, onPlace, isWithLot, onRegistered }: PlaceProps & { onRegistered: () => void }) {
  const words = useWords(registerWords);
  const { language } = useLanguage();
  const { country: code, gridZone: zone } = place;
  const isZone = isGridZone(zone);
  const action = planned(words.registerSite, async (context) => {
    const { registerSite } = await import("../../../../server/actions/operator/sites.ts");
    return await registerSite.plan(context, { country: code, gridZone: zone.trim(), another: true });
  });
  const onDone = () => {
    onPlace(NOWHERE);
    onRegistered();
  };
  return (
    <Group align="flex-start" gap="sm">
      <Select
        label={words.country}
        description={words.countryHint}
        data={countryOptions(language)}
        value={code === "" ? null : code}
        onChange={(chosen) => onPlace({ ...place, country: chosen ?? "" })}
        nothingFoundMessage={words.badCountry}
        searchable
        w={260}
      />
      <TextInput
        label={words.gridZone}
        description={words.gridZoneHint}
        value={zone}
        onChange={(event) => onPlace({ ...place, gridZone: event.currentTarget.value })}
        error={zone !== "" && !isZone && words.badZone}
        w={380}
      />
      {!isWithLot && (
        <ActionButton mt={{ base: 0, sm: 44 }} action={{ ...action, onDone }} disabled={code === "" || !isZone} />
      )}
    </Group>
  );
}
