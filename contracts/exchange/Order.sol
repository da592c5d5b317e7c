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
