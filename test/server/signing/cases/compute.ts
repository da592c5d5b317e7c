import { execFileSync } from "node:child_process";

import { expect } from "chai";
import { ZeroAddress } from "ethers";

import { SIMULATED_HOST } from "../../../../server/protocol/compute/ssh.ts";
import { send } from "../../../../server/protocol/contracts.ts";
import { FREE, MODEL, PLEDGED, USD, hour } from "../../../worlds/market.ts";
import { SSH_KEY } from "../../cli/compute/keys.ts";
import { CLIENT, PROGRAM, eventOf } from "../../power/vtnDouble.ts";
import type { Use } from "../changing.ts";
import { TURN_SEC } from "../stage.ts";
import { runForJson, watchOutflow, type Market, type MarketCase } from "./market.ts";

// The cases of GPU-hours and of power programmes. This file has no test.

const CHOICE = [
  /match\.purchases\.0\.seriesId$/,
  "The portal chooses the series, and --price limits what it costs.",
] as const;

/** Bob asks for 8 GPU-hours. The portal can name a series that costs a little more, and one above his limit. */
async function matchHours(s: Market, more = ""): Promise<Use> {
  const bastion = { endpoint: SIMULATED_HOST, hostKey: SSH_KEY, daemon: ZeroAddress };
  const seriesIds: string[] = [];
  for (const [lotId, firstDeviceIndex, cents] of [
    [PLEDGED, 0, 200n],
    [FREE, 0, 240n],
    [FREE, 4, 500n],
  ] as const) {
    const pricing = { ...s.terms.pricing, startAssets: (cents * USD) / 100n };
    const terms = { ...s.terms, lotId, firstDeviceIndex, gpuCount: 4, pricing };
    const hosting = { hostGpuCount: 4, hasBuyerList: false, bastion, buyers: [] };
    await send(s.marketOf(s.cast.operator).issueHosted(terms, s.floor(USD), 10_000n * USD, hosting));
    seriesIds.push(String(await s.contracts.compute!.seriesIdOf(terms)));
  }
  await s.report(1);
  const readOutflow = await watchOutflow(s, s.bob);
  return {
    by: s.bob,
    flags: `--model "${MODEL.name}" --from 2026-01-01T04:00Z --hours 2 --gpus 4 --price 2.50 ${more}`,
    others: (_, field) => (field.endsWith(".seriesId") ? seriesIds.slice(1) : []),
    checkBound: async () => void expect(Number(await readOutflow())).to.be.at.most(8 * 2.5e6),
  };
}

/** Bob has rented an hour, in which one of his GPUs was missing. */
async function missHour(s: Market): Promise<Use> {
  const rightId = await s.buy(s.bob, await s.issue(), 0, 1, 8);
  s.write("key.pub", SSH_KEY);
  const { allocationId } = await runForJson(s, s.bob, `compute use --right ${rightId} --key key.pub`);
  await s.reach(hour(0) - 600);
  await s.done(s.bob, `compute assign --allocation ${allocationId!}`);
  await s.report(1, (_, deviceIndex) => (deviceIndex === 1 ? 600 : 3600));
  const readOutflow = await watchOutflow(s, s.bob);
  const { selector } = s.contracts.compute!.interface.getFunction("prove");
  return {
    by: s.bob,
    flags: `--allocation ${allocationId!}`,
    async checkBound(signed) {
      for (const one of signed) expect(one).to.contain(`"data":"${selector}`);
      expect(await readOutflow()).to.equal(0n);
    },
  };
}

export const COMPUTE_CASES: readonly MarketCase[] = [
  { verbs: ["compute buy"], always: CHOICE[0], mayDecide: [CHOICE], prepare: (s) => matchHours(s) },
  {
    verbs: ["compute rent"],
    mayDecide: [CHOICE],
    needsSsh: true,
    prepare(s) {
      execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", "key"], { cwd: s.home });
      return matchHours(s, "--wait 0 --identity key");
    },
  },
  { verbs: ["compute prove"], prepare: missHour },
  {
    verbs: ["compute watch"],
    mayDecide: [[/\.(missingGpuSec|canProve|leaves(\.0)?)$/, "Only a portal has the proofs, so it can withhold one."]],
    async prepare(s) {
      const use = await missHour(s);
      return { ...use, flags: `${use.flags!} --every ${TURN_SEC}`, exitCode: 1 };
    },
  },
  {
    verbs: ["power announce"],
    inputs: ["--vtn"],
    always: /\.values\.0$/,
    mayDecide: [[/^GET \/(events|programs)/, "The payer lets the server choose the events, within --budget."]],
    async prepare(s) {
      await s.done(s.bob, `power open --site 1 --kind demand-response --cap 5000 --name "${PROGRAM.programName}"`);
      await s.done(s.cast.operator, "power join --programme 1");
      s.write("vtn.secret", CLIENT.clientSecret);
      const answers: Record<string, object> = {
        "/auth/server": { tokenURL: "/auth/token" },
        "/auth/token": { access_token: "token" },
        "/programs": [{ ...PROGRAM, payloadDescriptors: PROGRAM.payloadDescriptors.slice(0, 1) }],
        "/events": [eventOf("peak", hour(38), { SIMPLE: [3], PRICE: [1.5] })],
      };
      const readOutflow = await watchOutflow(s, s.bob);
      const server = `--vtn ${s.url} --allow-private --client-id ${CLIENT.clientId} --client-secret-file vtn.secret`;
      return {
        by: s.bob,
        flags: `--programme 1 ${server} --shed-kw 15 --budget 30`,
        upstream({ url }) {
          const answer = /skip=[1-9]/.test(url) ? [] : answers[url.split("?")[0]!];
          return Promise.resolve({ status: 200, headers: {}, body: JSON.stringify(answer) });
        },
        others: (value) => (value === "PT1H" ? ["PT20H"] : []),
        checkBound: async () => void expect(Number(await readOutflow())).to.be.at.most(30e6),
      };
    },
  },
];
