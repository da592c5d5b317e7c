import { Stack } from "@mantine/core";
import { Link } from "wouter";
import { cancelRedemption, take, waitingIn } from "../../../server/actions/vault/vault.ts";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";
import { ActionButton } from "../../action/action.tsx";
import { planned } from "../../action/planned.tsx";
import { DataTable } from "../../components/DataTable.tsx";
import { Fact } from "../../components/Fact.tsx";
import { Glyph } from "../../components/Glyph.tsx";
import type { OwnVault, VaultFormatter } from "./vaultFormatter.tsx";
import { PaidInFull } from "./WaitsSection.tsx";

interface OwnProps {
  formatter: VaultFormatter;
  outlook: VaultOutlook | undefined;
  own: OwnVault;
}

/** The visitor's shares and requests, with the buttons that claim and cancel. */
export function OwnCard({ formatter, outlook, own }: OwnProps) {
  const { words, place, cash, shares } = formatter;
  const waitingShares = waitingIn(own.requests);
  return (
    <Stack component="section" className="card vault-own" gap="sm">
      <div>
        <h2>{words.own}</h2>
        <b className="figure">{cash(own.worthAssets)}</b>
      </div>
      <dl className="facts">
        <Fact label={words.sharesLabel}>{shares(own.shares)}</Fact>
        <Fact label={words.queue}>{waitingShares > 0n ? shares(waitingShares) : words.none}</Fact>
        {waitingShares > 0n && outlook !== undefined && (
          <Fact label={words.expected}>
            <PaidInFull formatter={formatter} outlook={outlook} asked={{ laterShares: own.laterShares }} />
          </Fact>
        )}
        {own.claimableShares > 0n && <Fact label={words.claimable}>{cash(own.claimableAssets)}</Fact>}
      </dl>
      {own.claimableShares > 0n && (
        <ActionButton action={planned(take.title, (context) => take.plan(context, { currency: place }))} size="sm">
          {words.claim}
        </ActionButton>
      )}
      {own.requests.length > 0 && (
        <div>
          <DataTable
            caption={words.requests}
            rows={own.requests}
            rowKey={({ requestId }) => String(requestId)}
            columns={[
              { title: words.request, cell: ({ requestId }) => `#${String(requestId)}` },
              { title: words.pending, isFigure: true, cell: (one) => shares(one.pendingShares) },
              { title: words.claimable, isFigure: true, cell: (one) => shares(one.claimableShares) },
              {
                title: "",
                isFigure: true,
                cell: (one) =>
                  one.pendingShares + one.cancelledShares > 0n && (
                    <ActionButton
                      action={planned(cancelRedemption.title, (context) =>
                        cancelRedemption.plan(context, { currency: place, request: one.requestId }),
                      )}
                      size="xs"
                      variant="default"
                    >
                      {one.pendingShares > 0n ? words.cancel : words.takeBack}
                    </ActionButton>
                  ),
              },
            ]}
          />
        </div>
      )}
      <Link href="/portfolio" className="link">
        {words.toPortfolio} <Glyph name="arrow" />
      </Link>
    </Stack>
  );
}
