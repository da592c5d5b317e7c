import { TypedDataEncoder, id, toBeHex } from "ethers";

// Recognizes the frozen markets of 0.5.0 and 0.6.0, whose source this version does not have.

/** The hash of their deployed code, as `markedHashOf` gives it. */
const MARKED_HASH = "0x2d89d34ca5e89b2eedf26c8d151008fc804e1f731d20a0084d1c80345b23b3fd";

/** Whether this is the code that the constructor of those markets gives at this address. */
export function isOlderMarkets(code: string, address: string, chainId: number): boolean {
  return markedHashOf(code, address, chainId) === MARKED_HASH;
}

/**
 * Three immutables of EIP-712 depend on the place. Each is replaced by its name, which no code can contain, so a wrong
 * value changes the hash too.
 */
function markedHashOf(code: string, address: string, chainId: number): string {
  const domain = TypedDataEncoder.hashDomain({
    name: "Rackbond Markets",
    version: "1",
    chainId,
    verifyingContract: address,
  });
  const pushed = (value: string | number) => `7f${toBeHex(value, 32).slice(2)}`;
  let marked = code.toLowerCase();
  for (const [name, value] of Object.entries({ domain, address, chainId }))
    marked = marked.replaceAll(pushed(value), `<${name}>`);
  return id(marked);
}
