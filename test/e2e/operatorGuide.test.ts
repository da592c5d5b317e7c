import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { Wallet, ZeroAddress, concat } from "ethers";

import { nodeKeyOf } from "../../world/cast.ts";
import { startJob, type Job } from "../../world/job.ts";
import { readOptions } from "../../world/options.ts";
import { apiAt, type ApiClient } from "../../server/base/apiClient.ts";
import { codeOf } from "../../server/base/failure.ts";
import type { LotDetail } from "../../server/schemas/api.ts";
import type { LeaseDraft } from "../../server/protocol/leasing/drafts.ts";
import type { Financing, Hosts } from "../../server/schemas/operators.ts";
import type { NodeRecord } from "../../server/schemas/registry.ts";
import { contractTerms } from "../../server/protocol/leaseTerms.ts";
import { answerOrRefusal } from "../../server/protocol/contracts.ts";
import { blocks } from "../docs/markdown.ts";
import { expectPromisedFields } from "../server/cli/operatorFields.ts";
import { runShell } from "../worlds/commands.ts";

// The guide for operators, followed word for word in one shell against the main job's demo. Then what the guide leaves to
// the other parties, and what goes wrong.

const ROOT = join(import.meta.dirname, "../..");
const UNITS = 10n ** 6n;
const MODEL = "NVIDIA H100 80GB HBM3";
const FOLLOW_MS = 200;

