import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { parse } from "csv-parse/sync";
import { JsonRpcSigner, Wallet, id } from "ethers";

import type { Program } from "../../server/local.ts";
import type { Statement } from "../../server/schemas/access.ts";
import type { LotDetail } from "../../server/schemas/api.ts";
import { nodeKeyHashes } from "../../server/audit/lotRecord.ts";
import { INTERFACES, contractsAt, send } from "../../server/protocol/contracts.ts";
import { identityAnchor } from "../../server/protocol/telemetry/identity.ts";
import { identifiedLeaf } from "../../server/protocol/telemetry/identityTree.ts";
import { formatAssets, parseAssets } from "../../server/protocol/units.ts";
import { TestStable__factory } from "../../types/factories/mocks/TestStable__factory.ts";
import { calculated } from "../server/audit/calculator.ts";
import { newOperator } from "../server/audit/lots.ts";
import { keyFolder } from "../server/keys/bench.ts";
import { getJson, runHour, startRunning, startWorld, type Page, type RunningWorld } from "../worlds/withProgram.ts";
import { runHere } from "../worlds/commands.ts";

const USD = 10n ** 6n;
const BOARDS = ["1654923000101", "1654923000102", "1654923000103"];
const FINDINGS = "=Nothing differed.\r\n所見: 相違なし\n";
const stranger = new Wallet(id("no auditor"));

