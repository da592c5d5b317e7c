import { useQueryClient } from "@tanstack/react-query";
import { Alert, Button, Checkbox, Group, Modal, Stack, Text, type ButtonProps } from "@mantine/core";
import type { TransactionReceipt } from "ethers";
import { lazy, Suspense, useEffect, useEffectEvent, useRef, useState, type ReactNode, type RefObject } from "react";
import { Link } from "wouter";
import { SIGNING_DELAY_SEC, type PortalApi } from "../../server/actions/action.ts";
import { API_KEY } from "../api/api.tsx";
import { beforeRefreshes } from "../api/pace.ts";
import { Hint } from "../components/Hint.tsx";
import type { Chain, FailedAction } from "../wallet/chain.ts";
import { AddressText } from "../components/AddressText.tsx";
import { useShowDialog } from "../components/DialogPlace.tsx";
import { returnFocus } from "../components/Opened.tsx";
import { Loading } from "../components/States.tsx";
import { Step, type StepState } from "../components/Step.tsx";
import { When } from "../components/When.tsx";
import { WrongChain } from "../components/WrongChain.tsx";
import { demoWords } from "../demo/demoWords.ts";
import { useWords } from "../language.tsx";
import type { ActionStep, Deferral, Label } from "../saved/deferred.ts";
import { englishOf, isOpen, purposesOf, repeatedBy, savedUntil, type NewAction } from "../saved/savedActions.ts";
import { useSaved } from "../saved/useSaved.ts";
import { useChain } from "../wallet/useChain.ts";
import { useWallet } from "../wallet/wallet.tsx";
import { partsWords } from "../words/parts.ts";
import { Effects, type Effect } from "./Effects.tsx";
import { DoneMark, Ending } from "./Ending.tsx";
import { Failure } from "./Failure.tsx";
import { useLabels } from "./labels.ts";
import { portalApi } from "./portalApi.ts";
import { slowWords } from "./slowWords.ts";

// The dialog through which every action of a visitor goes: a preview of the effect, confirmation in the wallet,
// waiting, and the result or the reason for a failure. For a named account it saves the steps instead.

const SavedSteps = lazy(() => import("../saved/SavedSteps.tsx"));

export type { Effect };

/** The effects and steps of an action, computed at the newest block. */
export interface Plan {
  effects: Effect[];
  /** The effects as lines of text, which are stored with a saved action. */
  summary?: readonly Label[];
  steps: readonly ActionStep[];
  /** The dialog's heading, with the amount. By default it is the action's title. */
  heading?: Label | undefined;
  /** The sentence with which the dialog ends, unless the plan has an `ending`. */
  done?: Label | undefined;
  /** Facts that the visitor should know before confirming. */
  warnings?: readonly Label[];
  /** Says how the price is far from the value. The visitor must accept it before confirming. */
  farPrice?: Label | undefined;
  /** A statement that the visitor must tick before confirming. */
  consent?: Label | undefined;
  /** Throws a better error than the one with which a transaction was refused. */
  explain?: (error: unknown) => Promise<never>;
  /** Called after the last step, unless the steps were saved. */
  finish?: ((receipts: readonly TransactionReceipt[]) => Promise<void>) | undefined;
  /** An ending of the plan's own: an `h2` with its sentence, a timeline of `Moment`s, cautions, and then `Onward`. */
  ending?: ((receipts: readonly TransactionReceipt[]) => ReactNode) | undefined;
}

/** What a plan is made with. */
export interface Planning extends Chain {
  /** Steps must write through this, so that their requests can be saved with them. */
  api: PortalApi;
  signingDelaySec: bigint | undefined;
  signsEachStep?: boolean;
}

export interface Action {
  title: Label;
  /**
   * Asks the contracts what the action would do. Throws the error that they would throw. `mined` has the labels of the
   * steps (in English, if they have both languages) that earlier attempts in this dialog brought into a block.
   */
  plan(chain: Planning, mined: ReadonlySet<string>): Promise<Plan>;
  /** Called when the last step is in a block, or when the steps are saved. */
  onDone?(): void;
  /** The dialog closes itself once its page is read again, because that shows the result and what comes next. */
  closesWhenDone?: boolean;
}

