import { Button, Stack } from "@mantine/core";
import { useTimeout } from "@mantine/hooks";
import { skipToken, useQuery } from "@tanstack/react-query";
import { useState, type MouseEvent } from "react";
import { amount, figureText } from "../../server/actions/figures.ts";
import { unitOf } from "../../server/actions/stablecoin/wallet.ts";
import { shownDigitCount } from "../../server/wording/shownAmounts.ts";
import { Amount } from "../components/Amount.tsx";
import { useShowDialog } from "../components/DialogPlace.tsx";
import { Fold } from "../components/Fold.tsx";
import { Glyph } from "../components/Glyph.tsx";
import { PageFence } from "../components/PageFence.tsx";
import { Loading } from "../components/States.tsx";
import { WalletFailure } from "../components/WalletFailure.tsx";
import { useWords } from "../language.tsx";
import { useAttempt } from "./useAttempt.ts";
import { useWallet } from "../wallet/wallet.tsx";
import { walletFaultOf } from "../wallet/walletFault.ts";
import { partsWords } from "../words/parts.ts";
import { dialogWords } from "./dialogWords.ts";
import { Effects } from "./Effects.tsx";
import { useLabels } from "./labels.ts";
import { Moment } from "./Moment.tsx";
import { movesOf } from "./moves.ts";
import { Onward, OnwardPlace } from "./Onward.tsx";
import { Steps } from "./Steps.tsx";
import type { Prepared } from "./preparing.ts";

interface Done {
  title: string;
  of: Prepared;
}

const NOTICE_MS = 12_000;
/** MetaMask refuses a longer symbol, and reads it from the token if it gets none. */
const MAX_SYMBOL_LENGTH = 11;

/** The result of an action. If a plan's own ending fails, the plain one is shown: an error would invite a second try. */
export function Ending({ title, of, onClose }: Done & { onClose: () => void }) {
  const words = useWords(dialogWords);
  const [buttons, setButtons] = useState<HTMLElement | null>(null);
  const { plan, run } = of;
  const onClick = ({ target }: MouseEvent) => {
    if ((target as Element).closest("a:not([target], [download])") !== null) onClose();
  };
  const plain = <PlainEnding title={title} of={of} onClose={onClose} />;
  return (
    <div className="dialog-parts" onClick={onClick} data-testid="done">
      <div className="dialog-parts" role="status">
        <OnwardPlace value={buttons}>
          <PageFence fallback={plain}>{plan.ending === undefined ? plain : <OwnEnding of={of} />}</PageFence>
        </OnwardPlace>
      </div>
      <WatchOffer of={of} />
      <div>
        <Fold title={words.receipt(run.receipts.length)} isSection>
          <Stack>
            <Steps stage={{ name: "done", of }} />
            {plan.effects.length > 0 && <h3>{words.confirmed}</h3>}
            <Effects plan={plan} />
          </Stack>
        </Fold>
        <div ref={setButtons} className="dialog-buttons" />
      </div>
    </div>
  );
}

const OwnEnding = ({ of: { plan, run } }: Pick<Done, "of">) => plan.ending?.(run.receipts);

/** What left and entered the wallet. It comes from the receipts, because it can differ from the preview. */
function useMoves({ chain, run: { receipts } }: Prepared) {
  const logs = receipts.flatMap((receipt) => receipt.logs);
  const { data: moves = [], ...query } = useQuery({
    queryKey: ["moves", receipts.map(({ hash }) => hash)],
    queryFn: () =>
      Promise.all(
        movesOf(chain.account, logs).map(async (move) => ({ ...move, ...(await unitOf(chain, move.token)) })),
      ),
    staleTime: Infinity,
    networkMode: "always",
  });
  return { moves, isLoading: query.isLoading, isError: query.isError };
}

/** The plan's own sentence. There is none if it cannot be read from the receipts. */
function useOwnSentence({ plan: { done }, run: { receipts } }: Prepared) {
  const isRead = typeof done === "function";
  const { data, isLoading } = useQuery({
    queryKey: ["done", receipts.map(({ hash }) => hash)],
    queryFn: isRead ? async () => (await done(receipts)) ?? null : skipToken,
    staleTime: Infinity,
    networkMode: "always",
  });
  return { own: isRead ? (data ?? undefined) : done, isLoading };
}

