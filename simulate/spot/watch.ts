import type { Log } from "ethers";

import { demandContract } from "../../server/protocol/systemContracts.ts";
import type { DevicesAssignedEvent, HoursBoughtEvent, SeriesIssuedEvent } from "../../types/compute/ComputeMarket.ts";
import { TestStable__factory } from "../../types/factories/mocks/TestStable__factory.ts";
import type { Chain } from "../chain.ts";
import type { CapacityMeasures } from "./result.ts";
import { HOUR_COUNT } from "./scenario.ts";
import type { MarketStage } from "./stage.ts";
import { Tally } from "./tally.ts";

/** Checks the market after every block. It knows only what the chain says. */
export interface Watch {
  /** The chain, with the check after each of its blocks. */
  chain: Chain;
  /** The GPUs that are sold for an hour. */
  readonly soldAt: (hourAt: number) => number;
  measures(): CapacityMeasures;
}

export function watchMarket({ chain, addresses, parties, as, scenario }: MarketStage): Watch {
  const contracts = as(parties.keeper);
  const market = demandContract(contracts, "compute");
  const coin = TestStable__factory.connect(addresses.asset, parties.keeper);
  const tally = new Tally(scenario.gpuCount);
  const lots = new Map<bigint, { gpuCount: bigint; seriesIds: bigint[] }>();
  const measures = { issuedOverCapacity: 0, unbalancedBlocks: 0, checkedBlocks: 0 };

  const note = async (log: Log) => {
    const event = log.address === addresses.compute ? market.interface.parseLog(log) : null;
    if (event?.name === "SeriesIssued") {
      const { seriesId, lotId } = event.args as unknown as SeriesIssuedEvent.OutputObject;
      const { gpuCount } = await contracts.registry.lot(lotId);
      lots.set(lotId, { gpuCount, seriesIds: [...(lots.get(lotId)?.seriesIds ?? []), seriesId] });
    } else if (event?.name === "HoursBought") {
      const { fromAt, untilAt, gpuCount } = event.args as unknown as HoursBoughtEvent.OutputObject;
      tally.sell(Number(fromAt), Number(untilAt), Number(gpuCount));
    } else if (event?.name === "DevicesAssigned") {
      const { fromAt, untilAt, deviceIndexes } = event.args as unknown as DevicesAssignedEvent.OutputObject;
      tally.assign(Number(fromAt), Number(untilAt), [...deviceIndexes].map(Number));
    }
  };

  const check = async () => {
    let [overUnits, owedAssets, isBalanced] = [tally.overUnits, 0n, true];
    for (const [lotId, { gpuCount, seriesIds }] of lots) {
      const [leaseId, statuses] = await Promise.all([
        contracts.leases.leaseOf(lotId),
        Promise.all(seriesIds.map((seriesId) => market.statusOf(seriesId))),
      ]);
      let leftUnits = leaseId === 0n && statuses.every(({ isBacked }) => isBacked) ? gpuCount * BigInt(HOUR_COUNT) : 0n;
      for (const { supply, funds } of statuses) {
        const { issuedUnits, freeUnits, heldUnits, usedUnits, retiredUnits, lapsedUnits } = supply;
        isBalanced &&= issuedUnits === freeUnits + heldUnits + usedUnits + retiredUnits + lapsedUnits;
        leftUnits -= issuedUnits - retiredUnits;
        owedAssets += funds.escrowAssets + funds.bondAssets + funds.refundAssets;
      }
      overUnits += Math.max(0, Number(-leftUnits));
    }
    measures.issuedOverCapacity = Math.max(measures.issuedOverCapacity, overUnits);
    if (!isBalanced || owedAssets !== (await coin.balanceOf(market))) ++measures.unbalancedBlocks;
    ++measures.checkedBlocks;
  };

  return {
    chain: {
      ...chain,
      async send(call) {
        const receipt = await chain.send(call);
        for (const log of receipt.logs) await note(log);
        await check();
        return receipt;
      },
      sendRaw: (...call) => chain.sendRaw(...call).then(check),
      mineAt: (timeAt) => chain.mineAt(timeAt).then(check),
    },
    soldAt: (hourAt) => tally.soldAt(hourAt),
    measures: () => measures,
  };
}
