import { Alert, Anchor, Text } from "@mantine/core";
import { Link } from "wouter";
import type { Facility } from "../../../server/schemas/api.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { When } from "../../components/When.tsx";
import { inBoth, useLanguage, useWords } from "../../language.tsx";
import { dealWords } from "../../words/deal.ts";

const breachWords = inBoth({
  en: { title: (trigger: string) => `Covenant broken: ${trigger}`, since: "since", lot: "Lot" },
  ja: { title: (trigger: string) => `コベナンツ違反：${trigger}`, since: "発生日時：", lot: "ロット" },
});

/** The open breaches of a facility, for its investors and its operators alike. Outside its own page, it is named. */
export function Breaches({ facility, isNamed = false }: { facility: Facility; isNamed?: boolean }) {
  const words = useWords(breachWords);
  const deal = useWords(dealWords);
  const { language } = useLanguage();
  const { address, name, breaches, state } = facility;
  const page = isNamed ? `/facilities/${address}` : "";
  return breaches.map(({ trigger, subjectId, openedAt }) => (
    <Alert key={`${trigger} ${subjectId}`} color="red" mb="sm" title={words.title(deal.trigger[trigger])}>
      <Text size="sm">
        {isNamed && (
          <>
            <Anchor component={Link} href={page} inherit>
              {shownName(name, language)}
            </Anchor>
            {" · "}
          </>
        )}
        {words.since} <When at={openedAt} />
        {subjectId !== "0" && (
          <>
            {" · "}
            <Anchor href={`${page}#/collateral`} inherit>
              {words.lot} {subjectId}
            </Anchor>
          </>
        )}
        {" · "}
        {deal.stateHint[state]}
      </Text>
    </Alert>
  ));
}
