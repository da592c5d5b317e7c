import { expect } from "chai";

import type { ActionContext } from "../../../server/actions/action.ts";
import { differencesOf, type Dossier } from "../../../server/actions/sponsor/dossier.ts";
import { preparationsOf } from "../../../server/actions/sponsor/preparations.ts";
import { unitOf } from "../../../server/actions/stablecoin/wallet.ts";
import { dealIn } from "../../../server/model/deal/application.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { START_AT } from "../../worlds/withProgram.ts";
import { YEAR_SEC, startAttesting, type AttestingStage, type StatedLot } from "./attestingStage.ts";

describe("What the parties of an application are told of its lot", () => {
  let stage: AttestingStage;
  let context: ActionContext;
  before(async () => {
    stage = await startAttesting();
    const { deployment, provider } = stage.world;
    const contracts = contractsAt(deployment.addresses, provider);
    const asset = await unitOf({ contracts }, deployment.addresses.asset);
    const api = { list: () => Promise.resolve([]) } as never;
    context = { deployment, provider, contracts, asset, api, account: stage.operator.address };
  });
  after(() => stage.stop());

  /** The template's deal without its lease, for a lot that needs level 4. */
  const dossierOf = ({ lotId }: StatedLot) => {
    const file = JSON.stringify(dealTemplate("2026-02-01"));
    const written = dealIn(file);
    const deal = { ...written, lots: [{ ...written.lots[0]!, evidenceClass: 4 }], leases: [] };
    const parties = {
      operator: stage.operator.address,
      payees: [],
      facility: null,
      asset: stage.world.deployment.addresses.asset,
    };
    return { file, deal, ...parties, dealRules: 3, lotIds: [String(lotId)] } as unknown as Dossier;
  };
  const stepsOf = (lot: StatedLot) => preparationsOf(context, dossierOf(lot), false);

  it("names one command for each missing level, and none that gives the lower ones too", async () => {
    const lot = await stage.register();
    await stage.bypass(lot, 1);
    const { commands } = (await stepsOf(lot)).find(({ by }) => by === "auditor")!;
    expect(commands.map((command) => command.replace(/ (--identities|DATE) .*/, ""))).to.deep.equal([
      `attest --lot ${lot.lotId}`,
      `govern call registry.renewSeen ${lot.lotId} 3`,
      `govern call registry.renewSeen ${lot.lotId} 4`,
    ]);
  });

  it("does not ask for agents on a lot that the reports have no room for", async () => {
    const textOf = async (gpuCount: number) =>
      (await stepsOf(await stage.register({ gpuCount }))).map(({ text }) => text.en).join();
    expect(await textOf(2))
      .to.include("must run the agent")
      .and.not.include("no room");
    expect(await textOf(2 ** 21))
      .to.include("no room")
      .and.not.include("must run the agent");
  });

  it("warns of a first day of service in the future", async () => {
    const textOf = async (commissionedAt: number) =>
      (await differencesOf(context, dossierOf(await stage.register({ commissionedAt })))).map(({ en }) => en).join();
    expect(await textOf(START_AT + 60 * YEAR_SEC)).to.include("is in the future");
    expect(await textOf(START_AT - YEAR_SEC)).not.to.include("is in the future");
  });
});
