import { join } from "node:path";

import { startProvider } from "../../../scripts/rehearse/provider.ts";
import { openClosing } from "../../../server/base/closing.ts";
import { pagesOf } from "../../../server/base/pages.ts";
import { insertBlocks } from "../../../server/chain/events.ts";
import { startFollower } from "../../../server/chain/follow.ts";
import { connectChain } from "../../../server/chain/provider.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import { jsonFields } from "../../../server/protocol/eventJson.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { meterWordsOf } from "../../../server/protocol/telemetry/report.ts";
import { gapHash } from "../../../scripts/rehearse/agedNode.ts";
import { openStore } from "../../../server/store/store.ts";
import { storeIn } from "../../worlds/database.ts";
import { FILED_SEC } from "./past.ts";
import type { Stage } from "./stage.ts";

// The database of an API that has followed a stage from its first day. The real events are followed. The invented ones are
// added by SQL, because decoding them would take more than an hour.

export async function storePast({ folder, chain, deployment, past }: Stage) {
  const closing = openClosing();
  try {
    const place = await storeIn(join(folder, "api"));
    const store = await openStore(place);
    closing.add(() => store.close());
    const node = await startProvider({ url: chain.url, aged: past.bareNode });
    closing.add(() => node.close());
    const provider = await connectChain(node.url, deployment.chainId);
    closing.add(() => provider.destroy());
    await startFollower({ store, provider, deployment, isOwnChain: true }).catchUp();

    const { db } = store;
    // Most of the time goes into compressing the reports. Not every build of PostgreSQL has the quicker method.
    await db.query("alter table events alter args set compression lz4").catch(() => undefined);
    const { telemetry } = deployment.addresses;
    const { fragment, args } = INTERFACES.telemetry.parseLog(past.listLogs(past.hours[0]!)[0]!)!;
    const first = jsonFields(fragment.inputs, args);
    for (const page of pagesOf(past.hours, 2_000)) {
      const timeOf = (epoch: number) => BigInt((epoch + 1) * HOUR_SEC + FILED_SEC);
      await insertBlocks(
        db,
        page.map(({ block, epoch }) => ({ number: BigInt(block), hash: gapHash(block) as Hex, time: timeOf(epoch) })),
      );
    }
    for (const alike of Map.groupBy(past.hours, ({ epoch }) => past.countHours(epoch)).values()) {
      const report = {
        ...(first["report"] as object),
        meterWords: meterWordsOf(past.readFiling(alike[0]!.epoch).meters),
      };
      await db.query(
        `insert into events (block, log_index, tx_hash, address, contract, name, args, tx_index)
         select block, 0, decode(lpad(to_hex(block), 64, '0'), 'hex'), $3, 'telemetry', 'Submitted',
           $4::jsonb || jsonb_build_object('epoch', epoch::text, 'reportHash', '0x' || lpad(to_hex(epoch), 64, '0'),
             'submittedAt', (3600 * (epoch + 1) + ${FILED_SEC})::text, 'report', $5::jsonb || jsonb_build_object(
               'epoch', epoch::text, 'periodStartAt', (3600 * epoch)::text, 'periodEndAt', (3600 * (epoch + 1))::text,
               'dataHash', '0x' || lpad(to_hex(epoch), 64, '0'))), 0
         from unnest($1::int8[], $2::int8[]) h (block, epoch)`,
        [
          alike.map(({ block }) => block),
          alike.map(({ epoch }) => epoch),
          telemetry,
          { ...first, report: null },
          report,
        ],
      );
      for (const { block, epoch } of alike) {
        const recorded = past.findRecorded(epoch);
        if (recorded === undefined) continue;
        const events = past
          .readMeters(recorded)
          .map(({ lotId, tdpW: _tdpW, ...meter }) => ({ lotId, epoch: BigInt(recorded), meter }));
        await db.query(
          `insert into events (block, log_index, tx_hash, address, contract, name, args, tx_index)
           select $1, place, decode(lpad(to_hex($1::int8), 64, '0'), 'hex'), $2, 'telemetry', 'Recorded', args, 0
           from jsonb_array_elements($3::jsonb) with ordinality e (args, place)`,
          [
            block,
            telemetry,
            JSON.stringify(events, (_, one: unknown) => (typeof one === "bigint" ? String(one) : one)),
          ],
        );
      }
    }
    await db.query("analyze");
    return place;
  } finally {
    await closing.close();
  }
}
