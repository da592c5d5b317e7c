// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LeaseId, LotId, SiteId} from "../units.sol";

enum ProgrammeKind {
    DemandResponse,
    EnergySale,
    Mining
}

/// What a payer offers to a site. The terms never change.
struct ProgrammeTerms {
    SiteId siteId;
    ProgrammeKind kind;
    uint8 minEvidenceClass;
    uint16 toleranceBps; // baselines that differ by more than this part of the higher one are flagged
    int32 utcOffsetSec; // of the site's clock, which says what a weekend is
    uint96 capAssetsPerMWh;
}

struct Programme {
    ProgrammeTerms terms;
    address payer;
    bool isJoined;
}

/// Whole hours for which a payer buys power.
struct EventTerms {
    uint64 programmeId;
    uint64 fromAt;
    uint64 untilAt;
    uint64 wantedWh;
    uint96 assetsPerMWh;
}

struct PowerEvent {
    EventTerms terms;
    uint64 openWh; // wanted, and not committed yet
    uint128 escrowAssets;
    uint128 reservedAssets; // the part of the escrow that unsettled commitments may earn
}

struct Commitment {
    uint64 eventId;
    LotId lotId;
    uint64 offeredWh;
    uint32 freeGpuCount; // for mining: the GPUs that were not sold when the lot was committed
    bool isSettled;
}

/// What the meters show for a commitment: energy at the wall, over all hours of the event. Mining has no baselines.
struct Measurement {
    uint256 sameDayWh;
    uint256 likeDaysWh; // the lower of the like days before the event and of those before its announcement …
    uint256 likeDayCount; // … and their number
    uint256 usedWh; // for a curtailment, with the highest draw for GPU time that was not reported
    uint256 deliveredWh;
    bool isFlagged; // the baselines disagree
}

/// @title The events and errors of the power programmes. Its events are enough to rebuild all its money.
interface IPower {
    /// `name` is the payer's, such as the id of an OpenADR program.
    event ProgrammeOpened(
        uint256 indexed programmeId,
        SiteId indexed siteId,
        address indexed payer,
        ProgrammeTerms terms,
        string name
    );
    event ProgrammeJoined(uint256 indexed programmeId);
    event ProgrammeLeft(uint256 indexed programmeId);
    /// `hourCount` is what is left, after the lessee has set it or a commitment has used a part.
    event HoursAllowed(LeaseId indexed leaseId, uint256 hourCount);
    /// `name` is the payer's, such as the id of an OpenADR event.
    event EventAnnounced(
        uint256 indexed eventId,
        uint256 indexed programmeId,
        EventTerms terms,
        uint256 escrowAssets,
        string name
    );
    event LotCommitted(
        uint256 indexed commitmentId,
        uint256 indexed eventId,
        LotId indexed lotId,
        uint256 offeredWh,
        uint256 freeGpuCount
    );
    event LotUncommitted(uint256 indexed commitmentId, uint256 indexed eventId, LotId indexed lotId);
    /// `paidWh` is the lower of delivered and offered.
    event CommitmentSettled(
        uint256 indexed commitmentId,
        uint256 indexed eventId,
        LotId indexed lotId,
        Measurement measurement,
        uint256 paidWh,
        uint256 assets
    );
    event EscrowReclaimed(uint256 indexed eventId, address to, uint256 assets);

    error Power_NotAllowed(address caller, address allowed);
    error Power_UnknownSite(SiteId siteId);
    error Power_BadTerms(ProgrammeTerms terms, uint256 maxAssetsPerMWh);
    error Power_NameTooLong(uint256 byteCount, uint256 maxCount);
    error Power_NotJoined(uint256 programmeId);
    error Power_Joined(uint256 programmeId);
    /// An event has 1 to 24 whole hours that have not begun, and starts by `latestAt`.
    error Power_BadHours(uint256 fromAt, uint256 untilAt, uint256 latestAt);
    error Power_BadPrice(uint256 assetsPerMWh, uint256 capAssetsPerMWh);
    error Power_BadEnergy(uint256 energyWh, uint256 maxWh);
    error Power_OtherSite(LotId lotId, SiteId siteId);
    error Power_EvidenceLow(LotId lotId, uint256 evidenceClass, uint256 minEvidenceClass);
    /// The lot's lessee has not allowed that many hours.
    error Power_HoursNotAllowed(LeaseId leaseId, uint256 hourCount, uint256 allowedCount);
    error Power_HourTaken(LotId lotId, uint256 hourAt);
    /// All GPUs of the lot are sold for one of the hours, or it has a lease and is offered for mining.
    error Power_NothingIdle(LotId lotId);
    error Power_TooEarly(uint256 earliestAt);
    error Power_TooLate(uint256 latestAt);
    error Power_NotOpen(uint256 commitmentId);
    error Power_NothingLeft(uint256 eventId);
    /// This commitment lies on a like day, and what it earns is added to the baseline.
    error Power_SettleFirst(uint256 commitmentId);
}
