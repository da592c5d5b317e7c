import { Button } from "@mantine/core";
import { Link } from "wouter";
import type { Bond } from "../../../server/schemas/registry.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { hrefOf, useList } from "../../api/api.tsx";
import { Amount } from "../../components/Amount.tsx";
import { ListTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Empty } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { useOwn } from "../../own.ts";
import { fleetWords } from "../../parts/fleet/fleetWords.ts";
import { Mark } from "../../parts/fleet/Mark.tsx";
import { useMoney } from "../../parts/fleet/money.ts";
import { useIsOwn } from "../../parts/fleet/whose.ts";

/** The bonds of lots, and how much is missing. */
export function BondsPart({ operator }: { operator: string | undefined }) {
  const words = useWords(fleetWords);
  const money = useMoney();
  const isOwn = useIsOwn();
  const query = { operator, kind: "lot", isCounted: "true" };
  const bonds = useList("/v1/bonds", "after", { query });
  const shown = (assets: string) => (money === undefined ? "…" : <Amount assets={assets} {...money} digitCount={0} />);
  return (
    <Section title={words.bondsTitle} lead={words.bondsLead}>
      <ListTable
        of={bonds}
        empty={<Empty title={words.noBonds} />}
        caption={words.bondsTitle}
        rowKey={({ bondId }) => bondId}
        listHref={hrefOf("/v1/bonds", { query })}
        columns={[
          { title: words.lot, cell: ({ lotId }) => lotId },
          { title: words.standing, isFigure: true, cell: (bond) => shown(bond.assets) },
          { title: words.required, isFigure: true, cell: (bond) => shown(bond.requiredAssets) },
          { title: words.unbonding, isFigure: true, cell: (bond) => shown(bond.unbondingAssets) },
          { title: words.slashed, isFigure: true, cell: (bond) => shown(bond.slashedAssets) },
          {
            title: words.state,
            cell: ({ isMet }) => <Mark tone={isMet ? "good" : "bad"}>{isMet ? words.met : words.short}</Mark>,
          },
          { title: "", cell: (bond) => isOwn(bond.operator ?? undefined) && <PostButton bond={bond} /> },
        ]}
      />
    </Section>
  );
}

/** Pays what is missing of a bond. For a lot that was passed on, it opens the form that asks for a limit. */
export function PostButton({ bond }: { bond: Bond }) {
  const words = useWords(fleetWords);
  const lotId = bond.lotId ?? "0";
  const isPassed = useOwn(
    ["isPassed", lotId, String(bond.isMet)],
    async ({ contracts }) => !bond.isMet && (await contracts.registry.tenureOf(lotId)) > 0n,
  );
  const action = planned(words.postTitle(lotId), async (context) => {
    const { postBond } = await import("../../../server/actions/operator/bonds.ts");
    return await postBond.plan(context, { lot: BigInt(lotId) });
  });
  if (bond.isMet) return null;
  return isPassed === true ? (
    <Button component={Link} href={`/actions?action=operator+bond&lot=${lotId}`} size="xs" variant="default">
      {words.post}
    </Button>
  ) : (
    <ActionButton action={action} size="xs" variant="default">
      {words.post}
    </ActionButton>
  );
}
