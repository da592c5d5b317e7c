import { expect } from "chai";
import { Signature, Wallet, id } from "ethers";

import type { Hex } from "../../../server/protocol/bytes.ts";
import { asContractsTake } from "../../../server/protocol/telemetry/signature.ts";
import { ORDER, signOrder, type Order, type TypedSigner } from "../../../server/protocol/order.ts";

const key = new Wallet(id("a maker"));
const lowered = (signature: string) => signature.replace(/1b$/, "00").replace(/1c$/, "01");

describe("a wallet's signature", () => {
  it("gets the form that the contracts take, from each form that wallets send", () => {
    for (const digest of ["a", "b", "c", "d"].map((text) => id(text) as Hex)) {
      const { serialized } = key.signingKey.sign(digest);
      for (const sent of [serialized, lowered(serialized), Signature.from(serialized).compactSerialized])
        expect(asContractsTake(sent, digest, key.address)).to.equal(serialized);
    }
  });

  it("stays as it is if it is a contract account's", () => {
    const digest = id("a") as Hex;
    const ofOwner = lowered(key.signingKey.sign(digest).serialized);
    for (const sent of [ofOwner, "0x1234"])
      expect(asContractsTake(sent, digest, `0x${"12".repeat(20)}`)).to.equal(sent);
  });

  it("is the same for an order, plain or bound, if the wallet ends it in 0 or 1", async () => {
    const samples: Record<string, unknown> = { address: key.address, bool: true, bytes32: id("salt") };
    const fields = Object.values(ORDER.types).flat();
    const order = Object.fromEntries(fields.map(({ name, type }) => [name, samples[type] ?? 1n])) as unknown as Order;
    const domain = { name: "Rackbond Exchange", version: "1", chainId: 1n, verifyingContract: key.address };
    const wallet: TypedSigner = { signTypedData: async (...asked) => lowered(await key.signTypedData(...asked)) };
    for (const bound of [undefined, 5n])
      expect(await signOrder(wallet, domain, order, bound)).to.equal(await signOrder(key, domain, order, bound));
  });
});
