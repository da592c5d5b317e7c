// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {BPS, mulDivUp} from "../units.sol";
import {Book, Books, Class, Fee} from "./FacilityBook.sol";
import {ClassTerms, PrincipalKind, State} from "./IFacility.sol";
import {Step, StepKind, StepList, Waterfall} from "./Waterfall.sol";

/// The payment date that dues are counted for.
struct Payday {
    uint256 paymentIndex;
    uint256 dueAt;
    bool isEmpty; // no lot secures the classes any more, so all principal is due
}

/// @title Computes what each step of a payment is due, and what a payment keeps back.
library Dues {
    using Books for Book;

    /// @dev The list of steps that is used in a state.
    function listOf(State state) internal pure returns (StepList) {
        if (state == State.EarlyAmortisation) return StepList.Amortisation;
        return state == State.Enforcement ? StepList.Enforcement : StepList.Performing;
    }

    /// @dev The amount that a step is due. Residual, and Trap if it traps, are due all that there is.
    function dueOf(Book storage book, Step memory step, Payday memory date) internal view returns (uint256) {
        StepKind kind = step.kind;
        if (kind == StepKind.Residual) return type(uint256).max;
        if (kind == StepKind.Reserve) return _reserveAssets(book, date);
        if (kind == StepKind.Trap) {
            bool traps = _isTrapping(book, date.dueAt) && !_isAnticipated(book, date.dueAt);
            return traps && !_isAllDue(book, date) ? type(uint256).max : 0;
        }
        if (kind == StepKind.Fee || kind == StepKind.FeeExcess) {
            return ofFee(book.fees[step.subjectIndex], kind, 0, 1);
        }
        Class storage class = book.classes[step.subjectIndex];
        if (kind == StepKind.Interest) return class.interestDueAssets;
        (uint256 principalAssets, uint256 turboAssets) = Waterfall.splitPrincipal(
            class.outstandingAssets,
            _staysAssets(book, step.subjectIndex, date)
        );
        if (kind == StepKind.Principal) return principalAssets;
        return _isAnticipated(book, date.dueAt) ? turboAssets : 0;
    }

    /// @dev The amount that a fee's step is due, including `toComeAssets` that `dateCount` payment dates will add. Each
    /// of these dates pays the fee up to its cap.
    function ofFee(
        Fee storage fee,
        StepKind kind,
        uint256 toComeAssets,
        uint256 dateCount
    ) internal view returns (uint256) {
        (uint256 cappedAssets, uint256 excessAssets) = Waterfall.splitFee(
            fee.dueAssets + toComeAssets,
            Math.saturatingMul(fee.terms.capAssets, dateCount)
        );
        return kind == StepKind.Fee ? cappedAssets : excessAssets;
    }

    /// @dev The part of the reserve that early amortisation keeps, above its first Principal step, for the fees and the
    /// interest of later dates: all of it, until the cash that is left for principal repays the senior classes. 0 at
    /// every other step and in every other state.
    function keptAssets(
        Book storage book,
        Step memory step,
        Payday memory date,
        uint256 leftAssets
    ) internal view returns (uint256) {
        if (step.kind != StepKind.Principal || step.subjectIndex != 0) return 0;
        if (book.state != State.EarlyAmortisation) return 0;
        bool isCovered = leftAssets >= seniorAssets(book) || _isAllDue(book, date);
        return isCovered ? 0 : Math.min(book.reserveAssets, leftAssets);
    }

    /// @dev The cash that the next payment date uses above a given step of a class, by what is due now. Only rent,
    /// reserve and trapped cash (`leftAssets`) fill the reserve, so it counts as far as they reach.
    function aboveAssets(
        Book storage book,
        StepKind kind,
        uint256 classIndex,
        uint256 leftAssets
    ) internal view returns (uint256 assets) {
        Payday memory next = Payday(book.paymentCount, book.paymentAt(book.paymentCount), book.isEmpty());
        // The schedules are still those of the last date that was run. The reserve is due by the next date.
        Payday memory last = Payday(next.paymentIndex - 1, next.dueAt, next.isEmpty);
        Step[] storage steps = book.steps[uint256(listOf(book.state))];
        for (uint256 i = 0; i < steps.length; ++i) {
            Step memory step = steps[i];
            assets += keptAssets(book, step, next, Math.saturatingSub(leftAssets, assets));
            if (step.kind == kind && step.subjectIndex == classIndex) return assets;
            assets +=
                step.kind == StepKind.Reserve
                    ? Math.min(_reserveAssets(book, next), Math.saturatingSub(leftAssets, assets))
                    : dueOf(book, step, last);
        }
    }

    /// @dev The part of a shrinking reserve that the next date does not need any more.
    function freedAssets(Book storage book, uint256 dueAt) internal view returns (uint256) {
        if (book.reserveBps == 0 || book.state > State.CashTrap) return 0;
        Payday memory date = Payday(book.paymentCount, dueAt, book.isEmpty());
        return _isAllDue(book, date) ? 0 : Math.saturatingSub(book.reserveAssets, _reserveAssets(book, date));
    }

    /// @dev The outstanding principal of the senior classes.
    function seniorAssets(Book storage book) internal view returns (uint256 outstandingAssets) {
        for (uint256 i = 0; i + 1 < book.classes.length; ++i) outstandingAssets += book.classes[i].outstandingAssets;
    }

    /// @dev The principal that a date may leave outstanding in a class. A sequential class keeps its place below the
    /// others: until its last date, no smaller part of it stays than of any class above.
    function _staysAssets(
        Book storage book,
        uint256 classIndex,
        Payday memory date
    ) private view returns (uint256 staysAssets) {
        if (book.state > State.CashTrap || date.isEmpty) return 0;
        // The largest part that stays of any class above, as a fraction.
        (uint256 partAssets, uint256 wholeAssets) = (0, 1);
        for (uint256 i = 0; i <= classIndex; ++i) {
            Class storage class = book.classes[i];
            ClassTerms storage terms = class.terms;
            staysAssets = class.scheduledAssets;
            if (terms.principalKind == PrincipalKind.Sequential && date.paymentIndex + 1 < terms.termMonthCount) {
                staysAssets = mulDivUp(class.principalAssets, partAssets, wholeAssets);
            }
            staysAssets = Math.min(class.outstandingAssets, staysAssets);
            if (staysAssets * wholeAssets > partAssets * class.principalAssets) {
                (partAssets, wholeAssets) = (staysAssets, class.principalAssets);
            }
        }
    }

    /// @dev The reserve's target, or the outstanding principal of the senior classes if that is less. A reserve that
    /// shrinks needs only its part of that principal, or its floor.
    function _reserveAssets(Book storage book, Payday memory date) private view returns (uint256) {
        if (_isAllDue(book, date)) return 0;
        uint256 debtAssets = seniorAssets(book);
        uint256 assets = Math.min(book.reserveTargetAssets, debtAssets);
        if (book.reserveBps == 0) return assets;
        return Math.min(assets, Math.max(book.reserveFloorAssets, mulDivUp(debtAssets, book.reserveBps, BPS)));
    }

    /// @dev Whether each senior class is repaid, or has to be repaid on this date. No cash is kept back then.
    function _isAllDue(Book storage book, Payday memory date) private view returns (bool) {
        if (date.isEmpty) return true;
        for (uint256 i = 0; i + 1 < book.classes.length; ++i) {
            Class storage class = book.classes[i];
            if (class.outstandingAssets != 0 && date.paymentIndex + 1 < class.terms.termMonthCount) return false;
        }
        return true;
    }

    /// @dev Whether a payment date traps cash. A date that is run late also does if the trap was on at its day and was
    /// cured on a later day.
    function _isTrapping(Book storage book, uint256 dueAt) private view returns (bool) {
        return book.state == State.CashTrap || (book.state == State.Performing && book.wasTrapped(dueAt));
    }

    /// @dev Whether a payment date is at or past the anticipated repayment date.
    function _isAnticipated(Book storage book, uint256 dueAt) private view returns (bool) {
        return book.anticipatedRepaymentAt != 0 && dueAt >= book.anticipatedRepaymentAt;
    }
}
