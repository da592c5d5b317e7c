import { Redirect, useSearchParams } from "wouter";
import { tradeRefusalOf } from "../../../../server/protocol/financing/offering.ts";
import { useWholeList } from "../../../api/api.tsx";
import { Answered, Loading } from "../../../components/States.tsx";
import { tradeHref } from "../../../parts/tranche/tradeHref.ts";

/** Leads from `/trade?class=` to that tranche. Without one, it takes the facility that has paid longest. */
export default function TradeRedirect() {
  const facilities = useWholeList("/v1/facilities", "after", { query: { limit: 200 } });
  const { class: token, ...form } = Object.fromEntries(useSearchParams()[0]);
  if (facilities.hasMore && facilities.problem === undefined) return <Loading lineCount={6} />;
  return (
    <Answered of={facilities} isEmpty={() => false}>
      {(list) => {
        const all = list
          .toSorted((one, other) => other.paymentCount - one.paymentCount)
          .flatMap((facility) => facility.classes.map((of) => ({ facility, of })));
        const chosen =
          all.find(({ of }) => of.token.toLowerCase() === token?.toLowerCase()) ??
          all.find(({ facility, of }) => tradeRefusalOf(facility, of) === undefined);
        return <Redirect replace to={chosen ? tradeHref(chosen.facility.address, chosen.of.classIndex, form) : "/"} />;
      }}
    </Answered>
  );
}
