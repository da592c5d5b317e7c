import { shownName } from "../../../server/wording/givenNames.ts";
import { useWholeList } from "../../api/api.tsx";
import { useLanguage } from "../../language.tsx";

/** The name of the facility at an address; undefined for any other account, and until it is known. */
export function useFacilityName(payee: string): string | undefined {
  const { language } = useLanguage();
  const name = useWholeList("/v1/facilities", "after", {}).data?.find(({ address }) => address === payee)?.name;
  return name && shownName(name, language);
}
