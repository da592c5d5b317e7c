import { convertToAssets } from "../../../server/model/moneyBack.ts";
import type { VaultRequest } from "../../../server/schemas/exchange.ts";
import { hrefOf, useList } from "../../api/api.tsx";
import { ListTable, type Column } from "../../components/DataTable.tsx";
import { Fold } from "../../components/Fold.tsx";
import { When } from "../../components/When.tsx";
import { percentText } from "../../format.ts";
import { useVaultQuery, type VaultFormatter } from "./vaultFormatter.tsx";

/** The batches of redemptions. Before the first request, nothing is shown. */
export function QueueFold({ formatter }: { formatter: VaultFormatter }) {
  const { words, language, vault, brief } = formatter;
  const asked = useVaultQuery();
  const requests = useList("/v1/vault/requests", "after", asked);
  if (requests.data?.length === 0) return null;
  const waiting = brief(convertToAssets(vault, BigInt(vault.pendingShares)));
  const only = requests.data?.find(({ pendingShares }) => pendingShares === vault.pendingShares);
  const hint =
    vault.pendingShares === "0"
      ? words.noneWaits
      : only === undefined
        ? words.someWait(waiting)
        : words.oneWaits(percentText(Math.floor(only.filledBps / 100) * 100, language, 0), waiting);
  return (
    <Fold title={words.queue} hint={hint} lead={words.queueLead} isSection>
      <ListTable
        of={requests}
        caption={words.queue}
        columns={requestColumns(formatter)}
        rowKey={({ requestId }) => requestId}
        listHref={hrefOf("/v1/vault/requests", asked)}
      />
    </Fold>
  );
}

function requestColumns({ words, language, shares, cash }: VaultFormatter): Column<VaultRequest>[] {
  return [
    { title: words.request, cell: ({ requestId }) => `#${requestId}` },
    { title: words.opened, cell: ({ openedAt }) => <When at={openedAt} /> },
    { title: words.fillableFrom, cell: ({ fillableAt }) => <When at={fillableAt} isLocal /> },
    { title: words.pending, isFigure: true, cell: (one) => shares(BigInt(one.pendingShares)) },
    { title: words.filled, isFigure: true, cell: (one) => percentText(one.filledBps, language) },
    { title: words.paidAmount, isFigure: true, cell: (one) => cash(BigInt(one.claimableAssets)) },
  ];
}
