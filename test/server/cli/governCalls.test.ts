import { expect } from "chai";
import { dataSlice, getAddress, id } from "ethers";
import { visible } from "../../../server/cli/printer.ts";
import { readableCall } from "../../../server/cli/govern/readableCall.ts";
import { checksumOf } from "../../../server/protocol/safe.ts";
import { typedCall } from "../../../server/cli/govern/typedCall.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { parseDeployment } from "../../../server/protocol/deployment.ts";
import { SYSTEM_CONTRACTS } from "../../../server/protocol/systemContracts.ts";

const addressOf = (name: string) => getAddress(dataSlice(id(name), 12));
const ACCOUNT = addressOf("an account");
const deployment = parseDeployment({
  id: "0".repeat(36),
  chainId: 1,
  startBlock: 0,
  addresses: Object.fromEntries(["asset", "rateModel", ...SYSTEM_CONTRACTS].map((name) => [name, addressOf(name)])),
  facilities: [{ address: addressOf("facility"), classTokens: [], prices: [], markets: [] }],
  indexFeeds: [],
  identities: [],
});
const typed = (line: string) => typedCall(deployment, line.split(" ")[0]!, line.split(" ").slice(1));
const read = (to: string, data: string) => readableCall({ deployment, assetDecimalCount: 6 }, { to, data });

describe("the calls of rackbond govern", () => {
  const { gate, valuation, authority, registry, classToken } = INTERFACES;

  it("encodes countries, models, times, lists and structures", () => {
    expect(typed("gate.blockCountry DE false").data).to.equal(
      gate.encodeFunctionData("blockCountry", ["0x4445", false]),
    );
    expect(typed("valuation.setCurve H100 1970-01-02 9 0 7,5").data).to.equal(
      valuation.encodeFunctionData("setCurve", [id("H100"), 86_400, 9, 0, [7, 5]]),
    );
    expect(
      typed(`valuation.rate ${ACCOUNT} {"lesseeBucket":2,"maxAgeSec":"9","asOfAt":"1970-01-01T00:01Z"}`).data,
    ).to.equal(valuation.encodeFunctionData("rate", [ACCOUNT, { asOfAt: 60, maxAgeSec: 9, lesseeBucket: 2 }]));
  });

  it("refuses what could be taken for something else", () => {
    const faults = {
      "vault.transfer gate 1": "is no function of a role",
      "gate.freeze gate": "takes 2 arguments, not 1",
      "gate.freeze gate no": "true or false",
      "gate.freeze 0x12 true": "an address",
      "exchange.setFee 65536": "fits uint16",
      "exchange.setFee 1,5": "a whole number",
      "valuation.setDiscount 1 1,2": "a list of 8 values",
      "valuation.setCurve H100 2027-02-30 9 0 1": "a time in UTC",
      'valuation.rate gate {"asOfAt":1}': "exactly these fields",
      'valuation.rate gate {"asOfAt":9007199254740993,"maxAgeSec":1,"lesseeBucket":1}': "large numbers in quotes",
    };
    for (const [line, reason] of Object.entries(faults)) expect(() => typed(line), line).to.throw(reason);
  });

  it("decodes calls inside calls, with the meaning of their values", () => {
    const { to, data } = typed("vault.raiseCap facility1 2500000");
    const parts = [authority.encodeFunctionData("execute", [to, data]), typed("authority.grantRole RISK gate 90").data];
    expect(
      read(addressOf("authority"), authority.encodeFunctionData("multicall", [parts])).arguments,
    ).to.nested.include({
      "data[0].arguments.data.arguments.facility": `${addressOf("facility")} (facility1)`,
      "data[0].arguments.data.arguments.capAssets_": "2500000 (2.5 tokens)",
      "data[1].arguments.roleId": "5 (RISK)",
      "data[1].arguments.executionDelay": "90 (90 s)",
    });
  });

  it("warns of extra bytes, broken text and unknown contracts", () => {
    const data = registry.encodeFunctionData("addModel", ["zzzz", 1]);
    const warningOf = (bytes: string) => read(addressOf("registry"), bytes).warning;
    expect(warningOf(data)).to.equal(undefined);
    expect(warningOf(`${data}00`)).to.contain("do not show");
    expect(warningOf(data.replace("7a7a7a7a", "ffffffff"))).to.contain("cannot be decoded");
    expect(read(ACCOUNT, classToken.encodeFunctionData("readmit", [ACCOUNT]))).to.include({
      target: `${ACCOUNT} (NOT IN THE DEPLOYMENT FILE)`,
      function: "readmit",
    });
  });

  it("keeps a stranger's text from steering the terminal", () => {
    expect(visible("東京\n\u001b[2J\u202e\u{e0041}")).to.equal("東京\\u000a\\u001b[2J\\u202e\\udb40\\udc41");
  });

  // The values of a file that version 1.18.2 exported, as published in the repository 5afe/safe-cli-nodejs.
  it("computes the checksum that Safe's Transaction Builder does", () => {
    const input = (name: string, type: string) => ({ internalType: type, name, type });
    const batch = {
      version: "1.0",
      chainId: "1",
      createdAt: 1_761_326_849_944,
      meta: {
        name: "Transactions Batch",
        description: "",
        txBuilderVersion: "1.18.2",
        createdFromSafeAddress: "0xA77DE01e157f9f57C7c4A326eeE9C4874D0598b6",
        createdFromOwnerAddress: "",
      },
      transactions: [
        {
          to: "0xA0b86991c6218b36c1d19D4a2e9Eb0cE3606eB48",
          value: "0",
          data: null,
          contractMethod: {
            inputs: [input("spender", "address"), input("value", "uint256")],
            name: "approve",
            payable: false,
          },
          contractInputsValues: { spender: "0x474e5Ded6b5D078163BFB8F6dBa355C3aA5478C8", value: "100000000000" },
        },
      ],
    };
    expect(checksumOf(batch)).to.equal("0x8b5032f716845c8b08bab3d63dbd9ba92e056f3557793cd041e59b84e16aa989");
  });
});
