import { expect } from "chai";

import { read } from "./project.ts";
import { BOUNDED_SEARCHES, LOG_SENDERS, logSenders, searchers, wholeSearchers } from "./rules/searches.ts";

describe("searches for events", () => {
  const files = read("", ".ts", ".tsx");
  const file = (text: string) => [{ path: "server/actions/a.ts", text }];

  it("reach a node only through its reader", () => expect(logSenders(files)).to.have.members(Object.keys(LOG_SENDERS)));

  it("go through server/protocol/searches.ts, unless their blocks are bounded", () => {
    expect(searchers(files)).to.have.members(Object.keys(BOUNDED_SEARCHES));
    expect(wholeSearchers(files)).to.deep.equal([]);
  });

  it("are found in each form", () => {
    for (const text of ['a.send("eth_getLogs", [b])', 'a.request({ method: "eth_getLogs", params })'])
      expect(logSenders(file(text)), text).to.have.length(1);
    expect(logSenders(file('if (method === "eth_getLogs") kindOf(a, "eth_getLogs");'))).to.deep.equal([]);
    const whole = ["a.queryFilter(b)", "a.queryFilter(b, c.startBlock)", "a.getLogs(b)", "a.getLogs({ fromBlock: 0 })"];
    for (const text of whole) expect(wholeSearchers(file(text)), text).to.have.length(1);
    for (const text of ["a.queryFilter(b, from, to)", "a.getLogs({ b, fromBlock, toBlock })"])
      expect([searchers(file(text)).length, wholeSearchers(file(text)).length], text).to.deep.equal([1, 0]);
  });
});
