import { Table, Text } from "@mantine/core";
import type { ReactNode } from "react";
import { Link } from "wouter";
import type { Weighted } from "../../../server/model/netValue.ts";
import { WAD } from "../../../server/protocol/units.ts";
import type { FacilityLoan } from "../../../server/schemas/money.ts";
import { StateBadge } from "../../components/Badges.tsx";
import { useMoney } from "../../components/Money.tsx";
import { When } from "../../components/When.tsx";
import { amountText, dateText, percentText, priceText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { stateWords } from "../../parts/loans/stateWords.ts";
import { ProspectText } from "../../parts/tranche/ProspectText.tsx";
import { useTrancheTitle } from "../../parts/tranche/useTrancheTitle.ts";
import { Bare, useBareText } from "./amounts.tsx";
import { ownShares, type Loan, type VaultPosition } from "./figures.ts";
import { findMarket, findMarketPosition, type Books, type HeldTranche } from "./holdings.ts";
import { portfolioWords } from "./portfolioWords.ts";
import { To, TrancheActions } from "./PositionActions.tsx";
import { isTroubled } from "./tasks.ts";
import type { Prospects } from "./useProspects.ts";

export const FIGURE_COLUMNS = ["cost", "value", "yearly", "inDefault"] as const;

interface RowProps extends Partial<Record<(typeof FIGURE_COLUMNS)[number], ReactNode>> {
  title: ReactNode;
  /** The second line, below the title. */
  note?: ReactNode;
  actions?: ReactNode;
  className?: string;
}

export function Row({ title, note, actions, className, ...figures }: RowProps) {
  return (
    <Table.Tr className={className}>
      <Table.Td className="wraps">
        {title}
        {note !== undefined && <small>{note}</small>}
      </Table.Td>
      {FIGURE_COLUMNS.map((column) => (
        <Table.Td key={column} className="end" data-column={column}>
          {figures[column]}
        </Table.Td>
      ))}
      <Table.Td data-column="actions">{actions !== undefined && <div>{actions}</div>}</Table.Td>
    </Table.Tr>
  );
}

/** The amount below a loss in percent. What the percentage is of stands below it, unless that is the shown value. */
export function Lost({ loss, assets }: Pick<Weighted, "loss" | "assets">) {
  const words = useWords(portfolioWords);
  const text = useBareText();
  if (loss === null || loss.lostAssets === 0n) return null;
  const { stakeAssets, lostAssets } = loss;
  const isValue = assets !== null && text(assets) === text(stakeAssets);
  return (
    <>
      <small>
        <Bare assets={-lostAssets} isEstimate />
      </small>
      {stakeAssets > 0n && !isValue && <small>{words.ofStake(text(stakeAssets))}</small>}
    </>
  );
}

function showProspect(of: ReturnType<Prospects["get"]>, yieldNote?: string | false) {
  return (
    of && {
      yearly: (
        <>
          <ProspectText of={of} name="yieldBps" />
          {yieldNote && <small>{yieldNote}</small>}
        </>
      ),
      inDefault: (
        <>
          <ProspectText of={of} name="lossBps" />
          <Lost loss={of.loss} assets={of.assets} />
        </>
      ),
    }
  );
}

/** Writes a number of shares, without decimals if it is whole. */
function useSharesText(): (shares: bigint | string, decimalCount: number) => string {
  const { language } = useLanguage();
  return (shares, decimalCount) => amountText(shares, decimalCount, language).replace(/\.00$/, "");
}

interface HoldingProps {
  prospects: Prospects;
  /** Several holdings have money ready, so each shows its own, with a button. */
  claimsApart: boolean;
}

export function TrancheRow({ of, prospects, claimsApart }: HoldingProps & { of: HeldTranche }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const [text, sharesText] = [useBareText(), useSharesText()];
  const { position, facility, markets, loans, readyAssets } = of;
  const { token, shares, postedShares, frozenShares, unlockAt, exitPriceWad, valueState, xirrBps } = position;
  const title = useTrancheTitle()(token) ?? position.facilityName;
  const count = (some: bigint | string) => sharesText(some, position.assetDecimalCount);
  const hasClaim = claimsApart && readyAssets > 0n;
  const yieldNote =
    xirrBps === null
      ? facility?.state === "Raising" && words.atIssue
      : words.yearlySoFar(percentText(xirrBps, language));
  return (
    <Row
      title={
        <>
          <Link href={`/facilities/${position.facility}`}>{title}</Link>{" "}
          {facility && isTroubled(facility) && (
            <StateBadge
              state={facility.state}
              isInArrears={facility.arrears !== null}
              isUnwound={facility.unwoundAt !== null}
            />
          )}
        </>
      }
      note={
        <>
          {words.sharesOf(count(ownShares(position)), position.symbol)}
          {postedShares !== "0" && (shares === "0" ? words.allPosted : words.posted(count(postedShares)))}
          {frozenShares !== "0" && <span className="bad">{words.frozenShares(count(frozenShares))}</span>}
          {hasClaim && words.toClaim(text(readyAssets))}
          {unlockAt !== null && (
            <>
              {words.locked} <When at={unlockAt} isLocal />
            </>
          )}
        </>
      }
      cost={<Bare assets={position.unknownCostShares === undefined ? position.costAssets : null} />}
      value={
        <>
          <Bare assets={position.valueAssets} />
          {valueState === "Usable" ? (
            exitPriceWad !== null && <small>{words.atPrice(priceText(exitPriceWad, language))}</small>
          ) : (
            <small className={valueState === "Escrow" ? "" : "warn"}>{words.valueStates[valueState]}</small>
          )}
        </>
      }
      {...showProspect(prospects.get(token), yieldNote)}
      actions={<TrancheActions position={position} markets={markets} loans={loans} hasClaim={hasClaim} />}
    />
  );
}

/** A holding in an older deployment's vault. */
export function VaultRow({ of, prospects }: { of: VaultPosition; prospects: Prospects }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  const { decimalCount } = useMoney();
  const [text, sharesText] = [useBareText(), useSharesText()];
  const { asset, queuedShares, valueAssets, claimableAssets, shareDecimalCount } = of;
  const shares = BigInt(of.shares) + BigInt(queuedShares);
  const scaledAssets = (BigInt(valueAssets) * WAD * 10n ** BigInt(shareDecimalCount)) / 10n ** BigInt(decimalCount);
  return (
    <Row
      title={words.vault}
      note={
        <>
          {words.sharesOf(sharesText(shares, shareDecimalCount), of.symbol)}
          {queuedShares !== "0" && words.queued(sharesText(queuedShares, shareDecimalCount))}
          {claimableAssets !== "0" && words.toClaim(text(claimableAssets))}
          <Text component="small" display="block" inherit>
            {words.leaveVault}
          </Text>
        </>
      }
      cost={<Bare assets={of.unknownCostShares === undefined ? of.costAssets : null} />}
      value={
        <>
          <Bare assets={valueAssets} />
          {shares > 0n && <small>{words.atPrice(priceText(scaledAssets / shares, language))}</small>}
        </>
      }
      {...showProspect(prospects.get(asset))}
    />
  );
}

interface MarketProps {
  books: Books;
  of: Loan;
}

function useCollateralName({ books, of }: MarketProps): string {
  const { market } = useWords(portfolioWords);
  return useTrancheTitle()(findMarket(books, of)?.params.collateralToken) ?? (of.symbol || market);
}

export function LentRow({ prospects, ...props }: MarketProps & { prospects: Prospects }) {
  const [words, states] = [useWords(portfolioWords), useWords(stateWords)];
  const { language } = useLanguage();
  const text = useBareText();
  const { marketId, supplyAssets, cashAssets, collectedAssets, isWindingUp } = props.of;
  const repaidAt = findMarketPosition(props.books, props.of)?.outlook?.repaidAt;
  const rest =
    repaidAt === undefined
      ? words.restUnknown
      : repaidAt === null
        ? words.restShort
        : words.restBy(dateText(repaidAt, language, "month"));
  return (
    <Row
      title={<Link href={`/markets/${marketId}?tab=lend`}>{words.moneyLent}</Link>}
      note={
        <>
          {words.lentAgainst(useCollateralName(props))}
          {isWindingUp ? words.inWindUp(text(collectedAssets), text(cashAssets)) : words.canTake(text(cashAssets))}
          {!isWindingUp && cashAssets !== supplyAssets && rest}
        </>
      }
      value={<Bare assets={supplyAssets} />}
      {...showProspect(prospects.get(marketId))}
      {...(isWindingUp && { yearly: "—" })}
      actions={
        <To href={`/markets/${marketId}?tab=lend&withdraw`} text={isWindingUp ? states.collect : words.withdraw} />
      }
    />
  );
}

/** A loan in a market, or shares that are pledged there without one. */
export function LoanRow({ books, of }: MarketProps) {
  const [words, states] = [useWords(portfolioWords), useWords(stateWords)];
  const { language } = useLanguage();
  const text = useBareText();
  const [name, href] = [useCollateralName({ books, of }), `/markets/${of.marketId}`];
  if (of.borrowAssets === "0")
    return (
      <Row
        title={<Link href={href}>{words.pledge}</Link>}
        note={name}
        actions={<To href={`${href}?tab=repay`} text={words.takeBack} />}
      />
    );
  const repaidAt = findMarketPosition(books, of)?.course?.repaidAt;
  const end =
    repaidAt === undefined
      ? words.endUnknown
      : repaidAt === null
        ? words.notRepaid
        : words.repaidIn(dateText(repaidAt, language, "month"));
  return (
    <Row
      title={<Link href={href}>{words.loan}</Link>}
      note={
        <>
          {words.loanTerms(name)}
          {findMarket(books, of)?.isOlder === true ? states.older : end}
          {of.countedDebtAssets !== of.borrowAssets && words.countedUpTo(text(of.borrowAssets))}
        </>
      }
      value={<Bare assets={-BigInt(of.countedDebtAssets)} />}
      yearly={words.costs(percentText(of.borrowRateBps, language))}
      inDefault={<span className="dim">{words.stillOwed}</span>}
      actions={<To href={`${href}?tab=repay`} text={words.repay} />}
    />
  );
}

export function FacilityLoanRow({ of }: { of: FacilityLoan }) {
  const words = useWords(portfolioWords);
  const { language } = useLanguage();
  return (
    <Row
      title={<Link href={`/facilities/${of.facility}`}>{of.facilityName}</Link>}
      note={words.onHardware}
      value={<Bare assets={-BigInt(of.owedAssets)} />}
      yearly={words.costs(percentText(of.rateBps, language))}
      inDefault={<span className="dim">{words.stillOwed}</span>}
    />
  );
}
