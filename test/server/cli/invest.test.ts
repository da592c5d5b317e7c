import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { recoverAddress, Wallet } from "ethers";
import { Value } from "typebox/value";
import { fixDay } from "../../../world/quotes.ts";
import { fund } from "../../../world/seed.ts";
import { actorsOf } from "../../../world/actors.ts";
import { send } from "../../../server/protocol/contracts.ts";
import { SignedOrderSchema } from "../../../server/schemas/exchange.ts";
import { orderHash, type Order } from "../../../server/protocol/order.ts";
import { domainOf } from "../../../server/protocol/typed.ts";
import { FIRST_EPOCH, FIRST_PAYMENT_AT, readingOf, startStage, wire, type Stage } from "../../worlds/withOracles.ts";
import { runShell } from "../../worlds/commands.ts";
import { signedDigest } from "../../contracts/signedDigest.ts";

// The commands of an investor that need only a chain. test/e2e/investorGuide.test.ts follows the guide, with a portal.

const LAST = FIRST_EPOCH + 743n;
const FEBRUARY_AT = Date.UTC(2026, 1, 1) / 1000;
const DAY_SEC = 86_400;

/** Commands, each block with what happens before it. */
const BLOCKS = [
  {
    before: "",
    commands: [
      "positions",
      "order --class 0 --side sell --shares 100 --total-price 99.50 --accrued 5 --days 7 --out order.json",
      "fill --order order.json --side buy --class 0 --shares 60 --limit-price 0.995",
      "cancel --order order.json",
      "transfer --class 0 --to $OTHER --shares 10 --dry-run",
      "transfer --class 0 --to $OTHER --shares 10",
      "supply-collateral --shares 100",
      "borrow --amount 40",
    ],
  },
  {
    before: "payment",
    commands: ["claim --class 0", "repay --amount all", "withdraw-collateral --shares all", "cancel --all"],
  },
];

const SENT = "decimals dryRun gasUsed preview transactions";
const MOVED =
  "heldAfterAssets market maxDebtAfterAssets movedAssets movedShares owedAfterAssets owedBeforeAssets paidOutAssets sweptAssets utilizationAfterWad verb";
/** The fields that programs can rely on: those of the result, and those of its preview. */
const FIELDS: Readonly<Record<string, readonly [string, string?]>> = {
  positions: ["account cashAssets classes decimals markets"],
  order: [`${SENT} file isForBook orderHash`, "assets expiresAt maxAccruedAssets pricePerShareWad shares side token"],
  fill: [SENT, "accruedAssets paidAssets priceAssets pricePerShareWad shares token you"],
  cancel: [SENT, "cancelledShares token"],
  "cancel --all": [SENT, "cancelled"],
  "transfer --dry-run": ["decimals dryRun preview transactionCount", "givenShares leftShares to token"],
  transfer: [SENT, "givenShares leftShares to token"],
  claim: [SENT, "gotAssets token"],
  borrow: [SENT, `${MOVED} payOutAt takeBackAt waitInterestAssets`],
  ...Object.fromEntries(["supply-collateral", "repay", "withdraw-collateral"].map((verb) => [verb, [SENT, MOVED]])),
};

