import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { Transaction, Wallet, encodeBytes32String, id, type JsonRpcProvider } from "ethers";
import { readDeployment } from "../../server/cli/commandContext.ts";
import { leaseTermsOf } from "../../server/model/deal/leases.ts";
import { amountOf, parseDeal } from "../../server/model/dealFile.ts";
import { contractsAt, send } from "../../server/protocol/contracts.ts";
import { contractTerms, countryBytes, signTerms } from "../../server/protocol/leaseTerms.ts";
import { domainOf } from "../../server/protocol/typed.ts";
import type { LocalChain } from "../../world/chain.ts";
import { startEmptyChain } from "./chain.ts";
import { runHere, startProcess, type Outcome } from "./commands.ts";
import { writeKeystore } from "./keystores.ts";

// For tests of deploying itself: an empty chain with blocks of 12 seconds and the limits of public chains.

export const GENESIS_AT = Date.UTC(2026, 0, 1) / 1000;
/** Only one deployment on a machine uses a key, so each test process has its own. */
export const DEPLOYER = new Wallet(id(`deployer of process ${process.pid}`));
/** The keys that sign reports, in the order that the contract wants. */
export const ORACLES = Array.from({ length: 4 }, (_, index) => new Wallet(id(`oracle ${index}`))).sort((a, b) =>
  BigInt(a.address) < BigInt(b.address) ? -1 : 1,
);
export const AUDITOR = new Wallet(id("auditor")).address;
const ETHER = 10n ** 18n;

/** How a program ended, and what it printed. */
export interface Ended {
  readonly code: number | null;
  readonly said: string;
  readonly result: Record<string, unknown>;
}

/** The request to the chain at which a program is killed. Only requests of `method` count, if it is given. */
export interface Killing {
  readonly atRequest: number;
  readonly method?: string;
  /** The count begins with the request that sends a transaction with this nonce or a later one. */
  readonly fromNonce?: number;
  readonly when: "before" | "after";
}

export interface DeployStage {
  readonly folder: string;
  readonly chain: LocalChain;
  readonly provider: JsonRpcProvider;
  /** Runs a command to its end, or until it is killed. */
  run(args: readonly string[], killing?: Killing): Promise<Ended>;
  /** Sets the balance of an account, in whole coins. */
  fund(address: string, coins: bigint): Promise<void>;
  stop(): Promise<void>;
}

/** With a `chainId`, it stands for a public chain, so the deployer's key is in a keystore. */
export async function startDeployStage(chainId?: number): Promise<DeployStage> {
  const { folder, chain, provider, stop } = await startEmptyChain({ genesisAt: GENESIS_AT, isStrict: true, chainId });
  await provider.send("anvil_setBlockTimestampInterval", [12]);
  const variablesFor = (rpcUrl: string) => ({
    RACKBOND_DEPLOYMENT: "deployment.json",
    RACKBOND_RPC_URL: rpcUrl,
    RACKBOND_GAS_KEY: chainId === undefined ? `plain:${DEPLOYER.privateKey}` : writeKeystore(folder, DEPLOYER),
  });
  const runUntil = async (killing: Killing, args: readonly string[]): Promise<Outcome> => {
    const trap = await openTrap(chain.url, killing, () => running.child.kill("SIGKILL"));
    const running = startProcess(
      folder,
      variablesFor(`http://127.0.0.1:${(trap.address() as AddressInfo).port}`),
      args,
    );
    const outcome = await running.ended;
    trap.close().closeAllConnections();
    return outcome;
  };
  return {
    folder,
    chain,
    provider,
    async run(args, killing) {
      const { code, out, said } = await (killing === undefined
        ? runHere(folder, variablesFor(chain.url), args)
        : runUntil(killing, args));
      return { code, said, result: out === "" ? {} : (JSON.parse(out) as Record<string, unknown>) };
    },
    async fund(address, coins) {
      await provider.send("anvil_setBalance", [address, `0x${(coins * ETHER).toString(16)}`]);
    },
    stop,
  };
}

