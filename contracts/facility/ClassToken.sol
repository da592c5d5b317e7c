// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AccessManaged} from "@openzeppelin/contracts/access/manager/AccessManaged.sol";
import {Initializable} from "@openzeppelin/contracts/proxy/utils/Initializable.sol";
import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";
import {IERC20Metadata} from "@openzeppelin/contracts/token/ERC20/extensions/IERC20Metadata.sol";
import {ERC20Permit} from "@openzeppelin/contracts/token/ERC20/extensions/ERC20Permit.sol";
import {IERC20Permit} from "@openzeppelin/contracts/token/ERC20/extensions/IERC20Permit.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {EIP712} from "@openzeppelin/contracts/utils/cryptography/EIP712.sol";
import {MessageHashUtils} from "@openzeppelin/contracts/utils/cryptography/MessageHashUtils.sol";
import {IERC165} from "@openzeppelin/contracts/utils/introspection/IERC165.sol";
import {LowLevelCall} from "@openzeppelin/contracts/utils/LowLevelCall.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";
import {Nonces} from "@openzeppelin/contracts/utils/Nonces.sol";
import {isContract} from "../accounts.sol";
import {IERC7943Fungible} from "../compliance/IERC7943Fungible.sol";
import {IGate} from "../compliance/IGate.sol";
import {RAY, mulDivDown} from "../units.sol";
import {ClassDomain} from "./ClassDomain.sol";
import {IFacility} from "./IFacility.sol";
import {IPostedShares} from "./IPostedShares.sol";

