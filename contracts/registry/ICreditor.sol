// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// Stands for a loss that is not final yet.
uint256 constant LOSS_OPEN = type(uint256).max;

/// @title What the bonds ask a lien's holder before a cover pays it.
interface ICreditor {
    /// @notice The only token that the creditor can pass on.
    function asset() external view returns (address);

    /// @notice The most that the creditor can still lose: what it is owed, less the money that it holds against that.
    function exposureAssets() external view returns (uint256);

    /// @notice What the creditor's senior lenders have lost for good and still lack; `LOSS_OPEN` while that can rise.
    function seniorLossAssets() external view returns (uint256);
}
