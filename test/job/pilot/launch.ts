import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { Wallet } from "ethers";

import { memorySigner } from "../../../server/keys/signer.ts";
import { signCard, type CardContent } from "../../../server/protocol/oracleCards.ts";
import { HOUR_SEC } from "../../../server/protocol/seconds.ts";
import { until } from "../../../world/until.ts";
import { CHAIN_ID } from "./chain.ts";
import { ETHER, GPU_COUNT, PATIENT, type Pilot } from "./network.ts";

// From empty folders to the first report.

const MOST_STEP_COUNT = 20;
const MOST_FIRM_STEP_COUNT = 4;
/** A firm also sends its card and copies the platform's files. */
const FIRM_MAIL_COUNT = 2;

export const firstFirms = ({ platform, firmA, firmB, firmC }: Pilot) => [platform, firmA, firmB, firmC];

/** The keeper's usual port may be taken on this machine. */
export const withKeeperPort = (lines: string) => lines.replace("--portal-url", '--keeper-port "$KEEPER_PORT" $&');

export async function makeCardsAndKeys(pilot: Pilot): Promise<void> {
  const { platform, deployer, operator, auditor, ground } = pilot;
  for (const firm of firstFirms(pilot)) {
    const said = await firm.follow(firm === platform ? "init-platform" : "init", {}, withKeeperPort);
    expect(said).to.contain(`Confirm your address ${firm.card().reportAddress}`);
    if (firm === platform) ground.known["KEEPER"] = /keeper's address is (\w+)/.exec(said)![1]!;
    firm.send("oracle/card.json", deployer, `cards/${firm.name}.json`);
  }
  await pilot.makeKey(deployer, ETHER.deployer);
  await pilot.makeKey(operator, ETHER.other);
  await pilot.makeKey(auditor);
}

export async function refuseBadCards({ deployer, firmA, provider, ground, chain }: Pilot): Promise<void> {
  const file = join(deployer.folder, "cards/firm-c.json");
  const sound = readFileSync(file, "utf8");
  const key = Wallet.createRandom();
  const content: CardContent = {
    name: "Firm X",
    chainId: CHAIN_ID,
    reportAddress: key.address,
    gasAddress: Wallet.createRandom().address,
    url: "https://oracle.example.org",
    peerUrl: "https://peers.example.org",
    issuedAt: chain.nowAt(),
  };
  const signed = (changes: Partial<CardContent>) =>
    signCard({ ...content, ...changes }, (preimage) => memorySigner(key.signingKey).sign(preimage));
  const cases: [object, RegExp][] = [
    [{ ...(JSON.parse(sound) as object), gasAddress: content.gasAddress }, /Card_BadSignature/],
    [await signed({ chainId: 1 }), /Card_OtherChain/],
    [JSON.parse(firmA.read("oracle/card.json")) as object, /firm-a\.json/],
    [await signed({ gasAddress: firmA.card().gasAddress }), /firm-a\.json/],
    [await signed({ url: firmA.url }), /firm-a\.json/],
    [{ ...(await signed({})), url: "http://oracle.example.org" }, /Card_NotSecure/],
  ];
  const stepCount = ground.steps.length;
  for (const [card, cause] of cases) {
    writeFileSync(file, JSON.stringify(card));
    const { code, out } = await deployer.attempt("deploy");
    expect(code, out).to.not.equal(0);
    expect(out).to.contain("firm-c.json").and.match(cause);
  }
  ground.steps.length = stepCount;
  expect(await provider.getTransactionCount(ground.known["DEPLOYER"]!, "pending")).to.equal(0);
  rmSync(file);
  writeFileSync(file, sound);
}

export async function deploy({ deployer }: Pilot): Promise<void> {
  await deployer.follow("deploy");
}

export async function startServers(pilot: Pilot): Promise<void> {
  for (const firm of firstFirms(pilot)) pilot.equip(firm);
  await Promise.all(firstFirms(pilot).map((firm) => firm.start("oracle")));
  await Promise.all([pilot.platform.start("api"), pilot.platform.start("keeper")]);
}

export async function registerAndAttest(pilot: Pilot): Promise<void> {
  const { host, operator, auditor } = pilot;
  for (const party of [operator, auditor]) await pilot.giveFile(party);
  await host.follow("enrol");
  for (const party of [operator, auditor]) host.send("fleet.csv", party);
  await operator.follow("register");
  operator.send("published/lot-1", host, "lot-1");
  await host.start("agent");
  await auditor.follow("attest");
}

export function countSteps(pilot: Pilot): void {
  const { steps } = pilot.ground;
  process.stdout.write(`      ${steps.length} steps to the first report\n`);
  expect(steps.length).to.be.at.most(MOST_STEP_COUNT);
  const firmStepCount = steps.filter(({ party }) => party === pilot.firmA.name).length + FIRM_MAIL_COUNT;
  expect(firmStepCount).to.be.at.most(MOST_FIRM_STEP_COUNT);
}

export async function proveNothing({ firmA }: Pilot): Promise<void> {
  const made = await firmA.run("rackbond operator key --out prove.json --password-file prove.password");
  expect(made.code, made.out).to.equal(0);
  for (const words of ["prove.lock", "whole.lock"]) expect(await firmA.runCron(words)).to.equal("");
}

export async function reachFirstReport(pilot: Pilot): Promise<void> {
  const firstEpoch = Number(await pilot.contracts().telemetry.lastEpoch()) + 1;
  await pilot.chain.moveClock(firstEpoch * HOUR_SEC);
  expect(await pilot.passHour([pilot.host])).to.equal(GPU_COUNT);
}

export async function passChecks(pilot: Pilot): Promise<void> {
  const { firmA } = pilot;
  await firmA.follow("check");
  const { hasFailed, text } = await pilot.status();
  expect(hasFailed, text).to.equal(false);
  for (const subject of ["Chain", "Oracles", "Reports", "Portal", "Keeper", "Gas"])
    expect(text).to.match(new RegExp(`^ok +${subject}`, "m"));
  expect(text).to.match(/^todo +Roles/m);

  await pilot.makeKey(firmA, ETHER.other);
  await firmA.follow("bond");
  const isBonded = async () => !/Bonds.*Firm A/.test((await pilot.status()).text);
  expect(text).to.match(/Bonds.*Firm A/);
  await until(isBonded, "the bond in the status", PATIENT);
}

export async function checkAgent({ host }: Pilot): Promise<void> {
  const line = "rackbond agent check --settings lot-1/agent.env --key pem:node.pem --data agent";
  const checked = await host.run(line);
  expect(checked.code, checked.out).to.equal(0);
  const misled = await host.run(`${line} --oracle "$PORTAL"`);
  expect(misled.out).to.match(/^FAILED +oracle/m);
}
