// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Strings} from "@openzeppelin/contracts/utils/Strings.sol";
import {ReentrancyGuardTransient} from "@openzeppelin/contracts/utils/ReentrancyGuardTransient.sol";
import {CollateralIncome} from "../../contracts/credit/CollateralIncome.sol";
import {IMarkets} from "../../contracts/credit/IMarkets.sol";
import {KinkedRate} from "../../contracts/credit/KinkedRate.sol";
import {Id, Market, MarketParams} from "../../contracts/credit/Market.sol";
import {MockPrice} from "../../contracts/mocks/MockPrice.sol";
import {MockShare} from "../../contracts/mocks/MockShare.sol";
import {MockToken} from "../../contracts/mocks/MockToken.sol";
import {deployMarkets, vm} from "./Vm.sol";

/// The random input of any step.
struct Move {
    uint8 which;
    uint8 who;
    uint8 other;
    uint64 amount;
    bool choice;
}

/// @title Plays three accounts and the fee recipient on three markets that share their tokens. Each market has its own
/// price source, which may still have a price when it is ending. The loan token, which everybody authorized, tries to
/// reenter in the middle of each call.
contract MarketsPlayer {
    struct Holding {
        uint256 supplyShares;
        uint256 borrowShares;
        uint256 postedShares;
        uint256 heldAssets;
    }

    uint256 private constant MARKETS = 3;
    /// The last account is the fee recipient.
    uint256 private constant ACCOUNTS = 4;

    IMarkets private immutable _markets;
    MockToken private immutable _loan;
    MockShare private immutable _share;
    MarketParams[MARKETS] private _params;
    address[ACCOUNTS] private _accounts = [address(0xA11CE), address(0xB0B), address(0xCA401), address(0xFEE)];
    /// The price of each market; 0 while it has none.
    uint256[MARKETS] private _prices;
    bool[MARKETS] private _wasCollected;
    uint256 private _donatedAssets;
    uint256 private _donatedShares;
    uint256 private _repaymentCount;
    bytes private _hookCall;
    /// @notice How often the history has reached a state.
    mapping(string state => uint256) public reachedCount;
    /// @notice The first rule that was broken. It is stored here because the runner ignores steps that revert.
    string public broken;
    mapping(string rule => bool) public isBroken;

    error Collected(uint256[ACCOUNTS] assets);

    /// @dev Each market starts with three deposits, a paid loan and a held one. The last one is ending.
    constructor() {
        _markets = deployMarkets(address(this));
        _loan = new MockToken(6);
        _share = new MockShare(_loan, 6);
        address steep = address(new KinkedRate(0.01e18, 0.2e18, 10e18, 0.8e18));
        address mild = address(new KinkedRate(0.04e18, 0.07e18, 0.15e18, 0.9e18));
        _markets.enableIrm(steep);
        _markets.enableIrm(mild);
        _markets.enableLltv(0.5e18);
        _markets.setFeeRecipient(_accounts[ACCOUNTS - 1]);
        for (uint256 i; i < ACCOUNTS; ++i) _fund(_accounts[i]);
        for (uint256 i; i < MARKETS; ++i) {
            address oracle = address(new MockPrice());
            _params[i] = MarketParams(address(_loan), address(_share), oracle, i == 1 ? mild : steep, 0.5e18);
            _openMarket(i);
        }
        _oracle(MARKETS - 1).setEnding(true);
    }

    /// @dev Compares a market after a step with what it was before. Half of the steps accrue the interest themselves.
    modifier step(Move memory m) {
        (m.which, m.who) = (uint8(m.which % MARKETS), uint8(m.who % ACCOUNTS));
        if (m.other % 2 == 0) _markets.accrueInterest(_params[m.which]);
        Market memory old = _totals(m.which);
        Holding[ACCOUNTS] memory had = _holdings(m.which);
        bool wasCollected = _wasCollected[m.which];
        if (_hookCall.length > 0) _loan.setHook(address(_markets), _hookCall);
        _;
        _checkHook();
        _checkTotals(old, _totals(m.which), wasCollected);
        if (msg.sig != this.recover.selector) _checkSecurity(had, _holdings(m.which));
    }

    // Depositors

    function supply(Move memory m) external step(m) {
        (uint256 assets, uint256 shares) = _split(1 + (m.amount % 1e11), m.choice);
        bool hasPrice = _prices[m.which] != 0 || _totals(m.which).totalBorrowShares == 0;
        bool isOpen = hasPrice && !_isWindingUp(m.which);
        bool isDone = _send(m, abi.encodeCall(IMarkets.supply, (_params[m.which], assets, shares, _who(m), "")));
        _check("a deposit is taken exactly with a price and without a wind-up", isDone == isOpen);
        _reach("a deposit", isDone);
    }

    /// @dev Asks for all that the depositor can have, or for a part of it.
    function withdraw(Move memory m) external step(m) {
        Market memory totals = _totals(m.which);
        uint256 assets =
            (_holding(m.which, m.who).supplyShares * (totals.totalSupplyAssets + 1)) / (totals.totalSupplyShares + 1e6);
        assets = Math.min(assets, totals.totalSupplyAssets - totals.totalBorrowAssets);
        if (assets == 0) return;
        if (m.choice) assets = 1 + (m.amount % assets);
        bool isOpen = !_isWindingUp(m.which);
        bool isDone = _send(m, abi.encodeCall(IMarkets.withdraw, (_params[m.which], assets, 0, _who(m), _who(m))));
        _check("idle cash can be withdrawn exactly without a wind-up", isDone == isOpen);
        _reach("a withdrawal", isDone);
    }

    /// @dev One account collects, or it and all after it.
    function collect(Move memory m) external step(m) {
        do _collect(m); while (m.choice && ++m.who < ACCOUNTS);
    }

    function _collect(Move memory m) private {
        bool isOpen = _isWindingUp(m.which);
        uint256 hadAssets = _loan.balanceOf(_who(m));
        bool isAgain = _markets.collectedAssets(_id(m.which), _who(m)) != 0;
        bool isDone = _send(m, abi.encodeCall(IMarkets.collect, (_params[m.which], _who(m), _who(m))));
        _check("a depositor can collect exactly in a wind-up", isDone == isOpen);
        if (isDone) _wasCollected[m.which] = true;
        bool isPaid = _loan.balanceOf(_who(m)) > hadAssets;
        _reach("a first collection", isPaid && !isAgain);
        _reach("a later collection", isPaid && isAgain);
        _reach("a collection of fees", isPaid && m.who == ACCOUNTS - 1);
    }

    // Borrowers

    /// @dev Asks for up to a tenth more than the shares allow.
    function borrow(Move memory m) external step(m) {
        uint256 roomAssets = Math.saturatingSub(_limit(m, 50), _owed(m));
        (uint256 assets, uint256 shares) = _split(1 + (m.amount % ((roomAssets * 11) / 10 + 1)), m.choice);
        uint256 hadAssets = _loan.balanceOf(_who(m));
        if (!_send(m, abi.encodeCall(IMarkets.borrow, (_params[m.which], assets, shares, _who(m), _who(m))))) return;
        _check("a new loan is at most half of the shares' price", _owed(m) <= _limit(m, 50));
        _check("a new loan is held", _loan.balanceOf(_who(m)) == hadAssets);
        _check("nothing is lent after a collection or in a pause", _mayLend(m.which));
        _reach("a loan", true);
    }

    /// @dev Settles the loans of all accounts, so that each outcome is frequent. In a quarter of these steps, an
    /// account with held money repays its debt first.
    function settleLoans(Move memory m) external step(m) {
        _markets.accrueInterest(_params[m.which]);
        for (m.who = 0; m.who < ACCOUNTS; ++m.who) {
            if (_holding(m.which, m.who).heldAssets == 0) continue;
            if (m.other % 4 == 3)
                _send(m, abi.encodeCall(IMarkets.repay, (_params[m.which], 0, 2 ** 120, _who(m), "")));
            _settle(m);
        }
    }

    function repay(Move memory m) external step(m) {
        (uint256 assets, uint256 shares) = (1 + (m.amount % (_owed(m) + 1)), 0);
        if (m.choice) (assets, shares) = (0, type(uint120).max);
        bool hadDebt = _owed(m) != 0;
        bool isDone = _send(m, abi.encodeCall(IMarkets.repay, (_params[m.which], assets, shares, _who(m), "")));
        _check("a debt can always be repaid in full", !m.choice || (isDone && _owed(m) == 0));
        ++_repaymentCount;
        _reach("a repayment", isDone && hadDebt);
    }

    function supplyCollateral(Move memory m) external step(m) {
        _send(m, abi.encodeCall(IMarkets.supplyCollateral, (_params[m.which], 1 + (m.amount % 1e11), _who(m), "")));
    }

    function withdrawCollateral(Move memory m) external step(m) {
        uint256 shares = _pickShares(m);
        if (shares == 0) return;
        bool isDone = _send(
            m,
            abi.encodeCall(IMarkets.withdrawCollateral, (_params[m.which], shares, _who(m), _who(m)))
        );
        _check("shares without debt can be withdrawn", isDone || _owed(m) != 0);
        _reach("shares that a debt keeps", !isDone);
    }

    function repayAndWithdraw(Move memory m) external step(m) {
        uint256 shares = _pickShares(m);
        if (shares == 0) return;
        bool isDone = _send(m, abi.encodeCall(IMarkets.repayAndWithdraw, (_params[m.which], shares, _who(m), _who(m))));
        _check("shares can always leave with their part of the debt", isDone);
        ++_repaymentCount;
        _reach("a partial release", _owed(m) != 0);
    }

    /// @dev The wallet is lost for this step only, so that it goes on playing.
    function recover(Move memory m) external step(m) {
        _markets.accrueInterest(_params[m.which]); // the fee would change a deposit
        uint256 lostIndex = (m.who + 1 + (m.amount % (ACCOUNTS - 1))) % ACCOUNTS;
        (Holding memory lost, Holding memory next) = (_holding(m.which, lostIndex), _holding(m.which, m.who));
        _share.setSuccessor(_accounts[lostIndex], _who(m));
        _send(m, abi.encodeCall(IMarkets.recover, (_params[m.which], _accounts[lostIndex])));
        _share.setSuccessor(_accounts[lostIndex], address(0));
        next.borrowShares += lost.borrowShares;
        next.postedShares += lost.postedShares;
        next.heldAssets += lost.heldAssets;
        bytes memory expected = abi.encode(Holding(lost.supplyShares, 0, 0, 0), next);
        bytes memory found = abi.encode(_holding(m.which, lostIndex), _holding(m.which, m.who));
        _check("a recovery moves shares, debt and held money together", keccak256(found) == keccak256(expected));
        _reach("a recovery of a debt and held money", lost.borrowShares != 0 && lost.heldAssets != 0);
    }

    // Income

    function payIncome(Move memory m) external {
        _loan.mint(address(this), m.amount % 1e11);
        _loan.approve(address(_share), m.amount % 1e11);
        _share.pay(m.amount % 1e11);
    }

    function claimIncome(Move memory m) external step(m) {
        uint256 owedAssets = _markets.claimableIncome(_params[m.which], _who(m));
        uint256 hadAssets = _loan.balanceOf(_who(m));
        bool isDone = _send(m, abi.encodeCall(IMarkets.claimIncome, (_params[m.which], _who(m), _who(m))));
        _check("income leaves exactly without debt", isDone == (_owed(m) == 0));
        _check("a claim pays the claimable income", !isDone || _loan.balanceOf(_who(m)) == hadAssets + owedAssets);
        _reach("a claim of income", isDone && owedAssets != 0);
    }

    function repayFromIncome(Move memory m) external step(m) {
        (uint256 assets, ) = _markets.repayFromIncome(_params[m.which], _who(m));
        bool isSwept = _owed(m) == 0 || _markets.claimableIncome(_params[m.which], _who(m)) == 0;
        _check("a sweep leaves no income beside a debt", isSwept);
        ++_repaymentCount;
        _reach("a sweep", assets != 0);
        _reach("a sweep in a wind-up", assets != 0 && _isWindingUp(m.which));
    }

    // The world around the markets

    function showAlive(Move memory) external {
        for (uint256 i; i < MARKETS; ++i) _oracle(i).setAlive(block.timestamp);
    }

    function movePrice(Move memory m) external {
        _setPrice(m.which % MARKETS, m.other % 8 == 7 ? 0 : 0.3e36 + uint256(m.amount % 900) * 1e33);
    }

    /// @dev A quarter of these steps end a facility; the others switch the guardian's pause, or lift it.
    function govern(Move memory m) external {
        uint256 which = m.which % MARKETS;
        if (m.other % 4 == 3) _oracle(which).setEnding(true);
        else if (_markets.isBorrowingPaused(_id(which))) _markets.resumeBorrowing(_params[which]);
        else if (m.choice) _markets.pauseBorrowing(_params[which]);
    }

    function pass(Move memory m) external {
        vm.warp(block.timestamp + (m.amount % (m.choice ? 10 days : 5 hours)));
    }

    function donate(Move memory m) external {
        _loan.mint(address(_markets), uint32(m.amount));
        _share.mint(address(_markets), m.other);
        _donatedAssets += uint32(m.amount);
        _donatedShares += m.other;
    }

    /// @dev While the token takes a fee, is paused or returns false, nothing can be paid in.
    function misbehave(Move memory m) external step(m) {
        if (m.other % 3 == 0) _loan.setFee(100);
        if (m.other % 3 == 1) _loan.setPaused(true);
        if (m.other % 3 == 2) _loan.setReturnsFalse(true);
        uint256 assets = 100 + (m.amount % 1e9);
        bool isDone = _send(m, abi.encodeCall(IMarkets.supply, (_params[m.which], assets, 0, _who(m), "")));
        isDone = isDone || _send(m, abi.encodeCall(IMarkets.repay, (_params[m.which], assets, 0, _who(m), "")));
        _check("money that was not delivered does not count", !isDone);
        _loan.setFee(0);
        _loan.setPaused(false);
        _loan.setReturnsFalse(false);
    }

    /// @dev From now on the loan token makes this call, with authorization, in the middle of every other call.
    function arm(Move memory m) external {
        (address account, MarketParams memory market) = (_accounts[m.who % ACCOUNTS], _params[m.which % MARKETS]);
        uint256 verb = m.other % 6;
        if (verb == 0) _hookCall = abi.encodeCall(IMarkets.withdraw, (market, 1, 0, account, account));
        if (verb == 1) _hookCall = abi.encodeCall(IMarkets.borrow, (market, 1, 0, account, account));
        if (verb == 2) _hookCall = abi.encodeCall(IMarkets.repayAndWithdraw, (market, 1, account, account));
        if (verb == 3) _hookCall = abi.encodeCall(IMarkets.collect, (market, account, account));
        if (verb == 4) _hookCall = abi.encodeCall(IMarkets.settleLoan, (market, account));
        if (verb == 5) delete _hookCall;
    }

    // Rules of the whole contract

    /// @notice Checks the books of all markets, and changes none of them.
    function checkBooks() external {
        CollateralIncome.Book memory book = _markets.incomeBook(address(_share));
        (uint256 dueAssets, uint256 postedShares, uint256 incomeAssets) = (book.cashAssets, 0, 0);
        for (uint256 i; i < MARKETS; ++i) {
            Holding[ACCOUNTS] memory holdings = _holdings(i);
            dueAssets += _checkMarket(i, holdings);
            if (_isWindingUp(i)) _checkOrder(i, holdings);
            for (uint256 j; j < ACCOUNTS; ++j) {
                postedShares += holdings[j].postedShares;
                incomeAssets += _markets.claimableIncome(_params[i], _accounts[j]);
            }
        }
        uint256 cashAssets = _loan.balanceOf(address(_markets)) - _donatedAssets;
        _check("the cash covers what can be withdrawn, collected and paid out", cashAssets >= dueAssets);
        // A last repayment that rounds up leaves a unit that nobody is owed.
        _check("all cash is somebody's", cashAssets <= dueAssets + _repaymentCount);
        bool isThere = _share.balanceOf(address(_markets)) == postedShares + _donatedShares;
        _check("the posted shares are there", isThere && book.postedShares == postedShares);
        uint256 claimableAssets = _share.claimableAssets(address(_markets));
        isThere = incomeAssets <= book.cashAssets + claimableAssets && book.unclaimedAssets <= claimableAssets;
        _check("the income that is owed is there", isThere);
    }

    /// @notice Lets all accounts collect, and reverts with what each then has collected in all.
    function tryCollecting(uint256 which, bool isBackwards) external {
        uint256[ACCOUNTS] memory assets;
        for (uint256 i; i < ACCOUNTS; ++i) {
            uint256 j = isBackwards ? ACCOUNTS - 1 - i : i;
            uint256 earlierAssets = _markets.collectedAssets(_id(which), _accounts[j]);
            uint256 hadAssets = _loan.balanceOf(_accounts[j]);
            vm.prank(_accounts[j]);
            _markets.collect(_params[which], _accounts[j], _accounts[j]);
            assets[j] = earlierAssets + _loan.balanceOf(_accounts[j]) - hadAssets;
        }
        revert Collected(assets);
    }

    /// @dev Returns the market's idle cash that nobody has collected, and its held money.
    function _checkMarket(uint256 which, Holding[ACCOUNTS] memory holdings) private returns (uint256 dueAssets) {
        Market memory totals = _totals(which);
        (uint256 supplyShares, uint256 borrowShares, uint256 collectedAssets) = (0, 0, 0);
        for (uint256 i; i < ACCOUNTS; ++i) {
            supplyShares += holdings[i].supplyShares;
            borrowShares += holdings[i].borrowShares;
            collectedAssets += _markets.collectedAssets(_id(which), _accounts[i]);
            dueAssets += holdings[i].heldAssets;
        }
        bool isSum = supplyShares == totals.totalSupplyShares && borrowShares == totals.totalBorrowShares;
        _check("the positions add up to the totals", isSum);
        uint256 goneAssets = totals.totalBorrowAssets + collectedAssets;
        _check("a market pays out only its own cash", goneAssets <= totals.totalSupplyAssets);
        _reach("held money in a wind-up", dueAssets != 0 && _wasCollected[which]);
        dueAssets += Math.saturatingSub(totals.totalSupplyAssets, goneAssets);
    }

    /// @dev Both orders give the same amounts. They are in proportion to the deposits, whoever has collected before.
    function _checkOrder(uint256 which, Holding[ACCOUNTS] memory holdings) private {
        (, bytes memory forwards) = address(this).call(abi.encodeCall(this.tryCollecting, (which, false)));
        (, bytes memory backwards) = address(this).call(abi.encodeCall(this.tryCollecting, (which, true)));
        bool isEven = bytes4(forwards) == Collected.selector && keccak256(forwards) == keccak256(backwards);
        if (isEven) {
            uint256[ACCOUNTS] memory assets;
            assembly ("memory-safe") {
                assets := add(forwards, 36)
            }
            for (uint256 i; i < ACCOUNTS * ACCOUNTS; ++i) {
                (uint256 a, uint256 b) = (i / ACCOUNTS, i % ACCOUNTS);
                // The first fee shares may still be made by the trial itself.
                if (!_wasCollected[which] && (a == ACCOUNTS - 1 || b == ACCOUNTS - 1)) continue;
                isEven = isEven && assets[a] * holdings[b].supplyShares <= (assets[b] + 1) * holdings[a].supplyShares;
            }
        }
        _check("the order of collecting changes nobody's amount", isEven);
    }

    // Rules of a step

    function _settle(Move memory m) private {
        (uint256 heldAssets, uint256 borrowedAt) = _markets.heldLoan(_id(m.which), _who(m));
        (uint256 owedAssets, uint256 hadAssets) = (_owed(m), _loan.balanceOf(_who(m)));
        bool isLate = owedAssets != 0 && block.timestamp > borrowedAt + 7 days;
        bool isSafe = _mayLend(m.which) && _oracle(m.which).aliveAt() >= borrowedAt && owedAssets <= _limit(m, 60);
        bool isDue = owedAssets == 0 || (isSafe && !isLate);
        bool isDone = _send(m, abi.encodeCall(IMarkets.settleLoan, (_params[m.which], _who(m))));
        uint256 paidAssets = _loan.balanceOf(_who(m)) - hadAssets;
        _check("held money is paid out exactly when it is due", paidAssets == (isDue ? heldAssets : 0));
        _check("held money is taken back after seven days", isDone == (isDue || isLate));
        ++_repaymentCount;
        _reach("a payout with debt", isDue && owedAssets != 0);
        _reach("a payout without debt", owedAssets == 0);
        _reach("held money that waits", !isDone);
        _reach("held money that is taken back", isLate);
    }

    function _checkTotals(Market memory old, Market memory now_, bool wasCollected) private {
        _check(
            "a deposit never loses value",
            (uint256(now_.totalSupplyAssets) + 1) * (uint256(old.totalSupplyShares) + 1e6) >=
                (uint256(old.totalSupplyAssets) + 1) * (uint256(now_.totalSupplyShares) + 1e6)
        );
        // One unit may be left by the last repayment.
        _check(
            "a debt grows only by interest",
            old.lastUpdateAt != now_.lastUpdateAt ||
                uint256(now_.totalBorrowAssets) * (uint256(old.totalBorrowShares) + 1e6) <=
                    (uint256(old.totalBorrowAssets) + 1) * (uint256(now_.totalBorrowShares) + 1e6)
        );
        bool isFixed = now_.totalSupplyShares == old.totalSupplyShares;
        _check("no deposit is made or burnt after a collection", isFixed || !wasCollected);
    }

    function _checkSecurity(Holding[ACCOUNTS] memory had, Holding[ACCOUNTS] memory has) private {
        for (uint256 i; i < ACCOUNTS; ++i) {
            bool isSecured = has[i].borrowShares * had[i].postedShares <= had[i].borrowShares * has[i].postedShares;
            _check("no share leaves while it secures debt", has[i].postedShares >= had[i].postedShares || isSecured);
        }
    }

    function _checkHook() private {
        if (_hookCall.length == 0) return;
        _loan.setHook(address(0), "");
        bytes32 word = _loan.hookWord();
        if (word == 0 && !_loan.hookPassed()) return;
        bool isRefused = bytes4(word) == ReentrancyGuardTransient.ReentrancyGuardReentrantCall.selector;
        _check("no verb is entered from inside another", !_loan.hookPassed() && isRefused);
        _reach("a refused reentry", isRefused);
    }

    function _check(string memory rule, bool holds) private {
        if (holds) return;
        isBroken[rule] = true;
        if (bytes(broken).length == 0) broken = rule;
    }

    function _reach(string memory state, bool isReached) private {
        if (isReached) ++reachedCount[state];
    }

    // The start

    function _fund(address account) private {
        _loan.mint(account, 1e18);
        _share.mint(account, 1e12);
        vm.prank(account);
        _loan.approve(address(_markets), type(uint256).max);
        vm.prank(account);
        _share.approve(address(_markets), type(uint256).max);
        vm.prank(account);
        _markets.setAuthorization(address(_loan), true);
    }

    function _openMarket(uint256 which) private {
        MarketParams memory market = _params[which];
        _markets.createMarket(market);
        if (which != 1) _markets.setFee(market, 1000);
        _setPrice(which, 1e36);
        for (uint256 i; i < ACCOUNTS - 1; ++i) {
            vm.prank(_accounts[i]);
            _markets.supply(market, (i + 2) * 17_000_000_003, 0, _accounts[i], "");
            vm.prank(_accounts[i]);
            _markets.supplyCollateral(market, 70_000_000_001, _accounts[i], "");
            if (i == 2) break;
            vm.prank(_accounts[i]);
            _markets.borrow(market, 23_000_000_007, 0, _accounts[i], _accounts[i]);
        }
        _oracle(which).setAlive(block.timestamp);
        _markets.settleLoan(market, _accounts[0]);
        _oracle(which).setAlive(block.timestamp - 1);
    }

    // Calls and views

    function _send(Move memory m, bytes memory data) private returns (bool isDone) {
        vm.prank(_who(m));
        (isDone, ) = address(_markets).call(data);
    }

    function _setPrice(uint256 which, uint256 price) private {
        _prices[which] = price;
        _oracle(which).set(price, price != 0);
    }

    function _isWindingUp(uint256 which) private view returns (bool) {
        return _wasCollected[which] || (_totals(which).totalBorrowShares != 0 && _oracle(which).isEnding());
    }

    function _mayLend(uint256 which) private view returns (bool) {
        return !_wasCollected[which] && !_markets.isBorrowingPaused(_id(which));
    }

    function _owed(Move memory m) private view returns (uint256) {
        Market memory totals = _totals(m.which);
        uint256 shares = _holding(m.which, m.who).borrowShares;
        return Math.ceilDiv(shares * (uint256(totals.totalBorrowAssets) + 1), uint256(totals.totalBorrowShares) + 1e6);
    }

    function _limit(Move memory m, uint256 percent) private view returns (uint256) {
        return (((_holding(m.which, m.who).postedShares * _prices[m.which]) / 1e36) * percent) / 100;
    }

    /// @dev All of an account's posted shares in a quarter of the moves, and otherwise a part.
    function _pickShares(Move memory m) private view returns (uint256 shares) {
        shares = _holding(m.which, m.who).postedShares;
        if (shares != 0 && m.other % 4 != 3) shares = 1 + (m.amount % shares);
    }

    function _holdings(uint256 which) private view returns (Holding[ACCOUNTS] memory holdings) {
        for (uint256 i; i < ACCOUNTS; ++i) holdings[i] = _holding(which, i);
    }

    function _holding(uint256 which, uint256 who) private view returns (Holding memory held) {
        Id id = _id(which);
        (held.supplyShares, held.borrowShares, held.postedShares) = _markets.position(id, _accounts[who]);
        (held.heldAssets, ) = _markets.heldLoan(id, _accounts[who]);
    }

    function _totals(uint256 which) private view returns (Market memory) {
        return _markets.market(_id(which));
    }

    function _id(uint256 which) private view returns (Id) {
        return Id.wrap(keccak256(abi.encode(_params[which])));
    }

    function _oracle(uint256 which) private view returns (MockPrice) {
        return MockPrice(_params[which].oracle);
    }

    function _who(Move memory m) private view returns (address) {
        return _accounts[m.who];
    }

    /// @dev An amount of assets, or of shares of about the same worth.
    function _split(uint256 amount, bool inShares) private pure returns (uint256 assets, uint256 shares) {
        if (inShares) shares = amount * 1e6;
        else assets = amount;
    }
}

