import { Alert, Anchor, Group, Stack, Text } from "@mantine/core";
import { Link, useParams } from "wouter";
import type { AllocationDetail } from "../../../../server/schemas/compute/allocation.ts";
import { useApiQuery } from "../../../api/api.tsx";
import { Figure, Figures } from "../../../components/Figure.tsx";
import { IfOpen } from "../../../components/IfOpen.tsx";
import { PageHead } from "../../../components/PageHead.tsx";
import { Answered } from "../../../components/States.tsx";
import { useWords } from "../../../language.tsx";
import { useOwn } from "../../../own.ts";
import { computeWords } from "../../../parts/compute/computeWords.ts";
import { InMarket, useFormatter } from "../../../parts/compute/formatter.tsx";
import { AllocationLink, devicesText, RefundButton, refundAssets } from "../../../parts/compute/delivery.tsx";
import { hoursWords } from "../../../parts/compute/hoursWords.ts";
import { SeriesLink } from "../../../parts/compute/SeriesLink.tsx";
import { allocationWords } from "./allocationWords.ts";
import { ExtendPart, StopPart } from "./ChangeParts.tsx";
import { ConnectPart } from "./ConnectPart.tsx";
import { MeasuredPart } from "./MeasuredPart.tsx";

/** One allocation: how to connect, what its devices did, and the ways to stop and to extend it. */
export default function AllocationPage() {
  const { allocationId } = useParams<{ allocationId: string }>();
  const market = useWords(computeWords);
  const words = useWords(hoursWords);
  const answer = useApiQuery("/v1/compute/allocations/:allocationId", { params: { allocationId } });
  return (
    <>
      <PageHead
        title={answer.data === undefined ? words.allocations : words.allocation(answer.data.allocationId)}
        lead={answer.data && <SeriesLink of={answer.data.series} />}
        above={
          <Anchor component={Link} href="/compute/hours" size="sm">
            {market.yourHours}
          </Anchor>
        }
      />
      <InMarket>
        <Answered of={answer}>{(found) => <OneAllocation key={found.allocationId} allocation={found} />}</Answered>
      </InMarket>
    </>
  );
}

/** Says when a rental's files are deleted, after its last extension, or warns that its series ends before that. */
function RentalEnd({ allocation }: { allocation: AllocationDetail }) {
  const { stop, endAt, untilAt, nextAllocationId, hosting } = allocation;
  const { localTime, nextAt } = useFormatter();
  const words = useWords(allocationWords);
  const next = useApiQuery(
    "/v1/compute/allocations/:allocationId",
    nextAllocationId === null ? null : { params: { allocationId: nextAllocationId } },
  ).data;
  if (stop !== null) return null;
  if (endAt !== untilAt) return <Alert color="yellow">{words.endsEarly(localTime(endAt))}</Alert>;
  if (nextAllocationId !== null && next === undefined) return null;
  if (nextAllocationId !== null && next?.stop === null) return <RentalEnd allocation={next} />;
  if (hosting === null || Number(endAt) < nextAt) return null;
  const isLastHour = Number(endAt) === nextAt;
  return (
    <Alert color={isLastHour ? "red" : "gray"} title={isLastHour && words.lastHour} role="status">
      {words.deleted(localTime(endAt))}
    </Alert>
  );
}

function OneAllocation({ allocation }: { allocation: AllocationDetail }) {
  const { words: market, price, cash, localTime } = useFormatter();
  const named = useWords(hoursWords);
  const words = useWords(allocationWords);
  const { allocationId, state, stop, stopNow, endAt, untilAt, previousAllocationId, nextAllocationId } = allocation;
  // The API names the user only after a sign-in.
  const mayAct =
    useOwn(["allocation", allocationId], async ({ contracts, account }) => {
      const { user } = await contracts.compute!.allocationOf(allocationId);
      return user === account;
    }) === true;
  const isRunning = state === "Ahead" || state === "Begun";
  const owedAssets = refundAssets(allocation.refund);
  return (
    <>
      <Stack mb="xl">
        <Figures perRow={3}>
          <Figure label={market.state} isText>
            {stop === null ? named.states[state] : named.stopped}
          </Figure>
          <Figure label={market.start} isText>
            {localTime(allocation.fromAt)}
          </Figure>
          <Figure label={market.end} isText note={stop === null && endAt !== untilAt ? words.takenBack : undefined}>
            {localTime(stop?.stoppedAt ?? endAt)}
          </Figure>
          <Figure
            label={market.gpus}
            note={`${named.devices}: ${devicesText(allocation.deviceIndexes) || named.unnamed}`}
          >
            {allocation.gpuCount}
          </Figure>
          <Figure label={market.price}>{price(allocation.priceAssets)}</Figure>
          <Figure
            label={words.refund}
            note={allocation.isRefunded && owedAssets > 0n ? named.refunded : words.refundNote}
          >
            {cash(owedAssets)}
          </Figure>
        </Figures>
        <RentalEnd allocation={allocation} />
        {state === "Ahead" && stopNow?.feeAssets === "0" && allocation.isWaived && allocation.hosting !== null && (
          <Alert color="yellow">{words.mayBeBroken}</Alert>
        )}
        {stop !== null && (
          <Alert color="gray" role="status">
            {words.stopped(cash(stop.refundAssets), cash(stop.feeAssets))} {stop.isComplaint && words.complained}{" "}
            {nextAllocationId !== null && words.besideExtensions}
          </Alert>
        )}
        <Group gap="lg">
          {previousAllocationId !== null && (
            <span>
              {words.previous} <AllocationLink allocationId={previousAllocationId} />
            </span>
          )}
          {nextAllocationId !== null && (
            <span>
              {words.next} <AllocationLink allocationId={nextAllocationId} />
            </span>
          )}
          {isRunning && !mayAct && <Text size="sm">{words.notYours}</Text>}
          {mayAct && <RefundButton allocation={allocation} />}
        </Group>
      </Stack>
      {isRunning && <ConnectPart allocation={allocation} />}
      <MeasuredPart allocation={allocation} mayAct={mayAct} />
      {stopNow !== null && mayAct && (
        <>
          <IfOpen module="spot">
            <ExtendPart allocation={allocation} />
          </IfOpen>
          <StopPart allocation={allocation} cost={stopNow} />
        </>
      )}
    </>
  );
}
