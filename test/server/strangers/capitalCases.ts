import { MaxUint256, ZeroAddress, ZeroHash, type Signature } from "ethers";

import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { structOf } from "../../../server/protocol/typed.ts";
import { gateCredential, signCredential } from "../../../server/wording/papers/credential.ts";
import { ShareExchange__factory } from "../../../types/factories/exchange/ShareExchange__factory.ts";
import { START_AT } from "../../worlds/withProgram.ts";
import { firstAccepted, type Case } from "./case.ts";
import { DAY_SEC, USD, type Holdings } from "./holdings.ts";
import { ACCOMPLICE, STRANGER, type FunctionName } from "./stranger.ts";

const PERMIT = {
  Permit: ["address owner", "address spender", "uint256 value", "uint256 nonce", "uint256 deadline"]
    .map((member) => member.split(" "))
    .map(([type, name]) => ({ type, name })),
};

/** Shares, their exchange and the loans on them. An investor gives the stranger some shares. */
export function capitalCases(own: Holdings): Case[] {
  const { prepare, contracts, facility, world } = own;
  const { cast, deployment } = world;
  const { asset } = deployment.addresses;
  const [me, other] = [STRANGER.address, ACCOMPLICE.address];
  const shareToken = facility.classTokens[0]!;
  const params = facility.markets[0]!;
  const shares = 10n * USD;
  const given = (to = me) => prepare("classToken.transfer", [to, shares], cast.investors[0]!.address);
  /** A case whose call comes after another step. */
  const after = (step: () => Promise<unknown>, name: FunctionName, args: unknown[]): Case => ({
    name,
    args: () => step().then(() => args),
  });
  const approved = () => prepare("classToken.approve", [me, MaxUint256], other);
  const partsOf = ({ v, r, s }: Signature) => ({ v, r, s });
  const permitting = (): Case => {
    const sign = own.signerOf("classToken", PERMIT);
    let nonce = 0n;
    return {
      name: "classToken.permit",
      async args() {
        nonce = await contracts.classToken(shareToken).nonces(me);
        return [me, other, 1, START_AT + DAY_SEC, 0, ZeroHash, ZeroHash];
      },
      sign: (named) => partsOf(sign({ ...named, nonce })),
    };
  };

  const signOrder = own.signerOf("exchange", structOf(ShareExchange__factory.abi, "fill", "order").types);
  const orderOf = (maker: string, isSell: boolean) => ({
    maker,
    taker: ZeroAddress,
    shareToken,
    asset,
    isSell,
    shares: USD,
    assets: USD,
    maxAccruedAssets: USD,
    maxFeeBps: 100,
    expiresAt: START_AT + DAY_SEC,
    nonce: 0,
    salt: own.unique(),
  });
  const signed = (order: object, maker = other) => signOrder(order, maker).serialized;
  const filling = (name: FunctionName, ...rest: unknown[]): Case => ({
    name,
    args: () => given(other).then(() => [orderOf(other, true), "0x", USD, 2n * USD, me, ...rest]),
    sign: ({ order }) => ({ signature: signed(order!) }),
  });
  const matching = () => given(other).then(() => ({ sell: orderOf(other, true), buy: orderOf(me, false) }));
  const signaturesOf = ({ sell, buy }: Record<string, object>) => ({
    sellSignature: signed(sell!),
    buySignature: signed(buy!, me),
  });

  const posted = () => given().then(() => prepare("markets.supplyCollateral", [params, shares, me, "0x"]));
  const borrowed = () => posted().then(() => prepare("markets.borrow", [params, 1, 0, me, me]));
  // Without debt, held money is paid at once.
  const repaid = () => borrowed().then(() => prepare("markets.repay", [params, 0, MaxUint256, me, "0x"]));
  const gift = INTERFACES.classToken.encodeFunctionData("transfer", [facility.address, 200n * USD]);
  let issuedAt = START_AT - DAY_SEC;

  return [
    {
      name: "gate.present",
      async args() {
        const { credential, signature } = await signCredential(cast.kycProvider, contracts.gate, {
          holder: me,
          provider: cast.kycProvider.address,
          country: "ZZ",
          category: "Institutional",
          issuedAt: String(++issuedAt),
          expiresAt: String(2 ** 48 - 1),
        });
        return [gateCredential(credential), signature];
      },
    },
    { name: "classToken.approve", args: () => [other, 1] },
    permitting(),
    after(given, "classToken.transfer", [other, 1]),
    after(() => given(other).then(() => approved()), "classToken.transferFrom", [other, me, 1]),
    firstAccepted(own, "classToken.claim", "paid", () => [[me]]),
    firstAccepted(own, "classToken.claimFor", "paid", () => [[other]]),

    filling("exchange.fill"),
    filling("exchange.fillBound", MaxUint256),
    filling("exchange.fillWithPermit", { valueUnits: 0, deadline: 0, r: ZeroHash, vs: ZeroHash }),
    {
      name: "exchange.settle",
      args: () => matching().then(({ sell, buy }) => [sell, "0x", buy, "0x", USD]),
      sign: signaturesOf,
    },
    {
      name: "exchange.settleMany",
      args: async () => [[{ ...(await matching()), sellSignature: "0x", buySignature: "0x", fillShares: USD }], 0],
      sign: ({ matches }) => ({
        matches: (matches! as Record<string, object>[]).map((one) => ({ ...one, ...signaturesOf(one) })),
      }),
    },
    { name: "exchange.cancel", args: () => [orderOf(me, true)] },
    // The stranger's earlier orders are void after this.
    {
      name: "exchange.cancelBelow",
      stage: "nextHour",
      args: async () => {
        const nonce = await contracts.exchange.minNonce(me);
        return nonce === MaxUint256 ? undefined : [nonce + 1n];
      },
    },

    { name: "markets.accrueInterest", args: () => [params] },
    { name: "markets.supply", args: () => [params, USD, 0, me, "0x"] },
    after(() => prepare("markets.supply", [params, USD, 0, me, "0x"]), "markets.withdraw", [params, 1, 0, me, me]),
    after(given, "markets.supplyCollateral", [params, 1, me, "0x"]),
    after(posted, "markets.withdrawCollateral", [params, 1, me, me]),
    after(borrowed, "markets.repay", [params, 1, 0, me, "0x"]),
    after(repaid, "markets.settleLoan", [params, me]),
    after(borrowed, "markets.repayAndWithdraw", [params, 1, me, me]),
    after(posted, "markets.borrow", [params, 1, 0, me, me]),
    { name: "markets.setAuthorization", args: async () => [other, !(await contracts.markets.isAuthorized(me, other))] },
    firstAccepted(own, "markets.repayFromIncome", "paid", () => [[params, me]]),
    firstAccepted(own, "markets.claimIncome", "paid", () => [[params, other, other]], other),

    { name: "facility.allowSuccessor", args: () => [other] },
    { name: "facility.collect", args: () => [] },
    // The gift gives the first payment date something to pay.
    after(() => own.transact({ from: me, to: asset, data: gift }), "facility.sync", []),
    firstAccepted(own, "facility.distribute", "due", async () => {
      // Later dates are left to the keeper.
      if ((await contracts.facility(facility.address).paymentCount()) > 0n) return [];
      for (const to of [me, other]) await given(to);
      await prepare("markets.supplyCollateral", [params, USD, other, "0x"], other);
      return [[]];
    }),
    { name: "authority.multicall", args: () => [[]] },
    { name: "authority.renounceRole", args: () => [2, me] },
  ];
}
