import { Button } from "@mantine/core";
import { sendApiRequest } from "../../api/api.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { useDemo } from "../../demo/useDemo.ts";
import { useWords } from "../../language.tsx";
import { useAttempt } from "../../action/useAttempt.ts";
import { wayWords } from "./wayWords.ts";

/** Saves a visitor of the demo the wait for its simulated host's first hour. */
export function SkipToReport() {
  const words = useWords(wayWords);
  const pace = useDemo()?.time.pace;
  const { attempt, busyWith, failure } = useAttempt();
  if (pace === undefined || pace === "Driven") return null;
  return (
    <div>
      <Button
        variant="default"
        size="xs"
        mt="xs"
        loading={pace === "Racing" || busyWith !== undefined}
        onClick={() => attempt("hour", () => sendApiRequest("POST", "/v1/demo/hour"))}
      >
        {words.skip}
      </Button>
      {failure !== undefined && <WalletFailure error={failure.error} />}
    </div>
  );
}
