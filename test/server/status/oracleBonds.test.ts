import { shortOracleBondsOf } from "../../../server/protocol/oracleBonds.ts";
import { at, by, casesOf } from "../../worlds/scripted.ts";

describe("the oracles whose bond is short", () => {
  const secondHas = (standingAssets: bigint, slashableAssets: bigint) => ({
    "bonds.standingAssets": by({ second: standingAssets }, 100n),
    "bonds.slashableAssets": by({ second: slashableAssets }, 100n),
  });
  const usual = {
    "bonds.requiredOracleAssets": 100n,
    "bonds.oracleBondId": (signer: string) => signer,
    "telemetry.signers": [at("first"), at("second")],
  };
  const check = casesOf(usual, async ({ contracts }) =>
    (await shortOracleBondsOf(contracts)).flatMap(({ signer, warning }) => [signer, warning]),
  );
  check("leave out one that withdraws only what is above the required sum", secondHas(100n, 150n), "");
  check("include one that lacks a base unit", secondHas(99n, 99n), /^second, .* has less than the required bond/);
  check("do not count money that is being withdrawn", secondHas(99n, 100n), /^second, .* has asked to withdraw/);
});
