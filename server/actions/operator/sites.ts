import { encodeBytes32String } from "ethers";

import { countryBytes } from "../../protocol/leaseTerms.ts";
import { demand } from "../../protocol/refusal.ts";
import { countryCodeOf, countryName } from "../../wording/countries.ts";
import { defineAction, stepOf, type Field } from "../action.ts";
import { switchField } from "../fields.ts";
import { bothLanguages } from "./amounts.ts";
import { registeredId } from "./events.ts";
import { siteAt } from "./registered.ts";

const MAX_ZONE_BYTES = 31;

const WORDS = {
  register: { en: "Register site", ja: "拠点を登録" },
  site: { en: "Site", ja: "拠点" },
  operator: { en: "Operator", ja: "GPU事業者" },
};

const countryField: Field<string> = {
  kind: "name",
  label: { en: "Country", ja: "国" },
  about: "name of the country, or its code of two letters",
  read(text) {
    const [code, shown] = [countryCodeOf(text), JSON.stringify(text.slice(0, 60))];
    demand(code !== undefined, "Config_Country", {
      en: `There is no country ${shown}. Give its English name, such as Finland, or its ISO 3166 code, such as FI.`,
      ja: `${shown}という国はありません。FIのようなISO 3166のコードを入力してください。`,
    });
    return code;
  },
};

const gridZoneField: Field<string> = {
  kind: "name",
  label: { en: "Grid zone", ja: "系統区域" },
  about: "bidding zone or balancing area of the grid, such as ERCOT or FI",
  read(text) {
    const { length } = new TextEncoder().encode(text.trim());
    demand(length > 0 && length <= MAX_ZONE_BYTES, "Config_GridZone", {
      en: `The grid zone must have 1 to ${MAX_ZONE_BYTES} bytes.`,
      ja: `系統区域は1〜${MAX_ZONE_BYTES}バイトで入力してください。`,
    });
    return text.trim();
  },
};

export const registerSite = defineAction({
  group: "operator",
  name: "site",
  title: WORDS.register,
  about: "register a site; this key becomes its operator",
  fields: {
    country: countryField,
    gridZone: gridZoneField,
    another: switchField(
      { en: "A further site in this zone", ja: "同じ区域に拠点を追加" },
      "register a further site even if this key has one in that country and zone",
    ),
  },
  isRepeatable: ({ another }) => another === undefined,
  async plan(context, { country, gridZone, another }) {
    const { contracts, account } = context;
    const place = [countryBytes(country), encodeBytes32String(gridZone)] as const;
    const knownId = another === true ? undefined : await siteAt(context, account, place);
    const isNew = knownId === undefined;
    const siteId = knownId ?? (await contracts.registry.siteCount()) + 1n;
    const named = bothLanguages((to) => `${WORDS.site[to]} ${siteId} · ${countryName(country, to)} · ${gridZone}`);
    return {
      steps: isNew ? [await stepOf(WORDS.register, contracts.registry.registerSite.populateTransaction(...place))] : [],
      effects: [
        { label: WORDS.site, after: named },
        { label: WORDS.operator, after: account },
      ],
      preview: { siteId: knownId ?? null, country: countryName(country, "en"), gridZone, isNew },
      outcome: (receipts) => ({ siteId: knownId ?? registeredId(context, "SiteRegistered", receipts) }),
    };
  },
});
