// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LotId} from "../units.sol";

/// The network between the hosts of a series, as its seller states it. A later one is faster.
enum Interconnect {
    Ethernet,
    RoCE,
    InfiniBand,
    NVLink
}

enum MaintenanceReason {
    Firmware,
    Hardware,
    Network,
    Power,
    Cooling,
    Other
}

/// What a seller promises, and what it pays if it does not keep the promise.
struct Service {
    uint16 availabilityBps; // a day below this is penalised
    uint16 flexibilityBps; // the part of a day's GPU time that may be curtailed
    uint16 refundCapBps; // of the price paid: 10,000 to 20,000
    uint16 penaltyBps; // of the price paid
    uint32 noticeSec; // before sold hours are taken back: one hour to 30 days
    uint8 maintenanceCount; // number of windows …
    uint32 maintenanceSec; // … and the length of each, at most
}

/// The rule of the posted price. Prices are for one GPU and one hour.
struct Pricing {
    uint72 startAssets;
    uint72 capAssets;
    uint16 targetBps; // utilization
    uint16 stepBps; // the largest move in an hour, at most 500
}

/// The GPUs that are auctioned for the whole window; both 0 for a series that is sold on the spot alone.
struct Forward {
    uint16 gpuCount;
    uint64 closesAt;
}

/// The terms of a series. They never change, and its id is made of their hash.
struct SeriesTerms {
    LotId lotId;
    address seller;
    uint32 firstDeviceIndex;
    uint16 gpuCount;
    uint64 fromAt; // midnight UTC
    uint64 untilAt; // midnight UTC, at most 31 days later
    bytes2 country;
    uint8 minEvidenceClass;
    Interconnect interconnect;
    bytes32 modelId; // the model's name has its form factor and memory
    address asset;
    Service service;
    Pricing pricing;
    Forward forward;
}

/// The seller's part of the floor: a least price, and the site's power price in US cents for each hour of a UTC day.
struct Floor {
    uint72 minAssets;
    uint32[24] centsPerMWh;
}

/// The GPU-hours of a series. Issued is always the sum of the others.
struct Supply {
    uint32 issuedUnits;
    uint32 freeUnits; // not sold
    uint32 heldUnits; // sold, and not turned into an allocation
    uint32 usedUnits; // turned into an allocation
    uint32 retiredUnits; // taken back or voided, sold or not
    uint32 lapsedUnits; // free or held when their day was settled
}

/// The money that the market holds for a series, apart from bids and orders.
struct Funds {
    uint128 escrowAssets; // paid for hours that are not settled
    uint128 bondAssets;
    uint128 refundAssets; // paid for hours that were missed, and not refunded yet
}

/// The present state of a series.
struct SeriesStatus {
    Supply supply;
    Funds funds;
    uint256 lockedAssets; // the part of the bond that cannot be withdrawn
    uint256 endAt; // the window's end, or the hour from which it was ended early
    uint256 settledUntilAt;
    uint256 postedAssets;
    uint256 gpuHourWh; // at the wall, for the floor
    uint256 forwardGpuCount; // sold by the auction …
    uint256 forwardAssets; // … at this price
    bool isAuctionOpen;
    bool isBacked;
}

/// The SSH server through which buyers reach the hosts of a series. Only the lengths of its texts are checked.
struct Bastion {
    string endpoint; // user@host:port
    string hostKey;
    address daemon; // may pause sales and waive fees, and nothing else; zero for none
}

/// What a hosted series has beyond its terms.
struct Hosting {
    uint8 hostGpuCount; // the devices of a host have adjacent indexes
    bool hasBuyerList;
    Bastion bastion;
    address[] buyers;
}

/// Who sells a series, and whether it sells.
struct SaleStatus {
    address operator; // who set the floor last
    address daemon;
    uint256 hostGpuCount;
    bool isHosted;
    bool hasBuyerList;
    bool isPaused;
    bool isRecordedOpen; // the posted price takes steps
    bool isOpen;
}

/// GPUs for some hours of a series, at the spot price.
struct Purchase {
    uint256 seriesId;
    uint64 fromAt;
    uint64 untilAt;
    uint16 gpuCount;
    uint72 maxPriceAssets;
}

/// A standing order: GPUs for so many hours from the next one on, as soon as the price allows.
struct OrderTerms {
    uint256 seriesId;
    uint16 gpuCount;
    uint16 hourCount;
    uint72 maxPriceAssets;
    uint64 expiresAt;
    bool isAllOrNone;
}

struct Order {
    OrderTerms terms;
    address buyer;
    uint16 openGpuCount;
}

struct Bid {
    address buyer;
    uint16 gpuCount; // after the auction: the number that it won
    uint72 priceAssets;
}

