import { expect } from "chai";
import { Transaction, makeError, toQuantity } from "ethers";

import { isCallRefused, isCancellation, nextVersion, offerVersions } from "../../../server/chain/versions.ts";
import { LACKING, at, casesOf, refused } from "../../worlds/scripted.ts";

// A call that needs 100,000 gas was signed with a limit of 200,000 and a fee of 100 wei, which the chain still suggests.

const CALL = { to: at("leases"), data: "0x01", value: 7n };
const versionOf = (changes: object = {}) =>
  Transaction.from({
    ...CALL,
    type: 2,
    nonce: 4,
    gasLimit: 200_000n,
    maxFeePerGas: 100n,
    maxPriorityFeePerGas: 10n,
    ...changes,
  });
const nodeError = (message: string) => Object.assign(new Error(message), { error: { code: -32_000, message } });
const TIMEOUT = makeError("", "TIMEOUT", {} as never);

describe("the next version of a transaction", () => {
  const usual = { gas: 100_000n, feeWei: 100n, capWei: 1_000n, accepted: versionOf() };
  const check = casesOf(usual, async ({ answers }) => {
    const { gas, feeWei, capWei, maxFeeWei, accepted, reasons = [], isInTheWay } = answers;
    const provider = {
      estimateGas: ({ data }: typeof CALL) =>
        gas instanceof Error ? Promise.reject(gas) : Promise.resolve(data === "0x" ? 21_000n : gas),
      getFeeData: () => Promise.resolve({ maxFeePerGas: feeWei, maxPriorityFeePerGas: 10n }),
      send: () => Promise.resolve({ gasLimit: toQuantity(1_000_000), baseFeePerGas: "0x1" }),
    };
    const signing = { provider, from: at("me"), marginPercent: 20n, maxFeePerGasWei: capWei, maxFeeWei };
    const rejected = (reasons as string[]).map((reason) => ({ reason, version: versionOf() }));
    const next = await nextVersion(signing as never, { accepted, rejected } as never, isInTheWay === true);
    if (next === undefined) return "none";
    expect([next.nonce, next.value]).to.deep.equal([4, next.data === "0x" ? undefined : CALL.value]);
    return [next.to, next.gasLimit, next.maxFeePerGas];
  });
  const rejection = (reason: string) => ({ accepted: undefined, reasons: [reason] });
  const cancelled = (feeWei: number) => `me, 271000, ${feeWei}`;

  check("outbids an accepted one under its nonce, with its limit and its coins", {}, "leases, 200000, 110");
  check("keeps a limit that is just enough", { gas: 200_000n }, "leases, 200000, 110");
  check("takes a new limit for one unit more", { gas: 200_001n }, "leases, 450001, 110");
  check(
    "gives up a limit that is too generous",
    { accepted: versionOf({ gasLimit: 900_000n }) },
    "leases, 350000, 110",
  );
  check("is none above the cap for a unit of gas", { capWei: 109n }, "none");
  check("is none above the cap for the whole", { maxFeeWei: 21_999_999n }, "none");
  const lacking = { accepted: versionOf({ gasLimit: 299_999n }), gas: 300_000n, maxFeeWei: 32_000_000n };
  check("cancels a call that lacks gas and cannot get more", lacking, cancelled(110));
  check(
    "does not cancel one that has just enough",
    { ...lacking, accepted: versionOf({ gasLimit: 300_000n }) },
    "none",
  );
  check("does not cancel an accepted call that seems to revert", { gas: LACKING }, "leases, 200000, 110");
  check("does not if only the price of a later version is rejected", { gas: LACKING, reasons: ["no funds"] }, "none");
  check("does if it is rejected for another reason", { gas: LACKING, reasons: ["invalid"] }, cancelled(110));
  check("cancels a rejected call that reverts", { gas: LACKING, ...rejection("invalid") }, cancelled(100));
  check("cancels one that no block holds", { gas: 1_000_001n, ...rejection("invalid") }, cancelled(100));
  check("does not take a failure of the node for that", { gas: TIMEOUT, ...rejection("invalid") }, "TIMEOUT");
  check("keeps a rejected call that is in nobody's way", rejection("invalid"), "none");
  check("cancels one that is", { ...rejection("invalid"), isInTheWay: true }, cancelled(100));
  for (const word of ["funds", "balance", "sender", "account", "nonce"])
    check(`does not for a rejection of the ${word}`, { ...rejection(word), isInTheWay: true }, "none");
  check(
    "offers a rejected call again for more than a tenth less",
    { ...rejection("funds"), feeWei: 89n },
    "leases, 200000, 89",
  );
  check("does not for just a tenth less", { ...rejection("funds"), feeWei: 90n }, "none");
  check("offers it again with the gas that it lacked", { ...rejection("gas"), gas: 200_001n }, "leases, 450001, 100");
  for (const [reason, feeWei] of Object.entries({
    "exceeds the configured cap (19000000 wei)": 95,
    "exceeds the configured cap (0.000000000019 ether)": 95,
    "Transaction fee cap exceeded": 50,
  }))
    check(`keeps to the node's cap in "${reason}"`, rejection(reason), `leases, 200000, ${feeWei}`);
  check(
    "keeps to its own cap if that is lower",
    { ...rejection("exceeds the configured cap (19000000 wei)"), maxFeeWei: 18_000_000n },
    "leases, 200000, 90",
  );

  it("is a cancellation only if it is empty and is not the transfer that was asked for", () => {
    const [empty, transfer] = [at("me"), at("other")].map((to) => ({ to, data: "0x" }));
    const pairs = [
      [empty, CALL],
      [empty, transfer],
      [empty, { ...CALL, to: at("me") }],
      [transfer, transfer],
      [CALL, CALL],
    ];
    expect(pairs.map(([version, call]) => isCancellation(version!, call!))).to.deep.equal([
      true,
      true,
      true,
      false,
      false,
    ]);
  });

  it("takes neither another chain nor a failing node for a refusal of the call", () => {
    const busy = Object.assign(nodeError("rate limit"), { code: "CALL_EXCEPTION" });
    const errors = [refused("No"), LACKING, refused("Chain_WrongId"), busy, TIMEOUT];
    expect(errors.map(isCallRefused)).to.deep.equal([true, true, false, false, false]);
  });

  const checkOffer = casesOf({}, async ({ answers }) => {
    const versions = [120n, 110n, 100n].map((maxFeePerGas) => versionOf({ maxFeePerGas }));
    const error = answers["error"] as Error;
    const offer = (version: Transaction) => (version === versions[0] ? Promise.reject(error) : Promise.resolve());
    return await offerVersions(versions, offer).then(
      ({ accepted }) => accepted?.maxFeePerGas,
      () => "throws",
    );
  });
  checkOffer("goes back to an older one after a rejection", { error: nodeError("insufficient funds") }, "110");
  checkOffer("does not after an outage", { error: nodeError("rate limit") }, "throws");
  checkOffer("does not after an error that is not the node's", { error: new Error("broken") }, "throws");
});
