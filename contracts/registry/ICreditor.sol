// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title What the bonds ask a lien's holder before they pay it.
interface ICreditor {
    /// @notice The only token that the creditor can pass on.
    function asset() external view returns (address);

    /// @notice An answer tells a facility from other contracts that have an `asset`.
    function classCount() external view returns (uint256);
}
