import { expect } from "chai";
import { BrowserProvider, MaxUint256 } from "ethers";
import type { Turn } from "../../../server/keeper/action.ts";
import { marketKeeper } from "../../../server/keeper/capital.ts";
import { openRecorder } from "../../../server/keeper/meters.ts";
import { valueKeeper } from "../../../server/keeper/values.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { DAY } from "../../contracts/capitalStage.ts";
import { held, loan } from "./capitalWorld.ts";

// The close voids the appraisal.

describe("Findings: the keeper and a loan on shares that were paid off", () => {
  for (const isClosed of [false, true])
    it(`repays it from their income ${isClosed ? "after" : "before"} the close`, async () => {
      const w = await held(loan(), 2);
      expect((await w.borrow(750_000n)).isLent).to.equal(true);
      await w.facility.connect(w.sponsor).payOff(MaxUint256);
      if (isClosed) await w.facility.close();

      // The keeper reads refusals in the form that a JSON-RPC provider gives them.
      const provider = new BrowserProvider(
        { request: ({ method, params }) => w.ethers.provider.send(method, params as []) },
        undefined,
        { cacheTimeout: -1 },
      );
      const keeper = await provider.getSigner(w.dave.address);
      const names = ["valuation", "markets", "leases", "registry"] as const;
      const addresses = Object.fromEntries(names.map((name) => [name, w[name].target]));
      const telemetry = { challengeSec: () => BigInt(DAY), startEpoch: () => 2n ** 40n };
      const contracts = { ...contractsAt(addresses as never, keeper), telemetry: telemetry as never };
      const facilities = [{ address: w.facility.target, markets: [{ ...w.market, id: w.marketId }] }];
      const keepValue = valueKeeper(contracts, openRecorder(contracts));
      const keepMarkets = marketKeeper(
        contracts,
        { chainId: 31337, startBlock: 1, addresses, facilities } as never,
        w.dave.address,
      );
      for (let day = 0; day < 3; day++) {
        const turn: Turn = {
          nowAt: BigInt(await w.time.increase(DAY)),
          isDryRun: false,
          actions: [],
          act: async (_, send) => {
            await send();
          },
          isolate: (_, keep) => keep(),
          defer: () => undefined,
        };
        await keepValue(await w.facility.getAddress(), turn);
        await keepMarkets(turn);
      }
      expect((await w.markets.market(w.marketId)).totalBorrowAssets / w.one).to.equal(0n);
    });
});
