import { createContext, use, useState, type ReactNode } from "react";
import { PageFence } from "./PageFence.tsx";

type ShowDialog = (dialog: ReactNode) => void;

const DialogContext = createContext<ShowDialog | undefined>(undefined);

/**
 * Holds the open dialog. An action often removes the button that began it, when the page's figures follow its first
 * transaction, and the visitor can go back to another page. The dialog has to stay, because it shows the later steps and how they ended.
 */
export function DialogPlace({ children }: { children: ReactNode }) {
  const [dialog, show] = useState<ReactNode>();
  return (
    <DialogContext value={show}>
      {children}
      {dialog && <PageFence>{dialog}</PageFence>}
    </DialogContext>
  );
}

/** Shows a dialog over the page, or none. Its content has the portal's contexts, but not those of the page. */
export function useShowDialog(): ShowDialog {
  const show = use(DialogContext);
  if (show === undefined) throw new Error("a dialog outside of DialogPlace");
  return show;
}
