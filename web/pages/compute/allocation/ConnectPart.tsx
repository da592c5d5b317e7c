import { Alert, Stack, Textarea } from "@mantine/core";
import { useState } from "react";
import type { AllocationDetail } from "../../../../server/schemas/compute/allocation.ts";
import { bastionIn, sshLine, ticketsIn, ticketsLine, type Login } from "../../../../server/protocol/compute/ssh.ts";
import { Fold } from "../../../components/Fold.tsx";
import { Section } from "../../../components/Section.tsx";
import { useDemo } from "../../../demo/useDemo.ts";
import { useWords } from "../../../language.tsx";
import { CopyBlock } from "../../../parts/fleet/CopyBlock.tsx";
import { allocationWords } from "./allocationWords.ts";

/** The lines with which the holder of an allocation's key logs in. */
export function ConnectPart({ allocation }: { allocation: AllocationDetail }) {
  const words = useWords(allocationWords);
  const demo = useDemo()?.bastion;
  const { allocationId, series, hosting, deviceIndexes } = allocation;
  // These texts go into a shell, so the page does not rely on the API's check.
  const bastion = hosting?.bastion ? bastionIn(hosting.bastion.endpoint, hosting.bastion.hostKey) : undefined;
  if (bastion === undefined)
    return (
      <Section title={words.connect}>
        <Alert color="yellow">{hosting === null ? words.noBastion : words.badBastion}</Alert>
      </Section>
    );
  return (
    <Section title={words.connect} lead={deviceIndexes.length === 0 ? words.notYet : words.connectLead}>
      <Stack>
        {demo?.lotId === series.lotId && (
          <Alert color={demo.isSimulated ? "yellow" : "gray"}>
            {demo.isSimulated ? words.simulated : words.demoHost}
          </Alert>
        )}
        <CopyBlock
          title={words.withCommand}
          text={`rackbond compute ssh --allocation ${BigInt(allocationId)} --identity ~/.ssh/id_ed25519`}
        />
        <Fold title={words.withSsh}>
          <PlainSsh allocationId={allocationId} bastion={bastion} />
        </Fold>
      </Stack>
    </Section>
  );
}

/** Only the bastion knows the hosts, and tells only the key's holder. So the visitor carries its answer here. */
function PlainSsh({ allocationId, bastion }: { allocationId: string; bastion: Login }) {
  const words = useWords(allocationWords);
  const [text, setText] = useState("");
  const tickets = ticketsIn(text)?.filter((ticket) => ticket.allocationId === allocationId);
  const fault = tickets === undefined ? words.badTickets : tickets.length === 0 && words.noTicket;
  return (
    <Stack>
      <CopyBlock title={words.askBastion} text={ticketsLine(bastion)} />
      <Textarea
        label={words.paste}
        rows={2}
        spellCheck={false}
        classNames={{ input: "mono" }}
        value={text}
        onChange={(event) => setText(event.currentTarget.value)}
        error={text.trim() !== "" && fault}
      />
      {tickets?.map(({ firstDevice, login }) => (
        <CopyBlock key={firstDevice} title={words.logIn(String(firstDevice))} text={sshLine(bastion, login)} />
      ))}
    </Stack>
  );
}
