import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect } from "chai";
import { Transaction, Wallet, id, makeError } from "ethers";

import { startTransmitter, type Transmitter } from "../../../server/chain/transmit.ts";
import type { Hex } from "../../../server/protocol/bytes.ts";
import { enqueue } from "../../../server/store/outbox.ts";
import type { Store } from "../../../server/store/store.ts";
import { openStoreIn } from "../../worlds/database.ts";
import { LACKING, at } from "../../worlds/scripted.ts";

const wallet = new Wallet(id("sender"));
const TIMEOUT = makeError("", "TIMEOUT", {} as never);

/** A node at block 10. If `status` is given, that block has the first transaction that it got. */
function openNode() {
  const node = {
    headNumber: 10,
    status: undefined as number | undefined,
    estimate: () => Promise.resolve(1n),
    isEffective: (_block: number) => Promise.resolve(false),
    sent: [] as Transaction[],
    getNetwork: () => Promise.resolve({ chainId: 1n }),
    getBlockNumber: () => Promise.resolve(node.headNumber),
    getBlock: (tag: unknown) =>
      Promise.resolve({ number: tag === "latest" ? node.headNumber : tag, hash: id("block") }),
    getFeeData: () => Promise.resolve({ maxFeePerGas: 2n, maxPriorityFeePerGas: 1n }),
    getTransactionCount: () => Promise.resolve(node.status === undefined ? 0 : 1),
    getTransactionReceipt(hash: string) {
      const isMined = node.status !== undefined && hash === node.sent[0]!.hash;
      return Promise.resolve(isMined ? { hash, status: node.status, blockNumber: 10, blockHash: id("block") } : null);
    },
    estimateGas: () => node.estimate(),
    send(method: string, [raw]: string[]) {
      if (method === "eth_sendRawTransaction") node.sent.push(Transaction.from(raw));
      return Promise.resolve({ gasLimit: "0xffffff" });
    },
  };
  return node;
}

describe("the limits of the transmitter, for which three blocks are final", () => {
  let folder: string;
  let store: Store;
  let node: ReturnType<typeof openNode>;
  let transmitter: Transmitter;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-transmit-"));
    store = await openStoreIn(folder);
  });
  after(async () => {
    await store.close();
    rmSync(folder, { recursive: true, force: true });
  });
  const queue = (key: string) =>
    enqueue(store.db, {
      kind: "call",
      key,
      sender: wallet.address as Hex,
      request: { to: at("leases"), data: id(key) },
    });
  beforeEach(async () => {
    await store.db.query("truncate outbox cascade");
    await queue("first");
    node = openNode();
    const rules = { maxFeePerGasWei: 9n, bumpAfterMs: Infinity, resendMs: Infinity, confirmationCount: 3 };
    transmitter = startTransmitter(store, wallet, node as never, {
      ...rules,
      isEffective: (_, block) => node.isEffective(block),
    });
  });
  afterEach(() => transmitter.stop());

  /** The status of each call after a round with each of these changes of the node. */
  async function statusesAfter(...changes: Partial<typeof node>[]): Promise<string> {
    const statuses: string[] = [];
    for (const change of changes) {
      Object.assign(node, change);
      const end = await transmitter.pass().then(
        () => "",
        () => " throws",
      );
      const { rows } = await store.db.query<{ status: string }>("select status from outbox order by id");
      statuses.push(rows.map(({ status }) => status).join(" ") + end);
    }
    return statuses.join(", ");
  }
  const DEEPER = [{ headNumber: 11 }, { headNumber: 12 }];

  it("calls a mined call done in the third block", async () => {
    expect(await statusesAfter({}, { status: 1 }, ...DEEPER)).to.equal("sent, mined, mined, done");
  });

  it("gives a reverted call up no sooner, because another branch may run it", async () => {
    expect(await statusesAfter({}, { status: 0 }, ...DEEPER)).to.equal("sent, sent, sent, failed");
  });

  it("sends a second call only after the first is mined, under the next nonce", async () => {
    await queue("second");
    expect(await statusesAfter({}, {}, { status: 1 })).to.equal("sent queued, sent queued, mined sent");
    expect(node.sent.map(({ nonce }) => nonce)).to.deep.equal([0, 1]);
  });

  it("gives a call up if the chain refuses it, and not if the node fails", async () => {
    const [failing, refusing] = [TIMEOUT, LACKING].map((error) => ({ estimate: () => Promise.reject(error) }));
    expect(await statusesAfter(failing!, refusing!)).to.equal("queued throws, failed");
  });

  it("takes no failure of the node for another transaction's final effect", async () => {
    const isEffective = (block: number) => (block < node.headNumber ? Promise.reject(TIMEOUT) : Promise.resolve(true));
    const refusing = { isEffective, estimate: () => Promise.reject(LACKING) };
    expect(await statusesAfter(refusing, { headNumber: 12 })).to.equal("queued throws, queued throws");
  });
});
