// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title The functions that a class's price calls.
interface IClaims {
    /// @notice What a class has not been paid yet of its principal and accrued interest.
    function claimAssets(uint256 classIndex) external view returns (uint256);
}