type Stage =
  | { name: "planning" }
  | { name: "planned"; plan: Plan; account: string; isSlow: boolean; deferral: Deferral | undefined }
  | { name: "saved"; plan: Plan; key: string }
  | { name: "running"; plan: Plan; place: number; waitsFor?: "wallet" | "block" | "owners"; hashes: string[] }
  | { name: "done"; plan: Plan; hashes: string[]; chain: Chain; receipts: TransactionReceipt[] }
  | { name: "failed"; plan: Plan | undefined; place: number; failure: FailedAction };

interface ActionButtonProps extends Omit<ButtonProps, "children"> {
  action: Action;
  /** By default the action's title. */
  children?: ReactNode;
}

/** A button that opens an action's dialog: preview, wallet and waiting. */
export function ActionButton({ action, children, disabled, ...look }: ActionButtonProps) {
  const words = useWords(partsWords);
  const say = useLabels();
  const show = useShowDialog();
  const isReady = useChain() !== undefined;
  const newest = useRef(action);
  useEffect(() => {
    // With another title the button stands for another action, such as leaving after joining.
    if (say(action.title) === say(newest.current.title)) newest.current = action;
  });
  const open = () => {
    newest.current = action;
    show(<ConnectedDialog title={say(action.title)} action={newest} onClose={() => show(undefined)} />);
  };
  return (
    <Button
      {...look}
      disabled={disabled === true || !isReady}
      title={isReady ? undefined : words.connectFirst}
      onClick={open}
    >
      {children ?? say(action.title)}
    </Button>
  );
}

interface DialogProps {
  title: string;
  /** The action as its button had it last, so that a new preview uses the page's newest figures. */
  action: RefObject<Action>;
  onClose: () => void;
}

/** The dialog, which closes when the wallet is disconnected. */
function ConnectedDialog(props: DialogProps) {
  const openChain = useChain();
  const isConnected = openChain !== undefined;
  const { onClose } = props;
  useEffect(() => {
    if (!isConnected) onClose();
  }, [isConnected, onClose]);
  return isConnected && <ActionDialog {...props} openChain={openChain} />;
}

