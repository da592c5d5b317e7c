import { expect } from "chai";
import { AbiCoder } from "ethers";

import type { FiledEpoch } from "../../../server/audit/auditHistory.ts";
import { chainReader } from "../../../server/chain/chainReader.ts";
import { REPORT_STRUCT } from "../../../server/oracle/filing.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { structHash } from "../../../server/protocol/typed.ts";
import { until } from "../../../world/until.ts";
import { startDeployed } from "../../worlds/deployed.ts";

describe("findings: an audit broke off at an hour before the first lot", () => {
  it("hashes the call of a report that has no meters", async () => {
    const { chain, provider, deployment, cast, stop } = await startDeployed();
    try {
      const { inputs, selector } = INTERFACES.telemetry.getFunction("submit");
      const coder = AbiCoder.defaultAbiCoder();
      const data = selector + coder.encode(inputs, coder.decode(inputs, new Uint8Array(2048))).slice(2);
      const sent = { to: deployment.addresses.telemetry, data, gasLimit: 1_000_000 };
      const { hash: txHash } = await cast.keeper.connect(provider).sendTransaction(sent);
      await until(async () => (await provider.getTransactionReceipt(txHash)) !== null, "the block");
      const call = await chainReader({ deployment, rpcUrl: chain.url }).callOf({ txHash, report: {} } as FiledEpoch);
      expect(structHash(REPORT_STRUCT, call!.value)).to.equal(
        structHash(REPORT_STRUCT, { ...call!.value, meterWords: [] }),
      );
    } finally {
      await stop();
    }
  }).timeout(120_000);
});
