// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {RAY, mulDivDown} from "../units.sol";

/// What a lot's cost, which is in dollars, is worth in a token.
struct ExchangeRate {
    uint256 rateRay; // units of the token for one unit of a cost
    uint64 freshUntilAt; // the last second in which a value or a draw may rest on the rate
    uint16 baseRateBps; // rent in a foreign token is discounted by it, in place of the valuation's base rate
    bool isForeign; // the token is no dollar
}

/// @dev The rate of a token that has the units of the lots' costs.
function parRate() pure returns (ExchangeRate memory) {
    return ExchangeRate(RAY, type(uint64).max, 0, false);
}

/// @dev A sum of dollars in a token, rounded down. No cost that an operator states makes it overflow.
function convertedAssets(uint256 costAssets, uint256 rateRay) pure returns (uint256) {
    return rateRay == RAY ? costAssets : mulDivDown(Math.min(costAssets, type(uint128).max), rateRay, RAY);
}
