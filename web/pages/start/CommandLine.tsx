import type { DemoRole } from "../../../server/schemas/demo.ts";
import { useApiQuery } from "../../api/api.tsx";
import { Fold } from "../../components/Fold.tsx";
import { keptWallet } from "../../demo/keptWallet.ts";
import { useWords } from "../../language.tsx";
import { CopyBlock } from "../../parts/fleet/CopyBlock.tsx";
import { startWords } from "./startWords.ts";

/** The lines with which the commands act as the demo wallet's account. */
export function CommandLine({ role }: { role: DemoRole }) {
  const words = useWords(startWords);
  const deploymentId = useApiQuery("/v1/deployment").data?.id;
  const rpcUrl = useApiQuery("/v1/chain").data?.rpcUrl;
  const key = deploymentId === undefined ? undefined : keptWallet(deploymentId)?.keys[role];
  if (key === undefined || typeof rpcUrl !== "string") return null;
  const lines = [
    `curl --fail --output deployment.json ${location.origin}/v1/deployment`,
    `export RACKBOND_DEPLOYMENT="$PWD/deployment.json" RACKBOND_RPC_URL=${rpcUrl}`,
    `export RACKBOND_GAS_KEY=plain:${key}`,
  ];
  return (
    <Fold title={words.commands} lead={words.commandsLead} isSection>
      <CopyBlock title={words.shell} text={lines.join("\n")} />
    </Fold>
  );
}
