import type { JsonRpcProvider, Wallet } from "ethers";

import { readBlock } from "../protocol/blocks.ts";
import type { Hex } from "../protocol/bytes.ts";

/** Enough for a report of several hundred lots. Gas that is not used costs nothing. */
const REPORT_GAS = 5_000_000n;

/** Mines calls of the telemetry contract together in the next block of a local chain. */
export async function fileInOneBlock(
  { provider, telemetry, transmitter }: { provider: JsonRpcProvider; telemetry: string; transmitter: Wallet },
  callsAt: (blockAt: bigint) => Hex[],
): Promise<void> {
  const { chainId } = await provider.getNetwork();
  const { maxFeePerGas } = await provider.getFeeData();
  const firstNonce = await provider.getTransactionCount(transmitter.address);
  const call = { type: 2, chainId, to: telemetry, gasLimit: REPORT_GAS, maxFeePerGas };
  await provider.send("evm_setAutomine", [false]);
  try {
    const at = (await readBlock(provider)).timestamp + 1;
    const signed = await Promise.all(
      callsAt(BigInt(at)).map((data, index) =>
        transmitter.signTransaction({ ...call, data, nonce: firstNonce + index }),
      ),
    );
    await Promise.all(signed.map((one) => provider.send("eth_sendRawTransaction", [one])));
    await provider.send("evm_setNextBlockTimestamp", [at]);
    await provider.send("evm_mine", []);
  } finally {
    await provider.send("evm_setAutomine", [true]);
  }
}