struct Listing {
    uint256 rightId;
    address seller;
    uint16 gpuCount;
    uint72 priceAssets;
}

/// What a resale cost above the first price. The market holds it until the hours of the right are settled.
struct Premium {
    uint256 rightId;
    address seller;
    address buyer;
    uint16 gpuCount;
    uint72 hourAssets; // for one GPU-hour
}

struct Allocation {
    uint256 rightId;
    address user;
    uint16 gpuCount;
    bool isAssigned;
    bool isRefunded;
}

/// Hours of a series that were missed in whole or in part. Parts are of the price of each sold GPU-hour.
struct Shortfall {
    uint16 fromIndex; // hours count from the window's start
    uint16 untilIndex;
    uint64 excusedWad; // refunded at the price paid
    uint64 faultWad; // an auction's right is refunded at the higher of that price and the index
    uint72 indexAssets;
    bool isPenalised;
}

/// A report of the telemetry with the hash of its meters, and the time at which it was submitted.
struct ReportHeader {
    bytes32 configDigest;
    uint64 epoch;
    uint64 periodStartAt;
    uint64 periodEndAt;
    bytes32 readingsRoot;
    bytes32 prevReportHash;
    bytes32 dataHash;
    bytes32 methodologyHash;
    uint32 devicesRegisteredCount;
    uint32 devicesReportingCount;
    bytes32 metersHash;
    uint64 submittedAt;
}

/// The four words of a device-hour leaf (server/protocol/telemetry/leaf.ts), with its Merkle proof.
struct DeviceLeaf {
    bytes32[4] words;
    bytes32[] proof;
}

/// The sold time that a lot's meter shows as missing in some hours, by cause.
struct Missed {
    uint256 unmeteredGpuSec; // the oracles did not report
    uint256 maintenanceGpuSec;
    uint256 curtailedGpuSec; // within the agreed flexibility
    uint256 undeliveredGpuSec; // all the rest
}

/// What a settled day pays out of escrow.
struct DayResult {
    uint256 soldUnits;
    uint256 spotAssets;
    uint256 forwardAssets;
    uint256 refundAssets; // with the price of proven seconds
}

struct Refund {
    uint256 paidAssets; // from escrow
    uint256 indexAssets; // from the bond: what the index was above the price paid
    uint256 penaltyAssets; // from the bond
}