/// @dev The steps of a history. Each is as likely as any other.
function listSteps() pure returns (bytes4[20] memory) {
    return
        [
            MarketsPlayer.supply.selector,
            MarketsPlayer.withdraw.selector,
            MarketsPlayer.collect.selector,
            MarketsPlayer.borrow.selector,
            MarketsPlayer.settleLoans.selector,
            MarketsPlayer.repay.selector,
            MarketsPlayer.supplyCollateral.selector,
            MarketsPlayer.withdrawCollateral.selector,
            MarketsPlayer.repayAndWithdraw.selector,
            MarketsPlayer.recover.selector,
            MarketsPlayer.payIncome.selector,
            MarketsPlayer.claimIncome.selector,
            MarketsPlayer.repayFromIncome.selector,
            MarketsPlayer.showAlive.selector,
            MarketsPlayer.movePrice.selector,
            MarketsPlayer.govern.selector,
            MarketsPlayer.pass.selector,
            MarketsPlayer.donate.selector,
            MarketsPlayer.misbehave.selector,
            MarketsPlayer.arm.selector
        ];
}

/// @dev Plays a history like one of the runner's, but the same each time. It checks the books after every eighth step.
function playHistory(uint256 seed) returns (MarketsPlayer player) {
    player = new MarketsPlayer();
    bytes4[20] memory steps = listSteps();
    for (uint256 i = 1; i <= 64; ++i) {
        seed = uint256(keccak256(abi.encode(seed)));
        Move memory m = Move(
            uint8(seed),
            uint8(seed >> 8),
            uint8(seed >> 16),
            uint64(seed >> 24),
            (seed >> 88) % 2 == 1
        );
        (bool isDone, ) = address(player).call(abi.encodeWithSelector(steps[(seed >> 96) % steps.length], m));
        require(
            isDone || bytes(player.broken()).length != 0,
            string.concat("step ", Strings.toString((seed >> 96) % steps.length), " reverted")
        );
        if (i % 8 == 0) player.checkBooks();
    }
}

