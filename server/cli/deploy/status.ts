import { cardListBeside } from "../../base/cardFiles.ts";
import { checkNetwork } from "../../status/checks.ts";
import { printChecks } from "../checkLines.ts";
import { readDeployment } from "../commandContext.ts";

export interface StatusFlags {
  readonly api: string;
  readonly rpc: string;
  readonly deployment?: string;
  readonly allowPrivate?: boolean;
  readonly json?: boolean;
}

/** `rackbond deploy status`: says where a network stands. It only reads. */
export async function status({ api, rpc, deployment: file, allowPrivate, json }: StatusFlags): Promise<void> {
  const [deployment, listFile] = file === undefined ? [] : [readDeployment(file), cardListBeside(file)];
  const { lines } = await checkNetwork({ api, rpc, deployment, listFile, allowPrivate });
  printChecks(lines, json === true);
}
