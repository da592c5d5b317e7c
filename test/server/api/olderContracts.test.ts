import { expect } from "chai";
import { makeError, type Interface } from "ethers";

import { interestByDays } from "../../../server/model/dates.ts";
import { INTERFACES } from "../../../server/protocol/contracts.ts";
import type { Addresses } from "../../../server/protocol/deployment.ts";
import { SYSTEM_FACTORIES } from "../../../server/protocol/systemContracts.ts";
import { openDeployedCode } from "../../../server/readmodel/access/deployedCode.ts";
import { openTokens } from "../../../server/readmodel/tokens.ts";

// The API described older contracts by today's rules. `npm run compat` checks the whole way, on those contracts.

describe("the API on contracts of an older version", () => {
  it("counts 30/360 interest in whole days, also while a date is late", () => {
    const at = (day: string) => BigInt(Date.parse(`2026-${day}:00Z`) / 1000);
    const period = { fromAt: at("01-31T00"), untilAt: at("02-28T00"), isFirst: false };
    const days = (day: string, isFirst = false) =>
      interestByDays(3600n, 1000n, "Thirty360", { ...period, isFirst }, at(day));
    expect([days("02-02T23"), days("02-28T00"), days("03-01T00"), days("02-28T00", true)]).to.deep.equal([
      2n,
      30n,
      33n,
      28n,
    ]);
  });

  it("knows such a facility by the function that it lacks", async () => {
    const unknown = Object.assign(makeError("reverted", "CALL_EXCEPTION"), { data: "0x" });
    const facility = (address: string) => ({
      lettingRules: () => (address === "older" ? Promise.reject(unknown) : Promise.resolve(0n)),
    });
    const tokens = openTokens(() => ({ facility }) as never, {} as never);
    const found = ["older", "newer"].map((address) => tokens.accruesByDays(address, { hash: "0x" }));
    expect(await Promise.all(found)).to.deep.equal([true, false]);
  });

  it("finds every function of today's contracts in their code, and misses one that is not there", async () => {
    const names = Object.keys(SYSTEM_FACTORIES) as (keyof typeof SYSTEM_FACTORIES)[];
    const addresses = Object.fromEntries(names.map((name) => [name, name])) as Addresses;
    const send = (_: string, [name]: [keyof typeof SYSTEM_FACTORIES]) =>
      Promise.resolve(SYSTEM_FACTORIES[name].bytecode);
    const lacks = await openDeployedCode({ send }, addresses)();
    for (const name of names)
      (INTERFACES[name] as Interface).forEachFunction((one) =>
        expect(lacks(name, one.selector), one.name).to.equal(false),
      );
    expect(lacks("gate", INTERFACES.registry.getFunction("attestSeen").selector)).to.equal(true);
  });

  it("reads the functions of a class token from the contract that it is a clone of", async () => {
    const kept = INTERFACES.classToken.getFunction("readmit").selector;
    const lacking = INTERFACES.classToken.getFunction("freeSeatOf").selector;
    const behind = "ab".repeat(20);
    const codes = {
      token: `0x363d3d373d3d3d363d73${behind}5af43d82803e903d91602b57fd5bf3`,
      [`0x${behind}`]: `0x63${kept.slice(2)}`,
    };
    const send = (_: string, [address]: [string]) => Promise.resolve(codes[address] ?? "0x");
    const lacks = await openDeployedCode({ send }, {} as Addresses)(["token"]);
    expect([lacks("token", kept), lacks("token", lacking)]).to.deep.equal([false, true]);
  });
});
