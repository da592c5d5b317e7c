// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title The functions of a class token that are called for a purchase with a limit on what was paid per share.
interface IRepaidShares {
    /// @notice Principal accrued per share since the start, in assets, 27 decimals; it only grows.
    function principalPerShareRay() external view returns (uint256);

    /// @notice Income accrued per share since the start, in assets, 27 decimals; it only grows.
    function interestPerShareRay() external view returns (uint256);
}