/// @title The events and errors of the compute market. Its events are enough to rebuild all its money.
interface IComputeMarket {
    event SeriesIssued(uint256 indexed seriesId, LotId indexed lotId, SeriesTerms terms, uint256 issuedUnits);
    event FloorSet(uint256 indexed seriesId, Floor floor);
    event SeriesHosted(uint256 indexed seriesId, uint256 hostGpuCount, bool hasBuyerList);
    event BastionSet(uint256 indexed seriesId, address indexed operator, Bastion bastion);
    event BuyersSet(uint256 indexed seriesId, address[] buyers, bool isListed);
    event SalesPaused(uint256 indexed seriesId, address by);
    event SalesResumed(uint256 indexed seriesId);
    event DevicesMarked(uint256 indexed seriesId, uint256 firstDeviceIndex, uint256 gpuCount, bool isOutOfService);
    /// At the issue of a series, and on each change. While it is closed its price takes no step.
    event SaleRecorded(uint256 indexed seriesId, bool isOpen);
    event BondPosted(uint256 indexed seriesId, uint256 assets);
    event BondWithdrawn(uint256 indexed seriesId, address to, uint256 assets);
    event MaintenanceAnnounced(uint256 indexed seriesId, uint256 fromAt, uint256 untilAt, MaintenanceReason reason);
    event SeriesEnded(
        uint256 indexed seriesId,
        uint256 endAt,
        uint256 soldUnits,
        uint256 refundAssets,
        Shortfall shortfall
    );
    /// The lot takes no series and no lease for hours before `untilAt`, unless a facility sells it.
    event LotBarred(LotId indexed lotId, uint256 indexed seriesId, uint256 untilAt);
    /// The price holds for purchases in the hour that begins at `hourAt`.
    event Repriced(uint256 indexed seriesId, uint256 hourAt, uint256 postedAssets);
    /// `orderId` is 0 unless a standing order bought.
    event HoursBought(
        uint256 indexed seriesId,
        address indexed buyer,
        uint256 rightId,
        uint256 fromAt,
        uint256 untilAt,
        uint256 gpuCount,
        uint256 priceAssets,
        uint256 orderId
    );
    event OrderPlaced(uint256 indexed orderId, address indexed buyer, OrderTerms terms, string accessKey);
    event OrderFilled(uint256 indexed orderId, uint256 allocationId, uint256 openGpuCount, uint256 returnedAssets);
    event OrderClosed(uint256 indexed orderId, uint256 returnedAssets);
    event BidPlaced(uint256 indexed seriesId, address indexed buyer, uint256 gpuCount, uint256 priceAssets);
    /// A bid won so many GPUs, or none because it was pushed out, too low, or the auction failed.
    event BidClosed(
        uint256 indexed seriesId,
        address indexed buyer,
        Bid bid,
        uint256 wonGpuCount,
        uint256 returnedAssets
    );
    event AuctionCleared(uint256 indexed seriesId, uint256 gpuCount, uint256 priceAssets);
    event RightSplit(uint256 indexed rightId, address indexed holder, uint256 gpuCount, uint256 splitAt);
    event RightListed(uint256 indexed listingId, uint256 indexed seriesId, Listing listing);
    event RightDelisted(uint256 indexed listingId);
    event RightResold(uint256 indexed listingId, address indexed buyer, uint256 gpuCount, uint256 assets);
    /// The seller no longer holds all that it listed. The listing has `gpuCount` GPUs left, and ends at 0.
    event ListingLowered(uint256 indexed listingId, uint256 gpuCount);
    event PremiumHeld(uint256 indexed premiumId, uint256 indexed seriesId, Premium premium);
    event PremiumSettled(uint256 indexed premiumId, uint256 sellerAssets, uint256 buyerAssets);
    /// The operator lets the holder of `accessKey` onto the devices. A standing order's key is in `OrderPlaced`.
    event Allocated(
        uint256 indexed allocationId,
        uint256 indexed seriesId,
        Allocation allocation,
        uint256 fromAt,
        uint256 untilAt,
        string accessKey
    );
    event DevicesAssigned(uint256 indexed allocationId, uint256 fromAt, uint256 untilAt, uint32[] deviceIndexes);
    /// The next allocation follows the first on the same devices, without a wipe.
    event Extended(uint256 indexed allocationId, uint256 indexed nextId);
    event FeeWaived(uint256 indexed allocationId, uint256 indexed seriesId, address by);
    /// Access ends with this block. The hours between the two times return to the spot sale, and the refund leaves the
    /// escrow. So does the fee of a complaint, which is burned.
    event Stopped(
        uint256 indexed allocationId,
        uint256 indexed seriesId,
        uint256 fromAt,
        uint256 untilAt,
        uint256 refundAssets,
        uint256 feeAssets,
        bool isComplaint
    );
    /// The lot's payee got the fee of a stop, out of escrow, or the fee of a reclaim, from its caller.
    event FeeRemitted(uint256 indexed seriesId, uint256 assets, bool isFromEscrow);
    /// The next `RightRefunded` is for the other hours of this stopped allocation.
    event RestRefunded(uint256 indexed allocationId);
    /// `missingGpuSec` is what this proof has added to the hour.
    event HourProven(uint256 indexed allocationId, uint256 indexed seriesId, uint256 hourAt, uint256 missingGpuSec);
    /// The next `HoursMissed` is for the auction's rights alone, or for the spot rights alone.
    event PartMissed(uint256 indexed seriesId, bool isAuctioned);
    event HoursMissed(uint256 indexed seriesId, uint256 soldGpuCount, Missed missed, Shortfall shortfall);
    /// The shortfall is for the seconds that the auction's rights have proven in one hour.
    event ProofsJudged(uint256 indexed seriesId, Shortfall shortfall);
    event DaySettled(uint256 indexed seriesId, uint256 dayAt, DayResult result, uint256 gpuHourWh);
    /// `allocationId` is 0 for a right that was never used, and after `RestRefunded`: it names an allocation only once.
    event RightRefunded(
        uint256 indexed seriesId,
        address indexed holder,
        uint256 rightId,
        uint256 allocationId,
        uint256 gpuCount,
        Refund refund
    );
    /// The token refused a payment. The account can collect it later.
    event PaymentKept(address indexed account, uint256 assets);
    event PaymentCollected(address indexed account, address to, uint256 assets);

