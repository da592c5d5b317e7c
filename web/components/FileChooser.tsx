import { Button, FileButton, type ButtonProps } from "@mantine/core";

interface FileChooserProps extends Omit<ButtonProps, "children"> {
  label: string;
  /** The kinds of file that the browser offers. By default it offers all. */
  accept?: string;
  onFile: (file: File) => void;
}

/** A button that lets the visitor choose a file. */
export function FileChooser({ label, accept = "", onFile, ...look }: FileChooserProps) {
  return (
    <FileButton accept={accept} onChange={(file) => file && onFile(file)} inputProps={{ "aria-label": label }}>
      {(button) => (
        <Button {...button} variant="default" {...look}>
          {label}
        </Button>
      )}
    </FileButton>
  );
}
