import type { ReactNode } from "react";
import type { Facility } from "../../../server/schemas/api.ts";
import { useApiQuery } from "../../api/api.tsx";
import { Answered } from "../../components/States.tsx";
import { useLanguage } from "../../language.tsx";
import { useSigns } from "../../signs.tsx";
import type { Facts } from "./explained.ts";

interface WithFactsProps {
  facility: Facility;
  /** Shown below the error if the facts cannot be read. */
  without?: ReactNode;
  children: (facts: Facts) => ReactNode;
}

/** Shows its content once a facility's value and calendar are read. */
export function WithFacts({ facility, without, children }: WithFactsProps) {
  const { language } = useLanguage();
  const signs = useSigns();
  const asked = { params: { address: facility.address } };
  const value = useApiQuery("/v1/facilities/:address/value", asked);
  const calendar = useApiQuery("/v1/facilities/:address/calendar", asked);
  return (
    <>
      <Answered of={value}>
        {(worth) => (
          <Answered of={{ ...calendar, isStale: calendar.isStale && !value.isStale }}>
            {({ items }) => children({ facility, value: worth, calendar: items, language, signs })}
          </Answered>
        )}
      </Answered>
      {[value, calendar].some(({ data, problem }) => problem && !data) && without}
    </>
  );
}
