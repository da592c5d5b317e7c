import { Wallet, ZeroHash, id } from "ethers";

import { openingApproval, paymentApprovalSteps } from "../../../server/actions/lessee/leaseAllowance.ts";
import { rememberSignature } from "../../../server/actions/operator/seenDrafts.ts";
import type { Holding } from "../../../server/actions/stablecoin/wallet.ts";
import { termsDigest } from "../../../server/protocol/leaseTerms.ts";
import { termsFromFields, USUAL as USUAL_FIELDS } from "../../../server/wording/draftFields.ts";
import { DAY, NOW, at, casesOf, openMemory, outlineOf, type Scripted } from "../../worlds/scripted.ts";

/** Terms that begin today, and whose opening takes a deposit. */
function draftTerms(token: string, depositAssets: string) {
  const terms = termsFromFields(
    { ...USUAL_FIELDS, lotId: "1", lessee: at("me"), startDay: "2026-01-01", months: "12", baseRent: "1" },
    { payee: at("operator"), asset: at(token), indexSource: at("index"), assetDecimalCount: 0, salt: ZeroHash },
  );
  if (Array.isArray(terms)) throw new Error(JSON.stringify(terms));
  return { ...terms, startAt: String(NOW), payment: { ...terms.payment, prepaidMonthCount: 0, depositAssets } };
}

/** The context of a machine on which the lessee has signed a draft that takes 30, in the token that `signedIn` names. */
function signDraft({ context, answers }: Scripted) {
  const memory = openMemory();
  const terms = draftTerms(answers["signedIn"] as string, "30");
  rememberSignature({ ...context, memory }, { draftId: ZeroHash, terms });
  return { ...context, memory };
}

const HELD = { token: at("asset"), symbol: "USD", decimalCount: 6, units: 500n } as Holding;
const allowing = (assets: bigint) => ({ "asset.allowance": assets });

describe("the limits of a lessee's allowance", () => {
  describe("for a payment of 100", () => {
    const usual = { ...allowing(100n), assets: 100n, signedIn: "asset", "leases.leaseByTerms": 0n };
    const yen = {
      signedIn: "yen",
      "yen.symbol": "JPY",
      "yen.decimals": 18n,
      "currencies.currencyOf": { decimalCount: 0n },
    };
    const check = casesOf(usual, async (chain) =>
      outlineOf({ steps: await paymentApprovalSteps(signDraft(chain), HELD, chain.answers["assets"] as bigint) }),
    );
    check("adds to an allowance that is too small", allowing(99n), "approve(leases 199)");
    check("leaves of a sufficient one what a signed draft needs", {}, "approve(leases 130)");
    check("asks nothing if both fit exactly", allowing(130n), "");
    check("leaves the draft no more than was allowed", { ...allowing(20n), assets: 10n }, "approve(leases 30)");
    check("leaves nothing for a draft in another token", yen, "");
    check("leaves nothing for one that was opened", { "leases.leaseByTerms": 1n }, "");
    check("counts a draft to the end of its first day", { nowAt: NOW + DAY - 1n }, "approve(leases 130)");
    check("does not count it afterwards", { nowAt: NOW + DAY }, "");
    check("asks nothing for no payment", { ...allowing(10n), assets: 0n }, "");
    check("leaves an unlimited allowance", { ...allowing(2n ** 255n), assets: 2n ** 255n }, "");
    check("needs no portal", { api: { list: () => Promise.reject(new Error("no answer")) } }, "approve(leases 130)");
  });

  describe("for an opening without a portal", () => {
    const check = casesOf({ deposit: "100" }, async ({ context, answers }) => {
      const { steps, otherAssets } = await openingApproval(
        context,
        HELD,
        draftTerms("asset", answers["deposit"] as string),
      );
      return [...outlineOf({ steps }), otherAssets];
    });
    check("keeps the allowance for other drafts", allowing(499n), "approve(leases 599), 499");
    check("keeps no more than the wallet holds", allowing(501n), "approve(leases 600), 500");
    check("asks nothing for terms that take nothing", { ...allowing(499n), deposit: "0" }, "0");
  });

  describe("for an opening of 100 beside the portal's drafts", () => {
    const [lessee, stranger] = ["lessee", "stranger"].map((name) => new Wallet(id(name))) as [Wallet, Wallet];
    const draft = (deposit: string, changes: object = {}) => ({
      ...draftTerms("asset", deposit),
      lessee: lessee.address,
      ...changes,
    });
    const listing = (terms: ReturnType<typeof draft>, signer: Wallet | null = lessee) => {
      const signature = signer && signer.signingKey.sign(termsDigest({ chainId: 1n }, terms)).serialized;
      return {
        api: {
          list: () =>
            Promise.resolve([
              { terms, signature },
              { terms, signature },
            ]),
        },
      };
    };
    const usual = {
      ...allowing(0n),
      ...listing(draft("30")),
      "leases.leaseByTerms": 0n,
      "leases.eip712Domain": { fields: "0x04", chainId: 1n, extensions: [] },
    };
    const check = casesOf(usual, async ({ context }) => {
      const { steps } = await openingApproval(
        { ...context, account: lessee.address.toLowerCase() },
        HELD,
        draft("100"),
      );
      return outlineOf({ steps });
    });
    const ALONE = "approve(leases 100)";
    check("adds another signed draft once", {}, "approve(leases 130)");
    check("adds it to the end of its first day", { nowAt: NOW + DAY - 1n }, "approve(leases 130)");
    check("does not afterwards", { nowAt: NOW + DAY }, ALONE);
    check("does not count the same terms twice", listing(draft("100")), ALONE);
    check("counts none without a signature", listing(draft("30"), null), ALONE);
    check("counts none that somebody else has signed", listing(draft("30"), stranger), ALONE);
    check("counts none of another lessee", listing(draft("30", { lessee: stranger.address })), ALONE);
    check("counts none in another token", listing(draft("30", { asset: at("yen") })), ALONE);
  });
});
