import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Command } from "commander";

import { defineAction, stepOf, type Action, type Call } from "../../../server/actions/action.ts";
import { CATALOGUE } from "../../../server/actions/catalogue.ts";
import { addressField, amountField, planFromTexts } from "../../../server/actions/fields.ts";
import { demandHeld, holdingOf, walletEffect } from "../../../server/actions/stablecoin/wallet.ts";
import { program } from "../../../server/cli/program.ts";
import { addActions } from "../../../server/cli/groupVerbs.ts";
import { contractsAt, send } from "../../../server/protocol/contracts.ts";
import { fund } from "../../../world/seed.ts";
import { buildPortal, type Drawing } from "../../web/rendering.ts";
import { runHere } from "../../worlds/commands.ts";
import { startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

const USD = 10n ** 6n;

/** A new action. Neither front end has a line for it. */
const tip = defineAction({
  group: "invest",
  name: "tip",
  title: { en: "Give a tip", ja: "チップを渡す" },
  about: "give somebody money",
  fields: {
    to: addressField({ en: "Receiver", ja: "受取人" }, "who gets it"),
    tipAmount: amountField({ en: "Size of the tip", ja: "チップの額" }, "how much"),
  },
  async plan(context, { to, tipAmount }) {
    const cash = await holdingOf(context);
    demandHeld(cash, tipAmount);
    const call = context.contracts.classToken(cash.token).transfer.populateTransaction(to, tipAmount);
    return {
      steps: [await stepOf({ en: "Pay", ja: "支払う" }, call)],
      effects: [walletEffect(cash, -tipAmount)],
      preview: { paidAssets: tipAmount },
    };
  },
});

/** The portal's form and dialog plan, built for Node. */
const PORTAL = `
import { ActionForm } from "/web/action/ActionForm.tsx";
export { planned } from "/web/action/planned.tsx";
export { formTexts } from "/web/action/formTexts.ts";
export const form = (action) => h(ActionForm, { action });`;

interface Portal extends Drawing {
  form(action: Action): unknown;
  formTexts(fields: object, typed: object, locale: string): Record<string, string> | undefined;
  planned(
    title: object,
    planOf: (context: never) => Promise<unknown>,
  ): {
    plan(chain: object): Promise<{ effects: { after: unknown }[]; steps: Call[] }>;
  };
}

describe("an action that is defined once", function () {
  this.timeout(120_000);
  let world: RunningWorld;
  let portal: Portal;
  let receiver: string;

  before(async () => {
    world = await startWorld();
    const { provider, deployment, cast } = world;
    receiver = cast.usher.address;
    writeFileSync(join(world.folder, "deployment.json"), JSON.stringify(deployment));
    await fund({ provider, addresses: deployment.addresses }, cast.saver, deployment.addresses.markets, 5_000n * USD);
    portal = await buildPortal<Portal>(PORTAL);
  });
  after(() => world.stop());

  const cashOf = (account: string) => {
    const { addresses } = world.deployment;
    return contractsAt(addresses, world.provider).classToken(addresses.asset).balanceOf(account);
  };

  it("is a verb of its command, with a flag for each field", async () => {
    const commands = () => {
      const invest = new Command("invest");
      addActions(invest, { whose: "investor" }, [tip]);
      return Promise.resolve(new Command("rackbond").addCommand(invest));
    };
    const variables = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${world.cast.saver.privateKey}`,
    };
    const run = (flags: string) => runHere(world.folder, variables, `invest tip ${flags}`.split(" "), commands);
    const before = await cashOf(receiver);
    const sent = await run(`--to ${receiver} --tip-amount 2.5`);
    expect(sent.out, sent.said).to.match(/tUSD in your wallet .*\nStep 1: Pay\nsent in 0x/);
    expect((await run(`--to ${receiver} --tip-amount 99999999`)).said).to.include("You need 99,999,999 tUSD");
    expect([(await run("--to nobody --tip-amount 1")).code, (await run(`--to ${receiver}`)).code]).to.deep.equal([
      2, 2,
    ]);
    expect((await cashOf(receiver)) - before).to.equal(2_500_000n);
  });

  it("has a form in the portal, in both languages, whose plan is shown and sent", async () => {
    expect(portal.html(portal.form(tip), "en"))
      .to.include("Receiver")
      .and.include("Size of the tip");
    expect(portal.html(portal.form(tip), "ja"))
      .to.include("受取人")
      .and.include("チップの額");
    for (const tipAmount of ["", "1.000"])
      expect(portal.formTexts(tip.fields, { to: receiver, tipAmount }, "de"), "missing, or two meanings").to.equal(
        undefined,
      );
    const texts = portal.formTexts(tip.fields, { to: ` ${receiver} `, tipAmount: "1.234,5" }, "de")!;
    const { deployment, provider } = world;
    const signer = world.cast.saver.connect(provider);
    const chain = {
      deployment,
      provider,
      signer,
      account: signer.address,
      contracts: contractsAt(deployment.addresses, signer),
    };
    const before = await cashOf(receiver);
    const { effects, steps } = await portal
      .planned(tip.title, (context) => planFromTexts(tip, context, texts))
      .plan(chain);
    for (const { to, data } of steps) await send(signer.sendTransaction({ to, data }));
    expect((await cashOf(receiver)) - before).to.equal(1_234_500_000n);
    const left = (Number(await cashOf(signer.address)) / Number(USD)).toLocaleString("en-US");
    expect(portal.html(effects[0]!.after, "en")).to.include(">1,234.50");
    expect(portal.html(effects[1]!.after, "en")).to.include(`>${left}`);
  });

  it("is in both front ends for everything in the catalogue", async () => {
    const all = (command: Command): Command[] => [command, ...command.commands.flatMap(all)];
    const verbs = all(await program()).map((verb) => `${verb.parent?.name() ?? ""} ${verb.name()}`);
    const names = CATALOGUE.map(({ group, name }) => `${group} ${name}`);
    expect(verbs).to.include.members(names);
    expect(new Set(names).size).to.equal(names.length);
    for (const action of CATALOGUE) {
      const labels = portal.html(portal.form(action), "ja").match(/<label/g) ?? [];
      expect(labels, action.name).to.have.lengthOf(Object.keys(action.fields).length);
    }
  });
});
