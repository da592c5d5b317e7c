import { Button, Group, Stack, Text } from "@mantine/core";
import { DEMO_SKIPS, type DemoTime } from "../../../server/schemas/demo.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { sendApiRequest } from "../../api/api.tsx";
import { Hint } from "../../components/Hint.tsx";
import { Section } from "../../components/Section.tsx";
import { WalletFailure } from "../../components/WalletFailure.tsx";
import { deadlineText, spanText } from "../../format.ts";
import { useLanguage, useWords } from "../../language.tsx";
import { startWords } from "./startWords.ts";
import { useAttempt } from "../../action/useAttempt.ts";

/** The route for an hour answers only when its report is on the chain. */
function skip(until: (typeof DEMO_SKIPS)[number]) {
  return until === "hour"
    ? sendApiRequest("POST", "/v1/demo/hour")
    : sendApiRequest("POST", "/v1/demo/skip", { until });
}

/** The time of the demo's world, and skipping ahead in it. */
export function TimePart({ time: { pace, nowAt, aheadSec } }: { time: DemoTime }) {
  const words = useWords(startWords);
  const { language } = useLanguage();
  const { attempt, busyWith, failure } = useAttempt();
  return (
    <Section title={words.time} lead={words.paces[pace]}>
      <Stack gap="xs">
        <Text size="sm">
          {words.now(deadlineText(nowAt, language))}{" "}
          {aheadSec >= HOUR_SEC / 12 && words.ahead(spanText(aheadSec, language))}
        </Text>
        {pace !== "Driven" && (
          <>
            <Group gap="xs">
              {DEMO_SKIPS.map((until) => (
                <Button
                  key={until}
                  variant="default"
                  size="xs"
                  disabled={pace === "Racing" || busyWith !== undefined}
                  loading={busyWith === until}
                  onClick={() => attempt(until, () => skip(until))}
                >
                  {words.skips[until]}
                </Button>
              ))}
            </Group>
            <Hint>{words.skipHint}</Hint>
          </>
        )}
        {failure !== undefined && <WalletFailure error={failure.error} />}
      </Stack>
    </Section>
  );
}
