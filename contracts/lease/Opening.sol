// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IRegistry} from "../registry/IRegistry.sol";
import {LeaseId} from "../units.sol";
import {ILeases} from "./ILeases.sol";
import {RentSteps} from "./RentSteps.sol";

/// @title Books a new lease whose terms are checked and stored. A linked library that works on the storage of the
/// leases.
library Opening {
    /// @notice EIP-712 type hash of terms with steps of rent.
    bytes32 public constant STEPPED_TYPEHASH = keccak256(
        "SteppedTerms(Terms terms,RentStep[] steps)"
        "EfficiencyClause(uint8 metric,uint32 targetUnits,uint16 sharedBps,uint16 maxBps,uint256 kWhRateAssets)"
        "ExitClause(uint32 minPeriodCount,uint32 noticeSec,uint32 renewalPeriodCount,uint16 renewalRentBps,"
        "uint256 terminationFeeAssets,uint256 purchaseAssets)"
        "IndexClause(address source,uint16 participationBps,uint256 floorAssets,uint256 capAssets)"
        "PaymentClause(uint32 dueSec,uint16 lateFeeBps,uint32 cureSec,uint32 prepaidMonthCount,uint256 depositAssets)"
        "RentStep(uint8 fromPeriodIndex,uint16 rentBps)"
        "SlaStep(uint16 availabilityBps,uint16 creditBps)"
        "Terms(uint64 lotId,address lessee,address payee,address asset,uint8 pricing,uint64 startAt,"
        "uint32 periodCount,uint256 baseRentAssets,uint256 gpuHourRateAssets,IndexClause index,"
        "EfficiencyClause efficiency,PaymentClause payment,ExitClause exit,bool tripleNet,bool relatedParty,"
        "uint8 lesseeBucket,bytes2[] countries,SlaStep[] sla,bytes32 documentHash,bytes32 salt)"
    );

    bytes32 private constant STEP_TYPEHASH = keccak256("RentStep(uint8 fromPeriodIndex,uint16 rentBps)");

    /// @notice Sets the status of a lease, and returns what its lessee pays in: the deposit and the prepaid months.
    function start(
        ILeases.Terms storage terms,
        ILeases.Status storage status,
        LeaseId leaseId,
        uint8 assetDecimalCount
    ) external returns (uint256 assets) {
        uint256 depositAssets = terms.payment.depositAssets;
        uint256 prepaidAssets = terms.baseRentAssets * terms.payment.prepaidMonthCount;
        (status.payee, status.assetDecimalCount) = (terms.payee, assetDecimalCount);
        (status.periodCount, status.endCount) = (terms.periodCount, terms.periodCount);
        (status.prepaidAssets, status.depositAssets) = (prepaidAssets, depositAssets);
        if (depositAssets > 0) emit ILeases.Deposited(leaseId, terms.lessee, depositAssets);
        if (prepaidAssets > 0) emit ILeases.Prepaid(leaseId, terms.lessee, prepaidAssets, prepaidAssets);
        return depositAssets + prepaidAssets;
    }

    /// @notice Checks and stores the steps of a call of `Leases.openWithSteps`, and returns the struct hash that the
    /// lessee must have signed. It decodes the call, because the code that encodes steps would not fit into the leases.
    function step(
        ILeases.Terms storage terms,
        LeaseId leaseId,
        bytes32 termsHash,
        bytes calldata call,
        IRegistry registry
    ) external returns (bytes32) {
        (, ILeases.RentStep[] memory steps) = abi.decode(call[4:], (uint256, ILeases.RentStep[]));
        require(terms.pricing == ILeases.Pricing.TakeOrPay, ILeases.Lease_BadSteps(steps.length));
        // A facility looks at steps only when it takes a lot. It judges a later lease by its base rent.
        require(registry.lienHolder(terms.lotId) == address(0), ILeases.Lease_StepsUnderLien(terms.lotId));
        RentSteps.slotOf(terms).value = RentSteps.pack(steps, terms.periodCount);
        emit ILeases.RentStepped(leaseId, steps);
        bytes32[] memory hashes = new bytes32[](steps.length);
        for (uint256 i = 0; i < steps.length; ++i) hashes[i] = keccak256(abi.encode(STEP_TYPEHASH, steps[i]));
        return keccak256(abi.encode(STEPPED_TYPEHASH, termsHash, keccak256(abi.encodePacked(hashes))));
    }
}
