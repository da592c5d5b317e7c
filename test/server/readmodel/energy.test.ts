import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import Fastify from "fastify";

import { apiAt } from "../../../server/base/apiClient.ts";
import { codeOf } from "../../../server/base/failure.ts";
import type { Program } from "../../../server/local.ts";
import { dealTemplate } from "../../../server/model/deal/template.ts";
import { formatAssets } from "../../../server/protocol/units.ts";
import type { Facility } from "../../../server/schemas/api.ts";
import type { EnergyMonth } from "../../../server/schemas/energy.ts";
import type { PublishedProspectus } from "../../../server/schemas/prospectus.ts";
import type { MonthlyReport } from "../../../server/schemas/reports.ts";
import { signProspectus, targetAssetsOf } from "../../../server/wording/papers/prospectus.ts";
import { runHere } from "../../worlds/commands.ts";
import { getJson, runHour, startRunning, startWorld, type RunningWorld } from "../../worlds/withProgram.ts";

// Two lots of two GPUs have run for two hours, and only the first one has reported.

describe("a budget from the deal file to the auditor", () => {
  let world: RunningWorld;
  let program: Program;
  let facility: Facility;

  const get = <T>(path: string) =>
    getJson<T>(program, `/v1/facilities/${world.deployment.facilities[0]!.address}${path}`);
  const write = (name: string, json: object) => writeFileSync(join(world.folder, name), JSON.stringify(json));
  const run = (...args: string[]) =>
    runHere(
      world.folder,
      {
        RACKBOND_DEPLOYMENT: "public.json",
        RACKBOND_RPC_URL: world.rpcUrl,
        RACKBOND_GAS_KEY: `plain:${world.cast.sponsor.privateKey}`,
      },
      [...args, "--facility", facility.address],
    );
  const publish = (...flags: string[]) =>
    run("prospectus", "--api", program.apiUrl, "--file", "prospectus.json", ...flags);
  const audit = (api = program.apiUrl, month = "2026-01") => run("auditor", "energy", "--api", api, "--month", month);
  const versions = async () => (await get<{ versions: PublishedProspectus[] }>("/prospectus")).versions;

  /** Audits an API that changes a text in its answers. */
  const auditChanged = async (text: RegExp, other: string) => {
    const proxy = Fastify({ forceCloseConnections: true }).get("/*", async ({ url }, reply) => {
      const answer = await fetch(program.apiUrl + url);
      reply.type("application/json").header("x-block-number", answer.headers.get("x-block-number"));
      return (await answer.text()).replace(text, other);
    });
    return await audit(await proxy.listen({ host: "127.0.0.1", port: 0 })).finally(() => proxy.close());
  };

  before(async function () {
    this.timeout(300_000);
    world = await startWorld();
    program = await startRunning(world, join(world.folder, "data"));
    for (let count = 0; count < 2; count++) await runHour(world, program);
    await program.follow();
    facility = await get("");
    const model = world.fleet[0]!.model.name;
    const amount = formatAssets(targetAssetsOf(facility), 6);
    const template = dealTemplate("2026-01-01");
    const lot = { ...template.lots[0], model, gpus: 2, cost: Number(amount) / 2 };
    write("public.json", world.deployment);
    write("prospectus.json", {
      summary: "Four GPUs.",
      gpus: [{ model, gpuCount: 4, country: "US" }],
      uses: [{ purpose: "GPUs", amount }],
      risks: [{ title: "Power", text: "It may cost more." }],
      dates: [],
    });
    write("other.json", template);
    write("deal.json", {
      ...template,
      lots: [lot, lot],
      classes: [{ ...template.classes[0], principal: 10_000 }],
      fees: [],
      reserveMonths: 0,
      operatingCosts: { load: "50%", itPerGpu: "1.2x", pue: "1.5x", powerPerKWh: "0.10" },
    });
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("is missing until the sponsor signs it, which the report and the auditor say", async () => {
    const report = await fetch(`${program.apiUrl}/v1/facilities/${facility.address}/reports/2026-01.csv`);
    expect(await report.text()).to.include("Operating costs,Lots without a budget,2");
    const { code, out, said } = await audit();
    expect(code, said).to.equal(0);
    expect(out).to.include("No lot ran on a signed budget");
  });

  it("is refused from another deal's file, or for lots that do not fit", async () => {
    for (const [flags, cause] of [
      ["--budget other.json", "the facility's own deal file"],
      ["--lots 1,2", "give that file with --budget"],
      ["--budget deal.json --lots 1", "one id for each lot"],
      ["--budget deal.json --lots 1,9", "lot 9 is no registered lot"],
      ["--budget deal.json", "by its own id"],
    ] as const)
      expect((await publish(...flags.split(" "))).said).to.include(cause);
    expect(await versions()).to.deep.equal([]);
  });

  it("is compared with the meters of the month's report, and stays without its flag", async () => {
    for (const flags of [["--budget", "deal.json", "--lots", "1,2"], []]) {
      const { code, said } = await publish(...flags);
      expect(code, said).to.equal(0);
    }
    expect(await versions()).to.have.length(1);
    const { energy, telemetry } = await get<MonthlyReport>("/reports/2026-01");
    expect(energy).to.deep.equal(await get<EnergyMonth>("/energy"));
    const { budgeted, metered, unmeasuredPowerAssets } = energy!.comparison!;
    // 2 GPUs × 700 W × 50 % × 1.2 × 1.5 × 2 hours.
    expect([budgeted.facilityEnergyWh, unmeasuredPowerAssets]).to.deep.equal(["2520", "252000"]);
    expect(metered).to.include({ itEnergyWh: telemetry!.itEnergyWh, powerAssets: `${telemetry!.facilityEnergyWh}00` });
  });

  it("is refused for a fee that the facility lacks", async () => {
    const { prospectus } = (await versions())[0]!;
    const next = { ...prospectus, version: 2, budgets: [{ ...prospectus.budgets![0]!, feeIndex: 2 }] };
    const body = await signProspectus(
      world.cast.sponsor,
      { chainId: world.deployment.chainId, facility: facility.address },
      next,
    );
    const answer = apiAt(program.apiUrl).request("POST", `/v1/facilities/${facility.address}/prospectus`, body);
    expect(await answer.catch(codeOf)).to.equal("Prospectus_NoSuchFee");
  });

  it("is recomputed by the auditor, who finds a false figure and a false budget", async () => {
    expect((await audit()).out)
      .to.include("Site, budgeted: 2.5 kWh")
      .and.include("differences from the API: 0");
    const { code, out } = await auditChanged(/"feeAssets":"\d+"/, '"feeAssets":"7"');
    expect(code).to.equal(1);
    expect(out).to.match(/comparison.feeAssets is \d+; THE API HAS 7\n/);
    expect((await auditChanged(/"itW":840/, '"itW":900')).said).to.include("is not signed by the sponsor");
    expect((await audit(program.apiUrl, "2026-13")).said).to.include("name a month as 2026-01");
  });
});
