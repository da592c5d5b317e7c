import { expect } from "chai";
import type { Interface } from "ethers";

import { directTransfersOf, possibleTransfersOf } from "../../../server/actions/stablecoin/tokenTransfers.ts";
import { interfacesOf, type ContractName } from "../../../server/protocol/contracts.ts";
import { DEPLOYMENT, OLDER_DEPLOYMENT, argumentsOf, at, casesOf } from "../../worlds/scripted.ts";

// Each transfer reads [sender spender recipient]. An address among the arguments has the name of its parameter.

const takes = (contract: string) => `[me ${contract} ${contract}]`;
const isOwed = (contract: string) => `[me ${contract} ${contract} owed]`;

type Table = Record<string, Record<string, string>>;

const DIRECT: Table = {
  facility: {
    subscribe: takes("facility"),
    "buy buySeen payOff releaseLost": isOwed("facility"),
    "withdraw refund": "[facility - to]",
  },
  classToken: { claim: "[- - to]", claimFor: "[- - holder]" },
  leases: {
    "pay prepay purchase remit remitCapped": isOwed("leases"),
    "open openWithSteps": "[lessee leases leases owed]",
    collect: "[leases - me]",
  },
  markets: {
    supply: takes("markets"),
    "repay repayAndWithdraw": isOwed("markets"),
    "withdraw collect claimIncome": "[markets - receiver]",
    settleLoan: "[markets - borrower]",
  },
  vault: {
    redeem: "[vault - receiver]",
  },
  bonds: {
    post: isOwed("bonds"),
    claim: "[bonds - treasury]",
    "withdraw claimTo": "[bonds - to]",
  },
  disputes: { dispute: isOwed("disputes"), claim: "[disputes - treasury]", claimTo: "[disputes - to]" },
  power: { announce: takes("power"), reclaim: "[power - to]" },
  compute: {
    "issue issueHosted placeOrder bid": takes("compute"),
    "buy postBond reclaim": isOwed("compute"),
    "withdrawBond collect": "[compute - to]",
    stop: "[- - me optional]",
    refundRight: "[- - holder optional]",
    buyListed: "[me compute seller]",
  },
  exchange: { "fill fillBound fillWithPermit": "[maker exchange receiver]" },
};
const INDIRECT: Table = {
  facility: { "collect distribute close": "[leases - facility]", refinance: "[facility old old]" },
  classToken: { claim: "[- - to], [facility - -]", claimFor: "[- - holder], [facility - -]" },
  markets: { claimIncome: "[markets - receiver], [facility - markets]", repayFromIncome: "[facility - markets]" },
  vault: {
    claimIncome: "[facility - vault]",
    refund: "[facility - vault]",
  },
};

describe("the accounts that a stablecoin's issuer can stop in a call", () => {
  const usual = {
    "classToken.facility": at("facility"),
    "collateralToken.facility": at("facility"),
    "facility.asset": at("yen"),
    "bonds.receiverOf": at("treasury"),
    "leases.lease": { terms: { asset: at("yen") } },
    "compute.listingOf": { seller: at("seller") },
  };
  const deploymentOf = (contract: string) => (contract === "vault" ? OLDER_DEPLOYMENT : DEPLOYMENT);
  const callOf = (contract: string, name: string, given = {}) => {
    const code = interfacesOf(deploymentOf(contract).addresses)[contract as ContractName] as Interface;
    const fragment = code.fragments.find((one) => one.type === "function" && one.format().startsWith(`${name}(`))!;
    return { to: at(contract), data: code.encodeFunctionData(fragment.format(), argumentsOf(fragment.inputs, given)) };
  };

  for (const [table, transfersOf, when] of [
    [DIRECT, directTransfersOf, "before"],
    [INDIRECT, possibleTransfersOf, "after a failure of"],
  ] as const)
    for (const [contract, flows] of Object.entries(table))
      for (const [names, expected] of Object.entries(flows))
        for (const name of names.split(" "))
          casesOf(usual, async ({ context }) => {
            const found = await transfersOf(context, at("me"), callOf(contract, name));
            return found?.transfers.map(({ sender = "-", spender = "-", recipient = "-", ...kind }) => [
              sender,
              spender,
              recipient,
              ...(kind.isOwed ? ["owed"] : kind.isOptional ? ["optional"] : []),
            ]);
          })(`are known ${when} ${contract}.${name}`, { deployment: deploymentOf(contract) }, expected);

  casesOf(usual, async ({ context }) => {
    const calls = [
      callOf("leases", "pay"),
      callOf("leases", "open", { asset: at("euro") }),
      callOf("classToken", "claim"),
    ];
    const found = [...calls, callOf("markets", "supply"), callOf("bonds", "post")].map((call) =>
      directTransfersOf(context, at("me"), call),
    );
    expect(await directTransfersOf(context, at("me"), callOf("facility", "distribute"))).to.equal(undefined);
    return (await Promise.all(found)).map((one) => one?.token);
  })("are looked up in the token that the call moves", {}, "yen, euro, yen, loanToken, asset");
});
