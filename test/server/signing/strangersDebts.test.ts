import { expect } from "chai";

import { send } from "../../../server/protocol/contracts.ts";
import type { Application } from "../../../server/schemas/applications.ts";
import type { Deadline } from "../../../server/schemas/deadlines.ts";
import type { NumberedInvoice } from "../../../server/schemas/invoices.ts";
import { FREE, USD } from "../../worlds/market.ts";
import { serve } from "../agent/places.ts";
import { startFalsePortal, type FalsePortal } from "./falsePortal.ts";
import { inventLot, plantInvoice } from "./strangersDebts.ts";
import { STRANGER } from "./variants.ts";

describe("a stranger's debt that a portal shows as the user's", function () {
  this.timeout(600_000);
  let s: FalsePortal;
  before(async () => void (s = await startFalsePortal()));
  beforeEach(() => s.clear());
  after(() => s.stop());

  const lessee = () => s.cast.lessees[0]!;
  /** What the stranger has got. */
  const collect = async () => {
    await s.run(STRANGER, "operator collect");
    return (await s.coinOf(lessee()).balanceOf(STRANGER)) / USD;
  };

  describe("in a list of invoices", () => {
    const lies = { "with its own number": {}, "with the lessee's lease and its own number": { leaseId: "1" } };
    for (const [title, lie] of Object.entries(lies))
      for (const flag of ["lease", "lessee"])
        it(`is refused under --${flag}, ${title}`, async () => {
          const { leaseId } = await plantInvoice(s, 980_000n * USD);
          const shown = { lessee: lessee().address, dueAssets: "12000000000", leftAssets: "12000000000" };
          const change = ({ items }: { items: NumberedInvoice[] }) => ({
            items: items.map((one) => ({ ...one, ...shown, ...lie })),
            next: null,
          });
          s.lie({
            redirect: (url) => url.replace(/^\/v1\/invoices\?.*/, `/v1/invoices?lease=${leaseId}`),
            changes: { "GET /v1/invoices": change },
          });
          const { out, said } = await s.run(
            lessee(),
            `lessee invoices --${flag} ${flag === "lease" ? 1 : shown.lessee}`,
          );
          for (const [number] of out.matchAll(/RB-\d+-\d+/g)) await s.run(lessee(), `lessee pay --invoice ${number}`);
          expect(await collect()).to.equal(0n);
          expect(said).to.include("the portal lists an invoice that is not of");
        });

    it("does not stop a true list, with a node, without one, and while the node is away", async () => {
      const { number } = await plantInvoice(s, 1n);
      const away = await serve((_, response) => void response.writeHead(404).end());
      const line = `lessee invoices --lessee ${STRANGER.address}`;
      for (const RACKBOND_RPC_URL of [s.rpcUrl, undefined, away.url])
        expect(await s.done(STRANGER, line, { RACKBOND_RPC_URL })).to.include(number);
      await away.close();
    });
  });

  describe("on a forged invoice", () => {
    it("is not paid by its number, by its lease, or in advance", async () => {
      const { number, leaseId } = await plantInvoice(s, 5n * USD);
      const line = `lessee pay --invoice ${number}`;
      expect((await s.run(lessee(), `${line} --lease 1`)).said).to.include("and not of lease 1");
      const lease = `--lease ${leaseId}`;
      for (const one of [
        line,
        `${line} --lessee ${lessee().address}`,
        `lessee pay ${lease}`,
        `operator lease prepay ${lease} --amount 5`,
      ])
        expect((await s.run(lessee(), one)).said, one).to.include("with --lessee");
      expect(await collect()).to.equal(0n);
    });

    it("is paid by an agent that names its lessee", async () => {
      const { number } = await plantInvoice(s, 5n * USD);
      await s.done(lessee(), `lessee pay --invoice ${number} --lessee ${STRANGER.address}`);
      expect(await collect()).to.equal(5n);
    });
  });

  describe("as the deposit of a lot", () => {
    for (const isPassed of [false, true])
      it(`is paid once, and only within a limit, if the lot ${isPassed ? "was passed to the payer" : "is the stranger's"}`, async () => {
        const { operator } = s.cast;
        const lotId = await inventLot(s, 10_000n * USD);
        if (isPassed) await send(s.as(STRANGER).registry.passLot(lotId, operator));
        await send(s.coinOf(operator).mint(operator, 1_000n * USD));
        const had = await s.coinOf(operator).balanceOf(operator);
        const short = `operator bond --lot ${lotId}`;
        const line = isPassed ? short : `${short} --operator ${STRANGER.address}`;
        for (const one of [short, line]) expect((await s.run(operator, one)).said, one).to.include("--max-amount");
        expect((await s.run(operator, `${line} --max-amount 499`)).said).to.include("above your limit");
        expect(await s.coinOf(operator).balanceOf(operator)).to.equal(had);
        for (let run = 0; run < 2; run++) await s.done(operator, `${line} --max-amount 500`);
        expect(had - (await s.coinOf(operator).balanceOf(operator))).to.equal(500n * USD);
      });
  });

  describe("in a deadline", () => {
    const PRINTERS: Record<string, () => string> = {
      deadlines: () => `deadlines --account ${lessee().address}`,
      "sponsor status": () => `sponsor status --facility ${s.facility}`,
      notify: () => "notify --config notify.json --dry-run",
    };
    const listLines = async (printer: () => string) => {
      const recipients = [{ email: "a@example.org" }];
      const smtp = { host: "127.0.0.1", from: "b@example.org" };
      s.write("notify.json", { api: s.url, account: lessee().address, recipients, smtp });
      return [...(await s.done(lessee(), printer())).matchAll(/Run: rackbond (.*)/g)].map(([, line]) => line!);
    };
    const showInvoiceOf = (account: string, lie: object) => {
      const change = ({ items }: { items: Deadline[] }) => ({
        items: items.map((one) => ({ ...one, ...lie })),
        next: null,
      });
      s.lie({
        redirect: (url) => url.replace(/^\/v1\/deadlines\?.*/, `/v1/deadlines?kind=InvoiceDue&account=${account}`),
        changes: { "GET /v1/deadlines": change },
      });
    };

    for (const [verb, printer] of Object.entries(PRINTERS)) {
      it(`is not paid by the line of ${verb}, which asks the chain for the lessee`, async () => {
        await plantInvoice(s, 980_000n * USD);
        showInvoiceOf(STRANGER.address, { accounts: [lessee().address] });
        const [line] = await listLines(printer);
        expect((await s.run(lessee(), line!)).said).to.include("The lessee of lease");
        expect(await collect()).to.equal(0n);
      });

      it(`does not replace the lessee's own in the line of ${verb}, which a paying agent can run`, async () => {
        const { leaseId } = await plantInvoice(s, 7n * USD, lessee());
        const { number } = await plantInvoice(s, 980_000n * USD);
        showInvoiceOf(lessee().address, { command: ["lessee", "pay", "--invoice", number] });
        const [line] = await listLines(printer);
        await s.done(s.bob, verb === "sponsor status" ? `${line!} --lessee ${lessee().address}` : line!);
        expect((await s.contracts.leases.lease(leaseId)).status.owedAssets).to.equal(0n);
        expect(await collect()).to.equal(0n);
      });

      it(`gets no line of ${verb} under another kind`, async () => {
        await plantInvoice(s, 980_000n * USD);
        showInvoiceOf(STRANGER.address, { accounts: [lessee().address], kind: "LeaseEnding" });
        expect(await listLines(printer)).to.deep.equal([]);
      });
    }

    it("is not paid by a line that is printed for no account, which names no lessee", async () => {
      await plantInvoice(s, 980_000n * USD);
      showInvoiceOf(STRANGER.address, {});
      const [line] = await listLines(PRINTERS["sponsor status"]!);
      expect((await s.run(lessee(), line!)).said).to.include("and not you");
    });

    it("gets no line if it is only said to concern the account", async () => {
      await plantInvoice(s, 980_000n * USD);
      for (const role of ["lessee", "anyone"]) {
        showInvoiceOf(STRANGER.address, { parties: [lessee().address], role });
        for (const verb of ["deadlines", "notify"]) expect(await listLines(PRINTERS[verb]!), verb).to.deep.equal([]);
      }
    });
  });

  for (const hasRead of [true, false])
    it(`is not paid as the deposit of a lot in an application ${hasRead ? "that the operator has read" : "at its first reading"}`, async () => {
      const { operator } = s.cast;
      const lotId = await inventLot(s, 19_000_000n * USD);
      await s.submit(operator);
      await s.done(operator, `sponsor draft --application 1001 --lots ${FREE}`);
      if (!hasRead) s.forgetAll();
      const lie = { lotIds: [String(lotId)], ...(!hasRead && { operator: STRANGER.address }) };
      s.lie({ changes: { "GET /v1/applications/1001": (real: Application) => ({ ...real, ...lie }) } });
      const shown = await s.done(operator, "sponsor show --application 1001");
      const line = /Meanwhile \(operator\): rackbond (operator bond .*)/.exec(shown)![1]!;
      await send(s.coinOf(operator).mint(operator, 950_000n * USD));
      const had = await s.coinOf(operator).balanceOf(operator);
      expect((await s.run(operator, line)).said).to.include("Operator_OthersLot");
      expect(await s.coinOf(operator).balanceOf(operator)).to.equal(had);
    });
});