function ActionDialog({ title, action, openChain, onClose }: DialogProps & { openChain: () => Promise<Chain> }) {
  const words = useWords(partsWords);
  const demo = useWords(demoWords);
  const say = useLabels();
  const slow = useWords(slowWords);
  const { isOnChain, isNamed, demoRole } = useWallet();
  const { actions } = useSaved();
  const { stage, isPageRead, preview, confirm } = useAction(action, openChain);
  const isBusy = stage.name === "running";
  // What was sent is still followed. A new preview would invite the visitor to send it again.
  const onSwitched = () => void (isBusy ? undefined : preview());
  const closeButton = useRef<HTMLButtonElement>(null);
  // A plan has nothing to do if its action must wait, as a bond does after its notice.
  const hasWork = (plan: Plan) => plan.steps.length > 0 || plan.finish !== undefined;
  // A new preview can have another price, so it is accepted anew.
  const [accepted, setAccepted] = useState<Plan>();
  const [repeating, setRepeating] = useState<Plan>();
  const repeated = stage.name === "planned" ? repeatedBy(purposesOf(stage.plan.steps), actions) : [];
  const saved = actions.find(({ key }) => stage.name === "saved" && key === stage.key);
  const isAccepted = (plan: Plan) =>
    ((plan.farPrice ?? plan.consent) === undefined || plan === accepted) &&
    (repeated.length === 0 || plan === repeating);
  const canConfirm = stage.name === "planned" && hasWork(stage.plan) && isAccepted(stage.plan) && isOnChain !== false;
  const isOver = stage.name === "saved" || stage.name === "failed";
  useEffect(() => {
    if (isOver) closeButton.current?.focus(); // the button that had the focus is gone
  }, [isOver]);
  useEffect(() => {
    if (isPageRead && action.current.closesWhenDone === true) onClose();
  }, [isPageRead, action, onClose]);
  useEffect(() => {
    const opener = document.activeElement;
    return () => returnFocus(opener);
  }, []);
  const plan = stage.name === "planning" ? undefined : stage.plan;
  const previewed = plan && (
    <>
      <Effects effects={plan.effects} />
      {plan.warnings?.map(say).map((warning) => (
        <Alert key={warning} color="yellow">
          {warning}
        </Alert>
      ))}
    </>
  );
  const modal = { opened: true, onClose, returnFocus: false, closeButtonProps: { "aria-label": words.close } };
  if (stage.name === "done")
    return (
      <Modal {...modal} title={<DoneMark title={title} />} size={520}>
        <Ending {...stage} title={title} ending={stage.plan.ending} onClose={onClose}>
          <Steps stage={stage} plan={stage.plan} />
          {stage.plan.effects.length > 0 && <h3>{words.confirmed}</h3>}
          {previewed}
        </Ending>
      </Modal>
    );
  return (
    <Modal {...modal} title={title} size={640} closeOnClickOutside={!isBusy}>
      <Stack>
        {isOnChain === false ? (
          <WrongChain onSwitched={onSwitched} />
        ) : (
          <>
            {stage.name === "planning" && (
              <>
                <Hint>{words.previewing}</Hint>
                <Loading lineCount={3} />
              </>
            )}
            {previewed}
            {stage.name === "planned" && (stage.plan.farPrice ?? stage.plan.consent) !== undefined && (
              <Alert color="red">
                {stage.plan.farPrice && (
                  <Text size="sm" mb="sm">
                    {say(stage.plan.farPrice)}
                  </Text>
                )}
                <Checkbox
                  label={say(stage.plan.consent ?? words.acceptPrice)}
                  checked={stage.plan === accepted}
                  onChange={(event) => setAccepted(event.currentTarget.checked ? stage.plan : undefined)}
                />
              </Alert>
            )}
            {repeated.length > 0 && (
              <Alert color="red">
                {slow.repeats}
                {repeated.map((one) => (
                  <div key={one.key}>
                    <Link href="/multisig">{say(one.title)}</Link> · <When at={one.savedAt} isLocal />
                  </div>
                ))}
                <Checkbox
                  mt="sm"
                  label={slow.acceptRepeat}
                  checked={plan === repeating}
                  onChange={(event) => setRepeating(event.currentTarget.checked ? plan : undefined)}
                />
              </Alert>
            )}
            {stage.name === "planned" && isNamed && <Hint>{slow.saveHint}</Hint>}
            {saved !== undefined && (
              <Suspense fallback={<Loading lineCount={3} />}>
                {isOpen(saved) && (
                  <Text size="sm" role="status">
                    {slow.isSaved} <Link href="/multisig">{slow.toSaved}</Link>
                  </Text>
                )}
                <SavedSteps action={saved} />
              </Suspense>
            )}
            {stage.name !== "planning" && stage.name !== "planned" && stage.name !== "saved" && plan !== undefined && (
              <Steps stage={stage} plan={plan} />
            )}
            {stage.name === "planned" && demoRole !== undefined && <Hint>{demo.signsAtOnce}</Hint>}
            {stage.name === "failed" && <Failure failure={stage.failure} />}
          </>
        )}
        <Group justify="flex-end">
          {stage.name === "failed" && (
            <Button variant="default" onClick={() => void preview()}>
              {words.again}
            </Button>
          )}
          <Button ref={closeButton} variant="default" onClick={onClose} disabled={isBusy}>
            {stage.name === "saved" ? words.close : words.cancel}
          </Button>
          {(stage.name === "planned" || stage.name === "planning" || stage.name === "running") && (
            <Button onClick={() => void confirm()} disabled={!canConfirm}>
              {isNamed ? slow.save : words.confirm}
            </Button>
          )}
        </Group>
      </Stack>
    </Modal>
  );
}

