import { signReading } from "../../attestation/nodekey.ts";
import { cpuMicroSec } from "../../base/cpuTime.ts";
import { lotAt } from "../../chain/roster.ts";
import { ReadingVerifier } from "../../ingest/verifyReading.ts";
import { hexOf } from "../../protocol/bytes.ts";
import { newSecret } from "../../protocol/sealed/keys.ts";
import { checkHidden, sealReading } from "../../protocol/sealed/seal.ts";
import { totalsByLot } from "../../protocol/sealed/totals.ts";
import { aggregate, initialState } from "../../protocol/telemetry/aggregate.ts";
import { packSigned, unpackReading } from "../../protocol/telemetry/packed.ts";
import { readingSetLines } from "../../protocol/telemetry/publication.ts";
import { parseSent, readingHash, sentJson, type Reading } from "../../protocol/telemetry/reading.ts";
import { checkReading } from "../../protocol/telemetry/rules.ts";
import { epochEndAt } from "../../protocol/units.ts";
import { makeFleet, readingOfNode, type MeasureFleet } from "./fleet.ts";
import { DOMAIN, EPOCH } from "./madeFleet.ts";

// The processor time and the bytes of one reading, open and sealed, without network and database.

const BOARDS = 8;

export function measureSealing(nodeCount: number, print: (row: Record<string, unknown>) => void): void {
  const fleet = makeFleet({ nodeCount, boardsPerNode: BOARDS, lotCount: 1 });
  const secret = newSecret(1n);
  const forms = { open: (whole: Reading) => whole, sealed: (whole: Reading) => sealReading(whole, secret) };
  for (const [measure, form] of Object.entries(forms)) {
    costsOf(fleet, form); // the first pass compiles the code, and makes keys and tables
    print({ measure, nodes: nodeCount, boards: BOARDS, ...costsOf(fleet, form) });
  }
}

function costsOf(fleet: MeasureFleet, form: (whole: Reading) => Reading): Record<string, number> {
  const { roster, keys } = fleet;
  const costs: Record<string, number> = {};
  const timed = <T>(name: string, work: () => T): T => {
    const before = cpuMicroSec(undefined);
    const result = work();
    costs[name] = Math.round((cpuMicroSec(undefined) - before) / keys.length);
    return result;
  };
  const wholes = keys.map((_, node) => parseSent(JSON.parse(readingOfNode(fleet, DOMAIN, node, EPOCH).line) as object));

  const sent = timed("agentMicroSec", () =>
    wholes.map(form).map((reading, node) => {
      const signature = signReading(keys[node]!, readingHash(DOMAIN, reading));
      return Buffer.concat(packSigned(sentJson(reading, signature)));
    }),
  );

  const verifier = new ReadingVerifier(roster);
  const window = { maxDelaySec: 0n, skewSec: 0n };
  const context = { roster, domain: DOMAIN, window, nowAt: epochEndAt(EPOCH), isSealingAllowed: true };
  const allowance = {
    failureCount: 1,
    failed: { count: 0 },
    trustedNodes: new Set<number>(),
    falseNodes: new Set<number>(),
  };
  const passed = timed("intakeMicroSec", () => sent.map((bytes) => verifier.verify(bytes, context, allowance)));

  const lot = lotAt(roster, 0);
  const lines = timed("reportMicroSec", () => {
    const held = passed.map(({ body, readingHash: hash, signature }) => {
      const reading = unpackReading(body);
      checkReading(reading, EPOCH, lot);
      checkHidden(reading, lot);
      return { reading, readingHash: hexOf(hash), signature: hexOf(signature) };
    });
    const { state } = aggregate(EPOCH, initialState(EPOCH), [lot], held, totalsByLot([lot], held));
    return [...readingSetLines(EPOCH, state, held)];
  });
  return { ...costs, sentBytes: sent[0]!.length, lineBytes: lines[1]!.length };
}
