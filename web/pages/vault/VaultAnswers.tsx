import { Fragment, type CSSProperties, type ReactNode } from "react";
import type { VaultProspects } from "../../../server/actions/shares/prospects.ts";
import { convertToAssets, estimateMoneyBack } from "../../../server/model/moneyBack.ts";
import { max, sum } from "../../../server/protocol/bigints.ts";
import { BPS, YEAR_SEC } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { VaultHolding } from "../../../server/schemas/exchange.ts";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";
import { shownName } from "../../../server/wording/givenNames.ts";
import { centOf, roundedParts } from "../../../server/wording/shownAmounts.ts";
import { useCoins } from "../../api/coins.ts";
import { Fact } from "../../components/Fact.tsx";
import { useEarlyExit } from "../../components/LeaseTerm.tsx";
import { Split, stressed, Vital } from "../../components/Vital.tsx";
import { dateText, percentText } from "../../format.ts";
import { useLanguage } from "../../language.tsx";
import { lossText } from "../../parts/tranche/trancheTexts.ts";
import { countDigits, type OwnVault, type VaultFormatter } from "./vaultFormatter.tsx";
import { cutToTwoDigits, isSoon } from "./waits.ts";

interface Shown {
  formatter: VaultFormatter;
  own: OwnVault | undefined;
  outlook: VaultOutlook | undefined;
  prospects: VaultProspects;
  holdings: readonly VaultHolding[];
}

/** What the vault earns, what it can lose, and when it pays a small request. */
export function VaultAnswers(shown: Shown) {
  return (
    <section className="card section vitals answers" data-testid="answers">
      <Earned {...shown} />
      <Lost {...shown} />
      <Back {...shown} />
    </section>
  );
}

interface AnswerProps {
  formatter: VaultFormatter;
  title: string;
  /** Null if it is not known. */
  figure: string | null;
  tone?: string;
  unit?: string;
  parts?: readonly (readonly [label: string, assets: bigint, tone: string])[];
  last?: readonly [label: string, text: string] | undefined;
  children: ReactNode;
}

function Answer({ formatter, title, figure, tone, unit, parts = [], last, children }: AnswerProps) {
  const { words, coin, brief } = formatter;
  const amounts = parts.map(([, assets]) => assets);
  const digitCount = countDigits(sum(amounts), coin);
  const rounded = roundedParts(amounts, coin.decimalCount, 0n, digitCount);
  return (
    <Vital
      title={title}
      figure={
        figure === null ? (
          words.notKnown
        ) : (
          <>
            <span className={tone}>{figure}</span> <span className="unit">{unit}</span>
          </>
        )
      }
      scope={children}
      sketch={parts.length > 0 && <Split parts={rounded} tones={parts.map((part) => part[2])} />}
    >
      <dl className="facts">
        {parts.map(([label, , swatch], place) => (
          <Fragment key={swatch}>
            <dt>
              <i className="swatch" data-tone={swatch} style={{ "--tone": `var(--${swatch})` } as CSSProperties} />
              {label}
            </dt>
            <dd>{brief(rounded[place]!, digitCount)}</dd>
          </Fragment>
        ))}
        {last && <Fact label={last[0]}>{last[1]}</Fact>}
      </dl>
    </Vital>
  );
}

/** The visitor's shares, or else a thousand units of the token. */
function findStake({ own, formatter }: Shown) {
  const isOwn = own !== undefined && own.worthAssets > 0n;
  return { isOwn, assets: isOwn ? own.worthAssets : 1_000n * 10n ** BigInt(formatter.coin.decimalCount) };
}

function Earned(shown: Shown) {
  const { formatter, prospects, holdings } = shown;
  const { words, language, vault, coin, brief } = formatter;
  const { yieldBps, investedYieldBps } = prospects;
  if (yieldBps === null)
    return (
      <Answer formatter={formatter} title={words.earn} figure={null}>
        {vault.totalShares === "0" ? words.empty : words.noProspect}
      </Answer>
    );
  const stake = findStake(shown);
  const yearAssets = (stake.assets * BigInt(yieldBps)) / BPS;
  const exitAssets = BigInt(vault.exitAssets);
  const exactAssets = BigInt(vault.cashAssets) + sum(holdings.map(({ incomeAssets }) => BigInt(incomeAssets)));
  // The cash is cut as in the third answer, so only the invested part can be rounded up.
  const cashAssets = exactAssets - (exactAssets % centOf(coin.decimalCount, countDigits(exitAssets, coin)));
  const invested =
    investedYieldBps === null ? words.inTranches : words.investedAt(percentText(investedYieldBps, language));
  return (
    <Answer
      formatter={formatter}
      title={words.earn}
      figure={percentText(yieldBps, language)}
      tone={yieldBps < 0 ? "bad" : "vault-yield"}
      unit={words.aYear}
      parts={[
        [invested, max(0n, exitAssets - cashAssets), "senior"],
        [words.cash, cashAssets, "control"],
      ]}
      last={[
        (stake.isOwn ? words.yearOnOwn : words.yearOn)(brief(stake.assets)),
        `${yearAssets > 0n ? "+" : ""}${brief(yearAssets)}`,
      ]}
    >
      {words.yieldNote}
    </Answer>
  );
}

