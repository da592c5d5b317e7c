import type { Bond } from "../../../server/protocol/api/registry.ts";
import { ActionButton, type Action, type ActionStep, type Plan } from "../../action/action.tsx";
import { approvalOf } from "../../action/approval.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import type { Chain } from "../../wallet/chain.ts";
import { Amount } from "../../components/Amount.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { Answered, Empty } from "../../components/States.tsx";
import { useWords } from "../../language.tsx";
import { fleetWords } from "./fleetWords.ts";
import { Mark } from "./Mark.tsx";
import { useMoney, type Money } from "./money.ts";
import { useFormatter } from "./useFormatter.ts";
import { useIsOwn } from "./whose.ts";

/** The bonds of lots, and how much is missing. */
export function BondsPart({ operator }: { operator: string | undefined }) {
  const words = useWords(fleetWords);
  const money = useMoney();
  const isOwn = useIsOwn();
  const query = { operator, kind: "lot" };
  const bonds = useList("/v1/bonds", "after", { query });
  const shown = (assets: string) => (money === undefined ? "…" : <Amount assets={assets} {...money} digitCount={0} />);
  return (
    <Section title={words.bondsTitle} lead={words.bondsLead}>
      <Answered of={bonds} empty={<Empty title={words.noBonds} />}>
        {(list) => (
          <DataTable<Bond>
            caption={words.bondsTitle}
            rows={list}
            rowKey={({ bondId }) => bondId}
            listHref={hrefOf("/v1/bonds", { query })}
            more={bonds}
            columns={[
              { key: "lot", title: words.lot, cell: ({ lotId }) => lotId },
              { key: "assets", title: words.standing, isFigure: true, cell: (bond) => shown(bond.assets) },
              { key: "required", title: words.required, isFigure: true, cell: (bond) => shown(bond.requiredAssets) },
              { key: "away", title: words.unbonding, isFigure: true, cell: (bond) => shown(bond.unbondingAssets) },
              { key: "cover", title: words.cover, isFigure: true, cell: (bond) => shown(bond.coverAssets) },
              { key: "slashed", title: words.slashed, isFigure: true, cell: (bond) => shown(bond.slashedAssets) },
              {
                key: "state",
                title: words.state,
                cell: ({ isMet }) => <Mark tone={isMet ? "good" : "bad"}>{isMet ? words.met : words.short}</Mark>,
              },
              {
                key: "act",
                title: "",
                cell: (bond) =>
                  isOwn(bond.operator ?? undefined) && money !== undefined && <PostButton bond={bond} money={money} />,
              },
            ]}
          />
        )}
      </Answered>
    </Section>
  );
}

function PostButton({ bond, money }: { bond: Bond; money: Money }) {
  const words = useWords(fleetWords);
  const format = useFormatter(money);
  const plan = async (chain: Chain): Promise<Plan> => {
    const { bonds, classToken } = chain.contracts;
    const [standing, required, balance] = await Promise.all([
      bonds.standingAssets(bond.bondId),
      bonds.requiredLotAssets(BigInt(bond.lotId ?? 0)),
      classToken(money.asset).balanceOf(chain.account), // `classToken` fits any ERC-20
    ]);
    const lacking = required > standing ? required - standing : 0n;
    if (balance < lacking) {
      const { FailedAction } = await import("../../wallet/chain.ts");
      const facts = { neededAssets: String(lacking), balanceAssets: String(balance) };
      throw new FailedAction("Wallet_LacksAssets", facts);
    }
    const amount = (assets: bigint) => <Amount assets={assets} {...money} />;
    const allow = await approvalOf(chain, {
      token: money.asset,
      spender: chain.addresses.bonds,
      units: lacking,
      label: words.allow,
    });
    const post: ActionStep = { label: words.post, run: () => bonds.post(bond.bondId, lacking) };
    return {
      effects: [
        format.final(words.post, lacking),
        { label: words.standing, before: amount(standing), after: amount(standing + lacking), tone: "good" },
        { label: words.balance, before: amount(balance), after: amount(balance - lacking) },
      ],
      steps: [...allow, post],
    };
  };
  const action: Action = { title: words.postTitle(bond.lotId ?? ""), plan };
  return (
    !bond.isMet && (
      <ActionButton action={action} size="xs" variant="default">
        {words.post}
      </ActionButton>
    )
  );
}