/** The sentence that says what happened: the plan's own, or else what moved. Undefined until that is read. */
function useSentenceOf({ title, of }: Done): string | undefined {
  const words = useWords(dialogWords);
  const say = useLabels();
  const { moves, isLoading } = useMoves(of);
  const { own, isLoading: isReading } = useOwnSentence(of);
  if (of.plan.steps.length === 0) return words.nothingSent;
  if (own !== undefined) return say(own);
  if (isLoading || isReading) return undefined;
  const [paid, got] = [-1n, 1n].map((sign) =>
    moves
      .map((move) => ({ ...move, units: sign * move.units }))
      .filter(({ units }) => units > 0n)
      .map((move) => figureText(amount(move.units, move, shownDigitCount(move.units, move.decimalCount))))
      .join(words.and),
  );
  if (paid && got) return say(words.paidAndGot(paid, got));
  if (paid || got) return say(paid ? words.paid(paid) : words.got(got!));
  return (of.run.receipts.length > 0 ? words.recorded : words.accepted)(title);
}

function PlainEnding({ title, of, onClose }: Done & { onClose: () => void }) {
  const words = useWords(dialogWords);
  const { close } = useWords(partsWords);
  const sentence = useSentenceOf({ title, of });
  const { moves, isError } = useMoves(of);
  const hasOwn = useOwnSentence(of).own !== undefined;
  return (
    <>
      {sentence === undefined ? (
        <Loading lineCount={2} />
      ) : (
        <div>
          <h2>{sentence}</h2>
          <p className="dim">
            {!hasOwn && moves.length > 0 && <b>{title} · </b>}
            {isError ? words.movesUnknown : words.doneHint}
          </p>
        </div>
      )}
      {hasOwn && moves.length > 0 && (
        <ol className="timeline">
          {moves.map(({ token, units, symbol, decimalCount }) => (
            <Moment key={token} when={words.today} what={units < 0n ? words.leftWallet : words.received}>
              <Amount assets={units < 0n ? -units : units} decimalCount={decimalCount} unit={symbol} />
            </Moment>
          ))}
        </ol>
      )}
      <Onward>
        <Button size="md" onClick={onClose}>
          {close}
        </Button>
      </Onward>
    </>
  );
}

/** Offers new shares to the wallet's list of tokens (EIP-747). It waits for a click, because the wallet asks again. */
function WatchOffer({ of }: Pick<Done, "of">) {
  const words = useWords(dialogWords);
  const { wallet, demoRole } = useWallet();
  const { attempt, failure } = useAttempt();
  const { moves } = useMoves(of);
  const isAsset = (token: string) => token.toLowerCase() === of.chain.addresses.asset.toLowerCase();
  // A sale in another currency brings a token too, but takes shares for it.
  const bought = moves.find(({ token, units }) => units > 0n && !isAsset(token));
  if (bought === undefined || moves[0]!.units > 0n || wallet === undefined || demoRole !== undefined) return null;
  const { token: address, symbol, decimalCount: decimals } = bought;
  const options = { address, decimals, ...(symbol.length <= MAX_SYMBOL_LENGTH && { symbol }) };
  const watch = () => wallet.provider.request({ method: "wallet_watchAsset", params: { type: "ERC20", options } });
  return (
    <div>
      <button className="dialog-link" onClick={() => attempt("watch", watch)}>
        {words.watch(symbol)}
      </button>
      {failure !== undefined && walletFaultOf(failure.error) !== "Wallet_Declined" && (
        <WalletFailure error={failure.error} />
      )}
    </div>
  );
}

/** The sentence of an action whose dialog has made way for the page. */
export function Notice(done: Done) {
  const show = useShowDialog();
  const sentence = useSentenceOf(done);
  useTimeout(() => show(undefined), NOTICE_MS, { autoInvoke: true });
  return (
    <p className="dialog-notice" role="status" data-testid="notice">
      <Glyph name="check" />
      {sentence}
    </p>
  );
}
