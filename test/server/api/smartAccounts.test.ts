import { expect } from "chai";
import { AbiCoder, concat, getCreate2Address, keccak256, Wallet, ZeroHash } from "ethers";
import { network } from "hardhat";
import { buildApp } from "../../../server/api/app.ts";
import type { Api } from "../../../server/api/http.ts";
import type { Challenge, Session } from "../../../server/schemas/session.ts";
import { platformSources } from "../../../server/readmodel/platformSources.ts";
import { testConfig } from "../testConfig.ts";
import { refusalOf, sampleSources } from "./sample.ts";

// A usual factory: its call data are a salt and the code of the contract to create.
const FACTORY = "0x4e59b44847b379578588920ca78fbf26c0b4956c";
const FACTORY_CODE = `0x7f${"ff".repeat(31)}e03601600081602082378035828234f58015156039578182fd5b8082525050506014600cf3`;
const ACCEPTED = `0x1626ba7e${"00".repeat(28)}`;
const ANY_SIGNATURE = "0x1234";
/** Returns 32 bytes, or reverts with them. */
const answering = (end: "f3" | "fd") => `0x7f${ACCEPTED.slice(2)}60005260206000${end}`;

describe("signing in with a smart account", () => {
  let app: Api;
  let connection: Awaited<ReturnType<typeof network.create>>;

  before(async () => {
    connection = await network.create();
    const { ethers, provider } = connection;
    await provider.request({ method: "hardhat_setCode", params: [FACTORY, FACTORY_CODE] });
    type Options = Parameters<typeof platformSources>[0];
    const platform = platformSources({ provider: ethers.provider } as unknown as Options);
    const takesSignIn: typeof platform.takesSignIn = (...asked) => platform.takesSignIn(...asked);
    app = await buildApp({ config: testConfig(), sources: sampleSources({ takesSignIn }) });
  });
  after(() => app.close());

  const post = (url: string, payload: object) =>
    ({ method: "POST", url, payload, headers: { "content-type": "application/json" } }) as const;
  const signIn = async (address: string, signatureOf: (message: string) => string | Promise<string>) => {
    const { message } = (await app.inject(post("/v1/session/challenge", { address }))).json<Challenge>();
    const request = post("/v1/session", { message, signature: await signatureOf(message) });
    const answer = await app.inject(request);
    return answer.statusCode === 200 ? answer.json<Session>().viewer?.address : await refusalOf(app, request);
  };
  const setCode = async (code: string) => {
    const { address } = Wallet.createRandom();
    await connection.provider.request({ method: "hardhat_setCode", params: [address, code] });
    return address;
  };
  /** The signature of an account that is not deployed yet. */
  const wrapped = (factoryCall: string) =>
    concat([
      AbiCoder.defaultAbiCoder().encode(["address", "bytes", "bytes"], [FACTORY, factoryCall, ANY_SIGNATURE]),
      `0x${"6492".repeat(16)}`,
    ]);
  /** The future address of an account, and the call that deploys it. */
  const undeployed = async (contract: "MockActor" | "MockWallet") => {
    const { bytecode } = await connection.ethers.getContractFactory(contract);
    return {
      address: getCreate2Address(FACTORY, ZeroHash, keccak256(bytecode)),
      factoryCall: concat([ZeroHash, bytecode]),
    };
  };

  it("takes one that is deployed (ERC-1271), and not one that reverts with the right answer", async () => {
    const taking = await setCode(answering("f3"));
    expect(await signIn(taking, () => ANY_SIGNATURE)).to.equal(taking);
    // A Safe whose owners signed on the chain gives an empty signature.
    expect(await signIn(taking, () => "0x")).to.equal(taking);
    expect(await signIn(Wallet.createRandom().address, () => "0x")).to.equal("401 Session_BadSignature");
    const refusing = await setCode(answering("fd"));
    expect(await signIn(refusing, () => ANY_SIGNATURE)).to.equal("401 Session_BadSignature");
    expect(await signIn(refusing, () => wrapped("0x"))).to.equal("401 Session_BadSignature");
  });

  it("takes an account with EIP-7702 code by its own key, and by what its code accepts", async () => {
    const { ethers } = connection;
    const [funder] = await ethers.getSigners();
    const owner = new Wallet(Wallet.createRandom().privateKey, ethers.provider);
    const delegate = await setCode(answering("f3"));
    const authorization = await owner.authorize({ address: delegate, nonce: 0 });
    const fees = { maxFeePerGas: 10n ** 10n, maxPriorityFeePerGas: 1n };
    await funder!.sendTransaction({ to: owner.address, type: 4, authorizationList: [authorization], ...fees });
    expect(await ethers.provider.getCode(owner.address)).to.equal(`0xef0100${delegate.slice(2).toLowerCase()}`);
    expect(await signIn(owner.address, (message) => owner.signMessage(message))).to.equal(owner.address);
    expect(await signIn(owner.address, () => ANY_SIGNATURE)).to.equal(owner.address);
  });

  it("takes one that is not deployed yet (ERC-6492), deploys nothing, and takes it still when it is deployed", async () => {
    const { ethers } = connection;
    const { address, factoryCall } = await undeployed("MockActor");
    expect(await signIn(address, () => ANY_SIGNATURE)).to.equal("401 Session_BadSignature");
    expect(await signIn(address, () => wrapped(factoryCall))).to.equal(address);
    expect(await ethers.provider.getCode(address)).to.equal("0x");
    const [funder] = await ethers.getSigners();
    await funder!.sendTransaction({ to: FACTORY, data: factoryCall });
    expect(await signIn(address, () => wrapped(factoryCall))).to.equal(address);
  });

  it("refuses what an undeployed account refuses, and whatever is said of an account without code", async () => {
    const { address, factoryCall } = await undeployed("MockWallet");
    expect(await signIn(address, () => wrapped(factoryCall))).to.equal("401 Session_BadSignature");
    const stranger = Wallet.createRandom().address;
    for (const call of [factoryCall, ACCEPTED, "0x"])
      expect(await signIn(stranger, () => wrapped(call))).to.equal("401 Session_BadSignature");
    expect(await signIn(stranger, () => `0x${"6492".repeat(16)}`)).to.equal("401 Session_BadSignature");
  });
});
