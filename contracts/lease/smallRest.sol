// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// A debt of up to a quarter of a month's rent is a small rest: it ends no lease and puts no rent in doubt. Both rules
// use this part, because a default is what ends such a doubt. A default compares the sum of the debts with the stepped
// rent, and a doubt each of the newest invoices with the base rent.
uint256 constant REST_PARTS = 4;
