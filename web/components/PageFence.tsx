import { Button } from "@mantine/core";
import { Component, type ReactNode } from "react";
import { useWords } from "../language.tsx";
import { shellWords } from "../words/shell.ts";
import { Empty } from "./States.tsx";
import { useErrorText } from "./useErrorText.ts";

/** Shows an error, or the fallback, in place of a page that fails, and leaves the rest of the portal working. */
export class PageFence extends Component<
  { children: ReactNode; fallback?: ReactNode },
  { failure?: { error: unknown } }
> {
  override state: { failure?: { error: unknown } } = {};

  static getDerivedStateFromError(error: unknown) {
    return { failure: { error } };
  }

  override render() {
    const { failure } = this.state;
    return failure === undefined ? this.props.children : (this.props.fallback ?? <FailedPage {...failure} />);
  }
}

function FailedPage({ error }: { error: unknown }) {
  const words = useWords(shellWords);
  const errorText = useErrorText();
  return (
    <Empty title={words.failedPage}>
      <p>{errorText(error)}</p>
      <Button variant="default" onClick={() => window.location.reload()}>
        {words.reload}
      </Button>
    </Empty>
  );
}
