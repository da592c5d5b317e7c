import { expect } from "chai";
import { getAddress, Interface } from "ethers";

import { movesOf } from "../../web/action/moves.ts";

const addressOf = (digits: string) => getAddress(`0x${digits.repeat(20)}`);
const [ME, OTHER, CASH, SHARES] = [addressOf("ab"), addressOf("cd"), addressOf("11"), addressOf("22")];
const TRANSFER = "Transfer(address indexed, address indexed, uint256)";

function log(address: string, from: string, to: string, units: bigint, event = TRANSFER) {
  return { address, ...new Interface([`event ${event}`]).encodeEventLog(event, [from, to, units]) };
}

describe("what an action moved", () => {
  it("is the sum for each token after refunds, with what was paid first", () => {
    const logs = [log(SHARES, OTHER, ME, 1_009n), log(CASH, ME, OTHER, 1_001n), log(CASH, OTHER, ME, 3n)];
    expect(movesOf(ME, logs)).to.deep.equal([
      { token: CASH, units: -998n },
      { token: SHARES, units: 1_009n },
    ]);
  });

  it("leaves out approvals, ERC-721 tokens, and transfers among others or to oneself", () => {
    const logs = [
      log(CASH, ME, OTHER, 5n, "Approval(address indexed, address indexed, uint256)"),
      log(SHARES, OTHER, ME, 7n, "Transfer(address indexed, address indexed, uint256 indexed)"),
      log(CASH, OTHER, SHARES, 11n),
      log(CASH, ME, ME, 13n),
    ];
    expect(movesOf(ME, logs)).to.deep.equal([]);
  });
});