/// @title The markets keep the rules of `MarketsPlayer` after any steps.
contract MarketsInvariants {
    struct FuzzSelector {
        address addr;
        bytes4[] selectors;
    }

    MarketsPlayer private _player;

    function setUp() external {
        _player = new MarketsPlayer();
    }

    function targetContracts() external view returns (address[] memory targets) {
        targets = new address[](1);
        targets[0] = address(_player);
    }

    function targetSelectors() external view returns (FuzzSelector[] memory targets) {
        bytes4[20] memory steps = listSteps();
        targets = new FuzzSelector[](1);
        targets[0] = FuzzSelector(address(_player), new bytes4[](steps.length));
        for (uint256 i; i < steps.length; ++i) targets[0].selectors[i] = steps[i];
    }

    function invariant_noRuleIsBroken() external {
        _player.checkBooks();
        require(bytes(_player.broken()).length == 0, _player.broken());
    }

    /// @dev Twelve histories, where the runner plays 64. Their number is limited by the runner's memory.
    function test_historiesReachEveryState() external {
        string[19] memory states = [
            "a deposit",
            "a withdrawal",
            "a loan",
            "held money that waits",
            "a payout with debt",
            "a payout without debt",
            "held money that is taken back",
            "a repayment",
            "a partial release",
            "shares that a debt keeps",
            "a recovery of a debt and held money",
            "a claim of income",
            "a sweep",
            "a sweep in a wind-up",
            "held money in a wind-up",
            "a first collection",
            "a later collection",
            "a collection of fees",
            "a refused reentry"
        ];
        uint256[19] memory counts;
        for (uint256 seed; seed < 12; ++seed) {
            MarketsPlayer player = playHistory(seed);
            require(bytes(player.broken()).length == 0, player.broken());
            for (uint256 i; i < states.length; ++i) counts[i] += player.reachedCount(states[i]);
        }
        (bool isEnough, string memory report) = (true, "");
        for (uint256 i; i < states.length; ++i) {
            isEnough = isEnough && counts[i] >= 2;
            report = string.concat(report, states[i], ": ", Strings.toString(counts[i]), "; ");
        }
        require(isEnough, report);
    }
}