function Lost(shown: Shown) {
  const { formatter, prospects, holdings } = shown;
  const { words, language, vault, brief } = formatter;
  const { lossBps, downturnBps } = prospects;
  const held =
    useCoins().facilities?.filter(({ address }) =>
      holdings.some(({ facility, shares }) => facility === address && shares !== "0"),
    ) ?? [];
  const exits = held.map((facility) => <EarlyExit key={facility.address} facility={facility} />);
  const stake = findStake(shown);
  const loss = prospects.findLoss({ shares: 0n, assets: stake.assets });
  if (lossBps === null || loss === null)
    return (
      <Answer formatter={formatter} title={words.lose} figure={null}>
        {vault.totalShares === "0" ? words.empty : words.noProspect} {words.canLose}
        {exits}
      </Answer>
    );
  const { stakeAssets, lostAssets } = loss;
  const downturn = downturnBps !== null && downturnBps > 0 ? lossText(downturnBps, language) : undefined;
  return (
    <Answer
      formatter={formatter}
      title={words.lose}
      figure={lossText(lossBps, language)}
      tone={lossBps === 0 ? "" : "bad"}
      unit={words.ofStake}
      parts={[
        [words.kept, stakeAssets - lostAssets, "senior"],
        [words.lost, lostAssets, "lost"],
      ]}
      last={[(stake.isOwn ? words.ownStake : words.exampleStake)(brief(stake.assets)), brief(stakeAssets)]}
    >
      {held.length > 1 ? words.ifDefaults : words.ifDefault}{" "}
      {downturn === undefined ? words.canLose : stressed(words.ifDownturn(downturn), downturn)}
      {exits}
    </Answer>
  );
}

function EarlyExit({ facility }: { facility: Facility }) {
  const { language } = useLanguage();
  const text = useEarlyExit(facility);
  return text && <span className="warn vault-exit">{`${shownName(facility.name, language)} · ${text}`}</span>;
}

/** The answer for one share, and for how much more it holds. */
function Back({ formatter, outlook }: Shown) {
  const { words, language, vault, brief } = formatter;
  const addedShares = 10n ** BigInt(vault.shareDecimalCount);
  const isEmpty = vault.totalShares === "0";
  const back = outlook === undefined || isEmpty ? undefined : estimateMoneyBack(vault, outlook, { addedShares });
  if (outlook === undefined || typeof back !== "object")
    return (
      <Answer formatter={formatter} title={words.back} figure={null}>
        {typeof back === "string" ? words.whyUnknown[back] : isEmpty && words.empty}
      </Answer>
    );
  const addedAssets = convertToAssets(vault, addedShares);
  const earlierAssets = vault.pendingShares === "0" ? 0n : max(0n, back.assets - back.spareAssets - addedAssets);
  const isFromCash = back.inflowCount === 0;
  const toDay = (at: bigint | string) =>
    dateText(at, language, BigInt(at) - BigInt(outlook.asOfAt) < YEAR_SEC / 2n ? "day" : "date");
  return (
    <Answer
      formatter={formatter}
      title={words.back}
      figure={isSoon(back, outlook) ? words.soon : toDay(back.at)}
      unit={words.upTo(brief(cutToTwoDigits(back.roomAssets + addedAssets)))}
      parts={[
        [isFromCash ? words.earlier : words.earlierGrown, earlierAssets, "senior-soft"],
        [words.spare, back.assets - earlierAssets, "senior"],
      ]}
      last={[
        isFromCash ? words.cashToday : words.getsOn(toDay(outlook.inflows[back.inflowCount - 1]!.dueAt)),
        brief(back.assets),
      ]}
    >
      {!isFromCash ? words.fromPayments : isSoon(back, outlook) ? words.fromCash : words.heldUp}
    </Answer>
  );
}
