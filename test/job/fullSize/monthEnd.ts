import { Transaction, type Interface } from "ethers";

import { startProvider } from "../../../scripts/rehearse/provider.ts";
import type { Closing } from "../../../server/base/closing.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import type { Stage } from "./stage.ts";
import { writeKeystore } from "../../worlds/keystores.ts";

/** The node of a keeper that runs the month's end. */
export async function startKeeperNode(stage: Stage, closing: Closing) {
  const { chain, provider, past } = stage;
  const contracts: Pick<Interface, "getFunction">[] = [INTERFACES.telemetry, INTERFACES.leases, INTERFACES.valuation];
  const sent: { readonly name: string; readonly hash: string }[] = [];
  const onSent = (raw: string) => {
    const { data, hash } = Transaction.from(raw);
    const name = contracts.map((abi) => abi.getFunction(data.slice(0, 10))?.name).find(Boolean) ?? "other";
    sent.push({ name, hash: hash! });
    return Promise.resolve();
  };
  const node = await startProvider({ url: chain.url, aged: past.node, onSent });
  closing.add(() => node.close());
  const namesOf = () => sent.map(({ name }) => name);
  return {
    node,
    /** The functions of the keeper's transactions, in their order. */
    namesOf,
    async sumGas(wanted?: string): Promise<number> {
      let gas = 0n;
      for (const { name, hash } of sent)
        if (wanted === undefined || name === wanted) gas += (await provider.getTransactionReceipt(hash))!.gasUsed;
      return Number(gas);
    },
  };
}

/** The settings of `rackbond keeper` on a stage. */
export function keeperVariables({ folder, deploymentFile, cast }: Stage, rpcUrl: string) {
  return {
    HOME: folder,
    RACKBOND_MODE: "development",
    RACKBOND_DEPLOYMENT: deploymentFile,
    RACKBOND_RPC_URL: rpcUrl,
    RACKBOND_GAS_KEY: writeKeystore(folder, cast.keeper),
  };
}
