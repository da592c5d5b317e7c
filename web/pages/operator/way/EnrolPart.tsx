import { Button, Text } from "@mantine/core";
import { AGENT_PLACES } from "../../../../server/protocol/agentSettings.ts";
import { askFile } from "../../../api/api.tsx";
import { Fold } from "../../../components/Fold.tsx";
import { Section } from "../../../components/Section.tsx";
import { WalletFailure } from "../../../components/WalletFailure.tsx";
import { useDemo } from "../../../demo/useDemo.ts";
import { useWords } from "../../../language.tsx";
import { useWallet } from "../../../wallet/wallet.tsx";
import { useAttempt } from "../../../action/useAttempt.ts";
import { CopyBlock } from "../../../parts/fleet/CopyBlock.tsx";
import { wayWords } from "../../../parts/fleet/wayWords.ts";

declare const RACKBOND_VERSION: string;

const INSTALL = `sudo npm install --global --prefix /usr/local ./rackbond-agent-${RACKBOND_VERSION}.tgz`;
const ENROL = `sudo useradd --system rackbond
sudo install -d -o rackbond -m 0700 /etc/rackbond
sudo -u rackbond ${AGENT_PLACES.program} enrol --key pem:${AGENT_PLACES.key} > "$(hostname).csv"
`;

/** The commands that give a host its key. They need no lot, no account and no chain. */
export function EnrolPart({ onSimulated }: { onSimulated: ((file: File, nowAt: number) => void) | undefined }) {
  const words = useWords(wayWords);
  const { account } = useWallet();
  const demo = useDemo();
  const hasSimulated = demo !== undefined && account !== undefined && onSimulated !== undefined;
  const { attempt, busyWith, failure } = useAttempt();
  const takeSimulated = async () => {
    onSimulated!(
      new File([await askFile(`/v1/demo/operators/${account}/devices`)], "simulated-host.csv"),
      Number(demo!.time.nowAt),
    );
  };
  const simulated = (
    <Button loading={busyWith === "host"} onClick={() => attempt("host", takeSimulated)}>
      {words.simulated}
    </Button>
  );
  return (
    <Section title={words.steps.enrol} lead={words.enrolLead} actions={hasSimulated ? simulated : undefined}>
      {failure !== undefined && <WalletFailure error={failure.error} />}
      <CopyBlock title={words.onEachHost} text={ENROL} />
      <Text size="xs" c="dimmed" my="sm">
        {words.enrolHint}
      </Text>
      <InstallFold />
    </Section>
  );
}

export function InstallFold() {
  const words = useWords(wayWords);
  return (
    <Fold title={words.install}>
      <CopyBlock title={words.build} text="npm run package -- agent" />
      <Text my="sm">{words.installHint}</Text>
      <CopyBlock title={words.onEachHost} text={INSTALL} />
    </Fold>
  );
}
