import { expect } from "chai";
import { MaxUint256, ZeroAddress, ZeroHash, type Wallet } from "ethers";

import type { Closing } from "../../server/base/closing.ts";
import { send, sendAppraisal } from "../../server/protocol/contracts.ts";
import { signOrder } from "../../server/protocol/order.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import { USD } from "../contracts/facilityWorld.ts";
import { runHere } from "../worlds/commands.ts";
import { desertedChain } from "./deserted.ts";

// The deserted chain with the contracts of 0.10.0. Its only saver has paid 1,100 into the vault, which holds 1,000 senior
// shares and keeps the rest in cash.

export const DEPOSIT_ASSETS = 1_100n * USD;
const HELD_SHARES = 1_000n * USD;

export type WithVault = Awaited<ReturnType<typeof openOlderVault>>;

export async function openOlderVault(closing: Closing) {
  const w = await desertedChain(closing, "0.10.0");
  const { cast, contracts, place, holder, deployment } = w;
  const { addresses } = deployment;
  const vaultOf = (wallet: Wallet) => w.as(wallet).vault!;
  const nowAt = async () => (await w.provider.getBlock("latest"))!.timestamp;
  const [shareToken] = place.classTokens as [string];

  return {
    ...w,
    vaultOf,
    wait: async (sec: number) => await w.reach((await nowAt()) + sec),
    /** Returns to the beginning, and fills the vault. */
    async reset() {
      await w.reset();
      await w.give(cast.saver, DEPOSIT_ASSETS, addresses.vault);
      await send(vaultOf(cast.saver).deposit(DEPOSIT_ASSETS, cast.saver));
      await sendAppraisal(contracts.valuation, place.address, [1n, 2n]);
      await send(vaultOf(cast.admin).list(place.address, 0, 2n * HELD_SHARES));
      const order = {
        maker: holder.address,
        taker: ZeroAddress,
        shareToken,
        asset: addresses.asset,
        isSell: true,
        shares: HELD_SHARES,
        assets: HELD_SHARES,
        maxAccruedAssets: 0n,
        maxFeeBps: 100n,
        expiresAt: BigInt((await nowAt()) + 3600),
        nonce: 0n,
        salt: ZeroHash,
      };
      await send(w.as(holder).classToken(shareToken).approve(addresses.exchange, HELD_SHARES));
      const signature = await signOrder(holder, domainOf(await contracts.exchange.eip712Domain()), order);
      await send(vaultOf(cast.admin).buy(order, signature, HELD_SHARES, MaxUint256));
    },
    /** Runs a command, and returns all that it printed. */
    async run(by: Wallet, line: string, expectedCode = 0) {
      const variables = {
        HOME: w.folder,
        RACKBOND_DEPLOYMENT: "deployment.json",
        RACKBOND_RPC_URL: w.rpcUrl,
        RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
      };
      const { code, out, said } = await runHere(w.folder, variables, line.split(" "));
      expect(code, out + said).to.equal(expectedCode);
      return out + said;
    },
  };
}