describe("the guide for operators", function () {
  this.timeout(1_800_000);
  let job: Job;
  let folder: string;
  let following: NodeJS.Timeout;
  /** The variables of the reader's shell, as the last block left them. */
  let shell: NodeJS.ProcessEnv = { PATH: process.env["PATH"] };
  let api: ApiClient;

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "rackbond-guide-"));
    job = await startJob(readOptions(["--once", "--demo", "--port", "0", "--rpc-port", "0"]), () => undefined);
    api = apiAt(job.program.apiUrl);
    following = setInterval(() => void job.program.follow().catch(() => undefined), FOLLOW_MS);
  });
  after(async () => {
    clearInterval(following);
    await job.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Runs lines in the reader's shell. */
  async function run(lines: string, by?: Wallet) {
    const script = [
      "set -a",
      lines.replace("http://127.0.0.1:3000", job.program.apiUrl).replace("http://127.0.0.1:8545", job.chainUrl),
      "env -0 > shell.env",
    ].join("\n");
    const env = by === undefined ? shell : { ...shell, RACKBOND_GAS_KEY: `plain:${by.privateKey}` };
    const { code, out, said } = await runShell(folder, env, script);
    if (code === 0 && by === undefined) {
      const pairs = readFileSync(join(folder, "shell.env"), "utf8").split("\0");
      const kept = pairs.map((pair) => /^([A-Z]\w*)=([^]*)$/.exec(pair)).filter((found) => found !== null);
      shell = Object.fromEntries(kept.map(([, name, value]) => [name!, value]));
    }
    await job.program.follow();
    return { code, out, said };
  }
  const operator = (line: string, by: Wallet) => run(`npm run rackbond -- operator ${line}`, by);
  const done = async (line: string, by: Wallet) => {
    const { code, out, said } = await operator(`${line} --json`, by);
    expect(code, `${line}\n${said}`).to.equal(0);
    const result = JSON.parse(out) as Record<string, string>;
    expectPromisedFields(line.split(" "), result);
    return result;
  };
  const refused = async (line: string, by: Wallet, why: string) => {
    const { code, said } = await operator(line, by);
    expect(code, line).not.to.equal(0);
    expect(said, line).to.contain(why);
  };
  const balanceOf = (account: string) =>
    job.program.contracts.classToken(job.world.deployment.addresses.asset).balanceOf(account);
  const answer = async () => {
    await job.demo!.answer();
    await job.program.follow();
  };
  const passHours = async (count: number) => {
    for (let hour = 0; hour < count; hour++) await job.passHour();
    await job.program.follow();
  };

  it("runs word for word, from a new key to a financed lot", async () => {
    let told = "";
    for (const { info, code } of blocks(readFileSync(join(ROOT, "docs/guide/operator.md"), "utf8"))) {
      expect(info).to.match(/^sh follow( answer| hour)?$/);
      if (info !== "sh follow") await answer();
      if (info.endsWith("hour")) await passHours(2);
      const { code: exitCode, out, said } = await run(code);
      expect(exitCode, `${code}\n${said}`).to.equal(0);
      told += out + said;
    }
    for (const line of [
      "Acquisition cost of the lot (twenty-four thousand tUSD): 24,000.00 tUSD",
      "Right cost of the lot (two hundred forty thousand tUSD)",
      `lot ${shell["LOT"]}: registered, not attested, 0 of 8 reporting`,
      `${shell["LOT"]} *`,
      "Late fee per year: 12%",
      "maintenance: 48 hours a year are agreed",
      ": firmware",
      "limit: 168,000.00 tUSD, which is 70% of the cost of 240,000.00 tUSD",
      "in the way: The facility is still raising money",
      "The facility takes all rent, 302,400.00 tUSD",
      "Lien released: not within the lease",
      "The lien ends by: 2029-",
      "[done] The sponsor draws",
    ])
      expect(told).to.contain(line);
    const promised = BigInt(/Cash after deposit: ([\d,]+)\.00 tUSD\n/.exec(told)![1]!.replaceAll(",", ""));
    const { registry } = job.program.contracts;
    expect(await registry.lienHolder(shell["LOT"]!)).to.equal(shell["FACILITY"]);
    expect(await balanceOf(shell["ADDRESS"]!)).to.equal((1_000_000n + promised) * UNITS);
  });

  describe("beyond the guide", () => {
    const [own, lessee] = [1, 2].map((digit) => new Wallet(`0x${String(digit).repeat(64)}`)) as [Wallet, Wallet];
    let register: string;
    let lotId: string;

    before(async () => {
      for (const { address } of [own, lessee])
        await api.answer("POST", "v1/demo/faucet", { address, role: "operator" });
      const { siteId } = await done("site --country Finland --grid-zone FI", own);
      const rows = ["a", "b"].map((host) => {
        const { x, y } = nodeKeyOf("guide", host);
        return `SN-000${host};rack-${host};${concat([x, y])}`;
      });
      writeFileSync(join(folder, "export.csv"), ["Asset tag;Server;Key", ...rows].join("\n"));
      const columns = `--column "serial=Asset tag" --column hostname=Server --column node_point=Key`;
      register = `register --devices export.csv ${columns} --site ${siteId} --model "${MODEL}" --commissioned 2025-12-01`;
    });

    it("a dry run refuses what the run would refuse", async () => {
      const stranger = new Wallet(`0x${"3".repeat(64)}`);
      await refused(`${register} --cost 60.000 --dry-run`, own, "can mean 60 or 60000");
      await refused(`${register} --cost 0 --dry-run`, own, "The cost must be above zero");
      await refused(`${register} --cost 1 --model H100 --dry-run`, own, `The model must be one of "${MODEL}"`);
      await refused(`${register} --cost 1 --oracles $API --dry-run`, own, "add --allow-private");
      await refused("retire --lot $LOT --dry-run", own, "Registry_NotOperator");
      await refused("pledge --lot 1 --facility 'Rackbond Three' --dry-run", own, "Registry_NotOperator");
      const { operator: backed } = await job.program.contracts.registry.lot(1);
      await refused(`bond --lot 1 --operator ${backed} --amount 2000000 --dry-run`, own, "You need 2,000,000 tUSD");
      await refused("site --country Finland --grid-zone FI --dry-run", stranger, "to pay for gas");
      await refused("site --country Atlantis --grid-zone FI --dry-run", own, "There is no country");
    });

    it("an export is registered under its own column names, and only its operator sees its hosts", async () => {
      ({ lotId } = (await done(`${register} --cost 60000 --oracles $API --allow-private --api $API`, own)) as {
        lotId: string;
      });
      await refused(`${register} --cost 6000`, own, `rackbond operator correct --lot ${lotId}`);
      const nodes = await api.list<NodeRecord>("v1/nodes", "after", { lotId });
      expect(nodes.map((node) => [node.lotId, node.deviceCount, node.isMissing])).to.deep.equal([
        [lotId, 1, false],
        [lotId, 1, false],
      ]);
      const path = `v1/hosts?nodeIds=${nodes.map(({ nodeId }) => nodeId).join(",")}`;
      await api.signIn(own);
      expect((await api.request<Hosts>("GET", path)).hosts.map(({ hostname }) => hostname)).to.deep.equal([
        "rack-a",
        "rack-b",
      ]);
      await api.signIn(lessee);
      expect((await api.request<Hosts>("GET", path)).hosts).to.deep.equal([]);
      const hosts = [{ nodeId: nodes[0]!.nodeId, hostname: "mine" }];
      expect(await api.request("POST", "v1/hosts", { hosts }).catch(codeOf)).to.equal("Host_NotOwnNode");
    });

    it("either party withdraws a draft, and a lessee's withdrawal voids its signature", async () => {
      const draft = `lease draft --lot ${lotId} --lessee ${lessee.address} --rent 2000 --api $API`;
      await refused(`${draft} --countries Sweden --dry-run`, own, "--countries: Add the country where the lot is");
      const first = (await done(draft, own))["draftId"]!;
      await api.signIn(job.world.cast.auditor);
      expect(await api.request("DELETE", `v1/lease-drafts/${first}`).catch(codeOf)).to.equal("Viewer_NotAllowed");
      await done(`lease withdraw --draft ${first} --api $API`, own);
      await refused(`lease sign --draft ${first} --api $API`, lessee, "is withdrawn");

      const second = (await done(draft, own))["draftId"]!;
      await done(`lease sign --draft ${second} --api $API`, lessee);
      const { terms, signature } = await api.request<LeaseDraft>("GET", `v1/lease-drafts/${second}`);
      await done(`lease withdraw --draft ${second} --api $API`, lessee);
      const leases = job.program.contracts.leases.connect(job.provider);
      const opened = await answerOrRefusal(
        leases.open.staticCall(contractTerms(terms), signature!, { from: own.address }),
      );
      expect(opened).to.have.property("code", "Lease_TermsWithdrawn");
    });

    it("a sponsor is told what is in the way, then draws once and pays the operator", async () => {
      const { sponsor } = job.world.cast;
      const other = register.replace("export.csv", "other.csv");
      writeFileSync(
        join(folder, "other.csv"),
        readFileSync(join(folder, "export.csv"), "utf8").replaceAll("SN-", "NR-"),
      );
      const financed = (await done(`${other} --cost 10000 --oracles $API --allow-private`, own))["lotId"]!;
      await answer();
      await done(`pledge --lot ${financed} --facility "Rackbond Three" --accept-others-deal`, own);
      await done(`pledge --lot ${financed} --withdraw`, own);
      expect(await job.program.contracts.registry.lienOfferedTo(financed)).to.equal(ZeroAddress);
      await done(`pledge --lot ${financed} --facility "Rackbond Two" --accept-others-deal`, own);
      await refused(`draw --lot ${financed} --dry-run`, sponsor, "The facility is still raising money");
      const { facility } = await done(`pledge --lot ${financed} --facility "Rackbond Three" --accept-others-deal`, own);
      const offered = await api.list<LotDetail>("v1/lots", "after", { offeredTo: facility! });
      expect(offered.map((lot) => lot.lotId)).to.deep.equal([financed]);
      // The simulated sponsor leaves this lot in Finland alone. A real one is stopped, and decides.
      await answer();
      expect((await job.demo!.state()).notes[0]).to.include({
        kind: "NotDrawn",
        lotId: financed,
        code: "OtherCountry",
      });
      await refused(`draw --lot ${financed} --dry-run`, sponsor, "The lot's performance deposit holds");
      await done(`bond --lot ${financed}`, own);
      await refused(`draw --lot ${financed} --dry-run`, sponsor, "--pay operator");
      await refused(`draw --lot ${financed} --pay operator --dry-run`, sponsor, "--accept-breach");
      const drawing = `draw --lot ${financed} --pay operator --accept-breach`;
      expect((await operator(`${drawing} --dry-run`, sponsor)).out).to.contain("has never reported");
      await refused(`${drawing} --amount 7001 --dry-run`, sponsor, "Facility_OverAdvance");
      const before = await balanceOf(own.address);
      for (const paidAssets of [String(7000n * UNITS), "0"])
        expect(await done(drawing, sponsor)).to.include({ paidAssets });
      expect((await balanceOf(own.address)) - before).to.equal(7000n * UNITS);
      const { events } = await api.request<Financing>("GET", `v1/lots/${financed}/financing`);
      expect(events.map(({ kind }) => kind).join(" ")).to.equal("Drawn Pledged Offered Offered OfferWithdrawn Offered");
      await refused(`release --lot ${financed}`, own, "The senior tranches are still owed");
      await refused(`correct --lot ${financed} --cost 1`, own, "a lender has advanced money on its cost");
    });

    it("an invoice shows maintenance apart from downtime, and its rent is collected", async () => {
      // No agent runs for this lot, so it is down all the time. Its lease ends three days from now.
      const terms = "--rent 3000 --min-months 0 --notice-days 3";
      const { draftId } = await done(`lease draft --lot ${lotId} --lessee ${lessee.address} ${terms} --api $API`, own);
      await done(`lease sign --draft ${draftId} --api $API`, lessee);
      const { leaseId } = await done(`lease open --draft ${draftId} --api $API`, own);
      expect((await operator(`retire --lot ${lotId} --accept-broken-lease --dry-run`, own)).out).to.include(
        `Lease ${leaseId} has this lot`,
      );
      const announce = `lease announce --lease ${leaseId} --from earliest --hours 5 --reason cooling`;
      await refused(announce, own, "Only 0 agreed hours are left");
      await done(`lease agree --lease ${leaseId} --hours 10`, lessee);
      await done(`lease agree-curtailment --lease ${leaseId} --hours 100`, lessee);
      await done(announce, own);
      await done(`lease terminate --lease ${leaseId}`, lessee);
      const { leases } = job.program.contracts;
      for (let dayCount = 0; (await leases.lease(leaseId!)).status.settledCount === 0n; dayCount++) {
        expect(dayCount).to.be.below(8);
        await job.passInBulk(Infinity);
      }
      const { out } = await operator(`lease show --lease ${leaseId} --api $API`, own);
      expect(out).to.match(/month 1: availability 0%, maintenance 10 GPU-hours, downtime [1-9]\d+ GPU-hours/);
      await done(`lease pay --lease ${leaseId} --month 1`, lessee);
      expect(await done(`lease pay --lease ${leaseId} --month 1`, lessee)).to.include({ dueAssets: "0", paid: false });
      const before = await balanceOf(own.address);
      const waitingAssets = BigInt((await done("collect", own))["waitingAssets"]!);
      expect(waitingAssets > 0n).to.equal(true);
      expect((await balanceOf(own.address)) - before).to.equal(waitingAssets);
    });

    it("a replaced board does not darken its lot, and an audit agrees", async () => {
      const { cast, deployment } = job.world;
      const [{ lotId: seeded, devices }] = deployment.identities as [(typeof deployment.identities)[number]];
      // The simulated host keeps the old board, so its own reading is refused. Those of the other hosts count.
      const otherCount = devices.filter(({ nodeId }) => nodeId !== devices[0]!.nodeId).length;
      const replace = `replace --lot ${seeded} --old ${devices[0]!.name} --serial 1654923000999 --oracles $API --allow-private`;
      await done(replace, cast.operator);
      const { identityRoot } = await job.program.contracts.registry.lot(seeded);
      expect(await done(replace, cast.operator), "run again").to.include({ identityRoot });
      const { epoch } = await job.passHour();
      await job.program.follow();
      const { out } = await operator("status --api $API", cast.operator);
      expect(otherCount).to.be.above(0);
      expect(out).to.contain(`lot ${seeded}: registered, not attested, ${otherCount} of ${devices.length} reporting`);
      const audited = await run(
        `npm run rackbond -- audit --deployment deployment.json --rpc $RACKBOND_RPC_URL --files $API --allow-private --from ${epoch} --to ${epoch}`,
        own,
      );
      expect(audited.code, audited.out + audited.said).to.equal(0);
    });

    it("only its sponsor ends a facility's draws early", async () => {
      const start = 'start-performing --facility "Rackbond Three"';
      await refused(start, own, "Facility_CannotPerform");
      expect(await done(start, job.world.cast.sponsor)).to.include({ started: true });
    });
  });
});