/** The command that deploys, with further options. */
export function deployArgs(...others: string[]): string[] {
  const oracles = ORACLES.map(({ address }) => address).join(",");
  const system = ["--chain-id", "31337", "--asset", "test", "--oracles", oracles, "--auditor", AUDITOR];
  return ["deploy", "--json", ...system, ...others];
}

/** A shipped purchase that begins on another day. Its table of call prices would not fit that, so it has no call. */
function moveDeal(startOn: string): object {
  const text = readFileSync(join(import.meta.dirname, "../../simulate/deals/xai-2026.json"), "utf8");
  const moved = JSON.parse(text.replace('"2026-01-01"', `"${startOn}"`)) as object;
  return { ...moved, callableMonth: undefined, callPricesBps: undefined };
}

/** Before the hand-over, the deployer registers and lets the lot that `facilityArgs` lists. */
export async function openDealLot(folder: string, provider: JsonRpcProvider, startOn: string): Promise<void> {
  const deal = parseDeal("deal", JSON.parse(JSON.stringify(moveDeal(startOn)))).content;
  const { addresses } = readDeployment(join(folder, "deployment.json"));
  const { registry, leases } = contractsAt(addresses, DEPLOYER.connect(provider));
  const [{ model, tdpW, gpuCount, cost, country, gridZone }, lessee] = [deal.lots[0]!, new Wallet(id("lessee"))];
  const { timestamp } = (await provider.getBlock("latest"))!;
  await send(registry.addModel(model, tdpW));
  await send(registry.registerSite(countryBytes(country), encodeBytes32String(gridZone)));
  await send(registry.registerLot(1, id(model), gpuCount, amountOf(deal, cost), timestamp, id("boards")));
  const parties = { lotId: 1n, lessee: lessee.address, payee: DEPLOYER.address, asset: addresses.asset };
  const terms = leaseTermsOf(deal, deal.leases[0]!, parties);
  await send(leases.open(contractTerms(terms), await signTerms(lessee, domainOf(await leases.eip712Domain()), terms)));
}

/** Writes a deal that begins on a day, and returns the command that creates its facility. */
export function facilityArgs(folder: string, startOn: string): string[] {
  writeFileSync(join(folder, "deal.json"), JSON.stringify(moveDeal(startOn)));
  return ["facility", "--deal", "deal.json", "--sponsor", AUDITOR, "--payees", `${AUDITOR},${AUDITOR}`, "--lots", "1"];
}

/**
 * An address of the chain that calls `kill` at its n-th request: before the chain gets that request, or before the
 * program gets the answer. Everything after it is lost.
 */
async function openTrap(
  chainUrl: string,
  { atRequest, method, fromNonce, when }: Killing,
  kill: () => void,
): Promise<Server> {
  let count = 0;
  const server = createServer((request, response) => {
    const pass = async () => {
      const body = await text(request);
      const raw = /"eth_sendRawTransaction","params":\["(\w+)"/.exec(body)?.[1];
      const hasBegun =
        count > 0 || fromNonce === undefined || (raw !== undefined && Transaction.from(raw).nonce >= fromNonce);
      const isCounted = hasBegun && (method === undefined || body.includes(`"${method}"`));
      if (isCounted) count += 1;
      const isLast = isCounted && count === atRequest;
      const isLost = isLast ? when === "before" : count >= atRequest;
      if (isLost) {
        kill();
        return;
      }
      const headers = { "content-type": "application/json" };
      const answer = await (await fetch(chainUrl, { method: "POST", headers, body })).text();
      if (isLast) kill();
      else response.writeHead(200, headers).end(answer);
    };
    pass().catch(() => response.destroy());
  });
  server.keepAliveTimeout = 0; // a busy program would not notice in time that an idle connection was closed
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return server;
}
