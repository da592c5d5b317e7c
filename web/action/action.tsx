import { Button, type ButtonProps } from "@mantine/core";
import { useEffect, useRef, type ReactNode } from "react";
import { useShowDialog } from "../components/DialogPlace.tsx";
import { useWords } from "../language.tsx";
import { useChain } from "../wallet/useChain.ts";
import { Dialog } from "./Dialog.tsx";
import { dialogWords } from "./dialogWords.ts";
import { useLabels } from "./labels.ts";
import type { Action } from "./plan.ts";

export type { Action, Effect, Plan, Planning } from "./plan.ts";

interface ActionButtonProps extends Omit<ButtonProps, "children"> {
  action: Action;
  /** By default the action's title. */
  children?: ReactNode;
}

/** A button that opens an action's dialog: preview, wallet and waiting. */
export function ActionButton({ action, children, disabled, ...look }: ActionButtonProps) {
  const words = useWords(dialogWords);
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
    show(<Dialog action={newest} opener={document.activeElement} />);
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
