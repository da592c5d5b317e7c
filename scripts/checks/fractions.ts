import { Assertion } from "chai";
import type { HardhatRuntimeEnvironment } from "hardhat/types/hre";

type Matcher = (this: Chai.AssertionStatic, ...given: unknown[]) => unknown;

/**
 * At a process's first connection, Hardhat replaces chai's `closeTo` with one that refuses fractions. This gives plain
 * numbers back to chai, so that a test does not depend on which files ran before it.
 */
export function keepFractions({ hooks }: HardhatRuntimeEnvironment): void {
  const forNumbers = Reflect.get(Assertion.prototype, "closeTo") as Matcher;
  const eitherOf = (forIntegers: Matcher): Matcher =>
    function (...given) {
      const areNumbers = [this._obj, given[0], given[1]].every((value) => typeof value === "number");
      return (areNumbers ? forNumbers : forIntegers).apply(this, given);
    };
  let isRestored = false;
  hooks.registerHandlers("network", {
    async newConnection(context, next) {
      const connection = await next(context);
      if (!isRestored) Assertion.overwriteMethod("closeTo", eitherOf);
      isRestored = true;
      return connection;
    },
  });
}
