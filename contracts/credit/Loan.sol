// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {LowLevelCall} from "@openzeppelin/contracts/utils/LowLevelCall.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

import {wasStarved} from "../accounts.sol";
import {mulDivDown, mulDivUp, WAD} from "../units.sol";
import {IPrice} from "../valuation/IPrice.sol";
import {askedPrice, NO_STORED_PRICE, steppedPrice} from "./askedPrice.sol";
import {
    Flag,
    Id,
    Ledger,
    Liquidate,
    MarketParams,
    Step,
    toAssetsDown,
    toAssetsUp,
    toSharesUp,
    Unflag
} from "./Market.sol";

// The position of a borrower in a market: its health, its flag, and its liquidation.

/// @title Functions that a price source may have beside `price`.
interface IWorth {
    /// @notice The entry price: the collateral's value without haircuts, in the scale of `price`.
    function entryPrice() external view returns (uint256 assets);

    /// @notice What the collateral's class has not been paid yet, in the scale of `price`.
    function claimPrice() external view returns (uint256 assets);

    /// @notice Is the collateral known to be worth nothing, by a value that may be acted on?
    function isWorthless() external view returns (bool);
}

/// A borrower's debt and collateral. The fields have room for all debt shares of a market, and all shares of a class.
struct Loan {
    uint120 borrowShares;
    uint96 collateralShares;
    uint40 flaggedAt; // when it was found unhealthy, in 39 bits; 0: it has no flag
    bool paysIncome; // the market's mark, copied when collateral is posted
}

/// An account's position in a market. The second word is a packed `Loan`, its fields in order from the low bits up, so
/// that a function reads and writes it once. The third has the time of the last step in its low 40 bits, and the price
/// that it stored above them. A step that is not later than the loan's flag belongs to an earlier flag.
struct Position {
    uint256 supplyShares;
    uint256 loanWord;
    uint256 stepWord;
}

/// A loan's flag as it counts now. Both times are 0 if there is no flag, or it is void.
struct Sale {
    uint256 flaggedAt;
    uint256 steppedAt; // `flaggedAt` before the first step
    uint256 storedPrice;
}

struct Liquidation {
    uint256 seizedShares;
    uint256 repaidShares;
    uint256 repaidAssets;
    uint256 badDebtShares;
    uint256 badDebtAssets;
}

using {tell} for Liquidation global;
using {withdrawSupply, load, store, saleOf, flagOrStep} for Position global;
using {flaggedSec} for Sale global;
using {
    post,
    withdraw,
    reduceDebt,
    healthOf,
    isHealthyAt,
    proveHealthy,
    checkUnhealthy,
    setFlag,
    salePrice,
    liquidate,
    writeOffBare,
    keepFlag
} for Loan global;

error Market_NotEnoughShares(Id id, address account, uint256 askedShares, uint256 heldShares);
error Market_TooMuchCollateral(Id id, address account, uint256 askedShares, uint256 maxShares);
error Market_BadPrice(Id id, uint256 answer);
error Market_Unhealthy(Id id, address borrower, uint256 owedAssets, uint256 maxAssets);
error Market_Healthy(Id id, address borrower, uint256 owedAssets, uint256 maxAssets);
error Market_AlreadyFlagged(Id id, address borrower, uint256 flaggedAt);
error Market_NotFlagged(Id id, address borrower);
error Market_PriceAbove(Id id, uint256 priceScaled, uint256 maxPriceScaled);

// Prices scale by 1e36; above the maximum a product with an amount of collateral could overflow.
uint256 constant PRICE_SCALE = 1e36;
uint256 constant MAX_PRICE = 2 ** 192;

// The bonus for liquidating a flagged position rises from a fifth to the full bonus.
uint256 constant BONUS_RISE_SEC = 6 hours;
// A step can be taken this long after the flag or the last step. At the exit price it only keeps the flag alive, and
// waits longer. A flag is void after a day without a step.
uint256 constant STEP_SEC = 1 hours;
uint256 constant RENEWAL_SEC = 12 hours;
uint256 constant FLAG_LIFE_SEC = 24 hours;

function withdrawSupply(Position storage position, Id id, address account, uint256 shares) {
    uint256 heldShares = position.supplyShares;
    require(shares <= heldShares, Market_NotEnoughShares(id, account, shares, heldShares));
    position.supplyShares = heldShares - shares;
}

function load(Position storage position) view returns (Loan memory) {
    uint256 word = position.loanWord;
    return Loan(uint120(word), uint96(word >> 120), uint40((word << 1) >> 217), word >> 255 != 0);
}

