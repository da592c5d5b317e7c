import { expect } from "chai";
import { getAddress } from "ethers";
import { implementationIn, withImplementations } from "../../../server/protocol/clones.ts";
import type { Deployment } from "../../../server/protocol/deployment.ts";

const addressOf = (byte: string) => getAddress(`0x${byte.repeat(20)}`);
const cloneOf = (byte: string) => `0x363d3d373d3d3d363d73${byte.repeat(20)}5af43d82803e903d91602b57fd5bf3`;
const ARGUMENTS = "01".repeat(64);
const CODES: Record<string, string> = {
  first: cloneOf("a1"),
  "first token": cloneOf("b1") + ARGUMENTS,
  second: cloneOf("a2"),
  "second token": cloneOf("b2") + ARGUMENTS,
};
const node = { send: (_: string, [address]: string[]) => Promise.resolve(CODES[address!] ?? "0x") };

function deploymentOf(...names: string[]) {
  const facilities = names.map((address) => ({ address, classTokens: [`${address} token`] }));
  return { facilities } as unknown as Deployment;
}

describe("the implementations of clones", () => {
  it("are read from each clone, because versions differ", async () => {
    const { facilities } = await withImplementations(node, deploymentOf("first", "second"));
    expect(facilities.map((one) => [one.facilityImplementation, one.classTokenImplementation])).to.deep.equal([
      [addressOf("a1"), addressOf("b1")],
      [addressOf("a2"), addressOf("b2")],
    ]);
  });

  it("are left out where the node lacks the facility", async () => {
    const deployment = deploymentOf("third");
    expect(await withImplementations(node, deployment)).to.deep.equal(deployment);
  });

  it("are not read from code that only begins like a clone", () => {
    expect(implementationIn(cloneOf("a1").replace("5af4", "5af1"))).to.equal(undefined);
  });
});
