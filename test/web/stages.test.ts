import { expect } from "chai";

import { SIGNING_DELAY_SEC } from "../../server/actions/action.ts";
import type { Change } from "../../server/actions/changes.ts";
import { until } from "../../server/base/until.ts";
import type { Run, Running } from "../../web/action/run.ts";
import { FailedAction } from "../../web/wallet/chain.ts";
import { at } from "../worlds/scripted.ts";
import { mounted, replaceModules } from "./hooks.ts";

interface Dialog {
  stage: {
    name: string;
    failure?: { code: string };
    leftOver?: string;
    changed?: { changes: Change[]; hasActed: boolean };
    of: { batching?: string; run: Run };
  };
  preview(): Promise<void>;
  confirm(of: Dialog["stage"]["of"], acceptsFigures?: boolean): Promise<void>;
}

/** The wallet, the plan, and how the sending of its steps ends. `said` collects what the dialog has done. */
const usualScene = () => ({
  isNamed: false,
  isContract: false,
  connected: at("me"),
  batching: undefined as string | undefined,
  labels: ["Approve", "Pay"],
  plan: {} as object,
  /** Stands in for the next plan. */
  planned: undefined as Promise<object> | undefined,
  /** The number of steps that get into a block, and the failure after them. */
  minedCount: Infinity,
  code: undefined as string | undefined,
  /** The step after these is sent, but its answer is lost. Searches then end with these failures, and then find it. */
  searches: undefined as string[] | undefined,
  nonce: 0,
  at: 1_800_000_000,
  onStep: undefined as (() => void) | undefined,
  planning: {} as object,
  running: undefined as Running | undefined,
  said: [] as string[],
});

