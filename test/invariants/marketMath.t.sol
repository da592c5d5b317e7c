// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Market_Unhealthy, MAX_PRICE, Position, PRICE_SCALE} from "../../contracts/credit/Loan.sol";
import {growthWad, Id, Ledger, VIRTUAL_ASSETS, VIRTUAL_SHARES} from "../../contracts/credit/Market.sol";
import {mulDivDown, WAD} from "../../contracts/units.sol";

/// @title Checks every rounding of a market against its exact inequality, for amounts up to 2^96 assets.
contract MarketMathTest {
    Position private _position;

    function testFuzz_payingInRoundsSharesDownAndAssetsUp(
        uint96 total,
        uint112 totalShares,
        uint96 amount
    ) external pure {
        Ledger memory ledger;
        (ledger.totalSupplyAssets, ledger.totalBorrowAssets) = (total, total);
        (ledger.totalSupplyShares, ledger.totalBorrowShares) = (totalShares, totalShares);
        (uint256 a, uint256 s) = (uint256(total) + VIRTUAL_ASSETS, uint256(totalShares) + VIRTUAL_SHARES);
        uint256 given = uint256(amount) + 1;

        (uint256 assets, uint256 shares) = ledger.supplyIn(given, 0);
        assert(assets == given && shares * a <= given * s && (shares + 1) * a > given * s);
        (assets, shares) = ledger.supplyIn(0, given);
        assert(shares == given && assets * s >= given * a && (assets - 1) * s < given * a);

        (assets, shares) = ledger.debtIn(given, 0);
        assert(assets == given && shares * a <= given * s && (shares + 1) * a > given * s);
        (assets, shares) = ledger.debtIn(0, given);
        assert(shares == given && assets * s >= given * a && (assets - 1) * s < given * a);
    }

    function testFuzz_takingOutRoundsSharesUpAndAssetsDown(
        uint96 total,
        uint112 totalShares,
        uint96 amount
    ) external pure {
        Ledger memory ledger;
        (ledger.totalSupplyAssets, ledger.totalBorrowAssets) = (total, total);
        (ledger.totalSupplyShares, ledger.totalBorrowShares) = (totalShares, totalShares);
        (uint256 a, uint256 s) = (uint256(total) + VIRTUAL_ASSETS, uint256(totalShares) + VIRTUAL_SHARES);
        uint256 given = uint256(amount) + 1;

        (uint256 assets, uint256 shares) = ledger.supplyOut(given, 0);
        assert(assets == given && shares * a >= given * s && (shares - 1) * a < given * s);
        (assets, shares) = ledger.supplyOut(0, given);
        assert(shares == given && assets * s <= given * a && (assets + 1) * s > given * a);

        (assets, shares) = ledger.debtOut(given, 0);
        assert(assets == given && shares * a >= given * s && (shares - 1) * a < given * s);
        (assets, shares) = ledger.debtOut(0, given);
        assert(shares == given && assets * s <= given * a && (assets + 1) * s > given * a);
    }

    function testFuzz_debtRoundsUpAndItsLimitDown(
        uint96 total,
        uint112 totalShares,
        uint112 owedShares,
        uint64 postedShares,
        uint96 price,
        uint64 limit
    ) external {
        Ledger memory ledger;
        (ledger.totalBorrowAssets, ledger.totalBorrowShares) = (total, totalShares);
        (_position.borrowShares, _position.collateralShares) = (owedShares, postedShares);
        uint256 priceUp = uint256(price) * 1e12; // around par: 2^96 · 1e12 = 8e40
        uint256 maxAssets = (((postedShares * priceUp) / PRICE_SCALE) * (limit % WAD)) / WAD;
        bool isWithin = owedShares * (total + VIRTUAL_ASSETS) <= maxAssets * (totalShares + VIRTUAL_SHARES);
        assert(_passes(ledger, priceUp, limit % WAD) == isWithin);
    }

    /// @dev Two depositors get no more together than is not lent, and a repayment lowers neither's part.
    function testFuzz_cashIsSharedRoundedDownAndOnlyRises(
        uint96 idle,
        uint96 owed,
        uint96 repaid,
        uint112 shares,
        uint112 otherShares
    ) external pure {
        Ledger memory ledger;
        (ledger.totalSupplyAssets, ledger.totalBorrowAssets) = (uint104(idle) + owed, owed);
        ledger.totalSupplyShares = uint120(shares) + otherShares;
        uint256 assets = ledger.cashOf(shares);
        uint256 s = ledger.totalSupplyShares + VIRTUAL_SHARES;
        assert(assets * s <= shares * (idle + VIRTUAL_ASSETS) && (assets + 1) * s > shares * (idle + VIRTUAL_ASSETS));
        assert(assets + ledger.cashOf(otherShares) <= idle);
        ledger.removeDebt(repaid, 0);
        assert(ledger.cashOf(shares) >= assets);
    }

    function testFuzz_interestKeepsEveryTotalInItsBits(
        uint104 supplied,
        uint104 borrowed,
        uint120 shares,
        uint64 rate,
        uint32 elapsedSec,
        uint16 fee
    ) external pure {
        Ledger memory ledger;
        (ledger.totalSupplyAssets, ledger.totalBorrowAssets) = (supplied, borrowed);
        if (borrowed > supplied) (ledger.totalSupplyAssets, ledger.totalBorrowAssets) = (borrowed, supplied);
        (ledger.totalSupplyShares, ledger.feeBps) = (shares, fee % 2501);
        (uint256 hadAssets, uint256 owedAssets) = (ledger.totalSupplyAssets, ledger.totalBorrowAssets);

        (uint256 interestAssets, uint256 feeShares) = ledger.accrue(rate, elapsedSec);

        assert(ledger.totalSupplyAssets == hadAssets + interestAssets);
        assert(ledger.totalBorrowAssets == owedAssets + interestAssets);
        assert(ledger.totalSupplyShares == shares + feeShares);
        // The fee's shares are worth at most the fee.
        uint256 worth = mulDivDown(
            feeShares,
            ledger.totalSupplyAssets + VIRTUAL_ASSETS,
            ledger.totalSupplyShares + VIRTUAL_SHARES
        );
        assert(worth * 1e4 <= interestAssets * ledger.feeBps);
    }

    function testFuzz_growthIsThreeTermsOfTheExponential(uint64 rate, uint32 elapsedSec) external pure {
        uint256 x = (uint256(rate) * elapsedSec) % (4 * WAD);
        uint256 growth = growthWad(x, 1);
        uint256 exact = x * 6 * WAD * WAD + x * x * 3 * WAD + x * x * x; // times 6e36
        assert(growth * 6 * WAD * WAD <= exact);
        assert((growth + 4) * 6 * WAD * WAD > exact);
    }

    /// @dev No price up to the largest overflows with as much collateral and debt as a position can hold.
    function testFuzz_theLimitAtTheEndsOfEveryNumber(uint120 owed, uint96 posted, uint192 price) external {
        Ledger memory ledger;
        (ledger.totalBorrowAssets, ledger.totalBorrowShares) = (type(uint104).max, owed);
        (_position.borrowShares, _position.collateralShares) = (owed, posted);
        _passes(ledger, price, WAD);
        _position.collateralShares = type(uint96).max;
        assert(_passes(ledger, MAX_PRICE, WAD));
    }

    function checkLimit(Ledger memory ledger, uint256 price, uint256 limitWad) external view {
        _position.checkLimit(ledger, Id.wrap(0), address(0), price, limitWad);
    }

    function _passes(Ledger memory ledger, uint256 price, uint256 limitWad) private view returns (bool) {
        try this.checkLimit(ledger, price, limitWad) {
            return true;
        } catch (bytes memory reason) {
            assert(bytes4(reason) == Market_Unhealthy.selector);
            return false;
        }
    }
}
