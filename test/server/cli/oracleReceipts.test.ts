import { expect } from "chai";

import { checkReceipts } from "../../../server/cli/oracle/receiptCheck.ts";
import { startService, type ServiceRules } from "../rpcService.ts";
import { simulatedChain } from "../simulatedChain.ts";

const METHOD = "eth_getBlockReceipts";

async function check(rules: Partial<ServiceRules>): Promise<string> {
  const chain = simulatedChain();
  chain.mineEmpty(200);
  const service = await startService(chain);
  Object.assign(service.rules, rules);
  const { state, text } = await checkReceipts(`${service.url}/secret-key`, chain.chainId);
  service.close();
  expect(text).not.to.contain("secret");
  return `${state} ${text}`;
}

describe("oracle check of a node's way through a crowded block", () => {
  it("accepts a node that gives a block's receipts together", async () => {
    expect(await check({})).to.match(/^ok .* can serve a crowded block/);
  });

  it("only warns of a node that lacks or forbids the method", async () => {
    const error = { code: -32_601, message: "no such method" };
    const lacking = await check({ answer: ({ method }) => (method === METHOD ? { error } : undefined) });
    expect(lacking).to.match(/^warn .*\(no such method\), so a crowded block takes a request for each/);
    const forbidding = await check({ reply: ([call]) => (call!.method === METHOD ? { status: 403 } : undefined) });
    expect(forbidding).to.match(/^warn .* refuses eth_getBlockReceipts/);
  });

  it("only warns if the node does not answer", async () => {
    expect(await check({ reply: () => ({ status: 404 }) })).to.match(/^warn it is not known whether/);
  });
});
