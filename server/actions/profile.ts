import { profileOf, shownName, shownWebsite } from "../protocol/profile.ts";
import { searchedEvents } from "../protocol/searches.ts";
import { demandContract } from "../protocol/systemContracts.ts";
import { printedName } from "../wording/papers/letters.ts";
import { stepOf, type ActionContext, type Plan } from "./action.ts";

const WORDS = {
  name: { en: "Name", ja: "名前" },
  website: { en: "Website", ja: "ウェブサイト" },
  save: { en: "Publish the name", ja: "名前を公開" },
  remove: { en: "Remove the name", ja: "名前を削除" },
  none: { en: "none", ja: "なし" },
  forever: {
    en: "The name is written to the chain. Everybody can read it there, also after you change or remove it.",
    ja: "名前はチェーンに記録されます。変更や削除をした後も、誰でも閲覧できます。",
  },
  unprintable: (printed: string) => ({
    en: `The font of invoices lacks some of these letters, so a PDF may print "${printed}". Issued invoices keep their names. To avoid that, spell the name in plain Latin or Japanese letters.`,
    ja: `請求書のフォントにない文字があるため、PDFでは「${printed}」と表示されることがあります。発行済みの請求書の名前は変更できません。避けるには、英字または日本語で入力してください。`,
  }),
};

interface Profile {
  readonly name: string;
  readonly website: string;
}

/** The account's profile as others see it. Only its newest event has it. */
export async function readProfile(context: ActionContext): Promise<Profile> {
  const profiles = demandContract(context.contracts, "profiles");
  const newest = (await searchedEvents(context, profiles, profiles.filters.ProfileSet(context.account))).at(-1)?.args;
  const name = newest && shownName(newest.name);
  return name === undefined ? { name: "", website: "" } : { name, website: shownWebsite(newest!.website) ?? "" };
}

/** Sets the whole profile beside the account's address; an empty name removes it. */
export async function profilePlan(context: ActionContext, given: Profile, present?: Profile): Promise<Plan> {
  const next = profileOf(given.name, given.website);
  const { name, website } = next;
  const printed = printedName(name);
  const call = demandContract(context.contracts, "profiles").setProfile.populateTransaction(name, website);
  return {
    steps: [await stepOf(name === "" ? WORDS.remove : WORDS.save, call)],
    effects: (["name", "website"] as const).map((part) => ({
      label: WORDS[part],
      before: present && (present[part] || WORDS.none),
      after: next[part] || WORDS.none,
    })),
    warnings: [WORDS.forever, ...(printed === name ? [] : [WORDS.unprintable(printed)])],
    preview: { account: context.account, name, website },
  };
}