describe("an auditor on the command line", function () {
  this.timeout(600_000);
  const folder = keyFolder();
  let world: RunningWorld;
  let program: Program;
  let honest: Awaited<ReturnType<typeof newOperator>>;
  let lotId: bigint;

  before(async () => {
    world = await startWorld();
    program = await startRunning(world, world.folder);
    for (let hour = 0; hour < 2; hour++) await runHour(world, program);
    folder.write("deployment.json", JSON.stringify(await getJson(program, "/v1/deployment")));
    await world.provider.send("hardhat_setBalance", [stranger.address, "0xde0b6b3a7640000"]);
    honest = await operatorOf("honest");
    lotId = await honest.register(BOARDS, 5_000n * USD);
  });
  after(async () => {
    await program.stop();
    await world.stop();
    folder.remove();
  });

  const operatorOf = (name: string) =>
    newOperator(program, world.provider, world.deployment.addresses, new Wallet(id(name)));
  const run = async (args: string, by = world.cast.auditor) => {
    await program.follow();
    const following = setInterval(() => void program.follow(), 100);
    const source = args.startsWith("prove")
      ? ["--files", program.apiUrl, "--allow-private"]
      : ["--api", program.apiUrl];
    const own = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_GAS_KEY: `plain:${by.privateKey}`,
    };
    try {
      return await runHere(folder.path, own, [...args.split(" "), ...source]);
    } finally {
      clearInterval(following);
    }
  };

  describe("attests an inventory", () => {
    const attest = (rows: string[], flags = "", by?: Wallet) => {
      folder.write("list.csv", `\ufeffRack;Serial number\r\n${rows.map((serial) => `A1;${serial}\r\n`).join("")}`);
      return run(`auditor inventory --lot ${lotId} --list list.csv${flags}`, by);
    };

    it("not if a board differs, and names each one", async () => {
      const { code, out, said } = await attest([BOARDS[0]!, BOARDS[1]!, "1654923000999"]);
      expect(code).to.equal(1);
      expect(said).to.contain("list.csv: these columns are not used: Rack");
      expect(out).to.contain(`${BOARDS[2]}: registered (index 2, node 3), but not in your list`);
      expect(out).to.contain("1654923000999: in your list (line 4), but not registered in this lot");
    });

    it("not if its list names another model than the lot's", async () => {
      folder.write("list.csv", ["name,serial", ...BOARDS.map((serial) => `NVIDIA H100 PCIe,${serial}`)].join("\n"));
      const { code, out } = await run(`auditor inventory --lot ${lotId} --list list.csv --dry-run`);
      expect(code).to.equal(1);
      expect(out).to.contain("(line 2) says NVIDIA H100 PCIe").and.contain("3 × NVIDIA H100 80GB HBM3");
    });

    it("not without the role, in a dry run as in the run, and not in a dry run", async () => {
      for (const flags of ["", " --dry-run"]) {
        const { code, said } = await attest(BOARDS, flags, stranger);
        expect([code, said.includes("may not do this as an auditor")], said).to.deep.equal([1, true]);
      }
      expect((await attest(BOARDS, " --dry-run")).out).to.contain("nothing was sent");
      expect(await program.contracts.registry.evidenceClass(lotId)).to.equal(0n);
    });

    it("not if the invoices are below the cost; with their hash and sum if they reach it", async () => {
      const invoice = (amount: string) => {
        folder.write("invoices.csv", `lot,invoice,amount\n${lotId},A-1,60000\n${lotId},A-2,${amount}\n1,A-2,5\n`);
        folder.write("A-1.pdf", "%PDF");
        return " --invoices invoices.csv A-1.pdf --dry-run";
      };
      const short = await attest(BOARDS, invoice("39999.99"));
      expect(short.code).to.equal(1);
      expect(short.said).to.contain("a cost of 100,000.00 tUSD, but its invoices show 99,999.99 tUSD");
      const { out, said } = await attest(BOARDS, `${invoice("40000")} --json`);
      const { file, invoicesHash } = JSON.parse(out || JSON.stringify({ said })) as Record<string, string>;
      const [header] = readFileSync(join(folder.path, file!), "utf8").split("\n");
      const costAssets = String(100_000n * USD);
      expect(JSON.parse(header!)).to.deep.include({ cost: { costAssets, invoicedAssets: costAssets, invoicesHash } });
    });

    it("by attestSeen, with evidence that has the hash on the chain", async () => {
      const { out, said } = await attest(BOARDS.toReversed(), " --json");
      const { txHash, file } = JSON.parse(out || JSON.stringify({ said })) as { txHash: string; file: string };
      const { registry } = program.contracts;
      const call = INTERFACES.registry.parseTransaction((await world.provider.getTransaction(txHash))!)!;
      const { identityRoot, siteId } = await registry.lot(lotId);
      expect([call.name, [...(call.args["seen"] as unknown[])]]).to.deep.equal([
        "attestSeen",
        [identityRoot, siteId, 0n],
      ]);
      expect(await registry.evidenceClass(lotId)).to.equal(1n);
      expect((await registry.attestations(lotId, 1)).evidenceHash).to.equal(
        id(readFileSync(join(folder.path, file), "utf8")),
      );
    });
  });

  describe("proves a duplicate", () => {
    const claimable = (account: string) => program.contracts.bonds.claimableAssets(account);

    it("against the copy, though the original was swapped since; says so first, and leaves the bounty to the treasury", async () => {
      const copier = await operatorOf("copier");
      const copyId = await copier.register([BOARDS[0]!], 4_000n * USD);
      await honest.swap(lotId, [BOARDS[0]!, BOARDS[1]!, "1654923000104"]);
      const { registry, bonds } = program.contracts;
      const bounty = (4_000n * (await bonds.proverBountyBps())) / 10_000n;
      const says =
        `freezes lot ${copyId} of ${copier.address}, and takes 4,000.00 tUSD of the bond that answers for it: ` +
        `${(4_000n - bounty).toLocaleString("en-US")}.00 tUSD to the treasury, a bounty of ${bounty}.00 tUSD to the treasury`;
      const tried = await run("prove --dry-run");
      expect([tried.code, await registry.isFrozen(copyId)]).to.deep.equal([1, false]);
      expect(tried.out).to.contain(says);
      const sent = await run("prove");
      expect(sent.said).to.contain(says);
      expect([sent.code, await registry.isFrozen(copyId), await registry.isFrozen(lotId)]).to.deep.equal([
        0,
        true,
        false,
      ]);
      expect([await claimable(await bonds.treasury()), await claimable(world.cast.auditor.address)]).to.deep.equal([
        4_000n * USD,
        0n,
      ]);
    });

    it("with the bounty for the address that was asked for, and slashes a lot that somebody only froze", async () => {
      const { registry, bonds } = contractsAt(world.deployment.addresses, stranger.connect(world.provider));
      const uuids = world.fleet[0]!.hosts[0]!.gpus.map(({ uuid }) => uuid);
      const frozenId = await (await operatorOf("frozen")).register([uuids[0]!], 1_000n * USD);
      const keyHashes = await nodeKeyHashes({ ...world, contracts: { registry } });
      const leafOf = (lot: bigint, names: string[], nodeId: bigint) =>
        identifiedLeaf(
          lot,
          names.map((name) => ({ anchor: identityAnchor(name), nodeKeyHash: keyHashes.get(nodeId)! })),
          0,
        );
      await send(
        registry.proveDuplicate(
          leafOf(1n, uuids, 1n),
          leafOf(frozenId, [uuids[0]!], await registry.nodeCount()),
          stranger,
        ),
      );
      await (await operatorOf("second copier")).register([uuids[1]!], 2_000n * USD);
      const asked = world.cast.trustee.address;
      const { code, out } = await run(`prove --bounty-to ${asked}`);
      expect([code, out.includes("but its bond was not slashed")], out).to.deep.equal([0, true]);
      const bountyBps = await bonds.proverBountyBps();
      const bounties = [1_000n, 2_000n].map((whole) => (whole * USD * bountyBps) / 10_000n);
      expect([await claimable(stranger.address), await claimable(asked)]).to.deep.equal(bounties);
    });
  });

  describe("records a statement", () => {
    const put = async (hash: string, text: string) => {
      const init = { method: "PUT", headers: { "content-type": "application/json" }, body: JSON.stringify({ text }) };
      return ((await (await fetch(`${program.apiUrl}/v1/findings/${hash}`, init)).json()) as { code?: string }).code;
    };
    const statements = async () => (await getJson<Page<Statement>>(program, "/v1/statements")).items;
    const RECORD = "auditor statement --subject telemetry --opinion qualified --findings findings.txt";

    it("only with the role and for a reported hour, in a dry run as in the run", async () => {
      folder.write("findings.txt", FINDINGS);
      expect((await run(`${RECORD} --dry-run`, stranger)).said).to.contain("may not do this as an auditor");
      expect((await run(`${RECORD} --dry-run --to 2026-06-01T00:00`)).said).to.contain(
        "there is no report for 2026-06-01",
      );
      expect((await run(`${RECORD} --dry-run`)).out).to.contain("nothing was sent");
      expect(await statements()).to.deep.equal([]);
    });

    it("whose text is served, and accepted only with a recorded hash", async () => {
      expect(await put(id(FINDINGS), FINDINGS)).to.equal("Findings_NotRecorded");
      const { code, said } = await run(RECORD);
      expect(code, said).to.equal(0);
      expect(await put(id(FINDINGS), "Everything differed.")).to.equal("Findings_OtherText");
      expect((await statements())[0]).to.include({
        findings: FINDINGS,
        findingsHash: id(FINDINGS),
        isHeadOnChain: true,
      });
      expect(await getJson(program, `/v1/findings/${id(FINDINGS)}`)).to.include({ text: FINDINGS });
    });

    it("and withdraws it", async () => {
      const { statementHash } = (await statements())[0]!;
      expect((await run(`auditor withdraw --statement ${statementHash}`, stranger)).said).to.contain(
        "has recorded no statement",
      );
      expect((await run(`auditor withdraw --statement ${statementHash}`)).code).to.equal(0);
      expect((await run("auditor statements")).out).to.contain(`${statementHash}: qualified, withdrawn`);
    });

    it("with the invoices of a facility's lots, and not unqualified if one lot's are missing", async () => {
      const { address } = world.deployment.facilities[0]!;
      const { items: lots } = await getJson<Page<LotDetail>>(program, `/v1/lots?facility=${address}`);
      const rows = lots.map(({ lotId: lot, costAssets }) => `${lot},A-1,${formatAssets(BigInt(costAssets), 6)}\n`);
      const record = (listed: string[]) => {
        folder.write("invoices.csv", `lot,invoice,amount\n${listed.join("")}`);
        return run(
          `auditor statement --subject ${address} --opinion unqualified --findings findings.txt --invoices invoices.csv`,
        );
      };
      expect((await record(rows.slice(1))).said).to.match(/Lot 1 is registered with a cost of .* show 0\.00 tUSD/);
      expect((await record([...rows, "999,A-1,1\n"])).said).to.contain("names lot 999, which does not exist");
      const { code, said } = await record(rows);
      expect(code, said).to.equal(0);
      const { findings, findingsHash } = (await statements())[0]!;
      const cost = `${formatAssets(BigInt(lots[0]!.costAssets), 6)} tUSD`;
      expect(findings)
        .to.contain(`${FINDINGS}\nInvoices: hash 0x`)
        .and.contain(`Lot 1: invoiced ${cost}, cost ${cost}\n`);
      expect(readFileSync(join(folder.path, "evidence", `${findingsHash}.txt`), "utf8")).to.equal(findings);
      expect((await run("auditor statements")).code).to.equal(0);
    });
  });

  describe("saves working papers", () => {
    const paperText = (path: string, papers = "papers") => readFileSync(join(folder.path, papers, path), "utf8");
    const tableOf = (name: string, papers?: string) => parse(paperText(`${name}.csv`, papers), { bom: true }).slice(1);
    const units = (text = "") => (text.startsWith("-") ? -parseAssets(text.slice(1), 6) : parseAssets(text || "0", 6));
    const sumOf = (rows: string[][], place: number) => rows.reduce((sum, row) => sum + units(row[place]), 0n);

    before(async () => {
      const { provider, cast, deployment } = world;
      const { addresses, facilities } = deployment;
      await send(
        contractsAt(addresses, cast.sponsor.connect(provider)).profiles!.setProfile(
          "Valor 株式会社",
          "https://valor.example/",
        ),
      );
      // The compute market hands in a spot sale of the first lot.
      await provider.send("hardhat_impersonateAccount", [addresses.compute]);
      await provider.send("hardhat_setBalance", [addresses.compute, "0xde0b6b3a7640000"]);
      const market = new JsonRpcSigner(provider, addresses.compute!);
      const coin = TestStable__factory.connect(addresses.asset, market);
      await send(coin.mint(market.address, 9_000_123_457n));
      await send(coin.approve(addresses.leases, 9_000_123_457n));
      await send(contractsAt(addresses, market).leases.remit(1n, addresses.asset, 0, 9_000_123_457n, 0n));
      for (let hour = 2; hour < 11; hour++) await runHour(world, program);
      const facility = contractsAt(addresses, stranger.connect(provider)).facility(facilities[0]!.address);
      if ((await facility.queryFilter(facility.filters.PaymentMade())).length === 0) await send(facility.distribute());
      const { code, said, out } = await run("auditor papers --out papers --samples 12");
      expect(code, said + out).to.equal(0);
    });

    it("whose balances are the contract's, and whose totals are the sums of their rows", async () => {
      const balances = tableOf("balances");
      const ledgerAssets = await program.contracts.facility(world.deployment.facilities[0]!.address).ledgerAssets();
      expect(balances.slice(0, 6).map((row) => row[5])).to.deep.equal(Array(6).fill("matches the chain"));
      expect([sumOf(balances.slice(0, 6), 3), units(balances[6]![3])]).to.deep.equal([ledgerAssets, ledgerAssets]);
      const movements = tableOf("movements");
      expect(movements.at(-1)!.slice(3)).to.deep.equal(balances.slice(0, 7).map((row) => row[3]));
      expect(sumOf(movements.slice(0, -1), 9)).to.equal(ledgerAssets);
      for (const [, ...amounts] of tableOf("classes"))
        expect(
          sumOf(
            amounts.slice(0, 4).map((one) => [one]),
            0,
          ),
        ).to.equal(units(amounts[4]));
    });

    it("with the formula of each step of a payment date, which gives what the chain paid", () => {
      const rows = tableOf("payments");
      const steps = rows.slice(0, -1);
      expect(steps).to.have.length(9);
      for (const [, , , formula = "", , , dueOnChain] of steps)
        expect(calculated(formula.replace(/^="(.*)"$/, "$1"), 6), formula).to.equal(units(dueOnChain));
      expect(sumOf(steps, 7)).to.equal(units(rows.at(-1)![5]));
    });

    it("with income by category, names, and the statement's text, but no holder", () => {
      expect(tableOf("income")).to.deep.include(["GPU-hours sold spot", "9000.123457"]);
      expect(tableOf("parties")[0]).to.deep.equal([
        "Sponsor",
        "Valor 株式会社",
        world.cast.sponsor.address,
        "https://valor.example/",
      ]);
      expect(paperText(`statements/${id(FINDINGS)}.txt`)).to.equal(FINDINGS);
      expect(tableOf("statements")[0]!.slice(4, 7)).to.deep.equal(["qualified", "withdrawn", `'${FINDINGS}`]);
      const all = readdirSync(join(folder.path, "papers"))
        .filter((name) => name.endsWith(".csv"))
        .map((name) => paperText(name))
        .join();
      for (const { address } of [...world.cast.investors, world.cast.equity])
        expect(all).not.to.contain(address.slice(0, 12));
    });

    it("with sampled hours whose proofs hold against the chain, also that a GPU did not report", async () => {
      const sample = tableOf("sample");
      expect(sample).to.have.length(12);
      for (const result of ["proven, not yet final", "did not report, proven"]) {
        const [, , , lot, index, , , , , , path] = sample.find((row) => row[9] === result)!;
        expect((await run(`auditor hour --proof papers/${path}`)).out).to.contain(`proven: lot ${lot}, index ${index}`);
        folder.write("false.json", paperText(path!).replace(/"allocatedSec": "\d+"/g, '"allocatedSec": "1"'));
        expect((await run("auditor hour --proof false.json")).code).to.equal(1);
      }
    });

    it("for a past day, and from its closing balances on for the next", async () => {
      await run("auditor papers --out before --to 2025-12-31");
      await run("auditor papers --out after --from 2026-01-01 --samples 12");
      const column = (papers: string, place: number) =>
        tableOf("balances", papers)
          .slice(0, 7)
          .map((row) => row[place]);
      expect(column("before", 3)).to.deep.equal(column("before", 4)).and.not.to.deep.equal(column("papers", 3));
      expect([column("after", 1), column("after", 3)]).to.deep.equal([column("before", 3), column("papers", 3)]);
      expect([tableOf("payments", "before"), tableOf("sample", "after")]).to.deep.equal([[], tableOf("sample")]);
    });

    it("not for a day that there is not, nor over earlier papers", async () => {
      expect((await run("auditor papers --out new --to 2026-02-30")).said).to.contain("name a day of the calendar");
      expect((await run("auditor papers --out new --from 2026-03-01")).said).to.contain("the earlier one first");
      expect((await run("auditor papers --out papers")).code).to.equal(2);
    });
  });
});