function useAction(action: RefObject<Action>, openChain: () => Promise<Chain>) {
  const client = useQueryClient();
  const [stage, setStage] = useState<Stage>({ name: "planning" });
  // Until the page is read again after the last step, it still has the button of the finished action.
  const [isPageRead, setPageRead] = useState(false);
  const mined = useRef(new Set<string>());
  const { store } = useSaved();
  const { isNamed } = useWallet();
  // The action was made from the figures of the account that opened the dialog.
  const [opener] = useState(useWallet().account);

  const planned = async (): Promise<Stage> => {
    try {
      const [chain, { demandAccount }] = await Promise.all([openChain(), import("../wallet/chain.ts")]);
      demandAccount(chain, opener!);
      const { account, chainId, signer } = chain;
      const deferring = isNamed ? await import("../saved/deferred.ts") : undefined;
      const deferral = deferring?.openDeferral(chainId, account, portalApi);
      const isSlow = isNamed || (await signer.isContract());
      const planning = {
        ...chain,
        api: deferral?.api ?? portalApi,
        signingDelaySec: isSlow ? SIGNING_DELAY_SEC : undefined,
        signsEachStep: isSlow && !isNamed,
      };
      const plan = await chain.reading(() => action.current.plan(planning, mined.current));
      return { name: "planned", plan, account, isSlow, deferral };
    } catch (error) {
      const { failureOf } = await import("../wallet/chain.ts");
      return { name: "failed", plan: undefined, place: 0, failure: failureOf(error) };
    }
  };

  const preview = async () => {
    setStage({ name: "planning" });
    setStage(await beforeRefreshes(planned()));
  };

  const confirm = async () => {
    if (stage.name !== "planned") return;
    const { plan, account, deferral } = stage;
    const confirmed = action.current;
    const receipts: TransactionReceipt[] = [];
    const hashes: string[] = [];
    let place = 0;
    // The button is disabled at once, so that a double click does not pay twice.
    setStage({ name: "running", plan, place, hashes: [] });
    const { demandAccount, failureOf } = await import("../wallet/chain.ts");
    try {
      const [chain, { untilMined }] = await Promise.all([openChain(), import("../wallet/following.ts")]);
      demandAccount(chain, account);
      const { provider, signer } = chain;
      const about = { title: confirmed.title, summary: plan.summary ?? [], purposes: purposesOf(plan.steps) };
      const savedBlock = stage.isSlow ? await provider.getBlockNumber() : 0;
      if (deferral !== undefined) {
        const steps = await deferral.defer(plan.steps);
        if (steps.length > 0) {
          setStage({ name: "saved", plan, key: store.add({ ...about, savedBlock, steps }).key });
          return confirmed.onDone?.();
        }
        place = plan.steps.length;
      }
      const waitsFor = stage.isSlow ? "owners" : "block";
      for (; place < plan.steps.length; place++) {
        setStage({ name: "running", plan, place, waitsFor: "wallet", hashes: [...hashes] });
        const step = plan.steps[place]!;
        const call = "data" in step ? step : await step.run(signer, receipts);
        if (call === undefined) continue;
        const sent = await signer.sendTransaction({ to: call.to, data: call.data }).catch(plan.explain);
        setStage({ name: "running", plan, place, waitsFor, hashes: [...hashes, sent.hash] });
        const following = untilMined(provider, sent);
        const calls = [{ label: step.label, to: call.to, data: call.data }];
        const queued: NewAction = { ...about, title: step.label, savedBlock, steps: [{ kind: "calls", calls }] };
        const receipt = await (stage.isSlow ? savedUntil(following, store, queued) : following);
        receipts.push(receipt);
        hashes.push(receipt.hash);
        mined.current.add(englishOf(step.label));
      }
      setStage({ name: "done", plan, hashes, chain, receipts });
      void client.invalidateQueries({ queryKey: [API_KEY] }).then(() => setPageRead(true));
      confirmed.onDone?.();
      // The action is done. Showing it as failed would invite the visitor to send it again.
      plan.finish?.(receipts).catch(reportError);
    } catch (error) {
      setStage({ name: "failed", plan, place, failure: failureOf(error) });
    }
  };

  const begin = useEffectEvent(planned);
  useEffect(() => {
    void beforeRefreshes(begin()).then(setStage);
  }, []);
  return { stage, isPageRead, preview, confirm };
}

function Steps({ stage, plan }: { stage: Exclude<Stage, { name: "planning" | "planned" | "saved" }>; plan: Plan }) {
  const words = useWords(partsWords);
  const waits = { wallet: words.inWallet, block: words.waiting, owners: useWords(slowWords).waitsForOwners };
  const say = useLabels();
  const at = stage.name === "done" ? plan.steps.length : stage.place;
  const stateOf = (place: number): StepState => {
    if (place < at) return "done";
    if (place > at) return "waiting";
    return stage.name === "failed" ? "failed" : "running";
  };
  const hashes = stage.name === "failed" ? [] : stage.hashes;
  return (
    <Stack gap="xs" role="status">
      {plan.steps.map(({ label }, place) => (
        <Step key={place} place={place + 1} title={say(label)} state={stateOf(place)}>
          {stage.name === "running" && place === at && <Hint>{stage.waitsFor && waits[stage.waitsFor]}</Hint>}
        </Step>
      ))}
      {hashes.map((hash) => (
        <Text key={hash} size="xs" c="dimmed" component="div">
          {words.transaction} <AddressText value={hash} />
        </Text>
      ))}
    </Stack>
  );
}