/// @title The shares of one class of a facility: ERC-20, ERC-2612 and ERC-7943, with income that follows the holder.
/// @notice Shares are issued one for one with settlement assets and have their decimals.
///
/// Income. The facility accrues interest and principal to the class as a whole, in a figure per share that only grows.
/// A holder's income is what its shares earned since the start, less two parts: what they had earned before the holder
/// got them, and what it has claimed. So one accrual costs the same for 10 and 10,000 holders. Income accrued before a
/// transfer stays with the sender.
/// Principal and loss. Repaid and lost principal belong to the shares: `repaidAssets` and `writtenOffAssets` of a
/// holder count for the shares it has now, whoever was paid. One share is worth one asset less both.
/// Rounding. Income and loss per share are rounded down, and the remainder is carried into the next accrual. A holder's
/// income is kept to 10^-12 of a unit. What its shares earned is rounded down before and after each movement; a claim
/// pays whole units and leaves the fraction. So a movement changes nobody's income, and later changes it by less than
/// 10^-12 of a unit. Below 10^12 movements the sum of claims never exceeds what was accrued; above, the facility still
/// pays no more than it set aside. In the end less than a unit is left for each holder. Repaid and lost parts are
/// rounded down.
/// Compliance. The table shows which errors can refuse which movement; the first that applies is raised. No path
/// (approve and transferFrom, permit, a market in between) avoids them. Issue and refund are the facility's `mint` and
/// `burn`.
///
/// | error                                | transfer | issue | refund | forced | recovery | claim |
/// | ------------------------------------ | -------- | ----- | ------ | ------ | -------- | ----- |
/// | `ERC7943CannotSend`                  | yes      |       | yes    |        |          | yes   |
/// | `ERC7943CannotReceive`               | yes      | yes   |        | yes    | verified |       |
/// | `ClassToken_LockedUp`                | yes      |       |        |        |          |       |
/// | `ERC20InsufficientBalance`           | yes      |       | yes    | yes    | all      |       |
/// | `ERC7943InsufficientUnfrozenBalance` | yes      |       | yes    | thaws  | all      |       |
/// | `ClassToken_TooManyHolders`          | yes      | yes   |        |        |          |       |
///
/// CannotSend: the gate froze the holder. CannotReceive: the gate does not let the account receive shares (for a
/// recovery: has not verified it), or the account is a lost wallet. LockedUp: the gate's lock-up for this holder, which
/// starts at the last issue, is not over. TooManyHolders: the receiver would exceed the gate's limit of holders.
/// `canTransfer` predicts the first column, except for the balance: ERC-7943 lets it judge permissions only.
/// A frozen holder's claim stays recorded and blocks nobody else's.
/// Holders. Every account with shares has one seat, a market too: this is the register of holders, not of the people
/// behind them. If listed contracts did not count, they would have to be added when they are delisted; this count is
/// always right. An account that posts shares in a listed market keeps its seat without shares, so that they can
/// return, until it or compliance frees the seat. At the limit, shares can still move among those with a seat, and to
/// a new holder from one that gives up its seat by sending all of its shares. Only a forced transfer exceeds the limit.
/// Recovery. A lost wallet's shares, unclaimed income, frozen amount and seat move together to a verified wallet. The
/// lost wallet can neither receive nor send in this class until it is readmitted. `successorOf` returns the wallet that
/// owns what the lost one has in markets.
/// Listed contracts, such as the markets, hold shares for many accounts. So their shares can be neither frozen nor
/// recovered, and shares that accounts have posted there cannot be moved by a forced transfer. Otherwise a measure
/// against one account would hurt all of them.
/// Liveness. Holders collect their income themselves. If the settlement token refuses to pay a claim, the call reverts
/// and the claim stays recorded.
/// Roles. Only the facility issues, refunds and accrues. Freezing, forced transfers, recovery and freeing another's
/// seat need a role of the access manager.
/// Limits. Below 2^96 units (79 billion of an 18-decimal token) of shares, and of income and loss since the start.
///
/// A holder's state is one storage slot: the base's own balances stay unused and `balanceOf`, `totalSupply` and
/// `_update` are replaced together.
/// Permits. The EIP-712 domain has the class's `name()` and the clone's address. A permit that was signed under the
/// name "Rackbond Class" is valid too, with the same nonces. OpenZeppelin's ERC20Permit is not the base, because it
/// gives all clones one name.
contract ClassToken is ERC20, IERC20Permit, ClassDomain, Nonces, AccessManaged, Initializable, IERC7943Fungible {
    using SafeCast for uint256;
    using SafeCast for int256;

    struct Holder {
        uint96 shares;
        int152 otherE12; // earned by its shares, but claimed or not its own; in 1e-12 asset units
        uint8 marks; // PARTLY_FROZEN, LOST, SEAT_KEPT
    }

    /// The figures that every movement reads, in one slot.
    struct Income {
        uint176 perShareRay; // interest and principal since the start
        uint48 issuedAt; // when shares were last issued
        uint32 accrualCount;
    }

    struct Register {
        uint96 supplyShares;
        uint32 holderCount;
        uint8 decimals;
    }

    // Mark: the holder has an entry in `_frozenShares`.
    uint8 private constant PARTLY_FROZEN = 1;
    // Mark: the wallet was lost and recovered from. It can neither send nor receive.
    uint8 private constant LOST = 2;
    // Mark: the account has a seat in the register even without shares.
    uint8 private constant SEAT_KEPT = 4;

    // Converts from 27 decimals to 12.
    uint256 private constant RAY_PER_E12 = 1e15;
    uint256 private constant E12 = 1e12;

    bytes32 private constant PERMIT_TYPEHASH = keccak256(
        "Permit(address owner,address spender,uint256 value,uint256 nonce,uint256 deadline)"
    );
    bytes32 private constant DOMAIN_TYPEHASH = keccak256(
        "EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)"
    );

    string private _className;
    string private _classSymbol;
    Register private _register;
    Income private _income;
    /// @notice Interest accrued per share since the start, in assets, 27 decimals.
    uint256 public interestPerShareRay;
    /// @notice Principal written off per share since the start, in assets, 27 decimals.
    uint256 public lossPerShareRay;
    // Remainders of the divisions by the supply, in assets times 1e27. Each is below the supply.
    uint128 private _interestRemainder;
    uint128 private _principalRemainder;
    uint128 private _lossRemainder;
    mapping(address account => Holder) private _holders;
    mapping(address account => uint256) private _frozenShares;
    mapping(address lost => address) private _successors;

    event Accrued(
        uint256 indexed accrualIndex,
        uint256 interestAssets,
        uint256 principalAssets,
        uint256 interestPerShareRay,
        uint256 principalPerShareRay
    );
    event LossAccrued(uint256 lossAssets, uint256 lossPerShareRay);
    event Claimed(address indexed holder, address indexed to, uint256 assets);
    /// All that a lost wallet had was moved: its shares (`Transfer`), its unclaimed income, its frozen amount
    /// (`Frozen`).
    event Recovered(address indexed lost, address indexed to, uint256 shares, uint256 claimableAssets);
    event Readmitted(address indexed account);
    event SeatKept(address indexed account);
    event SeatFreed(address indexed account);

    /// Only the facility may do this.
    error ClassToken_NotFacility(address caller);
    /// Nobody can claim for a contract; it has to claim itself.
    error ClassToken_HolderIsContract(address holder);
    /// There is nothing to claim.
    error ClassToken_NothingToClaim(address holder);
    /// The holder may not send until its lock-up is over.
    error ClassToken_LockedUp(address holder, uint256 unlockAt);
    /// The account would exceed the gate's limit of holders.
    error ClassToken_TooManyHolders(address account, uint256 maxHolderCount);
    /// A wallet cannot be recovered to itself.
    error ClassToken_SameWallet(address account);
    /// There are no shares that could bear the loss.
    error ClassToken_NoShares(uint256 lossAssets);
    /// More income than the class can count.
    error ClassToken_TooMuchIncome(uint256 interestAssets, uint256 principalAssets);
    /// The account is not a lost wallet.
    error ClassToken_NotLost(address account);
    /// A listed contract holds shares for many accounts, so they cannot be frozen or recovered.
    error ClassToken_ListedHolder(address account);
    /// Only `unpostedShares` of a market's shares can be moved: accounts have posted the others.
    error ClassToken_PostedShares(address market, uint256 shares, uint256 unpostedShares);
    /// Only a listed contract may keep a seat for an account.
    error ClassToken_NotListed(address caller);
    /// No seat is kept for the account.
    error ClassToken_NoSeatKept(address account);

    modifier onlyFacility() {
        require(msg.sender == facility(), ClassToken_NotFacility(msg.sender));
        _;
    }

    constructor() ERC20("", "") EIP712("Rackbond Class", "1") AccessManaged(address(0)) {
        _disableInitializers();
    }

    /// @notice Initialises a clone with the settings that are not in its code. Works once, in the transaction that
    /// creates it.
    function initialize(
        string calldata name_,
        string calldata symbol_,
        address asset,
        address authority_
    ) external initializer {
        _className = name_;
        _classSymbol = symbol_;
        _register.decimals = IERC20Metadata(asset).decimals();
        _setAuthority(authority_);
    }

    // Administration

    /// @inheritdoc IERC7943Fungible
    function forcedTransfer(address from, address to, uint256 amount) external restricted returns (bool) {
        require(from != address(0), ERC20InvalidSender(from));
        require(to != address(0), ERC20InvalidReceiver(to));
        require(gate().canReceive(to), ERC7943CannotReceive(to));
        uint256 balance = balanceOf(from);
        require(amount <= balance, ERC20InsufficientBalance(from, balance, amount));
        if (_isListed(from)) {
            uint256 posted = uint256(_ask(from, abi.encodeCall(IPostedShares.postedShares, (address(this)))));
            uint256 unposted = Math.saturatingSub(balance, posted);
            require(amount <= unposted, ClassToken_PostedShares(from, amount, unposted));
        }
        if (_frozenShares[from] > balance - amount) _setFrozen(from, balance - amount);
        _move(from, to, amount, _income.perShareRay, 0);
        emit ForcedTransfer(from, to, amount);
        return true;
    }

    /// @inheritdoc IERC7943Fungible
    function setFrozenTokens(address account, uint256 amount) external restricted returns (bool) {
        require(amount <= _frozenShares[account] || !_isListed(account), ClassToken_ListedHolder(account));
        _setFrozen(account, amount);
        return true;
    }

    /// @notice Moves all that a lost wallet has to a verified wallet of the same owner: shares, unclaimed income,
    /// frozen amount, kept seat. Freezes, lock-ups and the limit of holders do not stop it. The lost wallet cannot
    /// receive shares until it is readmitted.
    function recover(address lost, address to) external restricted {
        require(lost != address(0), ERC20InvalidSender(lost));
        require(to != lost, ClassToken_SameWallet(lost));
        require(!_isListed(lost), ClassToken_ListedHolder(lost));
        require(gate().isVerified(to), ERC7943CannotReceive(to));
        uint256 frozen = _frozenShares[lost];
        if (frozen != 0) {
            _setFrozen(lost, 0);
            _setFrozen(to, Math.saturatingAdd(_frozenShares[to], frozen));
        }
        uint256 shares = _holders[lost].shares;
        _move(lost, to, shares, _income.perShareRay, 0);
        if (isSeatKept(lost)) {
            _freeSeat(lost);
            _keepSeat(to);
        }
        // The lost wallet has no shares now, so its slot holds only its unclaimed income.
        Holder storage holder = _holders[lost];
        int152 unclaimedE12 = -holder.otherE12;
        holder.otherE12 = 0;
        holder.marks |= LOST;
        _successors[lost] = to;
        _holders[to].otherE12 -= unclaimedE12;
        emit ForcedTransfer(lost, to, shares);
        emit Recovered(lost, to, shares, uint152(unclaimedE12) / E12);
    }

    /// @notice Lets a lost wallet send and receive again, as far as the gate allows. Allowances that it gave are valid
    /// again, and it owns again what it has in markets.
    function readmit(address account) external restricted {
        Holder storage holder = _holders[account];
        require(holder.marks & LOST != 0, ClassToken_NotLost(account));
        holder.marks &= ~LOST;
        delete _successors[account];
        emit Readmitted(account);
    }

    /// @notice Frees the seat that is kept for an account. Shares that it still has posted can then return only while
    /// it has other shares, or the register has room.
    function freeSeatOf(address account) external restricted {
        _freeSeat(account);
    }

    // Seats

    /// @notice Keeps a seat for an account whose shares the calling listed contract takes in. Returns false, and keeps
    /// none, if the account has no seat and the register is full.
    function keepSeat(address account) external returns (bool) {
        require(_isListed(msg.sender), ClassToken_NotListed(msg.sender));
        if (!_hasSeat(_holders[account]) && _isFull()) return false;
        _keepSeat(account);
        return true;
    }

    /// @notice Frees the seat that is kept for the caller, as `freeSeatOf` does.
    function freeSeat() external {
        _freeSeat(msg.sender);
    }

    // Facility

    /// @notice Issues shares to an account. The gate must let it receive them.
    function mint(address to, uint256 shares) external onlyFacility {
        _income.issuedAt = uint48(block.timestamp);
        _mint(to, shares);
    }

    /// @notice Burns shares for a refund. The gate must let the account send; a lock-up does not stop it.
    function burn(address from, uint256 shares) external onlyFacility {
        _burn(from, shares);
    }

    /// @notice Accrues income that the facility has set aside for this class. The class must have shares.
    function accrue(uint256 interestAssets, uint256 principalAssets) external onlyFacility {
        uint256 supply = _register.supplyShares;
        uint256 interest = interestAssets * RAY + _interestRemainder;
        uint256 principal = principalAssets * RAY + _principalRemainder;
        _interestRemainder = uint128(interest % supply);
        _principalRemainder = uint128(principal % supply);

        Income memory income = _income;
        uint256 perShareRay = income.perShareRay + interest / supply + principal / supply;
        interestPerShareRay += interest / supply;
        // This keeps the earnings of each holder within the range of its slot.
        require(
            (supply * perShareRay) / RAY_PER_E12 <= uint152(type(int152).max),
            ClassToken_TooMuchIncome(interestAssets, principalAssets)
        );
        _income = Income(perShareRay.toUint176(), income.issuedAt, income.accrualCount + 1);
        emit Accrued(
            income.accrualCount + 1,
            interestAssets,
            principalAssets,
            interestPerShareRay,
            perShareRay - interestPerShareRay
        );
    }

    /// @notice Writes off principal of the class. The class must have shares.
    function accrueLoss(uint256 lossAssets) external onlyFacility {
        uint256 supply = _register.supplyShares;
        require(supply != 0, ClassToken_NoShares(lossAssets));
        uint256 loss = lossAssets * RAY + _lossRemainder;
        _lossRemainder = uint128(loss % supply);
        lossPerShareRay += loss / supply;
        emit LossAccrued(lossAssets, lossPerShareRay);
    }

    // Claims

    /// @notice Pays the caller's unclaimed income to `to`; returns how much that was. Reverts with
    /// `ClassToken_NothingToClaim` below one unit, with `ERC7943CannotSend` while the caller is frozen.
    function claim(address to) external returns (uint256 assets) {
        return _claim(msg.sender, to);
    }

    /// @notice Pays a holder's unclaimed income to the holder itself; anyone may call. Reverts if the holder is a
    /// contract: a market books what it claims, and would not notice money that was sent to it. An
    /// account with EIP-7702 code is no contract.
    function claimFor(address holder) external returns (uint256 assets) {
        require(!isContract(holder), ClassToken_HolderIsContract(holder));
        return _claim(holder, holder);
    }

    // Permits

    /// @inheritdoc IERC20Permit
    function permit(
        address owner,
        address spender,
        uint256 value,
        uint256 deadline,
        uint8 v,
        bytes32 r,
        bytes32 s
    ) external {
        require(block.timestamp <= deadline, ERC20Permit.ERC2612ExpiredSignature(deadline));
        bytes32 permitHash = keccak256(abi.encode(PERMIT_TYPEHASH, owner, spender, value, _useNonce(owner), deadline));
        address signer = ECDSA.recover(MessageHashUtils.toTypedDataHash(DOMAIN_SEPARATOR(), permitHash), v, r, s);
        require(
            signer == owner || ECDSA.recover(_hashTypedDataV4(permitHash), v, r, s) == owner,
            ERC20Permit.ERC2612InvalidSigner(signer, owner)
        );
        _approve(owner, spender, value);
    }

    // Views

    /// @inheritdoc IERC20Permit
    function nonces(address owner) public view override(IERC20Permit, Nonces) returns (uint256) {
        return super.nonces(owner);
    }

    /// @inheritdoc IERC20Permit
    // solhint-disable-next-line func-name-mixedcase
    function DOMAIN_SEPARATOR() public view returns (bytes32) {
        return
            keccak256(
                abi.encode(DOMAIN_TYPEHASH, keccak256(bytes(_className)), keccak256("1"), block.chainid, address(this))
            );
    }

    /// @notice The facility that this class belongs to.
    function facility() public view returns (address) {
        (address facility_, ) = _bonds();
        return facility_;
    }

    /// @notice The gate that decides who may hold this class.
    function gate() public view returns (IGate) {
        (, IGate gate_) = _bonds();
        return gate_;
    }

    /// @notice Income of an account that can be claimed now, in whole units.
    function claimableAssets(address account) external view returns (uint256) {
        return _unclaimedE12(_holders[account].shares, _holders[account].otherE12, _income.perShareRay) / E12;
    }

    /// @notice Principal accrued per share since the start, in assets, 27 decimals.
    function principalPerShareRay() public view returns (uint256) {
        return _income.perShareRay - interestPerShareRay;
    }

    /// @notice Part of the principal repaid since the start that belongs to the shares an account has now.
    function repaidAssets(address account) external view returns (uint256) {
        return mulDivDown(balanceOf(account), principalPerShareRay(), RAY);
    }

    /// @notice Part of the principal written off since the start that belongs to the shares an account has now.
    function writtenOffAssets(address account) external view returns (uint256) {
        return mulDivDown(balanceOf(account), lossPerShareRay, RAY);
    }

    /// @notice The time at which an account's lock-up in this class ends. In the past, or 0, if the account is free.
    function unlockAt(address account) external view returns (uint256) {
        (, , uint256 lockUpSec, ) = gate().passage(address(this), account, account);
        return _income.issuedAt + lockUpSec;
    }

    /// @inheritdoc IERC7943Fungible
    function canSend(address account) public view returns (bool) {
        (bool maySend, , uint256 lockUpSec, ) = gate().passage(address(this), account, account);
        return maySend && _holders[account].marks & LOST == 0 && block.timestamp >= _income.issuedAt + lockUpSec;
    }

    /// @inheritdoc IERC7943Fungible
    function canReceive(address account) public view returns (bool) {
        return gate().canReceive(account) && _holders[account].marks & LOST == 0;
    }

    /// @inheritdoc IERC7943Fungible
    function canTransfer(address from, address to, uint256 amount) external view returns (bool) {
        if (!canSend(from) || !canReceive(to)) return false;
        if (_frozenShares[from] != 0 && amount > _unfrozenShares(from)) return false;
        bool givesUpSeat = amount >= balanceOf(from) && !isSeatKept(from);
        return amount == 0 || _hasSeat(_holders[to]) || givesUpSeat || !_isFull();
    }

    /// @notice Whether an account keeps its seat in the register when it has no shares.
    function isSeatKept(address account) public view returns (bool) {
        return _holders[account].marks & SEAT_KEPT != 0;
    }

    /// @notice The seats in the register: the accounts that have shares or a kept seat.
    function holderCount() external view returns (uint256) {
        return _register.holderCount;
    }

    /// @notice The wallet that a lost wallet was recovered to; if that was lost too, the last one in the chain. Zero
    /// for a wallet that is not lost.
    /// @dev The loop ends, because nothing can be recovered to a lost wallet.
    function successorOf(address lost) external view returns (address) {
        address successor = _successors[lost];
        while (_successors[successor] != address(0)) successor = _successors[successor];
        return successor;
    }

    /// @notice Whether an account is a lost wallet: recovered from and not readmitted.
    function isLost(address account) external view returns (bool) {
        return _holders[account].marks & LOST != 0;
    }

    /// @inheritdoc IERC7943Fungible
    function getFrozenTokens(address account) external view returns (uint256) {
        return _frozenShares[account];
    }

    /// @inheritdoc IERC165
    function supportsInterface(bytes4 interfaceId) external pure returns (bool) {
        return interfaceId == type(IERC7943Fungible).interfaceId || interfaceId == type(IERC165).interfaceId;
    }

    /// @notice The name of the class.
    function name() public view override returns (string memory) {
        return _className;
    }

    /// @notice The symbol of the class.
    function symbol() public view override returns (string memory) {
        return _classSymbol;
    }

    /// @notice The decimals of the settlement asset.
    function decimals() public view override returns (uint8) {
        return _register.decimals;
    }

    /// @notice Shares issued.
    function totalSupply() public view override returns (uint256) {
        return _register.supplyShares;
    }

    /// @notice Shares of an account, frozen ones included.
    function balanceOf(address account) public view override returns (uint256) {
        return _holders[account].shares;
    }

    // Internal

    function _domainName() internal view override returns (string memory) {
        return _className;
    }

    /// @dev Checks and makes every issue, refund and transfer.
    function _update(address from, address to, uint256 amount) internal override {
        Income memory income = _income;
        (bool maySend, bool mayReceive, uint256 lockUpSec, uint256 maxHolderCount) = gate().passage(
            address(this),
            from,
            to
        );
        require(maySend || from == address(0), ERC7943CannotSend(from));
        require(mayReceive || to == address(0), ERC7943CannotReceive(to));
        if (lockUpSec != 0 && from != address(0) && to != address(0)) {
            uint256 freeAt = income.issuedAt + lockUpSec;
            require(block.timestamp >= freeAt, ClassToken_LockedUp(from, freeAt));
        }
        _move(from, to, amount, income.perShareRay, maxHolderCount);
    }

    /// @dev Moves the shares, keeps the income of both sides, and updates the number of holders.
    function _move(address from, address to, uint256 amount, uint256 perShareRay, uint256 maxHolderCount) private {
        bool leaves;
        bool joins;
        if (from == address(0)) {
            _register.supplyShares = (_register.supplyShares + amount).toUint96();
        } else {
            Holder memory sender = _holders[from];
            require(amount <= sender.shares, ERC20InsufficientBalance(from, sender.shares, amount));
            if (sender.marks & PARTLY_FROZEN != 0) {
                uint256 unfrozen = _unfrozenShares(from);
                require(amount <= unfrozen, ERC7943InsufficientUnfrozenBalance(from, amount, unfrozen));
            }
            _resize(sender, sender.shares - amount, perShareRay);
            leaves = !_hasSeat(sender);
            _holders[from] = sender;
        }
        if (to == address(0)) {
            _register.supplyShares -= uint96(amount);
        } else {
            Holder memory receiver = _holders[to];
            require(receiver.marks & LOST == 0, ERC7943CannotReceive(to));
            joins = !_hasSeat(receiver);
            _resize(receiver, receiver.shares + amount, perShareRay);
            _holders[to] = receiver;
        }
        if (leaves != joins && amount != 0) _count(to, joins, maxHolderCount);
        emit Transfer(from, to, amount);
    }

    /// @dev Updates the number of holders: `to` is a new one if `joins`, else the sender has left.
    function _count(address to, bool joins, uint256 maxHolderCount) private {
        uint32 count = _register.holderCount;
        if (!joins) {
            _register.holderCount = count - 1;
            return;
        }
        require(maxHolderCount == 0 || count < maxHolderCount, ClassToken_TooManyHolders(to, maxHolderCount));
        _register.holderCount = count + 1;
    }

    function _keepSeat(address account) private {
        if (isSeatKept(account)) return;
        if (balanceOf(account) == 0) ++_register.holderCount;
        _holders[account].marks |= SEAT_KEPT;
        emit SeatKept(account);
    }

    function _freeSeat(address account) private {
        require(isSeatKept(account), ClassToken_NoSeatKept(account));
        if (balanceOf(account) == 0) --_register.holderCount;
        _holders[account].marks &= ~SEAT_KEPT;
        emit SeatFreed(account);
    }

    function _hasSeat(Holder memory holder) private pure returns (bool) {
        return holder.shares != 0 || holder.marks & SEAT_KEPT != 0;
    }

    /// @dev Whether the register has reached the gate's limit of holders.
    function _isFull() private view returns (bool) {
        (, , , uint256 maxHolderCount) = gate().passage(address(this), address(0), address(0));
        return maxHolderCount != 0 && _register.holderCount >= maxHolderCount;
    }

    /// @dev Whether the account is a listed contract: only these can receive shares without being verified.
    function _isListed(address account) private view returns (bool) {
        IGate gate_ = gate();
        return gate_.canReceive(account) && !gate_.isVerified(account);
    }

    /// @dev The word that a contract returns to a call, or zero if it does not return exactly one.
    function _ask(address target, bytes memory question) private view returns (bytes32) {
        (bool answered, bytes32 word, ) = LowLevelCall.staticcallReturn64Bytes(target, question);
        return answered && LowLevelCall.returnDataSize() == 32 ? word : bytes32(0);
    }

    function _claim(address account, address to) private returns (uint256 assets) {
        (address facility_, IGate gate_) = _bonds();
        require(gate_.canSend(account), ERC7943CannotSend(account));
        Holder storage holder = _holders[account];
        assets = _unclaimedE12(holder.shares, holder.otherE12, _income.perShareRay) / E12;
        require(assets != 0, ClassToken_NothingToClaim(account));
        holder.otherE12 += int152(int256(assets * E12)); // fits: at most what its shares earned, see `accrue`
        emit Claimed(account, to, assets);
        IFacility(facility_).payClaim(to, assets);
    }

    function _setFrozen(address account, uint256 amount) private {
        _frozenShares[account] = amount;
        uint8 marks = _holders[account].marks;
        _holders[account].marks = amount == 0 ? marks & ~PARTLY_FROZEN : marks | PARTLY_FROZEN;
        emit Frozen(account, amount);
    }

    /// @dev Changes a holder's number of shares without changing its income until now.
    function _resize(Holder memory holder, uint256 shares, uint256 perShareRay) private pure {
        uint256 unclaimedE12 = _unclaimedE12(holder.shares, holder.otherE12, perShareRay);
        holder.shares = uint96(shares); // at most the supply
        holder.otherE12 = (_earnedE12(shares, perShareRay) - int256(unclaimedE12)).toInt152();
    }

    /// @dev A holder's unclaimed income: what its shares earned since the start, less what was claimed or is not its
    /// own. Never below zero, because what shares earned never falls.
    function _unclaimedE12(uint256 shares, int256 otherE12, uint256 perShareRay) private pure returns (uint256) {
        return uint256(_earnedE12(shares, perShareRay) - otherE12);
    }

    /// @dev The income that shares earned since the start; far within the range of an integer.
    function _earnedE12(uint256 shares, uint256 perShareRay) private pure returns (int256) {
        return int256((shares * perShareRay) / RAY_PER_E12);
    }

    function _unfrozenShares(address account) private view returns (uint256) {
        uint256 balance = balanceOf(account);
        uint256 frozen = _frozenShares[account];
        return balance > frozen ? balance - frozen : 0;
    }

    /// @dev The facility and the gate, read from the clone's code: that is cheaper than storage, and they never change.
    /// They are the two words after the 45 bytes of the proxy (OpenZeppelin's `cloneWithImmutableArgs`). Its
    /// `fetchCloneArgs` would cost 700 gas more on every transfer and claim.
    function _bonds() private view returns (address facility_, IGate gate_) {
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            extcodecopy(address(), 0, 45, 64)
            facility_ := mload(0)
            gate_ := mload(32)
        }
    }
}
