import { Button, FileButton, type ButtonProps } from "@mantine/core";
import { useRef } from "react";

interface FileChooserProps extends Omit<ButtonProps, "children"> {
  label: string;
  /** The kinds of file that the browser offers. By default it offers all. */
  accept?: string;
  onFile: (file: File) => void;
}

/** A button that lets the visitor choose a file. */
export function FileChooser({ label, accept = "", onFile, ...look }: FileChooserProps) {
  const forget = useRef<() => void>(null);
  const choose = (file: File | null) => {
    forget.current?.(); // A browser reports no change if the same file is chosen again after it was corrected.
    if (file !== null) onFile(file);
  };
  return (
    <FileButton accept={accept} resetRef={forget} onChange={choose} inputProps={{ "aria-label": label }}>
      {(button) => (
        <Button {...button} variant="default" {...look}>
          {label}
        </Button>
      )}
    </FileButton>
  );
}