function store(Position storage position, Loan memory loan) {
    position.loanWord =
        loan.borrowShares |
        (uint256(loan.collateralShares) << 120) |
        (uint256(loan.flaggedAt) << 216) |
        (uint256(loan.paysIncome ? 1 : 0) << 255);
}

function post(Loan memory loan, Id id, address account, uint256 collateralShares) pure {
    uint256 maxShares = type(uint96).max - loan.collateralShares;
    require(collateralShares <= maxShares, Market_TooMuchCollateral(id, account, collateralShares, maxShares));
    loan.collateralShares += uint96(collateralShares);
}

function withdraw(Loan memory loan, Id id, address account, uint256 collateralShares) pure {
    uint256 heldShares = loan.collateralShares;
    require(collateralShares <= heldShares, Market_NotEnoughShares(id, account, collateralShares, heldShares));
    loan.collateralShares = uint96(heldShares - collateralShares);
}

/// @dev Subtracts repaid debt from the loan and from the market's total. A full repayment removes the flag.
function reduceDebt(Loan memory loan, Ledger memory ledger, Id id, address borrower, uint256 assets, uint256 shares) {
    uint256 owedShares = loan.borrowShares;
    require(shares <= owedShares, Market_NotEnoughShares(id, borrower, shares, owedShares));
    loan.borrowShares = uint120(owedShares - shares);
    ledger.removeDebt(assets, shares);
    if (shares == owedShares) loan.setFlag(id, borrower, 0);
}

/// @dev The debt of a loan, rounded up, and the most that it may owe at `price`, rounded down.
function healthOf(
    Loan memory loan,
    Ledger memory ledger,
    uint256 price,
    uint256 lltvWad
) pure returns (uint256 owedAssets, uint256 maxAssets) {
    owedAssets = toAssetsUp(loan.borrowShares, ledger.totalBorrowAssets, ledger.totalBorrowShares);
    maxAssets = (mulDivDown(loan.collateralShares, price, PRICE_SCALE) * lltvWad) / WAD;
}

function isHealthyAt(Loan memory loan, Ledger memory ledger, uint256 price, uint256 lltvWad) pure returns (bool) {
    (uint256 owedAssets, uint256 maxAssets) = loan.healthOf(ledger, price, lltvWad);
    return owedAssets <= maxAssets;
}

/// @dev Reverts if the loan is unhealthy, and removes the flag of a healthy one. Without debt no price is needed.
function proveHealthy(Loan memory loan, Ledger memory ledger, MarketParams memory params, Id id, address borrower) {
    if (loan.borrowShares == 0) return;
    (uint256 owedAssets, uint256 maxAssets) = loan.healthOf(ledger, priceOf(params, id), params.lltv);
    require(owedAssets <= maxAssets, Market_Unhealthy(id, borrower, owedAssets, maxAssets));
    loan.setFlag(id, borrower, 0);
}

/// @dev Reverts if the loan is healthy. Without collateral no price is needed. Returns 0 if there is no collateral, or
/// if it is worth nothing.
function checkUnhealthy(
    Loan memory loan,
    Ledger memory ledger,
    MarketParams memory params,
    Id id,
    address borrower
) view returns (uint256 price) {
    if (loan.collateralShares > 0) price = exitPriceOf(params, id);
    (uint256 owedAssets, uint256 maxAssets) = loan.healthOf(ledger, price, params.lltv);
    require(owedAssets > maxAssets, Market_Healthy(id, borrower, owedAssets, maxAssets));
}

function priceOf(MarketParams memory params, Id id) view returns (uint256 price) {
    price = IPrice(params.oracle).price();
    require(price > 0 && price <= MAX_PRICE, Market_BadPrice(id, price));
}

/// @dev The price, or 0 if the source says that the collateral is worth nothing. Reverts if there is no price for any
/// other reason. Collateral is never worthless for a source without `isWorthless`.
function exitPriceOf(MarketParams memory params, Id id) view returns (uint256) {
    (bool answered, uint256 price) = askPrice(params.oracle, IPrice.price.selector);
    if (answered && price > 0 && price <= MAX_PRICE) return price;
    (answered, price) = askPrice(params.oracle, IWorth.isWorthless.selector);
    return answered && price == 1 ? 0 : priceOf(params, id);
}

