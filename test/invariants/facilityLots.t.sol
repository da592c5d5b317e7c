// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {State} from "../../contracts/facility/IFacility.sol";
import {LotId} from "../../contracts/units.sol";
import {FacilityPlayer} from "./facilityLedger.t.sol";
import {vm} from "./Vm.sol";

/// @title Plays a facility's lots as well: the agent offers them, bidders buy them, dates are late, and the facility closes.
contract LotPlayer is FacilityPlayer {
    uint256 public pricesAssets;
    bool public hasFallen; // an offer fell with time outside enforcement
    bool public hasJumped; // a lot was for sale below its start price when enforcement began
    bool public hasDropped; // a new auction started below the price of the last
    bool public hasOverrun; // a new auction fell below both the book value and the part of its start that it must keep

    function wait(uint8 dayCount) external {
        uint256[2] memory beforeAssets = [_offerAssets(0), _offerAssets(1)];
        vm.warp(block.timestamp + uint256(dayCount % 45) * 1 days + 1 hours);
        if (facility.state() == State.Enforcement) return;
        for (uint8 i = 0; i < 2; ++i) hasFallen = hasFallen || _offerAssets(i) < beforeAssets[i];
    }

    function revalue(uint8 lot, uint64 assets) external {
        appraisal.setLotAssets(_lotOf(lot), 0, assets % 1e12);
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

    function accelerate() external noted {
        try facility.accelerate() {} catch {}
    }

    function offer(uint8 lot) external {
        uint256 beforeAssets = _offerAssets(lot);
        try facility.startAuction(_lotOf(lot)) {
            _checkStart(lot, beforeAssets, 8000);
        } catch {}
    }

    function offerAsAgent(uint8 lot, uint64 floorAssets) external {
        uint256 beforeAssets = _offerAssets(lot);
        try facility.offerLot(_lotOf(lot), floorAssets % 6e11) {
            _checkStart(lot, beforeAssets, 5000);
        } catch {}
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

    /// @dev Compares the auction that has just started with the price before it, and looks ahead to its floor.
    function _checkStart(uint8 lot, uint256 beforeAssets, uint256 keptBps) private {
        (uint256 startAssets, uint256 startedAt) = (_offerAssets(lot), vm.getBlockTimestamp());
        hasDropped = hasDropped || startAssets < beforeAssets;
        if (facility.state() != State.Enforcement) return;
        vm.prank(address(facility));
        uint256 bookAssets = appraisal.bookAssets(_lotOf(lot));
        vm.warp(startedAt + 30 days);
        uint256 floorAssets = _offerAssets(lot);
        vm.warp(startedAt);
        hasOverrun = hasOverrun || (floorAssets < bookAssets && floorAssets < (startAssets * keptBps) / 10_000);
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

/// @title The rules that hold for a loan's lots, and for its money to the end and after it.
contract LotInvariants {
    LotPlayer public player;

    function setUp() external {
        player = new LotPlayer();
    }

    function targetContracts() external view returns (address[] memory targets) {
        targets = new address[](1);
        targets[0] = address(player);
    }

    function invariant_aPriceFallsWithTimeOnlyInEnforcement() public view {
        assert(!player.hasFallen() && !player.hasJumped());
    }

    function invariant_noAuctionStartsLowerOrFallsFurtherThanItMay() public view {
        assert(!player.hasDropped() && !player.hasOverrun());
    }

    /// @dev No lease is listed, so no option may take a lot.
    function invariant_noLesseeCanBuyALot() public view {
        for (uint64 i = 1; i <= 2; ++i) {
            if (!player.facility().isPledged(LotId.wrap(i))) continue;
            assert(player.facility().releaseAssets(LotId.wrap(i), address(player.asset())) == type(uint256).max);
        }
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
        player.offerAsAgent(0, 250_000e6);
        player.wait(30);
        player.bid(0);
        assert(player.pricesAssets() == 700_000e6);
        invariant_aPriceFallsWithTimeOnlyInEnforcement();
        invariant_noAuctionStartsLowerOrFallsFurtherThanItMay();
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