describe("portal: the stages of an action's dialog", () => {
  let scene: ReturnType<typeof usualScene>;
  let useAction: (action: object, openChain: () => Promise<object>) => Dialog;
  let replaced: ReturnType<typeof replaceModules>;
  const session = new Map<string, string>();
  const GLOBALS = {
    sessionStorage: { getItem: (key: string) => session.get(key) ?? null, setItem: session.set.bind(session) },
    localStorage: { getItem: (key: string) => session.get(key) ?? null, setItem: session.set.bind(session) },
    reportError: () => scene.said.push("reported"),
  };
  const earlier = Object.keys(GLOBALS).map(
    (name) => [name, Object.getOwnPropertyDescriptor(globalThis, name)] as const,
  );

  before(async () => {
    for (const [name, value] of Object.entries(GLOBALS))
      Object.defineProperty(globalThis, name, { configurable: true, value });
    replaced = replaceModules({
      "@tanstack/react-query": { useQueryClient: () => ({ invalidateQueries: () => Promise.resolve() }) },
      "/api.tsx": { API_KEY: "api" },
      "/portalApi.ts": { previewApi: (blockNumber: number) => `at block ${blockNumber}` },
      "/wallet.tsx": { useWallet: () => ({ account: at("me"), isNamed: scene.isNamed }) },
      "/useSaved.ts": {
        useSaved: () => ({ store: { add: () => ({ key: scene.said.push("saved") }), all: () => [] } }),
      },
      "/grants.ts": {
        grantsOf: (_: object, steps: { label: string }[]) =>
          steps.map(({ label }) => (label === "Approve" ? "allowance" : undefined)),
        leftOverOf: (_: object, given: unknown[]) => Promise.resolve(given.find(Boolean)),
      },
      "/ownContracts.ts": {
        demandOwnContracts: (_: object, calls: { to: string }[]) =>
          calls.some(({ to }) => to === at("stranger"))
            ? Promise.reject(new FailedAction("Not_Own", {}))
            : Promise.resolve(),
      },
      "/run.ts": {
        goOn(run: Run, running: Running) {
          scene.running = running;
          for (; run.doneCount < Math.min(run.steps.length, scene.minedCount); run.doneCount++) {
            if (running.isLeft()) return Promise.resolve();
            scene.onStep?.();
            run.hashes[run.doneCount] = "0x";
            scene.said.push(run.steps[run.doneCount]!.label as string);
          }
          if (scene.searches !== undefined) run.open = { prompt: {} } as Run["open"];
          return scene.code === undefined ? Promise.resolve() : Promise.reject(new FailedAction(scene.code, {}));
        },
        settle(run: Run) {
          const code = scene.searches!.shift();
          if (code === "Transaction_Reverted" || code === undefined) run.open = undefined;
          if (code !== undefined) return Promise.reject(new FailedAction(code, {}));
          Object.assign(scene, { searches: undefined, code: undefined, minedCount: Infinity });
          scene.said.push(`found ${run.steps[run.doneCount]!.label as string}`);
          run.hashes[run.doneCount++] = "0x";
          return Promise.resolve();
        },
      },
    });
    ({ useAction } = (await import(import.meta.resolve("../../web/action/useAction.ts"))) as {
      useAction: typeof useAction;
    });
  });
  after(() => {
    replaced.deregister();
    for (const [name, descriptor] of earlier)
      if (descriptor === undefined) Reflect.deleteProperty(globalThis, name);
      else Object.defineProperty(globalThis, name, descriptor);
  });
  beforeEach(() => session.clear());

  const request = ({ method, params }: { method: string; params: unknown[] }) => {
    if (method === "wallet_getCapabilities") return Promise.resolve({ "0x1": { atomic: { status: scene.batching } } });
    return Promise.resolve(params[0] === "latest" ? { number: "0xffffff", transactions: [] } : null);
  };
  const openChain = () =>
    Promise.resolve({
      account: scene.connected,
      chainId: 1,
      wallet: { request },
      provider: {
        getNetwork: () => Promise.resolve(),
        getBlockNumber: () => Promise.resolve(9),
        getBlock: () => Promise.resolve({ number: 9, hash: "0x09", timestamp: scene.at }),
        getTransactionCount: () => Promise.resolve(scene.nonce),
      },
      signer: { isContract: () => Promise.resolve(scene.isContract) },
      reading: (work: () => unknown) => work(),
    });
  const action = {
    title: "Pay",
    onDone: () => void scene.said.push("done"),
    plan(planning: object) {
      scene.planning = planning;
      const { planned } = scene;
      scene.planned = undefined;
      if (planned !== undefined) return planned;
      return Promise.resolve({
        steps: scene.labels.map((label) => ({ label, to: at("markets"), data: "0x00" })),
        ...scene.plan,
      });
    },
  };

  /** Opens a dialog, and waits for its preview. */
  async function opened(changes: Partial<typeof scene> = {}) {
    scene = { ...usualScene(), ...changes };
    const { now, leave } = mounted(() => useAction({ current: action }, openChain));
    await until(() => now().stage.name !== "planning", "the preview", { everyMs: 1 });
    const shown = () => [now().stage.name, now().stage.failure?.code ?? []].flat().join(" ");
    const confirmed = (acceptsFigures = false) => now().confirm(now().stage.of, acceptsFigures).then(shown);
    return { now, leave, shown, confirmed, previewed: () => now().preview().then(shown) };
  }

  it("refuses a plan that calls a stranger's contract, also from a batch, unless it undoes something", async () => {
    const call = { label: "Pay", to: at("stranger"), data: "0x00" };
    const plans = [
      { steps: [call] },
      { steps: [{ label: "Sign", inBatch: call }] },
      { steps: [call], isUndoing: true },
    ];
    const stages = [];
    for (const plan of plans) stages.push((await opened({ plan })).shown());
    expect(stages).to.deep.equal(["refused Not_Own", "refused Not_Own", "planned"]);
  });

  it("sends nothing before the confirmation, is busy at once, and ends once", async () => {
    const { shown, confirmed } = await opened();
    expect([shown(), scene.said]).to.deep.equal(["planned", []]);
    const ending = confirmed();
    expect([shown(), await ending, scene.said]).to.deep.equal(["checking", "done", ["Approve", "Pay", "done"]]);
  });

  const owing = (text: string, ...more: string[]) => ({ shown: [`Payment: ${text}`, ...more] });
  const changesIn = ({ changed }: Dialog["stage"]) => changed!.changes.map(({ was, is }) => `${was?.en} > ${is?.en}`);

  it("sends nothing if the preview has changed, shows the change, and sends the new preview", async () => {
    const { now, confirmed } = await opened({ plan: owing("9,100.55 tUSD") });
    scene.plan = owing("9,099.55 tUSD");
    expect([await confirmed(), scene.said]).to.deep.equal(["planned", []]);
    expect(changesIn(now().stage)).to.deep.equal(["Payment: 9,100.55 tUSD > Payment: 9,099.55 tUSD"]);
    expect(await confirmed()).to.equal("done");
  });

  it("sends nothing if the action has become impossible", async () => {
    const { now, confirmed } = await opened();
    scene.plan = { steps: [{ label: "Pay", to: at("stranger"), data: "0x00" }] };
    expect([await confirmed(), scene.said, changesIn(now().stage)]).to.deep.equal(["refused Not_Own", [], []]);
  });

  it("sends nothing if the account has sent another transaction, although the preview reads the same", async () => {
    const { now, confirmed } = await opened();
    scene.nonce++;
    expect([await confirmed(true), now().stage.changed?.hasActed, scene.said]).to.deep.equal(["planned", true, []]);
  });

  it("sends nothing if another tab has confirmed an action that uses no nonce", async () => {
    const [first, second] = [await opened(), await opened()];
    const both = await Promise.all([first.confirmed(), second.confirmed()]);
    expect([both, scene.said]).to.deep.equal([
      ["done", "planned"],
      ["Approve", "Pay", "done"],
    ]);
  });

  it("lets the visitor accept figures that move, but no new words, and not for long", async () => {
    const stages = [];
    for (const more of [[], ["The price is far from the value."]]) {
      const { confirmed } = await opened({ plan: owing("3.00 tUSD") });
      scene.plan = owing("2.00 tUSD", ...more);
      stages.push(await confirmed(true));
    }
    const late = await opened({ plan: owing("3.00 tUSD") });
    Object.assign(scene, { plan: owing("2.00 tUSD"), at: scene.at + 301 });
    expect([...stages, await late.confirmed(true)]).to.deep.equal(["done", "planned", "planned"]);
  });

  it("checks again before it goes on after a rejection", async () => {
    const { confirmed } = await opened({ plan: owing("3.00 tUSD"), minedCount: 1, code: "Wallet_Declined" });
    await confirmed();
    Object.assign(scene, { plan: owing("nothing is owed"), minedCount: Infinity, code: undefined });
    expect([await confirmed(), scene.said]).to.deep.equal(["planned", ["Approve"]]);
  });

  it("goes on with an action that is partly done, unless a new plan has other steps left", async () => {
    const stages = [];
    for (const labels of [["First", "Second"], ["Second"], []]) {
      const { confirmed } = await opened({ labels: ["First", "Second"], minedCount: 1, code: "Wallet_Declined" });
      await confirmed();
      Object.assign(scene, { labels, minedCount: Infinity, code: undefined });
      stages.push(await confirmed());
    }
    expect(stages).to.deep.equal(["done", "done", "planned"]);
  });

  it("keeps the steps of an action that is partly done, and asks, if a new plan is refused or may repeat it", async () => {
    const stranger = { steps: [{ label: "Second", to: at("stranger"), data: "0x00" }] };
    const stages = [];
    for (const since of [
      { plan: stranger },
      { nonce: 1 },
      { at: 1_800_000_301 },
      { labels: ["Second"], plan: { warnings: ["Late."] } },
    ]) {
      const { now, confirmed } = await opened({ labels: ["First", "Second"], minedCount: 1, code: "Wallet_Declined" });
      await confirmed();
      Object.assign(scene, { minedCount: Infinity, code: undefined, ...since });
      stages.push(`${await confirmed()} after ${now().stage.of.run.doneCount}`);
      expect(scene.said).to.deep.equal(["First"]);
    }
    expect(stages).to.deep.equal(["doubted Not_Own after 1", "doubted after 1", "doubted after 1", "planned after 0"]);
  });

  it("checks again before a payment whose approval took long", async () => {
    const { now: realNow } = Date;
    const { confirmed } = await opened({ plan: owing("3.00 tUSD") });
    scene.onStep = () => {
      scene.plan = owing("nothing is owed");
      Date.now = () => realNow() + 301_000;
    };
    const ending = await confirmed().finally(() => (Date.now = realNow));
    expect([ending, scene.said]).to.deep.equal(["planned", ["Approve"]]);
  });

  it("lets a Safe pay with its margin a day after its approval, and a key see the new amount", async () => {
    const stages = [];
    for (const isContract of [true, false]) {
      const plan = owing("100,000.00 tUSD");
      const { confirmed } = await opened({ isContract, plan, minedCount: 1, code: "Wallet_Declined" });
      await confirmed();
      Object.assign(scene, { plan: owing("100,022.00 tUSD"), at: scene.at + 86_400, minedCount: 2, code: undefined });
      stages.push(await confirmed());
    }
    expect(stages).to.deep.equal(["done", "planned"]);
  });

  it("shows the new figures of what is left, if the action stopped long ago", async () => {
    const labels = ["First", "Second"];
    const { confirmed } = await opened({ labels, plan: owing("3.00 tUSD"), minedCount: 1, code: "Wallet_Declined" });
    await confirmed();
    Object.assign(scene, { labels: ["Second"], plan: owing("2.00 tUSD"), at: scene.at + 301, minedCount: Infinity });
    expect([await confirmed(), scene.said]).to.deep.equal(["planned", ["First"]]);
  });

  it("does not pay if another tab has confirmed an action during its approval", async () => {
    const { now, confirmed } = await opened();
    scene.onStep = () => session.set(`rackbond.acted ${at("me").toLowerCase()}`, "of another tab");
    expect([await confirmed(), now().stage.changed?.hasActed, scene.said]).to.deep.equal([
      "planned",
      true,
      ["Approve"],
    ]);
  });

  it("sends nothing if it was closed during the check", async () => {
    const { confirmed, leave } = await opened();
    const ending = confirmed();
    leave();
    expect([await ending, scene.said]).to.deep.equal(["checking", []]);
  });

  for (const [minedCount, searches, ending, said] of [
    [0, [], "done", ["found Approve", "Pay", "done"]],
    [1, ["Wallet_Unconfirmed"], "done", ["Approve", "found Pay", "done"]],
    [1, ["Transaction_Reverted"], "halted Transaction_Reverted", ["Approve"]],
  ] as const)
    it(`looks for step ${minedCount + 1} after a lost answer until it is ${ending}`, async () => {
      const { shown, confirmed } = await opened({ minedCount, code: "Wallet_Unconfirmed", searches: [...searches] });
      expect(await confirmed()).to.equal("halted Wallet_Unconfirmed");
      await until(() => shown() === ending, ending, { everyMs: 20 });
      expect(scene.said).to.deep.equal(said);
    });

  it("plans nothing for another account than the one that opened it", async () => {
    const { shown } = await opened({ connected: at("other") });
    expect([shown(), scene.planning]).to.deep.equal(["refused Account_Changed", {}]);
  });

  it("plans at the wallet's block, and with a margin of time only for an account with signers", async () => {
    await opened();
    expect(scene.planning).to.include({
      api: "at block 16777215",
      signingDelaySec: undefined,
      signsEachStep: false,
    });
    await opened({ isContract: true });
    expect(scene.planning).to.include({ signingDelaySec: SIGNING_DELAY_SEC, signsEachStep: true });
    await opened({ isNamed: true });
    expect(scene.planning).to.include({ signingDelaySec: SIGNING_DELAY_SEC, signsEachStep: false });
  });

  it("shows the last preview, although an earlier one ends after it", async () => {
    const { previewed, shown } = await opened();
    let end: ((plan: object) => void) | undefined;
    scene.planned = new Promise((resolve) => (end = resolve));
    const slow = previewed();
    await until(() => scene.planned === undefined, "the slow preview", { everyMs: 1 });
    scene.connected = at("other");
    await previewed();
    end!({ steps: [] });
    await slow;
    expect(shown()).to.equal("refused Account_Changed");
  });

  it("saves the steps of a named account, and sends none", async () => {
    const { confirmed } = await opened({ isNamed: true });
    expect([await confirmed(), scene.said]).to.deep.equal(["saved", ["saved", "done"]]);
  });

  it("refuses a new plan that repeats a payment which is in a block", async () => {
    const { confirmed, previewed } = await opened({ labels: ["Pay", "Sign"], minedCount: 1, code: "Wallet_Declined" });
    expect([await confirmed(), await previewed()]).to.deep.equal([
      "halted Wallet_Declined",
      "refused Action_PartlyDone",
    ]);
    scene.labels = ["Sign"];
    expect(await previewed()).to.equal("planned");
  });

  it("names the allowance that a halt leaves, and lets a new plan repeat its approval", async () => {
    const { now, confirmed, previewed } = await opened({ minedCount: 1, code: "Wallet_Declined" });
    await confirmed();
    expect([now().stage.leftOver, await previewed()]).to.deep.equal(["allowance", "planned"]);
  });

  it("names no allowance that was not given, or that an open transaction may still use", async () => {
    for (const minedCount of [0, 1]) {
      const { now, confirmed, leave } = await opened({ minedCount, code: "Transaction_Pending" });
      if (minedCount > 0) now().stage.of.run.open = {} as Run["open"];
      expect([await confirmed(), now().stage.leftOver]).to.deep.equal(["halted Transaction_Pending", undefined]);
      leave();
    }
  });

  it("lets the removal of an allowance be planned again, and takes it for no allowance", async () => {
    const { now, confirmed, previewed } = await opened({
      plan: { isUndoing: true },
      minedCount: 1,
      code: "Wallet_Declined",
    });
    await confirmed();
    expect([now().stage.leftOver, await previewed()]).to.deep.equal([undefined, "planned"]);
  });

  it("is not done if it was left before its last step", async () => {
    const { leave, confirmed } = await opened();
    scene.onStep = leave;
    expect([await confirmed(), scene.said]).to.deep.equal(["running", ["Approve"]]);
  });

  it("stays done if the page's work after the last step fails", async () => {
    const { confirmed } = await opened({ plan: { finish: () => Promise.reject(new Error("no answer")) } });
    expect([await confirmed(), scene.said.at(-1)]).to.deep.equal(["done", "reported"]);
  });

  for (const [batching, code, minedCount, expected, kept] of [
    ["supported", "Batch_Refused", 0, "planned", undefined],
    ["supported", "Batch_Refused", 1, "halted Batch_Refused", undefined],
    ["ready", "Wallet_Declined", 0, "halted Wallet_Declined", undefined],
    ["supported", "Wallet_Declined", 0, "halted Wallet_Declined", "supported"],
  ] as const)
    it(`${kept ? "keeps" : "gives up"} batches that are ${batching} after ${code} at step ${minedCount + 1}`, async () => {
      const { now, confirmed } = await opened({ batching, code, minedCount });
      expect([await confirmed(), scene.running!.canBatch, now().stage.of.batching]).to.deep.equal([
        expected,
        true,
        kept,
      ]);
      expect((await opened({ batching })).now().stage.of.batching, "in the next dialog").to.equal(kept);
    });
});
