// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {State} from "../../contracts/facility/IFacility.sol";
import {LeaseId, LotId} from "../../contracts/units.sol";
import {FacilityPlayer} from "./facilityLedger.t.sol";
import {vm} from "./Vm.sol";

/// @title Plays a facility's lots as well: lessees and bidders buy them, dates are late, and the facility closes.
contract LotPlayer is FacilityPlayer {
    uint256 public pricesAssets;
    // The number of dates run by which the senior classes must be repaid; 0 until the last lot is bought.
    uint256 public repaidByCount;
    bool public hasFallen; // an offer fell with time outside enforcement
    bool public hasJumped; // a lot was for sale below its start price when enforcement began

    constructor(bool isLoan) FacilityPlayer(isLoan) {}

    function wait(uint8 dayCount) external {
        uint256[2] memory beforeAssets = [_offerAssets(0), _offerAssets(1)];
        vm.warp(block.timestamp + uint256(dayCount % 45) * 1 days + 1 hours);
        if (facility.state() == State.Enforcement) return;
        for (uint8 i = 0; i < 2; ++i) hasFallen = hasFallen || _offerAssets(i) < beforeAssets[i];
    }

    function revalue(uint8 lot, uint64 assets) external {
        appraisal.setLotAssets(_lotOf(lot), 0, assets % 1e12);
    }

    /// @dev A lessee buys a lot for its release price, which reaches the facility at once. A loan has none.
    function purchase(uint8 lot) external {
        LotId lotId = _lotOf(lot);
        if (!_isLeft(lotId)) return;
        uint256 assets = facility.releaseAssets(lotId, address(asset));
        if (assets == type(uint256).max) return;
        LeaseId leaseId = LeaseId.wrap(LotId.unwrap(lotId));
        rent.setLease(lotId, leaseId, address(facility));
        rent.setPurchaser(leaseId, address(this));
        rent.payPrice(asset, address(facility), assets);
        pricesAssets += assets;
        if (_isLeft(_lotOf(0)) || _isLeft(_lotOf(1))) return;
        uint256 paymentIndex = facility.paymentCount();
        while (facility.paymentAt(paymentIndex) / 1 days < block.timestamp / 1 days) ++paymentIndex;
        repaidByCount = paymentIndex + 1;
    }

    function handOver(uint8 lot) external {
        try facility.completePurchase(_lotOf(lot)) {} catch {}
    }

    /// @dev Pays a termination fee.
    function payFee(uint64 assets) external {
        rent.payPrice(asset, address(facility), assets % 7e11);
        pricesAssets += assets % 7e11;
    }

    function enforce(uint8 class) external noted {
        try facility.declareMaturityDefault(class % 3) {
            hasJumped = hasJumped || _offerAssets(0) + _offerAssets(1) != 0;
        } catch {}
    }

    function offer(uint8 lot) external {
        try facility.startAuction(_lotOf(lot)) {} catch {}
    }

    function bid(uint8 lot) external {
        asset.approve(address(facility), type(uint256).max);
        try facility.buy(_lotOf(lot), type(uint256).max) returns (uint256 assets) {
            pricesAssets += assets;
        } catch {}
    }

    function close() external noted {
        try facility.close() {} catch {}
    }

    function _drawLots() internal override {
        for (uint8 i = 0; i < 2; ++i) {
            pledges.setLot(_lotOf(i), 500_000e6, 3, address(facility));
            facility.draw(_lotOf(i), i == 0 ? 400_000e6 : 200_000e6 + 1);
        }
    }

    function _lotOf(uint8 lot) private pure returns (LotId) {
        return LotId.wrap(1 + (lot % 2));
    }

    function _isLeft(LotId lotId) private view returns (bool) {
        return facility.isPledged(lotId) && rent.purchaserOf(rent.leaseOf(lotId)) == address(0);
    }

    /// @dev The price at which a lot is offered; 0 if it is not.
    function _offerAssets(uint8 lot) private view returns (uint256) {
        try facility.auctionPriceAssets(_lotOf(lot)) returns (uint256 assets) {
            return assets;
        } catch {
            return 0;
        }
    }
}

