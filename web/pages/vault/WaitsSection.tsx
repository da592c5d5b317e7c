import { convertToAssets, estimateMoneyBack, type AskedShares } from "../../../server/model/moneyBack.ts";
import { DAY_SEC, YEAR_SEC } from "../../../server/protocol/seconds.ts";
import type { VaultOutlook } from "../../../server/schemas/vaultOutlook.ts";
import { DataTable } from "../../components/DataTable.tsx";
import { Section } from "../../components/Section.tsx";
import { When } from "../../components/When.tsx";
import { percentText } from "../../format.ts";
import { findPartBps, type OwnVault, type VaultFormatter } from "./vaultFormatter.tsx";
import { findRoundAmount, isSoon, listMarks } from "./waits.ts";

const EXAMPLE_PERCENTS = [5n, 25n];

interface Row {
  readonly title: string;
  readonly note: string;
  readonly addedShares: bigint;
}

interface WaitsProps {
  formatter: VaultFormatter;
  outlook: VaultOutlook;
  own: OwnVault | undefined;
}

/** When requests of several sizes would be paid in full. */
export function WaitsSection({ formatter, outlook, own }: WaitsProps) {
  const { words, vault } = formatter;
  const allCount = outlook.inflows.length;
  const toMarks = ({ addedShares }: Row) => {
    const back = estimateMoneyBack(vault, outlook, { addedShares });
    if (typeof back === "string" || allCount === 0) return "—";
    return (
      <div className="vault-marks" role="img" aria-label={words.paymentsOf(back.inflowCount, allCount)}>
        {listMarks(back.inflowCount, allCount).map((isTaken, place) => (
          <i key={place} data-is-taken={isTaken} />
        ))}
      </div>
    );
  };
  return (
    <Section title={words.waits} lead={words.waitsLead} className="vault-waits">
      <DataTable
        caption={words.waits}
        rows={listRows(formatter, own)}
        rowKey={({ title, note }) => title + note}
        columns={[
          {
            title: words.asked,
            cell: ({ title, note }) => (
              <>
                <b>{title}</b>
                <small>{note}</small>
              </>
            ),
          },
          { title: words.payments, wraps: true, cell: toMarks },
          {
            title: words.paidInFull,
            isFigure: true,
            cell: ({ addedShares }) => <PaidInFull formatter={formatter} outlook={outlook} asked={{ addedShares }} />,
          },
        ]}
      />
    </Section>
  );
}

/** The visitor's shares, two round amounts, and all that does not wait yet. */
function listRows({ words, language, vault, brief }: VaultFormatter, own: OwnVault | undefined): Row[] {
  const [exitAssets, totalShares] = [BigInt(vault.exitAssets), BigInt(vault.totalShares)];
  const freeShares = totalShares - BigInt(vault.pendingShares);
  const amounts = EXAMPLE_PERCENTS.map((percent) => (exitAssets * percent) / 100n).filter((assets) => assets > 0n);
  const rows = amounts
    .map(findRoundAmount)
    .map((assets) => ({
      title: brief(assets),
      note: words.ofVault(percentText(findPartBps(vault, assets), language, 0)),
      addedShares: (assets * totalShares) / exitAssets,
    }))
    .filter(({ addedShares }) => addedShares < freeShares);
  if (own !== undefined && own.shares > 0n) {
    const isAll = own.requests.every((one) => one.pendingShares + one.cancelledShares === 0n);
    const assets = isAll ? own.worthAssets : convertToAssets(vault, own.shares);
    rows.push({ title: brief(assets), note: isAll ? words.allOwn : words.otherOwn, addedShares: own.shares });
  }
  rows.sort((one, other) => Number(one.addedShares - other.addedShares));
  return [...rows, { title: words.everything, note: words.allLeave, addedShares: freeShares }];
}

/** The day on which a request is paid in full and the time until then, or why that is not known. */
export function PaidInFull({ formatter, outlook, asked }: Omit<WaitsProps, "own"> & { asked: AskedShares }) {
  const { words, vault } = formatter;
  const back = estimateMoneyBack(vault, outlook, asked);
  if (typeof back === "string")
    return (
      <>
        <b>{words.notKnown}</b>
        <small className="vault-reason">{words.whyUnknown[back]}</small>
      </>
    );
  const waitSec = Number(back.at) - Number(outlook.asOfAt);
  const dayCount = Math.max(1, Math.round(waitSec / DAY_SEC));
  const span = dayCount < 28 ? words.afterDays(dayCount) : words.afterMonths(Math.round((waitSec * 12) / YEAR_SEC));
  return (
    <>
      <b>
        <When at={back.at} isDateOnly />
      </b>
      <small>{isSoon(back, outlook) ? words.soon : span}</small>
    </>
  );
}
