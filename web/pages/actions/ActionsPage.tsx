import { Select, Stack } from "@mantine/core";
import { useSearchParams } from "wouter";
import { GROUPS, type Action } from "../../../server/actions/action.ts";
import { CATALOGUE } from "../../../server/actions/catalogue.ts";
import { isOffered } from "../../../server/actions/modules.ts";
import { useModules } from "../../api/modules.ts";
import { PageHead } from "../../components/PageHead.tsx";
import { useLanguage, useWords } from "../../language.tsx";
import { ActionForm } from "../../action/ActionForm.tsx";
import { actionsWords } from "../../action/actionsWords.ts";

const keyOf = ({ group, name }: Action) => `${group} ${name}`;

/** A link may name the subject of an action. It cannot set an amount or a receiver, because anyone can send a link. */
const LINKED_FIELDS = ["facility", "lot", "currency"];

/** A form for each action of the catalogue. `?action=operator+buy&lot=1` chooses one, and its subject. */
export default function ActionsPage() {
  const words = useWords(actionsWords);
  const { language } = useLanguage();
  const [search, setSearch] = useSearchParams();
  const modules = useModules();
  const chosen = CATALOGUE.find((action) => keyOf(action) === search.get("action"));
  // A link to an action of a closed module still opens its form, whose plan says what is possible.
  const offered = CATALOGUE.filter((action) => action === chosen || isOffered(action, modules));
  const given = Object.fromEntries([...search].filter(([name]) => LINKED_FIELDS.includes(name)));
  const groups = Object.entries(GROUPS).map(([group, title]) => ({
    group: title[language],
    items: offered
      .filter((action) => action.group === group)
      .map((action) => ({
        value: keyOf(action),
        label: action.title[language],
      })),
  }));
  return (
    <>
      <PageHead title={words.title} lead={words.lead} />
      <Stack className="card" maw={600}>
        <Select
          label={words.action}
          placeholder={words.choose}
          data={groups.filter(({ items }) => items.length > 0)}
          value={chosen === undefined ? null : keyOf(chosen)}
          onChange={(action) => setSearch(action === null ? {} : { action })}
          allowDeselect={false}
          searchable
        />
        {chosen !== undefined && <ActionForm key={search.toString()} action={chosen} given={given} />}
      </Stack>
    </>
  );
}