    error Compute_UnknownSeries(uint256 seriesId);
    error Compute_SeriesKnown(uint256 seriesId);
    error Compute_NotAllowed(address caller, address allowed);
    error Compute_OtherAsset(address asset, address marketAsset);
    error Compute_OtherModel(bytes32 modelId, bytes32 lotModelId);
    error Compute_BadWindow(uint256 fromAt, uint256 untilAt);
    error Compute_BadDevices(uint256 firstDeviceIndex, uint256 gpuCount, uint256 lotGpuCount, uint256 maxGpuCount);
    error Compute_BadService(Service service);
    error Compute_BadPricing(Pricing pricing);
    error Compute_BadForward(uint256 gpuCount, uint256 closesAt);
    error Compute_BadFloor(uint256 minAssets, uint256 capAssets);
    /// The lot lacks the evidence class of the series, or is in another country.
    error Compute_NotBacked(LotId lotId, uint256 minEvidenceClass, bytes2 country);
    error Compute_EvidenceExpires(LotId lotId, uint256 level, uint256 expiresAt, uint256 untilAt);
    /// The lot's present operator has not set the floor, or the bastion of a hosted series.
    error Compute_LotPassed(LotId lotId, address operator);
    error Compute_LotLeased(LotId lotId, uint256 fromAt, uint256 untilAt);
    error Compute_HoursIssued(LotId lotId, uint256 seriesId, uint256 fromAt, uint256 untilAt);
    error Compute_TooManySeries(LotId lotId, uint256 maxCount);
    error Compute_BondShort(uint256 seriesId, uint256 bondAssets, uint256 neededAssets);
    /// A time is not a whole hour between the two others.
    error Compute_BadHour(uint256 timeAt, uint256 earliestAt, uint256 latestAt);
    error Compute_BadGpuCount(uint256 gpuCount, uint256 minCount, uint256 maxCount);
    error Compute_SoldOut(uint256 seriesId, uint256 gpuCount, uint256 freeGpuCount);
    error Compute_PriceAbove(uint256 priceAssets, uint256 maxAssets);
    error Compute_PriceBelow(uint256 priceAssets, uint256 minAssets);
    error Compute_FloorAboveCap(uint256 floorAssets, uint256 capAssets);
    error Compute_AuctionOpen(uint256 seriesId, uint256 closesAt);
    error Compute_AuctionClosed(uint256 seriesId);
    error Compute_TooEarly(uint256 earliestAt);
    error Compute_TooLate(uint256 latestAt);
    error Compute_NoticeTooShort(uint256 endAt, uint256 earliestAt);
    error Compute_NoMaintenanceLeft(uint256 seriesId, uint256 maintenanceCount);
    error Compute_NoDoubt(uint256 seriesId);
    error Compute_BadOrder(uint256 hourCount, uint256 maxHourCount, uint256 expiresAt);
    error Compute_OrderNotOpen(uint256 orderId);
    error Compute_AllocationNotOpen(uint256 allocationId);
    error Compute_PremiumNotHeld(uint256 premiumId);
    error Compute_KeyTooLong(uint256 byteCount, uint256 maxCount);
    /// Rights move as whole GPUs: in multiples of their hours.
    error Compute_PartOfGpu(uint256 rightId, uint256 movedUnits, uint256 hourCount);
    error Compute_HoursEnded(uint256 seriesId, uint256 endAt);
    error Compute_AllSettled(uint256 seriesId);
    error Compute_NotSettled(uint256 seriesId, uint256 settledUntilAt);
    error Compute_IndexNotFixed(uint256 dayAt, uint256 untilAt);
    error Compute_NothingHeld(address account);
    error Compute_PartOfHost(uint256 gpuCount, uint256 hostGpuCount);
    error Compute_BadBastion(uint256 endpointByteCount, uint256 keyByteCount);
    error Compute_NotHosted(uint256 seriesId);
    error Compute_NoBuyerList(uint256 seriesId);
    error Compute_BuyerNotListed(uint256 seriesId, address buyer);
    error Compute_Paused(uint256 seriesId);
    error Compute_NotAssigned(uint256 allocationId);
    /// The right is of another series, or does not begin at `fromAt`.
    error Compute_NotFollowing(uint256 rightId, uint256 fromAt);
    error Compute_DevicesTaken(uint256 allocationId);
    error Compute_OutOfService(uint256 allocationId);
    error Compute_TooFewInService(uint256 gpuCount, uint256 auctionedGpuCount);
    /// The devices are not whole hosts of the series, which has those from the first to the last index.
    error Compute_OtherDevices(uint256 firstDeviceIndex, uint256 lastDeviceIndex, uint256 hostGpuCount);
    error Compute_ReportNotFiled(uint256 epoch);
    error Compute_LeafNotIncluded(uint256 leafIndex);
    error Compute_NothingProven(uint256 allocationId, uint256 hourAt);
    error Compute_LotBarred(LotId lotId, uint256 untilAt);
    error Compute_TooLittleGas(uint256 neededGasUnits);
    error Compute_Unreported(uint256 sinceAt);
    /// The market's libraries revert with this error of `Permits`. It is here so that clients can decode it.
    error Permit_Missing(address account, uint64 roleId);
}
