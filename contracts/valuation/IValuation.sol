// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// The value of all shares of a class together, and when it may be acted on (`isUsable`). `exitAssets` is for those who
/// redeem or borrow, `entryAssets` for those who deposit.
struct ClassValue {
    uint256 exitAssets;
    uint256 entryAssets; // never below `exitAssets`
    uint64 computedAt; // time of the oldest input; 0: the value is void or unknown
    uint32 maxAgeSec;
}

using {isUsable} for ClassValue global;

/// @dev Whether a value may be acted on now.
function isUsable(ClassValue memory value) view returns (bool) {
    return block.timestamp <= uint256(value.computedAt) + value.maxAgeSec;
}

/// @title The functions of the valuation that the exchange and a class's price call.
interface IValuation {
    /// @notice The value of a class, however old: check `isUsable` before acting on it. Reverts for an unknown class,
    /// and in the middle of a call of the facility itself.
    function classValue(address facility, uint256 classIndex) external view returns (ClassValue memory);

    /// @notice The exit price: whole settlement tokens per whole share, rounded down. Reverts if there is no price to
    /// act on.
    function classPriceWad(address facility, uint256 classIndex) external view returns (uint256);

    /// @notice Interest that accrued to `shares` of a class since its last payment date, in the settlement token,
    /// rounded down. It is 0 if the class trades flat: a residual class, a class that waits for missed interest, or a
    /// facility before Funding or after its end. Reverts if the token is not a class of its facility.
    function accruedAssets(address classToken, uint256 shares) external view returns (uint256);
}
