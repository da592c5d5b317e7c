// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {NO_STORED_PRICE, askedPrice, steppedPrice} from "../../contracts/credit/askedPrice.sol";

// An unhealthy loan as a machine that takes one step a call. The exit and start prices are free in every call, so the
// proof holds however they were moved before.

/// @custom:arithmetic 8
contract LoanSteps {
    uint256 private _storedPrice = NO_STORED_PRICE;
    // The least price that the steps so far allow: each takes a 24th of the start off the lower of this and the start.
    uint256 private _allowedPrice = NO_STORED_PRICE;

    function step(uint192 exitPrice, uint192 startPrice) external {
        _storedPrice = steppedPrice(_storedPrice, exitPrice, startPrice);
        uint256 fromPrice = _allowedPrice < startPrice ? _allowedPrice : startPrice;
        uint256 fall = (uint256(startPrice) + 23) / 24;
        _allowedPrice = fromPrice > fall ? fromPrice - fall : 0;
    }

    function ask(uint192 exitPrice, uint192 startPrice) external view {
        uint256 price = askedPrice(_storedPrice, exitPrice, startPrice);
        // collateral is never offered below its exit price
        assert(price >= exitPrice);
        // it is offered below its start price only as far as its steps allow, however prices moved before
        assert(price >= startPrice || price >= _allowedPrice);
        // possible: steps take the price below its start
        assert(price >= startPrice);
    }
}
