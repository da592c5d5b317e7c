// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IRepaidShares} from "./IRepaidShares.sol";

/// The class has paid more per share than the buyer's limit allows.
error Shares_PaidSince(address token);

/// @dev Reverts if a class has paid more principal and income per share than `maxPaidRay`. A buyer names what it saw
/// with the price, so that it does not pay for money that has gone to the seller since. The maximum sets no limit.
function requireUnpaid(address token, uint256 maxPaidRay) view {
    if (maxPaidRay == type(uint256).max) return;
    uint256 paidRay = IRepaidShares(token).principalPerShareRay() + IRepaidShares(token).interestPerShareRay();
    require(paidRay <= maxPaidRay, Shares_PaidSince(token));
}
