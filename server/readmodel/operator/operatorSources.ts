import { ZeroAddress } from "ethers";

import { contractsAfter } from "../../chain/contractsAt.ts";
import type { BlockRow } from "../../chain/events.ts";
import type { Comparison, Financing, Host, Maintenance, WaitingRent } from "../../schemas/operators.ts";
import type { LotPrice } from "../../schemas/price.ts";
import { lotPriceOf, type PriceQuestion } from "../../model/financing/price.ts";
import { isOlder } from "../../older/marks.ts";
import { advanceOf } from "../../model/financing/advance.ts";
import { invoicesAfter } from "../lease/invoices.ts";
import type { ChainOptions } from "../marketSources.ts";
import { ALL } from "../pages.ts";
import { lotAt, newestMeterOf } from "../registry/lots.ts";
import type { WithRoom } from "../registry/room.ts";
import type { GapReader } from "../telemetry/metricGaps.ts";
import { viewsOf } from "../views.ts";
import { comparisonOf } from "./comparison.ts";
import { financingEvents, lendersOf, recordAt } from "./financing.ts";
import { hostsOf, keepHosts } from "./hosts.ts";
import { announcedOf } from "./maintenance.ts";

/** The queries of an operator. An answer is undefined if its lot or lease does not exist. */
export function operatorSources(options: ChainOptions & { readonly gapsUpTo: GapReader; readonly withRoom: WithRoom }) {
  const { store, provider, deployment, gapsUpTo, withRoom } = options;
  const { addresses } = deployment;
  const view = viewsOf(store);
  const contractsAt = (head: BlockRow) => contractsAfter(provider, addresses, head);
  const headNow = () => view((now) => Promise.resolve(now.head));

  return {
    async financing(lotId: bigint): Promise<Financing | undefined> {
      const found = await view(async (now) => {
        const lot = await lotAt(now, lotId);
        if (lot === undefined) return undefined;
        const events = await financingEvents(now, lotId);
        // An offer stands until the lien is taken or the operator changes it, so it is the newest event.
        const offeredTo = events[0]?.kind === "Offered" ? events[0].facility : null;
        const lenders = await lendersOf(now, [lot.lienHolder ?? offeredTo ?? ZeroAddress]);
        const { noRoom } = (await withRoom(now, [lot]))[0]!;
        return { head: now.head, events, offeredTo, lenders, noRoom, meter: await newestMeterOf(now, lotId) };
      });
      if (found === undefined) return undefined;
      const { head, events, offeredTo, lenders, noRoom, meter } = found;
      const advances = await Promise.all(
        lenders.map(async (lender) => {
          const known = { ...lender, isOlder: await isOlder("facility", contractsAt(head).facility(lender.address)) };
          return await advanceOf(
            contractsAt(head),
            known,
            lotId,
            head.time,
            () => Promise.resolve(meter),
            () => Promise.resolve(noRoom),
          );
        }),
      );
      return { lotId: String(lotId), offeredTo, advances, events };
    },

    async lotPrice(facility: string, question: PriceQuestion): Promise<LotPrice | undefined> {
      const { head, record } = await view(async (now) => ({
        head: now.head,
        record: (await lotAt(now, question.lotId)) && (await recordAt(now, facility)),
      }));
      if (record === undefined) return undefined;
      const contracts = contractsAt(head);
      const version = { isOlder: await isOlder("facility", contracts.facility(facility)) };
      const advance = await advanceOf(contracts, { ...record.lender, ...version }, question.lotId, head.time);
      return await lotPriceOf(contracts, { ...record, ...version, advance, nowAt: head.time }, question);
    },

    async waitingRent(payee: string, asset = addresses.asset): Promise<WaitingRent> {
      const assets = await contractsAt(await headNow()).leases.collectableAssets(payee, asset);
      return { payee, asset, collectableAssets: String(assets) };
    },

    async maintenance(leaseId: bigint): Promise<Maintenance | undefined> {
      const { head, invoices, announced } = await view(async (now) => ({
        head: now.head,
        invoices: await invoicesAfter(now, leaseId, { limit: ALL }),
        announced: await announcedOf(now, leaseId),
      }));
      if (invoices === undefined) return undefined;
      const { maintenance } = contractsAt(head);
      const excused: Maintenance["excused"] = [];
      for (const { periodIndex, untilAt } of invoices) {
        const hasWindow = announced.windows.some((window) => window.periodIndex === periodIndex);
        if (maintenance === undefined || untilAt === null || !hasWindow) continue;
        excused.push({ periodIndex, gpuSec: String(await maintenance.excusedGpuSec(leaseId, periodIndex, untilAt)) });
      }
      return { leaseId: String(leaseId), isPossible: maintenance !== undefined, ...announced, excused };
    },

    async comparison(lotId: bigint, dayCount: bigint): Promise<Comparison | undefined> {
      const gaps = await gapsUpTo();
      const comparison = await view(async (now) => {
        const lot = await lotAt(now, lotId);
        return lot && (await comparisonOf(now, lot, { dayCount, asset: addresses.asset, gaps }));
      });
      // Only the readings tell idle GPUs from an exporter that has no metric of activity.
      const idle = comparison?.lots.filter(({ basis }) => basis?.smActiveBps === "absent") ?? [];
      const examined = gaps ?? (idle.length === 0 ? undefined : await gapsUpTo(undefined, true));
      for (const lot of idle) {
        const { availableCount = 0, noActivityCount = 0 } = examined?.lots.get(lot.lotId) ?? {};
        if (noActivityCount < availableCount) lot.basis!.smActiveBps = "measured";
      }
      return comparison;
    },

    hosts: (operator: string, nodeIds: readonly bigint[]) => hostsOf(store.db, operator, nodeIds),
    putHosts: (operator: string, hosts: readonly Host[]) => keepHosts(store.db, operator, hosts),
  };
}
