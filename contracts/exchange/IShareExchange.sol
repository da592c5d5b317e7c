// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// An order, which its maker signs: to sell or buy `shares` for `assets`, in parts or at once.
struct Order {
    address maker;
    address taker; // the only account that may fill it; 0: anyone
    address shareToken;
    address asset;
    bool isSell; // the maker sells shares
    uint256 shares;
    uint256 assets; // for all of them, without accrued interest
    uint256 maxAccruedAssets; // the most accrued interest that the buyer pays on top, for all of them; 0: flat
    uint16 maxFeeBps; // the most that the exchange may take of the price
    uint64 expiresAt; // the last second to fill it
    uint256 nonce; // void once the maker's `minNonce` is above it
    bytes32 salt; // tells orders apart that are otherwise equal
}

/// @title The functions of the exchange that the leverage helper calls.
interface IShareExchange {
    /// @notice Fills `fillShares` of an order, with the caller as taker. For a sell order, the caller pays at most
    /// `limitAssets` in all, and `receiver` gets the shares. For a buy order, the caller gives the shares, and
    /// `receiver` gets at least `limitAssets`.
    /// @return assets the amount that the caller paid, or that `receiver` got
    function fill(
        Order calldata order,
        bytes calldata signature,
        uint256 fillShares,
        uint256 limitAssets,
        address receiver
    ) external returns (uint256 assets);

    /// @notice The amounts of a fill of `fillShares` now: the price, the accrued interest that the buyer pays on top,
    /// and the fee that is taken from the seller's proceeds.
    function quote(
        Order calldata order,
        uint256 fillShares
    ) external view returns (uint256 priceAssets, uint256 accruedAssets, uint256 feeAssets);
}
