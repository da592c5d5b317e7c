// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// The price at which the collateral of an unhealthy loan is offered, before the liquidator's bonus. An operator can
// lower an exit price, so the offer starts at the start price and falls in steps that everybody has time to answer.

// The steps from the start price to nothing.
uint256 constant STEP_COUNT = 24;
// The stored price of a loan that has taken no step.
uint256 constant NO_STORED_PRICE = type(uint256).max;

/// @dev The price that the last step stored, kept between the present exit and start prices.
function askedPrice(uint256 storedPrice, uint256 exitPrice, uint256 startPrice) pure returns (uint256 price) {
    price = storedPrice < startPrice ? storedPrice : startPrice;
    if (price < exitPrice) price = exitPrice;
}

/// @dev The price that a step stores: the asked price less a 24th of the start price, rounded up. It stops at the exit
/// price, so that no price is stored that was never on offer.
function steppedPrice(uint256 storedPrice, uint256 exitPrice, uint256 startPrice) pure returns (uint256) {
    uint256 price = askedPrice(storedPrice, exitPrice, startPrice);
    uint256 fall = (startPrice + STEP_COUNT - 1) / STEP_COUNT;
    return price > exitPrice + fall ? price - fall : exitPrice;
}
