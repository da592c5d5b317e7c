import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, type Wallet } from "ethers";

import { readDeployment } from "../../server/cli/commandContext.ts";
import { OFFICES, ROLES } from "../../server/deploy/governance.ts";
import { leaseTermsOf } from "../../server/model/deal/leases.ts";
import { dealTemplate } from "../../server/model/deal/template.ts";
import { amountOf, parseDeal } from "../../server/model/dealFile.ts";
import { calendarOf, facilityTermsOf, later } from "../../server/model/dealTerms.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { contractTerms, countryBytes, signTerms } from "../../server/protocol/leaseTerms.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import { headAt } from "../../world/blockTime.ts";
import { castOf } from "../../world/cast.ts";
import { fund, presentCredential } from "../../world/seed.ts";
import { runHere } from "../worlds/commands.ts";
import { AUDITOR, DEPLOYER, deployArgs, GENESIS_AT, startDeployStage } from "../worlds/deploying.ts";
import { advanceTo } from "../worlds/withProgram.ts";

// A guarded deployment before its hand-over, with the template's lease on lot 1 and an idle lot 2. No oracle reports.
// This file has no test.

export const USD = 10n ** 6n;
export const FILE = dealTemplate("2026-01-02");
export const DEAL = parseDeal("deal", FILE).content;
export const CAST = castOf("guarded", 1);

export type GuardedStage = Awaited<ReturnType<typeof startGuardedStage>>;

export async function startGuardedStage() {
  const { operator, admin: staff, lender, equity, keeper } = CAST;
  const [lessee, lot] = [CAST.lessees[0]!, DEAL.lots[0]!];
  const stage = await startDeployStage();
  const { folder, chain, provider } = stage;

  const deployment = () => readDeployment(join(folder, "deployment.json"));
  const as = (wallet: Wallet) => contractsAt(deployment().addresses, wallet.connect(provider));
  const give = (wallet: Wallet, spender: string) =>
    fund({ provider, addresses: deployment().addresses }, wallet, spender, 100_000_000n * USD);
  const variablesOf = (by: Wallet) => ({
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: chain.url,
    RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
  });
  const outcome = (by: Wallet, line: string) => runHere(folder, variablesOf(by), line.split(" "));
  const run = async (by: Wallet, line: string, isRefused = false): Promise<string> => {
    const { code, out, said } = await outcome(by, line);
    expect(code !== 0, `${line}\n${out.slice(-500)}${said}`).to.equal(isRefused);
    return isRefused ? said : out;
  };
  /** What a command says that is refused before it sends anything. */
  const refusal = async (by: Wallet, line: string): Promise<string> => {
    const nonce = await provider.getTransactionCount(by);
    const said = await run(by, line, true);
    expect(await provider.getTransactionCount(by), line).to.equal(nonce);
    return said;
  };
  const wait = async (seconds: number) => advanceTo(provider, (await headAt(provider)) + seconds);
  /** Makes proposals, and executes them after the longest delay. */
  const govern = async (...lines: string[]) => {
    const ids = [];
    for (const line of lines) ids.push(/"id": ?"(0x\w+)"/.exec(await run(staff, `govern ${line} --json`))![1]!);
    await run(staff, `govern execute ${ids.join(" ")}`, true);
    await wait(ROLES.ADMIN.delaySec);
    await run(staff, `govern execute ${ids.join(" ")}`);
  };
  /** Writes a deal file, and returns the command that creates its facility. */
  const creation = (file: object, lots: string) => {
    writeFileSync(join(folder, "deal.json"), JSON.stringify(file));
    return `facility --deal deal.json --sponsor ${operator.address} --lots ${lots}`;
  };
  const handOver = async () => {
    const seats = Object.fromEntries(OFFICES.map((office) => [office, staff.address]));
    writeFileSync(
      join(folder, "seats.json"),
      JSON.stringify({ ...seats, keep: [`AUDITOR ${AUDITOR}`, `PROVIDER ${CAST.kycProvider.address}`] }),
    );
    await run(DEPLOYER, "deploy handover --seats seats.json");
  };
  /** Funds and draws the first facility. The lender takes what the insider leaves of tranche A. */
  const perform = async (insider = lender, insiderBps = 0n) => {
    const { address } = deployment().facilities[0]!;
    const [senior, junior] = facilityTermsOf(DEAL, Array<string>(DEAL.fees.length).fill(operator.address)).classes;
    const insiderAssets = (senior!.targetAssets * insiderBps) / 10_000n;
    for (const [holder, classIndex, assets] of [
      [insider, 0, insiderAssets],
      [lender, 0, senior!.targetAssets - insiderAssets],
      [equity, 1, junior!.targetAssets],
    ] as const) {
      if (assets === 0n) continue;
      await give(holder, address);
      await send(as(holder).facility(address).subscribe(classIndex, assets));
    }
    await send(as(operator).registry.offerLien(1, address));
    await advanceTo(provider, calendarOf(DEAL).fundedAt);
    const facility = as(operator).facility(address);
    await send(facility.startFunding());
    await send(facility.draw(1, amountOf(DEAL, lot.cost)));
    await send(facility.startPerforming());
  };
  /** Returns a function that takes the chain and the deployment file back to now. */
  const mark = async () => {
    const [snapshot, file] = [(await provider.send("evm_snapshot", [])) as unknown, JSON.stringify(deployment())];
    return async () => {
      await provider.send("evm_revert", [snapshot]);
      writeFileSync(join(folder, "deployment.json"), file);
    };
  };

  for (const { address } of [DEPLOYER, operator, staff, lender, equity, keeper, lessee])
    await stage.fund(address, 100n);
  // The first run is killed, and the second leaves the flag out.
  const killing = { method: "eth_sendRawTransaction", atRequest: 2, when: "after" } as const;
  await stage.run(deployArgs("--guarded", "--min-category", "Professional"), killing);
  const begun = readFileSync(join(folder, "rackbond-deployment.json"), "utf8");
  await run(DEPLOYER, deployArgs().join(" "));
  const [{ addresses }, admin, own] = [deployment(), as(DEPLOYER), as(operator)];
  await send(admin.gate.listProvider(CAST.kycProvider, true));
  for (const { address } of [lender, equity]) await presentCredential({ cast: CAST }, admin, address, GENESIS_AT);
  await send(admin.registry.addModel(lot.model, lot.tdpW));
  await send(own.registry.registerSite(countryBytes("US"), id("Texas")));
  for (const [i, gpuCount] of [lot.gpuCount, 8].entries()) {
    await send(own.registry.registerLot(1, id(lot.model), gpuCount, amountOf(DEAL, lot.cost), GENESIS_AT, id(`${i}`)));
    await send(admin.registry.attest(i + 1, lot.evidenceClass, later(calendarOf(DEAL).startAt, 48), id("report")));
  }
  await give(operator, addresses.bonds);
  await run(operator, "operator bond --lot 1");
  await give(lessee, addresses.leases);
  const parties = { lotId: 1n, lessee: lessee.address, payee: operator.address, asset: addresses.asset };
  const lease = leaseTermsOf(DEAL, DEAL.leases[0]!, parties);
  const signature = await signTerms(lessee, domainOf(await own.leases.eip712Domain()), lease);
  await send(own.leases.open(contractTerms(lease), signature));

  const verbs = { variablesOf, outcome, run, refusal, wait, govern, creation, handOver, perform, mark };
  return { stage, begun, deployment, as, give, ...verbs };
}
