import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect } from "chai";
import { id, Wallet, ZeroAddress } from "ethers";

import { marketsIn } from "../../../server/actions/lending/markets.ts";
import type { MarketPlace } from "../../../server/actions/lending/marketNow.ts";
import type { Program } from "../../../server/local.ts";
import type { NoticeUpdate, Subject } from "../../../server/notify/notice.ts";
import { contractsAt, INTERFACES, send } from "../../../server/protocol/contracts.ts";
import { AUTHORITY_ROLES } from "../../../server/protocol/roles.ts";
import { DAY_SEC, HOUR_SEC } from "../../../server/protocol/seconds.ts";
import type { Market } from "../../../server/schemas/markets.ts";
import { ClassPrice__factory } from "../../../types/factories/valuation/ClassPrice__factory.ts";
import { fund, presentCredential } from "../../../world/seed.ts";
import { runHere } from "../../worlds/commands.ts";
import { issuedBy } from "../../worlds/issuers.ts";
import {
  advanceTo,
  getJson,
  runHour,
  START_AT,
  startRunning,
  startWorld,
  type RunningWorld,
} from "../../worlds/withProgram.ts";

// The notices around a lending market, with real oracles. Lot 1 reports, and lot 2 has no agent. The administrator is
// also the guardian.

describe("notify: lending, on a chain", () => {
  let world: RunningWorld;
  let program: Program;
  let market: MarketPlace;
  let borrower: Wallet;

  const as = (wallet: Wallet) => contractsAt(world.deployment.addresses, wallet.connect(world.provider));
  const now = async () => (await world.provider.getBlock("latest"))!.timestamp;
  const runHours = async (count: number) => {
    for (let hour = 0; hour < count; hour++) await runHour(world, program);
  };
  const run = async (wallet: Wallet, words: readonly string[]) => {
    await program.follow();
    const variables = {
      RACKBOND_GAS_KEY: `plain:${wallet.privateKey}`,
      RACKBOND_RPC_URL: world.rpcUrl,
      RACKBOND_DEPLOYMENT: "public.json",
    };
    const { code, out, said } = await runHere(world.folder, variables, [...words]);
    expect(code, said).to.equal(0);
    return out;
  };
  const told = async (wallet: Wallet, subject: Subject, { hasNode = true } = {}) => {
    const settings = {
      api: program.apiUrl,
      account: wallet.address,
      rpc: hasNode ? world.rpcUrl : undefined,
      recipients: [{ email: "a@example.org" }],
      smtp: { host: "127.0.0.1", from: "b@example.org" },
    };
    writeFileSync(join(world.folder, "notify.json"), JSON.stringify(settings));
    const out = await run(wallet, ["notify", "--config", "notify.json", "--json"]);
    const { notices } = JSON.parse(out) as { notices: NoticeUpdate[] };
    expect(notices.filter((one) => one.subject === "Unwatched")).to.deep.equal([]);
    return notices.filter((one) => one.subject === subject);
  };
  const pauses = () => told(world.cast.admin, "PauseBorrowing");
  const keysOf = (notices: readonly NoticeUpdate[]) => notices.map((one) => `${one.severity} ${one.id.split("/")[2]}`);

  before(async () => {
    world = await startWorld({ isPurchase: true });
    program = await startRunning(world, join(world.folder, "program"));
    writeFileSync(join(world.folder, "public.json"), JSON.stringify(world.deployment));
    market = marketsIn(world.deployment)[0]!;
    borrower = world.cast.investors[0]!;
    const { authority } = as(world.cast.admin);
    const guardianId = AUTHORITY_ROLES.indexOf("guardian");
    const { selector } = INTERFACES.markets.getFunction("pauseBorrowing");
    await send(authority.setTargetFunctionRole(world.deployment.addresses.markets, [selector], guardianId));
    await send(authority.grantRole(guardianId, world.cast.admin.address, 0));
  });
  after(async () => {
    await program.stop();
    await world.stop();
  });

  it("names a paused token, and each contract that it blocklists", async () => {
    const { asset, leases, markets } = world.deployment.addresses;
    expect(await pauses()).to.deep.equal([]);
    const ownCode = await world.provider.getCode(asset);
    const setCode = async (code: string) => {
      await world.provider.send("anvil_setCode", [asset, code]);
      await world.provider.send("evm_mine", []);
    };
    const cases = [
      [ZeroAddress, "has paused it"],
      [world.deployment.facilities[0]!.address, "has blocklisted the facility."],
      [leases, "has blocklisted the lease contract."],
      [markets, "has blocklisted the lending markets."],
    ] as const;
    try {
      for (const [account, text] of cases) {
        // Each view answers whether its first argument is this account. Without one, that argument reads as zero.
        await setCode(`0x73${account.slice(2)}6004351460005260206000f3`);
        const notices = await pauses();
        expect(keysOf(notices)).to.deep.equal(["critical token"]);
        expect(notices[0]!.text).to.include(text);
        // This price source was created before the token had a blocklist, so it still gives a price.
        expect(notices[0]!.text).to.include("new loans can cost the lenders money");
      }
    } finally {
      await setCode(ownCode);
    }
  });

  it("shows a blocklisting as the cause of a missing price, to the guardian and in the API", async () => {
    const { addresses, facilities } = world.deployment;
    const [admin, { oracle }, { address }] = [world.cast.admin.connect(world.provider), market.params, facilities[0]!];
    const codes = await Promise.all(
      [addresses.asset, oracle].map(async (one) => [one, await world.provider.getCode(one)]),
    );
    const token = await issuedBy("Circle", addresses.asset, admin);
    const { data } = await new ClassPrice__factory(admin).getDeployTransaction(
      addresses.valuation,
      address,
      0,
      ZeroAddress,
    );
    await world.provider.send("anvil_setCode", [oracle, await world.provider.call({ data })]);
    await send(token.setBlocklisted(address, true));
    try {
      expect((await pauses())[0]!.text).to.match(/blocklisted the facility\. The shares have no price/);
      const [shown] = (await getJson<{ items: Market[] }>(program, "/v1/markets")).items;
      expect(shown).to.include({ priceScaled: null, blocklistedAccount: address });
    } finally {
      await send(token.setBlocklisted(address, false));
      for (const code of codes) await world.provider.send("anvil_setCode", code);
      await world.provider.send("evm_mine", []);
    }
  });

  it("tells the guardian when the deal's own parties hold most of the tranche", async () => {
    const { admin, investors, lessees } = world.cast;
    const lessee = lessees[0]!;
    await presentCredential(world, as(admin), lessee.address, START_AT - 3 * DAY_SEC);
    const move = (from: Wallet, to: Wallet, shares: bigint) =>
      send(as(from).classToken(market.params.collateralToken).transfer(to, shares));
    const half = await program.contracts.classToken(market.params.collateralToken).balanceOf(borrower);
    await move(borrower, lessee, half);
    expect(await pauses()).to.deep.equal([]);
    await move(investors[1]!, lessee, half / 10n);
    expect((await pauses()).map(({ text }) => text).join()).to.match(/lessees hold 5[45]\.\d.?% of the tranche/);
    await move(lessee, borrower, half);
  });

  it("warns after two dark reports, and counts neither absent oracles nor their backlog as six hours", async () => {
    await runHours(1);
    await advanceTo(world.provider, START_AT + 9 * HOUR_SEC);
    expect(await pauses()).to.deep.equal([]);
    // The first report has no meters before it, so the run of dark hours begins with the backlog.
    await runHours(1);
    expect(await pauses()).to.deep.equal([]);
    for (const hourCount of [1, 6, 5]) {
      await runHours(hourCount);
      expect(keysOf(await pauses())).to.deep.equal(["warning dark"]);
    }
  });

  it("gives the guardian the call that pauses borrowing after one more hour, and is quiet then", async () => {
    const { admin } = world.cast;
    await runHours(1);
    const [notice, ...others] = await pauses();
    expect([notice!.id, notice!.severity, others]).to.deep.equal([`market/${market.id}/dark/2`, "critical", []]);
    expect(notice!.text).to.match(new RegExp(`Run: rackbond govern call markets.pauseBorrowing ${market.id}$`));
    expect(await told(world.cast.operator, "PauseBorrowing")).to.deep.equal([]);
    await run(admin, notice!.command!);
    expect(await program.contracts.markets.isBorrowingPaused(market.id)).to.equal(true);
    expect(await pauses()).to.deep.equal([]);
    await send(as(admin).markets.resumeBorrowing(market.params));
  });

  it("is quiet about a closed market only while it holds no shares", async () => {
    const { markets } = world.deployment.addresses;
    const list = (isListed: boolean) => send(as(world.cast.admin).gate.listHolder(markets, isListed));
    await list(false);
    expect(await pauses()).to.deep.equal([]);
    await list(true);
    await run(borrower, ["invest", "supply-collateral", "--shares", "1000"]);
    await list(false);
    expect(await pauses()).to.have.length(1);
    await list(true);
  });

  it("says that it needs a node to watch loans and deposits", async () => {
    expect((await told(world.cast.lender, "LoanAtRisk", { hasNode: false }))[0]!.text).to.include('add "rpc"');
    expect(await told(world.cast.lender, "LoanAtRisk")).to.deep.equal([]);
  });

  it("tells auditor, operator and guardian at once of an expiry that was brought forward, and of its lapse", async () => {
    const { admin, auditor, operator } = world.cast;
    await send(as(auditor).registry.renew(1, 2, (await now()) + 4 * DAY_SEC, id("report")));
    for (const party of [auditor, operator, admin]) {
      const notice = (await told(party, "EvidenceExpiring")).find(({ text }) => text.includes("level 2"));
      expect(`${notice!.severity} ${notice!.text}`).to.match(
        /^warning .*level 2.*brought its expiry forward.*has no price/,
      );
    }
    await send(as(auditor).registry.revokeAttestation(1, 2));
    expect((await pauses()).map(({ text }) => text).join()).to.contain("Lot 1 has less than the agreed evidence");
    await send(as(auditor).registry.renew(1, 2, (await now()) + 300 * DAY_SEC, id("report")));
    expect(keysOf(await pauses())).not.to.include("warning evidence");
  });

  it("tells the holders of a delisted provider, until it is listed again", async () => {
    const list = (isListed: boolean) => send(as(world.cast.admin).gate.listProvider(world.cast.kycProvider, isListed));
    await list(false);
    const [notice] = await told(borrower, "CredentialExpiring");
    expect(`${notice!.severity} ${notice!.text}`).to.match(/^critical .* from another provider.* was delisted/);
    await list(true);
    expect(await told(borrower, "CredentialExpiring")).to.deep.equal([]);
  });

  it("tells the administrator of a new oracle that gave notice for its bond before it was appointed", async () => {
    const { admin, oracles, transmitter } = world.cast;
    const { bonds } = as(transmitter);
    const coming = Wallet.createRandom().address;
    const [bondId, assets] = [await bonds.oracleBondId(coming), await bonds.requiredOracleAssets()];
    await fund({ ...world, addresses: world.deployment.addresses }, transmitter, await bonds.getAddress(), assets);
    await send(bonds.post(bondId, assets));
    await send(bonds.startUnbonding(bondId, assets));
    expect(await told(admin, "OracleBondShort")).to.deep.equal([]);
    const signers = [coming, ...oracles.slice(1).map(({ address }) => address)];
    signers.sort((a, b) => (BigInt(a) < BigInt(b) ? -1 : 1));
    await send(as(admin).telemetry.setConfig(signers, 1, (await now()) + 300 * DAY_SEC));
    const notices = await told(admin, "OracleBondShort");
    expect(notices.map(({ target }) => target)).to.deep.equal([coming]);
    expect(notices[0]!.text).to.match(/holds 0(\.00)? tUSD of the required 100,000/);
  });
});