/// @dev The price at which the sale of a loan's collateral starts. An entry price can lack money that will reach the
/// class. So the start is at least the class's claim, which protects the borrower, and the debt per share, which
/// protects the lenders. It is the exit price if there is no collateral, if that is no share, or if the source has no
/// entry price.
function startPriceOf(
    Loan memory loan,
    Ledger memory ledger,
    MarketParams memory params,
    uint256 exitPrice
) view returns (uint256) {
    if (!loan.paysIncome || loan.collateralShares == 0) return exitPrice;
    (bool hasEntry, uint256 price) = optionalPrice(params.oracle, IWorth.entryPrice.selector);
    if (!hasEntry) return exitPrice;
    (, uint256 claimPrice) = optionalPrice(params.oracle, IWorth.claimPrice.selector);
    uint256 owedAssets = toAssetsUp(loan.borrowShares, ledger.totalBorrowAssets, ledger.totalBorrowShares);
    uint256 debtPrice = mulDivUp(owedAssets, PRICE_SCALE, loan.collateralShares);
    return Math.min(Math.max(Math.max(price, claimPrice), debtPrice), MAX_PRICE);
}

/// @dev A price that a source need not have; 0 if it lacks the function.
function optionalPrice(address oracle, bytes4 question) view returns (bool answered, uint256 price) {
    uint256 gasUnits = gasleft();
    (answered, price) = askPrice(oracle, question);
    if (answered) return (true, price);
    // A source that has the function and refuses has no price to act on. One that ran out of gas may have it.
    if (LowLevelCall.returnDataSize() != 0 || wasStarved(gasUnits)) LowLevelCall.bubbleRevert();
    return (false, 0);
}

/// @dev The word that a price source returns, if it has the function.
function askPrice(address oracle, bytes4 question) view returns (bool answered, uint256 word) {
    bytes32 answer;
    (answered, answer, ) = LowLevelCall.staticcallReturn64Bytes(oracle, abi.encodePacked(question));
    return (answered && LowLevelCall.returnDataSize() == 32, uint256(answer));
}

/// @dev Sets the flag, or removes it (0), and emits an event. Does nothing if the flag is the same already.
function setFlag(Loan memory loan, Id id, address borrower, uint256 flaggedAt) {
    if (flaggedAt == loan.flaggedAt) return;
    loan.flaggedAt = uint40(flaggedAt);
    if (flaggedAt == 0) emit Unflag(id, msg.sender, borrower);
    else emit Flag(id, msg.sender, borrower, flaggedAt);
}

/// @dev The flag of a position's loan, with its last step. Only shares take steps.
function saleOf(Position storage position, Loan memory loan) view returns (Sale memory sale) {
    sale.storedPrice = NO_STORED_PRICE;
    uint256 flaggedAt = loan.flaggedAt;
    if (flaggedAt == 0) return sale;
    uint256 word = loan.paysIncome ? position.stepWord : 0;
    uint256 steppedAt = Math.max(flaggedAt, uint40(word));
    if (block.timestamp >= steppedAt + FLAG_LIFE_SEC) return sale;
    (sale.flaggedAt, sale.steppedAt) = (flaggedAt, steppedAt);
    if (steppedAt > flaggedAt) sale.storedPrice = word >> 40;
}

/// @dev Flags an unhealthy loan, or takes the next step of its flag. A loan that starts at the exit price takes none.
function flagOrStep(
    Position storage position,
    Loan memory loan,
    Ledger memory ledger,
    MarketParams memory params,
    Id id,
    address borrower,
    uint256 exitPrice
) {
    Sale memory sale = position.saleOf(loan);
    if (sale.flaggedAt == 0) return loan.setFlag(id, borrower, block.timestamp);
    uint256 startPrice = startPriceOf(loan, ledger, params, exitPrice);
    uint256 waitSec = askedPrice(sale.storedPrice, exitPrice, startPrice) > exitPrice ? STEP_SEC : RENEWAL_SEC;
    bool isDue = startPrice > exitPrice && block.timestamp >= sale.steppedAt + waitSec;
    require(isDue, Market_AlreadyFlagged(id, borrower, sale.flaggedAt));
    uint256 price = steppedPrice(sale.storedPrice, exitPrice, startPrice);
    position.stepWord = (price << 40) | block.timestamp;
    emit Step(id, msg.sender, borrower, price);
}

/// @dev How long the loan has been flagged; 0 without a flag.
function flaggedSec(Sale memory sale) view returns (uint256) {
    return sale.flaggedAt == 0 ? 0 : block.timestamp - sale.flaggedAt;
}

