import { identityAnchor } from "../../../server/protocol/telemetry/identity.ts";
import { identityLine } from "../../../server/protocol/telemetry/identityTree.ts";
import { addFinalDays } from "../../../server/readmodel/record/adding.ts";
import { gpu, openToldRecord, word } from "../collateral/toldRecord.ts";

// A told record whose lists change. A list gives each GPU's number, or its number and a host other than 1.

export type Repairs = Awaited<ReturnType<typeof openRepairs>>;
type Listed = number | readonly [number: number, nodeId: number];

export const silence =
  (...numbers: number[]) =>
  (n: number) =>
    numbers.includes(n) ? null : undefined;

export async function openRepairs(firstDay: string) {
  const told = await openToldRecord(firstDay);
  let root = 9_000;
  const publish = (identityRoot: `0x${string}`, list: readonly Listed[]) => {
    const devices = list.map((one) => (typeof one === "number" ? ([one, 1] as const) : one));
    const lines = devices.map(([n, nodeId]) => identityLine({ name: gpu(n), nodeId: BigInt(nodeId) }));
    return told.files.put("identities", identityRoot, lines);
  };
  const readPage = async (lotId = 1n, n?: number) =>
    (await told.sources.recordRows(lotId, {
      limit: "50",
      sort: "index",
      hasMonths: "true",
      ...(n !== undefined && { deviceId: identityAnchor(gpu(n)) }),
    }))!;
  return {
    ...told,
    publish,
    readPage,
    /** Without a list, the root is one that nobody has published. */
    async swap(list?: readonly Listed[], lotId = "1") {
      const identityRoot = word(++root);
      if (list !== undefined) await publish(identityRoot, list);
      await told.tell("registry", "DevicesSwapped", { lotId, identityRoot });
      return identityRoot;
    },
    attest: (lotId = "1", expiresAt = 1_800_000_000) =>
      told.tell("registry", "Attested", { lotId, level: "1", expiresAt: String(expiresAt) }),
    add: () => addFinalDays(told.store, { filesFolder: told.files.folder }),
    readRecord: async (lotId = 1n) => (await told.sources.record(lotId))!,
    readGpu: async (n: number, lotId = 1n) => (await readPage(lotId, n)).items[0]!,
  };
}

/**
 * January 30 to February 2. Two of three GPUs are down for five hours, and wait for two in a spare host. On February 1,
 * the lot has an unpublished list and no reading for four hours.
 */
export async function tellRepairs(told: Repairs): Promise<void> {
  await told.regroup([1, 2, 3]);
  await told.report(24);
  await told.report(5, silence(1, 2));
  await told.swap([[1, 3], [2, 3], 3]);
  await told.report(2, silence(1, 2));
  await told.attest();
  await told.report(17);
  await told.swap();
  await told.report(4, () => null);
  await told.swap([[1, 3], [2, 3], 3]);
  await told.attest();
  await told.report(46);
}
