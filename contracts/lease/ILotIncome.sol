// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LeaseId, LotId} from "../units.sol";

/// What a lot earns beside the rent of a lease.
enum Category {
    Spot,
    Forward,
    DemandResponse,
    EnergySale,
    Mining
}

/// @title The way by which a lot's other income joins its rent, so that its payee collects all from one place.
interface ILotIncome {
    event Linked(address indexed compute, address indexed power, address indexed maintenance);

    /// `dayAt` is the day that the income belongs to, for the payment dates of a facility.
    event Remitted(
        LotId indexed lotId,
        address indexed payee,
        address indexed asset,
        Category category,
        uint256 assets,
        uint256 dayAt
    );

    /// So much of the income that the next `Remitted` has is not rent. A facility keeps it in its principal account.
    event RentCapped(LotId indexed lotId, address indexed payee, Category category, uint256 assets);

    /// The caller did not deploy the leases, or has made this call already.
    error Lease_NotLinker(address caller);
    /// The caller is neither the compute market nor the power programmes.
    error Lease_NotLinked(address caller);

    /// @notice Names the contracts that work with the leases; zero for one that the deployment does not have. Only the
    /// deployer may call, once.
    function link(address compute, address power, address maintenance) external;

    /// @notice Takes income of a lot from a linked contract and books it for the holder of the lot's lien. The operator
    /// gets it if there is no lien, or if the holder keeps its books in another token and so could never collect it.
    /// @param dueAt the income belongs to this day, or to today if that is earlier
    function remit(LotId lotId, address asset, Category category, uint256 assets, uint256 dueAt) external;

    /// @notice Like `remit`, but for the holder of a lien at most `maxRentAssets` of the income are rent.
    function remitCapped(
        LotId lotId,
        address asset,
        Category category,
        uint256 assets,
        uint256 maxRentAssets,
        uint256 dueAt
    ) external;

    /// @notice The contracts that were linked.
    function links() external view returns (address compute, address power, address maintenance);
}

/// @title What other contracts ask the compute market about a lot.
interface ILotHours {
    /// @notice Reverts if hours of the lot are issued between two times.
    function requireUnissued(LotId lotId, uint256 fromAt, uint256 untilAt) external view;

    /// @notice Like `requireUnissued`, and reverts also if a void of sold hours bars the lot beyond `fromAt`.
    function requireLettable(LotId lotId, uint256 fromAt, uint256 untilAt) external view;

    /// @notice The most that GPU time of the lot earns as rent: twice the mean index of the week before a time's day.
    /// Any sum if that week has no index.
    function rentLimitAssets(LotId lotId, uint256 gpuSec, uint256 timeAt) external view returns (uint256);

    /// @notice The number of the lot's GPUs that are sold for an hour whose day is not settled yet.
    function soldGpuCount(LotId lotId, uint256 hourAt) external view returns (uint256);

    /// @notice The most GPUs of the lot that are sold for one of some hours that have not begun. An open auction counts
    /// as sold. A series with flexibility allows for curtailment, and does not count against it.
    function mostSoldGpuCount(
        LotId lotId,
        uint256 fromAt,
        uint256 untilAt,
        bool isCurtailment
    ) external view returns (uint256);

    /// @notice The latest time until which a payment date waits for the lot's sold days to be settled; 0 if it does not
    /// wait.
    function awaitedUntilAt(LotId lotId, uint256 dayAt) external view returns (uint256 untilAt);
}

/// @title What an invoice asks about the downtime that a lessee has agreed to.
interface IMaintenance {
    /// @notice The hours of each period for which the lessee has agreed to curtailment outside the power programmes.
    function curtailedHourCount(LeaseId leaseId) external view returns (uint256);

    /// @notice The GPU time that a lease's lot was down in announced windows of a period, up to the period's end.
    function excusedGpuSec(LeaseId leaseId, uint32 periodIndex, uint256 untilAt) external view returns (uint256);
}
