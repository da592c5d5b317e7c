import { expect } from "chai";
import { MaxUint256, Signature, TypedDataEncoder } from "ethers";

import { domainOf } from "../../../server/protocol/typed.ts";
import { createWorld } from "../../contracts/facilityWorld.ts";

// All classes had the domain name "Rackbond Class". Tools that take the name from `name()` signed void permits.

const FIELDS = { owner: "address", spender: "address", value: "uint256", nonce: "uint256", deadline: "uint256" };
const TYPES = { Permit: Object.entries(FIELDS).map(([name, type]) => ({ name, type })) };

describe("the domain of a class's permits", () => {
  it("has the class's name, however long; the shared name is valid too, and a nonce is used once under both", async () => {
    const name = "A facility with a name of more than 31 bytes, クラス A";
    const {
      senior,
      alice,
      bob,
      domain: gateDomain,
    } = await createWorld({
      change: (settings) => ({ ...settings, classes: settings.classes.map((one) => ({ ...one, name })) }),
    });
    const domain = { ...gateDomain, name, verifyingContract: await senior.getAddress() };
    expect(domainOf(await senior.eip712Domain())).to.deep.equal(domain);
    expect(await senior.DOMAIN_SEPARATOR()).to.equal(TypedDataEncoder.hashDomain(domain));

    const permit = async (signedName: string, nonce: number) => {
      const message = { owner: alice.address, spender: bob.address, value: 5 + nonce, nonce, deadline: MaxUint256 };
      const { v, r, s } = Signature.from(await alice.signTypedData({ ...domain, name: signedName }, TYPES, message));
      return await senior.permit(alice, bob, message.value, MaxUint256, v, r, s);
    };
    await expect(permit("Another Class", 0)).to.be.revertedWithCustomError(senior, "ERC2612InvalidSigner");
    await expect(permit(name, 0)).to.emit(senior, "Approval").withArgs(alice, bob, 5);
    await expect(permit("Rackbond Class", 0)).to.be.revertedWithCustomError(senior, "ERC2612InvalidSigner");
    await expect(permit("Rackbond Class", 1)).to.emit(senior, "Approval").withArgs(alice, bob, 6);
  });
});
