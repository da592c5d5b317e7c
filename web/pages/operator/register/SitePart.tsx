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
/** The choice of the site that is typed, in place of a site's id. */
export const NEW_SITE = "new";

export function isGridZone(text: string): boolean {
  return text.trim() !== "" && new TextEncoder().encode(text.trim()).length <= 31;
}

interface PlaceProps {
  place: Place;
  onPlace: (place: Place) => void;
  onChoose: (siteId: string | null) => void;
}

interface SitePartProps extends PlaceProps {
  account: string | undefined;
  sites: ListAnswer<Site>;
  siteId: string | null;
  isNew: boolean;
  /** A new site is registered together with the lot. */
  isWithLot: boolean;
}

/** The site of a lot: one of the account's sites or a new one. */
export function SitePart({ account, sites, siteId, isNew, isWithLot, ...placing }: SitePartProps) {
  const { onChoose } = placing;
  const words = useWords(registerWords);
  const { language } = useLanguage();
  const [isAsked, setAsked] = useState(false);
  const open = (
    <Button
      size="xs"
      variant="default"
      onClick={() => {
        onChoose(isNew ? null : NEW_SITE);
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
                placeholder={isNew ? words.siteBelow : undefined}
                onChange={onChoose}
                allowDeselect={false}
                maw={420}
              />
            )}
          </Answered>
          {isNew && (
            <Opened takesFocus={isAsked}>
              <NewSite {...placing} hasButton={!isWithLot || sites.data?.length !== 0} />
            </Opened>
          )}
        </Stack>
      )}
    </Section>
  );
}

function NewSite({ place, onPlace, onChoose, hasButton }: PlaceProps & { hasButton: boolean }) {
  const words = useWords(registerWords);
  const { language } = useLanguage();
  const { country: code, gridZone: zone } = place;
  const isZone = isGridZone(zone);
  const action = planned(
    words.registerSite,
    async (context) => {
      const { registerSite } = await import("../../../../server/actions/operator/sites.ts");
      return await registerSite.plan(context, { country: code, gridZone: zone.trim(), another: true });
    },
    (outcome) => onChoose(String((outcome as { siteId: bigint }).siteId)),
  );
  const onDone = () => onPlace(NOWHERE);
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
      {hasButton && (
        <ActionButton mt={{ base: 0, sm: 44 }} action={{ ...action, onDone }} disabled={code === "" || !isZone} />
      )}
    </Group>
  );
}