/// @dev The worth of the collateral that a liquidator gets for one unit repaid: 1 plus the bonus, rounded down. At the
/// flag the bonus is a fifth of the market's full bonus, and it rises to that in a straight line. The full bonus is
/// min(0.15, 1 / (1 − 0.3 · (1 − LLTV)) − 1).
function incentiveWad(uint256 lltvWad, uint256 sinceFlagSec) pure returns (uint256) {
    // A market's LLTV is below 1, and every other figure here is at most 1e36.
    unchecked {
        uint256 fullWad = Math.min(1.15e18, (WAD * WAD) / (WAD - (0.3e18 * (WAD - lltvWad)) / WAD)) - WAD;
        uint256 risenSec = BONUS_RISE_SEC + 4 * Math.min(sinceFlagSec, BONUS_RISE_SEC);
        return WAD + (fullWad * risenSec) / (5 * BONUS_RISE_SEC);
    }
}

/// @dev The price that a liquidator pays for a share: the asked price less the bonus, rounded up.
function salePrice(
    Loan memory loan,
    Sale memory sale,
    Ledger memory ledger,
    MarketParams memory params,
    uint256 exitPrice
) view returns (uint256) {
    uint256 price = askedPrice(sale.storedPrice, exitPrice, startPriceOf(loan, ledger, params, exitPrice));
    return Math.ceilDiv(price * WAD, incentiveWad(params.lltv, sale.flaggedSec()));
}

/// @dev Subtracts a liquidation from the totals and the loan. The amount asked for (`seizedShares` or `repaidShares`,
/// the other is 0) is cut to the posted collateral and the debt. Repaid rounds up, seized down.
/// @param price loan assets that the liquidator pays per collateral share, with the bonus taken off. At 0 it pays
/// nothing and takes all collateral, whatever it asked for.
function liquidate(
    Loan memory loan,
    Ledger memory ledger,
    uint256 price,
    uint256 seizedShares,
    uint256 repaidShares
) pure returns (Liquidation memory result) {
    (uint256 owedShares, uint256 postedShares) = (loan.borrowShares, loan.collateralShares);
    if (price == 0) {
        loan.collateralShares = 0;
        result.seizedShares = postedShares;
        return result;
    }
    (uint256 totalAssets, uint256 totalShares) = (ledger.totalBorrowAssets, ledger.totalBorrowShares);
    if (repaidShares == 0) {
        seizedShares = Math.min(seizedShares, postedShares);
        repaidShares = toSharesUp(mulDivUp(seizedShares, price, PRICE_SCALE), totalAssets, totalShares);
    } else {
        repaidShares = Math.min(repaidShares, owedShares);
        seizedShares = mulDivDown(toAssetsDown(repaidShares, totalAssets, totalShares), PRICE_SCALE, price);
    }
    if (repaidShares > owedShares) {
        repaidShares = owedShares;
        seizedShares = mulDivDown(toAssetsDown(repaidShares, totalAssets, totalShares), PRICE_SCALE, price);
    } else if (seizedShares > postedShares) {
        seizedShares = postedShares;
        repaidShares = toSharesUp(mulDivUp(seizedShares, price, PRICE_SCALE), totalAssets, totalShares);
    }
    result.seizedShares = seizedShares;
    result.repaidShares = repaidShares;
    result.repaidAssets = toAssetsUp(repaidShares, totalAssets, totalShares);
    ledger.removeDebt(result.repaidAssets, repaidShares);
    loan.borrowShares = uint120(owedShares - repaidShares);
    loan.collateralShares = uint96(postedShares - seizedShares);
}

/// @dev Writes off the debt of a loan that has no collateral left, except the part that `unpaidAssets` of its income
/// will repay. The lenders bear the loss.
function writeOffBare(Loan memory loan, Ledger memory ledger, Liquidation memory result, uint256 unpaidAssets) pure {
    if (loan.collateralShares > 0) return;
    uint256 keptShares;
    if (unpaidAssets > 0) (, keptShares) = ledger.debtIn(unpaidAssets, 0);
    if (loan.borrowShares <= keptShares) return;
    result.badDebtShares = loan.borrowShares - keptShares;
    result.badDebtAssets = ledger.writeOff(result.badDebtShares);
    loan.borrowShares = uint120(keptShares);
}

/// @dev Updates the flag after a liquidation. A healthy loan loses its flag; an unhealthy one keeps it, or gets one
/// now.
function keepFlag(
    Loan memory loan,
    Sale memory sale,
    Ledger memory ledger,
    MarketParams memory params,
    Id id,
    address borrower,
    uint256 price
) {
    if (loan.isHealthyAt(ledger, price, params.lltv)) loan.setFlag(id, borrower, 0);
    else if (sale.flaggedAt == 0) loan.setFlag(id, borrower, block.timestamp);
}

function tell(Liquidation memory done, Id id, address borrower) {
    emit Liquidate(
        id,
        msg.sender,
        borrower,
        done.repaidAssets,
        done.repaidShares,
        done.seizedShares,
        done.badDebtAssets,
        done.badDebtShares
    );
}
