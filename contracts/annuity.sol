// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";
import {DAY_SEC, days30360} from "./calendar.sol";
import {BPS, RAY, WAD, mulDivDown, mulDivUp} from "./units.sol";

// Interest and level payments. Rates have 27 decimals, so that the rounding error of a twelfth of a yearly rate is far
// below a cent.

// A basis point in the seven decimals of a yearly rate that published indices need.
uint256 constant BPS_E7 = 1000;

enum DayCount {
    Thirty360, // every month has 30 days (30/360 bond basis)
    Actual360, // the time that has passed, to the second, over a year of 360 days
    Actual365, // the same over a year of 365 days
    BondBasis // the 30/360 days between the two dates of a period, for dates that are not monthly
}

/// A level payment needs at least one period.
error Annuity_NoPeriods(uint256 principalAssets);
/// The balloon may not exceed the principal.
error Annuity_BalloonTooLarge(uint256 balloonAssets, uint256 principalAssets);

/// @dev (1 + rate) ^ periods, by squaring; each product is rounded down, an error below 1e-25 of the result.
function compoundRay(uint256 ratePerPeriodRay, uint256 periodCount) pure returns (uint256 factorRay) {
    factorRay = RAY;
    uint256 baseRay = RAY + ratePerPeriodRay;
    while (periodCount != 0) {
        if (periodCount % 2 == 1) factorRay = mulDivDown(factorRay, baseRay, RAY);
        periodCount /= 2;
        if (periodCount != 0) baseRay = mulDivDown(baseRay, baseRay, RAY);
    }
}

/// @dev The present value of 1 paid at the end of each of `periodCount` periods (`sumRay`), and of 1 paid once, at the
/// end of the last period (`lastRay`). In 27 decimals, each step rounded down. With d = 1 ÷ (1 + rate): doubling the
/// periods gives (sum + sum · last, last²), adding one period gives (d · (1 + sum), d · last). So the work grows with
/// the number of digits of the count, not with the count.
function presentRay(uint256 ratePerPeriodRay, uint256 periodCount) pure returns (uint256 sumRay, uint256 lastRay) {
    uint256 oneRay = (RAY * RAY) / (RAY + ratePerPeriodRay);
    lastRay = RAY;
    // Neither figure is above the count times 1, so for a count of 32 bits no product overflows.
    uint256 count = SafeCast.toUint32(periodCount);
    uint256 digit = 1;
    unchecked {
        while (2 * digit <= count) digit <<= 1;
        for (; digit != 0; digit >>= 1) {
            (sumRay, lastRay) = (sumRay + (sumRay * lastRay) / RAY, (lastRay * lastRay) / RAY);
            if (count & digit != 0) (sumRay, lastRay) = ((oneRay * (RAY + sumRay)) / RAY, (oneRay * lastRay) / RAY);
        }
    }
}

/// @dev The equal payment at the end of each period that leaves `balloonAssets` after the last one; rounded up.
function levelPaymentAssets(
    uint256 principalAssets,
    uint256 ratePerPeriodRay,
    uint256 periodCount,
    uint256 balloonAssets
) pure returns (uint256) {
    require(periodCount != 0, Annuity_NoPeriods(principalAssets));
    require(balloonAssets <= principalAssets, Annuity_BalloonTooLarge(balloonAssets, principalAssets));
    if (ratePerPeriodRay == 0) return mulDivUp(principalAssets - balloonAssets, 1, periodCount);
    uint256 factorRay = compoundRay(ratePerPeriodRay, periodCount);
    return mulDivUp(principalAssets * factorRay - balloonAssets * RAY, ratePerPeriodRay, (factorRay - RAY) * RAY);
}

/// @dev Simple interest on a principal from one time to another, rounded down; 30/360 by the bond basis.
function interestAssets(
    uint256 principalAssets,
    uint256 couponBps,
    DayCount dayCount,
    uint256 fromAt,
    uint256 toAt
) pure returns (uint256) {
    if (toAt == fromAt) return 0;
    if (dayCount == DayCount.Thirty360) dayCount = DayCount.BondBasis;
    return periodInterestAssets(principalAssets, couponBps, dayCount, fromAt, toAt, toAt);
}

/// @dev `earnedAssets` for a coupon in basis points.
function periodInterestAssets(
    uint256 principalAssets,
    uint256 couponBps,
    DayCount dayCount,
    uint256 fromAt,
    uint256 nextAt,
    uint256 toAt
) pure returns (uint256) {
    return earnedAssets(principalAssets, couponBps * BPS_E7, dayCount, fromAt, nextAt, toAt);
}

/// @dev Simple interest until `toAt` in the period from one payment date to the next, rounded down. By `Thirty360` this
/// period has 30 days, whatever its length. Days accrue by the second, so that nobody gains by buying before midnight.
function earnedAssets(
    uint256 principalAssets,
    uint256 couponE7,
    DayCount dayCount,
    uint256 fromAt,
    uint256 nextAt,
    uint256 toAt
) pure returns (uint256) {
    uint256 yearSec = (dayCount == DayCount.Actual365 ? 365 : 360) * DAY_SEC;
    if (dayCount == DayCount.Thirty360 || dayCount == DayCount.BondBasis) {
        couponE7 *= dayCount == DayCount.Thirty360 ? 30 : days30360(fromAt, nextAt);
        yearSec = 360 * (nextAt - fromAt);
    }
    return mulDivDown(principalAssets, couponE7 * (toAt - fromAt), BPS * BPS_E7 * yearSec);
}

/// @dev Interest by 30/360, `elapsedSec` after the start of a period of `periodSec`. The period's 30/360 days accrue
/// evenly over its seconds. Rounded down.
/// @param dayCouponBps the yearly coupon times the period's 30/360 days
function spreadInterestAssets(
    uint256 principalAssets,
    uint256 dayCouponBps,
    uint256 elapsedSec,
    uint256 periodSec
) pure returns (uint256) {
    return mulDivDown(principalAssets, dayCouponBps * elapsedSec, BPS * 360 * periodSec);
}

/// @dev The principal that a table leaves outstanding. `leftWad` is the part that is left, with 18 decimals. Rounded
/// down.
function tabledAssets(uint256 principalAssets, uint256 leftWad) pure returns (uint256) {
    return mulDivDown(principalAssets, leftWad, WAD);
}

/// @dev The principal that a level payment leaves outstanding, after one month of coupon is added (30/360, rounded
/// down).
function amortizedAssets(uint256 scheduledAssets, uint256 couponBps, uint256 paymentAssets) pure returns (uint256) {
    uint256 owed = scheduledAssets + mulDivDown(scheduledAssets, couponBps, BPS * 12);
    return owed > paymentAssets ? owed - paymentAssets : 0;
}