/// @title The rules that hold for a facility's lots, and for its money to the end and after it.
abstract contract LotInvariants {
    LotPlayer public player;

    function targetContracts() external view returns (address[] memory targets) {
        targets = new address[](1);
        targets[0] = address(player);
    }

    function invariant_aPriceFallsWithTimeOnlyInEnforcement() public view {
        assert(!player.hasFallen() && !player.hasJumped());
    }

    /// @dev Every unit is in the ledger, paid out, or waits in the leases. A closed facility keeps none for itself.
    function invariant_everyUnitReachesAClassOrAFeePayee() public view {
        uint256 cameAssets = 3 * 333_333e6 + 3 + player.rentAssets() + player.donatedAssets() + player.pricesAssets();
        uint256 waitingAssets = player.rent().collectable(address(player.facility()));
        uint256 ledgerAssets = player.facility().ledgerAssets();
        assert(ledgerAssets + waitingAssets + player.claimedAssets() + player.withdrawnAssets() == cameAssets);
        assert(player.asset().balanceOf(address(player.facility())) == ledgerAssets);
        assert(player.facility().state() != State.Closed || player.facility().cashAssets() == 0);
    }

    function test_thePlayerOffersEnforcesAndSells() external {
        player.payFee(450_000e6);
        player.distribute();
        player.offer(0);
        for (uint256 i = 0; i < 5; ++i) player.wait(44);
        assert(player.facility().auctionPriceAssets(LotId.wrap(1)) == 500_000e6);
        player.enforce(2);
        assert(player.facility().state() == State.Enforcement);
        player.offer(0);
        player.wait(7);
        player.bid(0);
        assert(player.pricesAssets() == 700_000e6);
        invariant_aPriceFallsWithTimeOnlyInEnforcement();
    }
}

/// @title Those rules in a loan, which is what a guarded deployment permits.
contract LoanLotInvariants is LotInvariants {
    function setUp() external {
        player = new LotPlayer(true);
    }

    /// @dev No lease is listed, so no option may take a lot.
    function invariant_noLesseeBuysALot() public view {
        for (uint64 i = 1; i <= 2; ++i) assert(player.rent().purchaserOf(LeaseId.wrap(i)) == address(0));
    }

    function test_thePlayerSellsBothLotsAndCloses() external {
        for (uint256 i = 0; i < 14; ++i) {
            player.distribute();
            player.wait(6);
            player.declareDefault(0);
        }
        assert(player.facility().state() == State.Enforcement);
        for (uint8 i = 0; i < 2; ++i) {
            player.offer(i);
            player.wait(7);
            player.bid(i);
        }
        player.close();
        assert(player.facility().state() == State.Closed);
        player.payRent(70_000e6);
        player.donate(17);
        invariant_everyUnitReachesAClassOrAFeePayee();
    }
}

/// @title Those rules in a facility without terms, where any lessee may buy its lot for the release price.
contract ReleasedLotInvariants is LotInvariants {
    function setUp() external {
        player = new LotPlayer(false);
    }

    function invariant_theDateThatUsesTheLastLotsPriceRepaysTheSeniors() public view {
        if (player.repaidByCount() == 0 || player.facility().paymentCount() < player.repaidByCount()) return;
        for (uint256 i = 0; i < 2; ++i) {
            assert(player.facility().owedAssets(i) == 0 && player.tokens(i).lossPerShareRay() == 0);
        }
    }

    function test_thePlayerBuysTheLastLotLateAndCloses() external {
        player.wait(44);
        for (uint8 i = 0; i < 2; ++i) player.revalue(i, 0);
        for (uint8 i = 0; i < 2; ++i) player.purchase(i);
        assert(player.repaidByCount() == 2);
        player.distribute();
        assert(player.facility().owedAssets(0) != 0);
        player.distribute();
        invariant_theDateThatUsesTheLastLotsPriceRepaysTheSeniors();
        for (uint8 i = 0; i < 2; ++i) player.handOver(i);
        player.close();
        assert(player.facility().state() == State.Closed);
        player.payRent(70_000e6);
        player.donate(17);
        invariant_everyUnitReachesAClassOrAFeePayee();
    }
}
