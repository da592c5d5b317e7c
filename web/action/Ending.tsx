import { Badge, Button, Stack, ThemeIcon, VisuallyHidden } from "@mantine/core";
import { useQuery } from "@tanstack/react-query";
import type { TransactionReceipt } from "ethers";
import { useEffect, useRef, type MouseEvent, type ReactNode } from "react";
import { unitOf } from "../../server/actions/wallet.ts";
import { Amount } from "../components/Amount.tsx";
import { Figure, Figures } from "../components/Figure.tsx";
import { Fold } from "../components/Fold.tsx";
import { Glyph } from "../components/Glyph.tsx";
import { PageFence } from "../components/PageFence.tsx";
import { Loading } from "../components/States.tsx";
import { useDemo } from "../demo/useDemo.ts";
import { useWords } from "../language.tsx";
import type { Chain } from "../wallet/chain.ts";
import { partsWords } from "../words/parts.ts";
import { movesOf } from "./moves.ts";

interface EndingProps {
  title: string;
  chain: Chain;
  receipts: readonly TransactionReceipt[];
  ending: ((receipts: readonly TransactionReceipt[]) => ReactNode) | undefined;
  onClose: () => void;
  /** The receipt, which is folded. */
  children: ReactNode;
}

/** What takes the place of a finished dialog's title. */
export function DoneMark({ title }: { title: string }) {
  const words = useWords(partsWords);
  const isDemo = useDemo() !== undefined;
  return (
    <span className="spread">
      <ThemeIcon variant="filled" radius="xl" size={44} style={{ boxShadow: "0 0 0 6px var(--tint)" }}>
        <Glyph name="check" size={24} />
      </ThemeIcon>
      <VisuallyHidden>{title}</VisuallyHidden>
      {isDemo && <Badge color="gray">{words.testMoney}</Badge>}
    </span>
  );
}

/** The result of an action. If a plan's own ending fails, the plain one is shown: an error would invite a second try. */
export function Ending(props: EndingProps) {
  const { receipts, ending, onClose, children } = props;
  const words = useWords(partsWords);
  const frame = useRef<HTMLDivElement>(null);
  // The button that had the focus is gone.
  useEffect(() => frame.current?.focus({ preventScroll: true }), []);
  const onClick = ({ target }: MouseEvent) => {
    if ((target as Element).closest("a:not([target], [download])") !== null) onClose();
  };
  const plain = <PlainEnding {...props} />;
  return (
    <Stack gap={22} mb={-16} onClick={onClick} data-testid="done">
      <Stack ref={frame} gap={22} tabIndex={-1} role="status" className="action-ending takes-focus">
        <PageFence fallback={plain}>{ending === undefined ? plain : <OwnEnding {...props} />}</PageFence>
      </Stack>
      <Fold title={words.receipt(receipts.length)} isSection>
        <Stack>{children}</Stack>
      </Fold>
    </Stack>
  );
}

const OwnEnding = ({ ending, receipts }: EndingProps) => ending?.(receipts);

/** The amounts come from the receipts, because they can differ from the preview's. */
function PlainEnding({ title, chain, receipts, onClose }: EndingProps) {
  const words = useWords(partsWords);
  const logs = receipts.flatMap((receipt) => receipt.logs);
  const {
    data: moves = [],
    isLoading,
    isError,
  } = useQuery({
    queryKey: ["moves", receipts.map(({ hash }) => hash)],
    queryFn: () =>
      Promise.all(
        movesOf(chain.account, logs).map(async (move) => ({ ...move, ...(await unitOf(chain, move.token)) })),
      ),
    staleTime: Infinity,
    networkMode: "always",
  });
  return (
    <>
      <div>
        <h2>{words.done(title)}</h2>
        <p className="dim">{isError ? words.movesUnknown : words.doneHint}</p>
      </div>
      {isLoading && <Loading lineCount={2} />}
      {moves.length > 0 && (
        <Figures perRow={2}>
          {moves.map(({ token, units, symbol, decimalCount }) => (
            <Figure key={token} label={units < 0n ? words.sent : words.received}>
              <Amount assets={units < 0n ? -units : units} decimalCount={decimalCount} unit={symbol} />
            </Figure>
          ))}
        </Figures>
      )}
      <Button size="md" onClick={onClose}>
        {words.close}
      </Button>
    </>
  );
}
