import { INTERFACES } from "../../protocol/contracts.ts";
import type { ActionContext, Call } from "../action.ts";
import { stopping } from "../risks.ts";

// A recovery is public during its delay, and it cannot bring back money that has reached the lost wallet by then.

/** Stops the proposal of a call that recovers a wallet that the gate has not frozen. */
export async function unfrozenWarnings({ contracts }: Pick<ActionContext, "contracts">, call: Call) {
  const lost = recoveredBy(call);
  if (lost === undefined || !(await contracts.gate.canSend(lost))) return [];
  const command = `\`rackbond govern call gate.freeze ${lost} true\``;
  return [
    stopping("unfrozenWallet", {
      en: `The lost wallet is not frozen. Until it is recovered, anyone can send its unclaimed income to it or fill its open orders, and that money is gone. Have the freezer run ${command} before the recovery is announced, or else at once.`,
      ja: `紛失したウォレットが凍結されていません。回復までの間、誰でも未請求の収益をそこへ送金したり、有効な注文を約定させたりでき、その資金は戻りません。回復を提案する前に（提案済みなら直ちに）、凍結担当に${command}を実行してもらってください。`,
    }),
  ];
}

function recoveredBy({ data }: Call): string | undefined {
  try {
    return String(INTERFACES.classToken.decodeFunctionData("recover", data)[0]);
  } catch {
    // It is another call, or a malformed one that cannot be executed.
    return undefined;
  }
}