describe("rackbond invest", function () {
  this.timeout(600_000);
  let stage: Stage;
  let settings: Record<string, string>;
  let investor: Wallet;
  let other: Wallet;
  let keeper: Wallet;

  before(async () => {
    stage = await startStage(LAST);
    const { cast, deployment } = stage.world;
    [investor, other] = cast.investors as [Wallet, Wallet];
    ({ keeper } = cast);
    const oracles = await stage.startOracles();
    const readings = [0, 1, 2].map((n) => wire(readingOf(stage, n, LAST)));
    await Promise.all(oracles.map((oracle) => oracle.ingest(readings, BigInt(FEBRUARY_AT))));
    await stage.close(oracles);
    await fixDay(stage.contracts.computeIndex, cast.publishers, stage.fleet, FEBRUARY_AT - DAY_SEC);
    writeFileSync(join(stage.folder, "deployment.json"), JSON.stringify(deployment));
    const { provider } = stage;
    for (const wallet of [investor, other])
      await fund({ provider, addresses: deployment.addresses }, wallet, wallet.address, 2_000n * 10n ** 6n);
    settings = {
      RACKBOND_DEPLOYMENT: "deployment.json",
      RACKBOND_RPC_URL: stage.chain.url,
      RACKBOND_GAS_KEY: `plain:${investor.privateKey}`,
      OTHER: other.address,
    };
    await run("npm run rackbond -- keeper --once", keeper); // values everything
  });
  after(() => stage.stop());

  /** Runs a command; gives what it says and how it ends. */
  function run(command: string, by?: Wallet, isJson = true) {
    const own = by === undefined ? {} : { RACKBOND_GAS_KEY: `plain:${by.privateKey}` };
    return runShell(stage.folder, { ...settings, ...own }, `${command}${isJson ? " --json" : ""}`);
  }
  const done = async (command: string, by?: Wallet) => {
    const { code, out, said } = await run(command, by);
    expect(code, `${command}\n${said}`).to.equal(0);
    return out
      .trim()
      .split("\n")
      .filter(Boolean)
      .map((line) => JSON.parse(line) as Record<string, unknown>);
  };
  /** Takes the other side of an order, whose file follows. */
  const fill = (side: string) =>
    `npm run rackbond -- invest fill --side ${side === "buy" ? "sell" : "buy"} --class 0 --shares 10 --limit-price 0.9 --order`;
  const sharesOf = async (wallet: Wallet) =>
    stage.contracts.classToken(stage.world.deployment.facilities[0]!.classTokens[0]!).balanceOf(wallet.address);

  it("every command does what it says", async () => {
    const [before, otherBefore] = [await sharesOf(investor), await sharesOf(other)];
    let isClaimed = false;
    for (const block of BLOCKS) {
      if (block.before === "payment") {
        await stage.advanceTo(FIRST_PAYMENT_AT);
        const kept = async () => (await done("npm run rackbond -- keeper --once", keeper)).map(({ verb }) => verb);
        expect(await kept()).to.include.members(["record", "settle"]);
        await actorsOf(stage.world, stage.fleet, stage.provider).payRent();
        expect(await kept()).to.include.members(["collect", "distribute", "appraise", "sweep"]);
        isClaimed = true;
      }
      for (const command of block.commands) {
        const [result] = await done(
          `npm run rackbond -- invest ${command}`,
          command.startsWith("fill") ? other : undefined,
        );
        const [own, preview] = FIELDS[command.replace(/ (?!--all|--dry-run)\S+/g, "")]!;
        expect(result, command).to.have.keys(own.split(" "));
        if (preview !== undefined) expect(result!["preview"], command).to.have.keys(preview.split(" "));
        if (command.includes("--dry-run")) expect(result).to.include({ dryRun: true });
        if (command.includes("borrow"))
          expect(result!["preview"]).to.include({ movedAssets: "40000000", owedBeforeAssets: "0" });
      }
    }
    expect(isClaimed).to.equal(true);
    // 60 sold, 10 given; all collateral is back.
    expect(before - (await sharesOf(investor))).to.equal(70n * 10n ** 6n);
    expect((await sharesOf(other)) - otherBefore).to.equal(70n * 10n ** 6n);
    const [market] = stage.world.deployment.facilities[0]!.markets;
    const { borrowShares, collateralShares } = await stage.contracts.markets.position(market!.id, investor.address);
    expect([borrowShares, collateralShares]).to.deep.equal([0n, 0n]);
  });

  it("what cannot be ends with 1 and why, what is wrongly asked with 2; nothing is sent", async () => {
    const nonce = await stage.provider.getTransactionCount(investor.address);
    const refused = await run("npm run rackbond -- invest borrow --amount 1000000");
    expect([refused.code, refused.out], refused.said).to.deep.equal([1, ""]);
    expect(refused.said).to.match(/has only [\d,.]+ \w+ available.*Market_NotEnoughLiquidity: .*totalSupplyAssets/s);
    const many = await run("npm run rackbond -- invest transfer --class 0 --to $OTHER --shares 99999999999");
    expect([many.code, many.said.includes("Invest_MayNotTransfer")]).to.deep.equal([1, true]);
    expect((await run("npm run rackbond -- invest transfer --class 7 --to nobody --shares 1")).code).to.equal(1);
    expect((await run("npm run rackbond -- invest supply")).code).to.equal(2);
    expect(await stage.provider.getTransactionCount(investor.address)).to.equal(nonce);
  });

  it("a refusal is a sentence first, with amounts in whole tokens", async () => {
    const { code, said } = await run("npm run rackbond -- invest supply --amount 103.02", stage.world.cast.trustee);
    expect(code).to.equal(1);
    expect(said).to.match(/^rackbond: You need 103\.02 tUSD; you have [\d.]+\. Add .*\n {2}Invest_NotEnough: /);
  });

  it("a dry run refuses what the run refuses, also behind an approval that is not given yet", async () => {
    const nonce = await stage.provider.getTransactionCount(investor.address);
    for (const flag of ["--dry-run", ""]) {
      const { code, said } = await run(`npm run rackbond -- invest subscribe --class RB1A --amount 1 ${flag}`);
      expect([code, said.includes("It takes subscriptions only while it raises")], said).to.deep.equal([1, true]);
    }
    expect(await stage.provider.getTransactionCount(investor.address)).to.equal(nonce);
    const poor = await run("npm run rackbond -- invest cancel --all --dry-run", new Wallet(`0x${"42".repeat(32)}`));
    expect(poor.said).to.include("to pay for gas");
  });

  it("an order has one price: that of a share, or of all", async () => {
    const order = "npm run rackbond -- invest order --side sell --shares 100 --dry-run";
    const [result] = await done(`${order} --price-per-share 0.995 --with-accrued`);
    expect(result!["preview"]).to.include({ assets: "99500000", maxAccruedAssets: "1990000" });
    for (const flags of ["", "--total-price 1 --price-per-share 1", "--total-price 1 --out no/folder.json"])
      expect((await run(`${order} ${flags}`)).code, flags).to.equal(2);
  });

  it("people read amounts with their decimals", async () => {
    const { code, out } = await run("npm run rackbond -- invest positions", undefined, false);
    expect(code).to.equal(0);
    expect(out).to.match(/^Account 0x\w+ has [\d,]+\.\d\d tUSD in its wallet\.\n/);
    expect(out).to.match(
      /tranche +shares +worth +to claim +valued at\n +RB1A +[\d,]+\.\d\d +[\d,]+\.\d\d tUSD .* 2026-02-\d\d /,
    );
    const tried = await run(
      "npm run rackbond -- invest transfer --to $OTHER --shares 0.001 --dry-run",
      undefined,
      false,
    );
    expect(tried.out).to.match(
      /now +after\nYour RB1A +[\d,.]+ RB1A +[\d,.]+9 RB1A\n[^]*cannot be undone[^]*nothing was sent\n$/,
    );
  });

  it("an order to buy is signed for the principal repaid so far, one to sell for any", async () => {
    const { contracts, provider, folder } = stage;
    const { addresses, facilities } = stage.world.deployment;
    const facility = contracts.facility(facilities[0]!.address);
    const assets = (await facility.outstandingAssets(0)) / 4n;
    await fund({ provider, addresses }, other, addresses.asset, assets);
    await send(contracts.classToken(addresses.asset).connect(other.connect(provider)).transfer(facility, assets));
    await send(facility.sync());
    // By then no rent is waited for any more.
    await stage.advanceTo(Number(await facility.nextPaymentAt()) + 14 * DAY_SEC);
    await send(facility.distribute());
    const token = contracts.classToken(facilities[0]!.classTokens[0]!);
    const repaidRay = await token.principalPerShareRay();
    expect(repaidRay > 0n).to.equal(true);
    const domain = domainOf(await contracts.exchange.eip712Domain());
    for (const [side, maxPaidRay] of [
      ["buy", repaidRay + (await token.interestPerShareRay())],
      ["sell", undefined],
    ] as const) {
      const [result] = await done(
        `npm run rackbond -- invest order --class 0 --side ${side} --shares 10 --total-price 9 --out ${side}.json`,
      );
      const { order, signature } = JSON.parse(readFileSync(join(folder, `${side}.json`), "utf8")) as {
        order: Order;
        signature: string;
      };
      expect([...Value.Errors(SignedOrderSchema, { order, signature })], "as the API takes it").to.deep.equal([]);
      const signed = signedDigest(domain, order, signature);
      expect(signed.maxPaidRay).to.equal(maxPaidRay);
      expect(recoverAddress(signed.digest, signed.signature)).to.equal(investor.address);
      expect(orderHash(domain, order)).to.equal(result!["orderHash"]);
    }
    await done(`${fill("buy")} buy.json`, other);
  });

  it("fills no order from a file that gives a token which the deployment does not know", async () => {
    for (const [side, given] of [
      ["buy", "asset"],
      ["sell", "shareToken"],
    ] as const) {
      const signed = JSON.parse(readFileSync(join(stage.folder, `${side}.json`), "utf8")) as { order: object };
      const order = { ...signed.order, [given]: investor.address };
      writeFileSync(join(stage.folder, "imitation.json"), JSON.stringify({ ...signed, order }));
      const { code, said } = await run(`${fill(side)} imitation.json`, other);
      expect([code, said.includes("ask its maker for the agreed order")], said).to.deep.equal([1, true]);
    }
  });

  it("fills an order for a class whose facility is newer than the deployment file", async () => {
    const deployment = JSON.parse(readFileSync(join(stage.folder, "deployment.json"), "utf8")) as object;
    writeFileSync(join(stage.folder, "older.json"), JSON.stringify({ ...deployment, facilities: [] }));
    const facility = stage.world.deployment.facilities[0]!.address;
    await done(`${fill("sell")} sell.json --facility ${facility} --deployment older.json --dry-run`, other);
  });
});
