// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title The function of a compute price index that index-linked leases read.
interface IRateIndex {
    /// @notice Whole tokens for an hour of one GPU of a model on the day that begins at `dayAt` (midnight UTC); 0 if no
    /// rate was fixed for that day. A fixed rate never changes.
    function rateWad(bytes32 modelId, uint64 dayAt) external view returns (uint256);
}
