import { Badge, SegmentedControl } from "@mantine/core";
import { useSearchParams } from "wouter";
import { convertToAssets } from "../../../server/model/moneyBack.ts";
import { sum } from "../../../server/protocol/bigints.ts";
import { DOLLAR } from "../../../server/protocol/currencies.ts";
import type { Vault, VaultHolding } from "../../../server/schemas/exchange.ts";
import { useApiQuery, useWholeList, type Answer } from "../../api/api.tsx";
import { useModules } from "../../api/modules.ts";
import { Amount } from "../../components/Amount.tsx";
import { Figure, Figures } from "../../components/Figure.tsx";
import { PageHead } from "../../components/PageHead.tsx";
import { Answered, Loading } from "../../components/States.tsx";
import { percentText, priceText } from "../../format.ts";
import { useWords } from "../../language.tsx";
import { useOwn } from "../../own.ts";
import { HoldingsSection } from "./HoldingsSection.tsx";
import { OwnCard } from "./OwnCard.tsx";
import { PriceSection } from "./PriceSection.tsx";
import { QueueFold } from "./QueueFold.tsx";
import { useVaultProspects } from "./useVaultProspects.ts";
import { VaultAnswers } from "./VaultAnswers.tsx";
import { VaultForm } from "./VaultForm.tsx";
import { findPartBps, isShort, ownVault, useVaultFormatter, useVaultQuery } from "./vaultFormatter.tsx";
import { VaultHolds } from "./VaultHolds.tsx";
import { VaultOffers } from "./VaultOffers.tsx";
import { VaultRules } from "./VaultRules.tsx";
import { vaultWords } from "./vaultWords.ts";
import { WaitsSection } from "./WaitsSection.tsx";
import "./vault.css";

/** The income vault: its size, what it earns and can lose, its price over time, and when money comes back. */
export default function VaultPage() {
  const words = useWords(vaultWords);
  const asked = useVaultQuery();
  const [, setSearch] = useSearchParams();
  const others = useApiQuery("/v1/deployment").data?.vaults ?? [];
  const answer = useApiQuery("/v1/vault", asked);
  const holdings = useWholeList("/v1/vault/holdings", "after", asked);
  const held = holdings.data?.filter(({ shares }) => shares !== "0");
  const vault = answer.data;
  return (
    <>
      <PageHead
        title={words.title}
        badge={vault && <OpenBadge vault={vault} />}
        lead={
          <span className="dim">
            {vault?.isSeniorOnly === true ? words.leadOfSeniors : words.lead}{" "}
            {held && <b>{words.holdsCount(held.length)}</b>}
          </span>
        }
        figures={vault && <HeadFigures vault={vault} held={held} />}
      />
      {others.length > 0 && (
        <SegmentedControl
          mb="md"
          aria-label={words.currency}
          value={asked.query.currency ?? DOLLAR}
          onChange={(currency) => setSearch({ currency })}
          data={[DOLLAR, ...others.map(({ code }) => code)]}
        />
      )}
      <Answered of={answer} loading={<Loading lineCount={6} />}>
        {(shown) => <Whole key={shown.address} vault={shown} holdings={holdings} />}
      </Answered>
    </>
  );
}

function OpenBadge({ vault }: { vault: Vault }) {
  const words = useWords(vaultWords);
  const isOpen = useModules().isOpen("vault") && !vault.isPaused && vault.isUsable && !isShort(vault);
  return (
    <Badge color={isOpen ? "green" : "yellow"} className="badge">
      {isOpen ? words.isOpen : words.isClosed}
    </Badge>
  );
}

function HeadFigures({ vault, held }: { vault: Vault; held: VaultHolding[] | undefined }) {
  const { words, language, coin, brief } = useVaultFormatter(vault);
  const waitingAssets = convertToAssets(vault, BigInt(vault.pendingShares));
  const part = (assets: bigint, digitCount: number) => percentText(findPartBps(vault, assets), language, digitCount);
  return (
    <Figures>
      <Figure
        label={words.size}
        note={held && words.invested(part(sum(held.map(({ exitAssets }) => BigInt(exitAssets))), 0))}
      >
        <Amount assets={vault.exitAssets} {...coin} digitCount={0} />
      </Figure>
      <Figure
        label={words.sharePrice}
        note={vault.isUsable ? words.noFee : words.unusable}
        tone={vault.isUsable ? undefined : "warn"}
      >
        {priceText(vault.exitWad, language)}
      </Figure>
      <Figure label={words.leaving} note={words.ofVault(part(waitingAssets, 1))}>
        {brief(waitingAssets)}
      </Figure>
    </Figures>
  );
}

function Whole({ vault, holdings }: { vault: Vault; holdings: Answer<VaultHolding[]> }) {
  const formatter = useVaultFormatter(vault);
  const outlook = useApiQuery("/v1/vault/outlook", useVaultQuery());
  const prospects = useVaultProspects(vault);
  const own = useOwn(["vault", vault.address], (chain) => ownVault(chain, formatter.place));
  const shown = { formatter, own, outlook: outlook.data };
  return (
    <>
      <VaultHolds formatter={formatter} />
      <VaultOffers holdings={holdings.data ?? []} formatter={formatter} />
      {prospects === undefined || outlook.isLoading || holdings.isLoading ? (
        <Loading lineCount={6} />
      ) : (
        <VaultAnswers {...shown} prospects={prospects} holdings={holdings.data ?? []} />
      )}
      <div className="vault-columns section">
        <div>
          <Answered of={outlook}>
            {(known) => (
              <>
                <PriceSection formatter={formatter} outlook={known} />
                {vault.totalShares !== "0" && <WaitsSection {...shown} outlook={known} />}
              </>
            )}
          </Answered>
        </div>
        <div>
          <VaultForm {...shown} />
          {own !== undefined && (own.shares > 0n || own.requests.length > 0) && <OwnCard {...shown} own={own} />}
        </div>
      </div>
      <HoldingsSection formatter={formatter} holdings={holdings} prospects={prospects} />
      <QueueFold formatter={formatter} />
      <VaultRules formatter={formatter} outlook={outlook.data} />
    </>
  );
}
