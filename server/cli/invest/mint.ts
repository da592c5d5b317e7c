import { Interface } from "ethers";

import { defineAction, stepOf } from "../../actions/action.ts";
import { amountOf, optional, textField } from "../../actions/fields.ts";
import { inCents } from "../../actions/operator/amounts.ts";
import { receiverField } from "../../actions/quantities.ts";
import { TEST_SYMBOL } from "../../deploy/parameters.ts";
import { demand } from "../../protocol/refusal.ts";

const TITLE = { en: "Mint test money", ja: "テスト資金を発行" };
const BALANCE = { en: "Balance", ja: "残高" };
const MINTING = new Interface(["function mint(address to, uint256 assets)"]);

/** `rackbond invest mint`. The portal has no form for it, because its demo hands out test money by itself. */
export const mint = defineAction({
  group: "invest",
  name: "mint",
  title: TITLE,
  about: "mint the test stablecoin of a deployment that was made with --asset test",
  fields: {
    amount: textField({ en: "Amount", ja: "金額" }, "amount to mint", "amount"),
    to: optional(receiverField("account that gets it; default: the key's own")),
  },
  async plan({ contracts, account, asset, deployment }, { amount, to = account }) {
    demand(asset.symbol === TEST_SYMBOL, "Invest_NoTestMoney", {
      en: `This deployment pays in ${asset.symbol}, which is no test money. Get it from its issuer or an exchange.`,
      ja: `このデプロイメントの通貨${asset.symbol}はテスト資金ではありません。発行体または取引所から入手してください。`,
    });
    const [token, assets] = [deployment.addresses.asset, amountOf(amount, asset.decimalCount, asset.symbol)];
    const heldAssets = await contracts.classToken(token).balanceOf(to);
    const call = { to: token, data: MINTING.encodeFunctionData("mint", [to, assets]) };
    return {
      steps: [await stepOf(TITLE, Promise.resolve(call))],
      effects: [{ label: BALANCE, before: inCents(heldAssets, asset), after: inCents(heldAssets + assets, asset) }],
      preview: { to, assets },
    };
  },
});
