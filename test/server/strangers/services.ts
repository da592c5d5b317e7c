import { writeFileSync } from "node:fs";
import { join } from "node:path";

import type { BaseWallet } from "ethers";

import { startKeeper } from "../../../server/keeper/keeper.ts";
import type { Program } from "../../../server/local.ts";
import { contractsAt } from "../../../server/protocol/contracts.ts";
import { runHere } from "../../worlds/commands.ts";
import type { RunningWorld } from "../../worlds/withProgram.ts";
import type { openDoubles } from "../notify/doubles.ts";
import { STRANGER } from "./stranger.ts";

// Runs what honest parties run. Each function returns its failures as lines of text.

/** Real turns of a new keeper, until it has nothing left to do. */
export async function runKeeper({ deployment, cast, provider }: RunningWorld, mostCount: number) {
  const failures: string[] = [];
  const done: string[] = [];
  const keeper = startKeeper(contractsAt(deployment.addresses, cast.keeper.connect(provider)), deployment, {
    isWarden: true,
    onFailure: (subject, error) => failures.push(`${subject}: ${String(error).slice(0, 200)}`),
  });
  for (let count = 0; count < mostCount; count++) {
    const { actions } = await keeper.run(BigInt((await provider.getBlock("latest"))!.timestamp));
    done.push(...actions.map(({ verb, subject }) => `${verb} ${subject}`));
    if (actions.length === 0) break;
  }
  return { failures, done };
}

/** The commands of an outsider, an auditor and a holder. */
export async function runCommands(world: RunningWorld, { apiUrl }: Program): Promise<string[]> {
  writeFileSync(join(world.folder, "public.json"), JSON.stringify(world.deployment));
  const variables = { RACKBOND_RPC_URL: world.rpcUrl, RACKBOND_DEPLOYMENT: "public.json" };
  const files = ["--files", apiUrl, "--allow-private"];
  const failures: string[] = [];
  for (const words of [
    ["audit", "--deployment", "public.json", "--rpc", world.rpcUrl, ...files],
    ["prove", ...files, "--dry-run"],
    ["deadlines", "--api", apiUrl],
    ["auditor", "reserves", "--api", apiUrl],
    ["exit", "show", "--account", world.cast.operator.address],
  ]) {
    const { code, said, out } = await runHere(world.folder, variables, words);
    // The stranger's attested lots contradict their registration, for which `auditor reserves` rightly fails.
    const isCovered = words[1] === "reserves" && out.includes("; list not read: ") && !out.includes("DIFFERS");
    if (code !== 0 && !isCovered && !(words[0] === "prove" && blamesOnlyStranger(said + out)))
      failures.push(`${words.slice(0, 2).join(" ")}: exit code ${code}: ${(said + out).slice(-400)}`);
  }
  return failures;
}

/** `prove` rightly fails if it ends with the stranger's own duplicates, or with lots that have published no list. */
function blamesOnlyStranger(printed: string): boolean {
  const strangersCount = printed
    .split("\n")
    .filter((line) => line.startsWith("open: ") && line.includes(` of ${STRANGER.address} `)).length;
  return printed.includes(` reports, ${strangersCount} faults, `);
}

/** `notify` for an operator that also holds every office. It tells a webhook and a mailbox. */
export async function openNotify(
  world: RunningWorld,
  doubles: ReturnType<typeof openDoubles>,
  roles: readonly string[],
) {
  const [web, mail] = [await doubles.web(), await doubles.mail()];
  return async ({ apiUrl }: Program) => {
    const config = doubles.write("notify.json", {
      api: apiUrl,
      rpc: world.rpcUrl,
      account: world.cast.operator.address,
      facilities: world.deployment.facilities.map(({ address }) => address),
      roles,
      gasKeys: [world.cast.keeper.address],
      recipients: [{ webhook: web.url, secretFile: "secret" }, { email: "desk@example.org" }],
      smtp: { host: "127.0.0.1", port: mail.port, from: "notify@example.org" },
    });
    const { code, said } = await runHere(doubles.folder, {}, ["notify", "--config", config, "--once"]);
    const notices = web.got.splice(0).flatMap(({ body }) => {
      const message = JSON.parse(body) as { data: { notices: { id: string; text: string }[] } };
      return message.data.notices;
    });
    const failures = notices.filter(
      ({ id, text }) => id.startsWith("failed/") || /\bNaN\b|Invalid|undefined/.test(text),
    );
    return {
      failures: [
        ...(code === 0 ? [] : [`notify: ${said.slice(-400)}`]),
        ...failures.map(({ text }) => `notify: ${text}`),
      ],
      noticeIds: notices.map(({ id }) => id),
      mailCount: mail.got.splice(0).length,
    };
  };
}

/** The cookie of an account's session. */
export async function signIn({ apiUrl }: Program, wallet: BaseWallet): Promise<string> {
  const post = (path: string, body: object) =>
    fetch(apiUrl + path, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
    });
  const asked = await post("/v1/session/challenge", { address: wallet.address });
  const { message } = (await asked.json()) as { message: string };
  const opened = await post("/v1/session", { message, signature: await wallet.signMessage(message) });
  if (!opened.ok) throw new Error(await opened.text());
  return opened.headers.get("set-cookie")!.split(";")[0]!;
}
