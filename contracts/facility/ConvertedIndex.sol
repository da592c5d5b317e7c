// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IRateIndex} from "../lease/IRateIndex.sol";
import {WAD, mulDivDown} from "../units.sol";

/// @title The daily prices of tokens.
interface IFixings {
    /// @notice Dollars for one whole token on the day that begins at `dayAt`: that day's fixing, or else the last one
    /// before. 0 until the day is over, so that a price never changes.
    function fixedPriceWad(address token, uint64 dayAt) external view returns (uint256);
}

/// @title A compute price index in a foreign token, for index-linked leases in that token. `Currencies` creates it.
contract ConvertedIndex is IRateIndex {
    IFixings public immutable fixings = IFixings(msg.sender);
    /// @notice The index in dollars.
    IRateIndex public immutable source;
    address public immutable token;

    constructor(IRateIndex source_, address token_) {
        (source, token) = (source_, token_);
    }

    /// @notice Whole tokens for an hour of one GPU on a day, rounded down; 0 if the day lacks its index or its price.
    function rateWad(bytes32 modelId, uint64 dayAt) external view returns (uint256) {
        uint256 priceWad = fixings.fixedPriceWad(token, dayAt);
        return priceWad == 0 ? 0 : mulDivDown(source.rateWad(modelId, dayAt), WAD, priceWad);
    }
}
