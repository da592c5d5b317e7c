// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AccessManaged} from "@openzeppelin/contracts/access/manager/AccessManaged.sol";
import {P256} from "@openzeppelin/contracts/utils/cryptography/P256.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Checkpoints} from "@openzeppelin/contracts/utils/structs/Checkpoints.sol";

import {LotId, NodeId, SiteId} from "../units.sol";
import {Duplicates} from "./Duplicates.sol";
import {Identity} from "./Identity.sol";
import {ICopies} from "./ICopies.sol";
import {IRegistry} from "./IRegistry.sol";
import {IRetirements} from "./IRetirements.sol";
import {ITenures} from "./ITenures.sol";
import {Attestation, Book, Lien, LienEnd, RegistryBooks, Sale, Standing} from "./RegistryBook.sol";

/// @title Registers hardware: which lots exist, who operates them, how well that is attested, and who holds a lien on
/// them.
///
/// Assumptions
/// - The registration of a lot is only its operator's claim. `evidenceClass` says how far auditors have checked it.
/// - The identity root is the Merkle tree of (index, identity anchor, node key hash); its leaves are published.
/// - An operator can register a node's key only once, over all its sites and for ever. So a key hash names one node of
///   that operator. If another operator registers the same key, this changes nothing for the first.
///
/// Liens
/// - A lot has at most one lien holder at any time.
/// - Only the address to which a lien was offered can take it. The lot's operator offers it, or the holder before, who
///   releases it with the offer. Only the holder can release a lien.
/// - An operator that offers a lien grants its holder the power of sale: the holder can make anybody the lot's
///   operator, once, because the sale ends the lien. Without a lien, the operator has the power of sale.
/// - No lien can be taken on a frozen or retired lot.
///
/// Evidence
/// - Each of the four levels is attested, expires and is voided by itself. A swap of devices voids levels 1 and 2, a
///   move to another site levels 3 and 4.
/// - In values only, a level that a swap or a move voided has a grace of 14 days. So the operator cannot lower a value
///   at once. Further swaps and moves do not prolong it; the level's expiry, its revocation and a freeze end it.
/// - An attestation is for the devices, the site and the nodes that the auditor saw. It is refused if any of them has
///   changed since.
/// - Only `swapDevices` changes a lot's identity root. In the proof of a duplicate, devices that stay in the lot over a
///   swap keep the levels that were attested for them.
///
/// The library `Duplicates` has the rules for a device that is in two lots.
///
/// Roles
/// - Anyone can register sites and prove duplicates. A site's operator registers its lots and nodes.
/// - Models, attestations, the end of a freeze and the striking of a root are restricted by the AccessManager. Only
///   three fields of a registered lot ever change: the operator (by a sale), the site and the identity root (both by
///   the operator). No lot is ever removed.
contract Registry is IRegistry, ICopies, ITenures, IRetirements, AccessManaged {
    using Checkpoints for Checkpoints.Trace160;
    using Duplicates for Book;
    using RegistryBooks for Book;

    struct Model {
        string name;
        uint32 tdpW;
    }

    struct Site {
        address operator;
        bytes2 country;
        bytes32 gridZone;
    }

    /// The public point of a P-256 key.
    struct Point {
        bytes32 x;
        bytes32 y;
    }

    /// A node in one storage word, found by its operator and the hash of its key. The key itself is in the event.
    struct Node {
        NodeId nodeId;
        SiteId siteId;
        bool revoked;
    }

    /// The lot as an auditor saw it: its identity root (devices and their nodes), its site, and its number of changes.
    struct Seen {
        bytes32 identityRoot;
        SiteId siteId;
        uint64 changeCount; // as returned by the function `changeCount`
    }

    uint8 private constant LEVEL_COUNT = 4;
    // How long a level still counts in values after a swap or a move voided it.
    uint64 private constant GRACE_SEC = 14 days;

    // Storage

    mapping(bytes32 modelId => Model) public models;
    mapping(SiteId => Site) public sites;
    mapping(address operator => mapping(bytes32 keyHash => Node)) public nodes;
    Checkpoints.Trace160 private _operators; // operators of nodes, by the first node of each registration
    Book private _book;
    mapping(address operator => uint40) private _revokedCounts; // of its nodes
    uint64 public siteCount;
    /// @inheritdoc IRegistry
    uint64 public nodeCount;
    uint64 public lotCount;
    // By level − 1: the level's expiry, or the end of its grace. It is one word, because an appraisal reads every lot.
    mapping(LotId => uint64[LEVEL_COUNT]) private _valuedUntil;
    /// @inheritdoc IRegistry
    mapping(address holder => uint256) public setbackCount;

    event ModelAdded(bytes32 indexed modelId, string name, uint32 tdpW);
    event SiteRegistered(SiteId indexed siteId, address indexed operator, bytes2 country, bytes32 gridZone);
    event NodeRegistered(NodeId indexed nodeId, SiteId indexed siteId, bytes32 publicX, bytes32 publicY);
    event NodeRevoked(NodeId indexed nodeId);
    event LotRegistered(LotId indexed lotId, SiteId indexed siteId, address indexed operator, Lot lot);
    event Attested(LotId indexed lotId, uint8 level, uint64 expiresAt, address indexed auditor, bytes32 evidenceHash);
    event AttestationVoided(LotId indexed lotId, uint8 level, address indexed by);
    /// A voided level counts in values until `untilAt`; 0 ends its grace.
    event GraceSet(LotId indexed lotId, uint8 level, uint64 untilAt);
    event LotMoved(LotId indexed lotId, SiteId indexed siteId);
    event DevicesSwapped(LotId indexed lotId, bytes32 identityRoot);
    event LotRetired(LotId indexed lotId);
    event Unfrozen(LotId indexed lotId);
    event RootStruck(LotId indexed lotId, bytes32 identityRoot);
    event LotPassed(LotId indexed lotId, address indexed operator, address indexed seller);
    event LienOffered(LotId indexed lotId, address indexed to);
    event LienTaken(LotId indexed lotId, address indexed holder);
    event LienReleased(LotId indexed lotId, address indexed holder);

    error Registry_ModelKnown(bytes32 modelId);
    error Registry_UnknownModel(bytes32 modelId);
    error Registry_BadModel(bytes32 modelId, uint32 tdpW);
    error Registry_BadCountry(bytes2 country);
    error Registry_NotOperator(address caller, address operator);
    error Registry_BadNodeKey(bytes32 publicX, bytes32 publicY);
    error Registry_KeyKnown(address operator, bytes32 keyHash, NodeId nodeId);
    error Registry_UnknownKey(address operator, bytes32 keyHash);
    error Registry_BadLot(uint32 gpuCount, uint256 costAssets, uint64 commissionedAt, bytes32 identityRoot);
    error Registry_BadLevel(uint8 level);
    error Registry_AttestationExpired(LotId lotId, uint64 expiresAt, uint256 nowAt);
    error Registry_LienHeld(LotId lotId, address holder);
    error Registry_LienNotOffered(LotId lotId, address caller, address offeredTo);
    error Registry_LienOffered(LotId lotId, address offeredTo);
    error Registry_NotLienHolder(LotId lotId, address caller, address holder);
    error Registry_NoRecipient(LotId lotId);
    error Registry_Retired(LotId lotId);
    error Registry_NotFrozen(LotId lotId);
    error Registry_NotSwapped(LotId lotId, uint64 rootIndex);
    error Registry_BadRoot(LotId lotId, bytes32 identityRoot);
    error Registry_UseAttestSeen(LotId lotId, uint64 changeCount);
    error Registry_UseRenewSeen(LotId lotId, uint64 changeCount);
    error Registry_NotAsSeen(LotId lotId, bytes32 identityRoot, SiteId siteId, uint64 changeCount);

    constructor(address authority) AccessManaged(authority) {}

    // Administration

    /// @notice Adds a GPU model. Its thermal design power limits the energy that a lot can plausibly use. A model never
    /// changes.
    /// @param tdpW Thermal design power of one GPU, watts.
    function addModel(string calldata name, uint32 tdpW) external restricted returns (bytes32 modelId) {
        modelId = keccak256(bytes(name));
        require(models[modelId].tdpW == 0, Registry_ModelKnown(modelId));
        require(tdpW != 0 && bytes(name).length != 0, Registry_BadModel(modelId, tdpW));
        models[modelId] = Model(name, tdpW);
        emit ModelAdded(modelId, name, tdpW);
    }

    /// @notice Records an auditor's evidence for levels 1 to `attestedClass` of a lot. It replaces earlier attestations
    /// of these levels; higher levels stay as they are. Reverts if the lot is not as the auditor saw it.
    /// @param attestedClass 1 serials inventoried · 2 attested by the vendor · 3 and an independent power meter · 4 and
    /// an on-site audit.
    function attestSeen(
        LotId lotId,
        uint8 attestedClass,
        uint64 expiresAt,
        bytes32 evidenceHash,
        Seen calldata seen
    ) external restricted {
        _attestUpTo(lotId, attestedClass, expiresAt, evidenceHash);
        _requireSeen(lotId, seen);
    }

    /// @notice Records an auditor's evidence for one level of a lot. Reverts if the lot is not as the auditor saw it.
    function renewSeen(
        LotId lotId,
        uint8 level,
        uint64 expiresAt,
        bytes32 evidenceHash,
        Seen calldata seen
    ) external restricted {
        _attest(lotId, level, expiresAt, evidenceHash);
        _requireSeen(lotId, seen);
    }

    /// @notice Like `attestSeen`, for a lot that never changed. So the auditor need not say what it saw.
    function attest(LotId lotId, uint8 attestedClass, uint64 expiresAt, bytes32 evidenceHash) external restricted {
        _attestUpTo(lotId, attestedClass, expiresAt, evidenceHash);
        uint64 count = changeCount(lotId);
        require(count == 0, Registry_UseAttestSeen(lotId, count));
    }

    /// @notice Like `renewSeen`, for a lot that never changed.
    function renew(LotId lotId, uint8 level, uint64 expiresAt, bytes32 evidenceHash) external restricted {
        _attest(lotId, level, expiresAt, evidenceHash);
        uint64 count = changeCount(lotId);
        require(count == 0, Registry_UseRenewSeen(lotId, count));
    }

    /// @notice Voids one level of a lot's evidence.
    function revokeAttestation(LotId lotId, uint8 level) external restricted {
        _book.requireLot(lotId);
        require(level != 0 && level <= LEVEL_COUNT, Registry_BadLevel(level));
        _book.keepRevoked(lotId, level);
        _void(lotId, level);
        _setBack(lotId, level, level);
    }

    /// @notice Ends the freeze of a lot. Its devices must have been swapped since.
    function unfreeze(LotId lotId) external restricted {
        Standing storage standing = _book.standings[lotId];
        require(standing.isFrozen, Registry_NotFrozen(lotId));
        require(
            standing.rootIndex != _book.duplicates[lotId].rootIndex,
            Registry_NotSwapped(lotId, standing.rootIndex)
        );
        standing.isFrozen = false;
        emit Unfrozen(lotId);
    }

    /// @notice Strikes a root whose leaves are withheld, or that was attested wrongly. No lien binds its devices any
    /// more. If it is a former root, a device counts as being in the lot up to then only if its leaves show that.
    function strikeRoot(LotId lotId, bytes32 identityRoot) external restricted {
        require(_book.strike(lotId, identityRoot), Registry_BadRoot(lotId, identityRoot));
        emit RootStruck(lotId, identityRoot);
    }

    // Registration

    /// @notice Registers a site of the caller.
    /// @param countryCode ISO 3166-1 alpha-2, two capital letters.
    /// @param gridZone Name of the electricity bidding zone or balancing area, as bytes.
    function registerSite(bytes2 countryCode, bytes32 gridZone) external returns (SiteId siteId) {
        require(_isCapital(countryCode[0]) && _isCapital(countryCode[1]), Registry_BadCountry(countryCode));
        siteId = SiteId.wrap(++siteCount);
        sites[siteId] = Site(msg.sender, countryCode, gridZone);
        emit SiteRegistered(siteId, msg.sender, countryCode, gridZone);
    }

    /// @notice Registers nodes by the public points of the P-256 keys that sign their readings. They get consecutive
    /// ids.
    function registerNodes(SiteId siteId, Point[] calldata points) external returns (NodeId firstNodeId) {
        _requireOperator(sites[siteId].operator);
        uint64 count = nodeCount;
        firstNodeId = NodeId.wrap(count + 1);
        if (points.length != 0) _operators.push(count + 1, uint160(msg.sender));
        for (uint256 i; i < points.length; ++i) {
            (bytes32 x, bytes32 y) = (points[i].x, points[i].y);
            require(P256.isValidPublicKey(x, y), Registry_BadNodeKey(x, y));
            bytes32 keyHash = Identity.keyHash(x, y);
            NodeId knownId = nodes[msg.sender][keyHash].nodeId;
            require(NodeId.unwrap(knownId) == 0, Registry_KeyKnown(msg.sender, keyHash, knownId));
            NodeId nodeId = NodeId.wrap(++count);
            nodes[msg.sender][keyHash] = Node(nodeId, siteId, false);
            emit NodeRegistered(nodeId, siteId, x, y);
        }
        nodeCount = count;
    }

    /// @notice Revokes a node key of the caller. Readings that are signed with it are refused from then on.
    function revokeNode(bytes32 keyHash) external {
        Node storage node = nodes[msg.sender][keyHash];
        NodeId nodeId = node.nodeId;
        require(NodeId.unwrap(nodeId) != 0 && !node.revoked, Registry_UnknownKey(msg.sender, keyHash));
        node.revoked = true;
        ++_revokedCounts[msg.sender];
        emit NodeRevoked(nodeId);
    }

    /// @notice Registers a lot: devices of one model at one site of the caller.
    /// @param costAssets Acquisition cost of the whole lot, in units of the settlement asset.
    function registerLot(
        SiteId siteId,
        bytes32 modelId,
        uint32 gpuCount,
        uint256 costAssets,
        uint64 commissionedAt,
        bytes32 identityRoot
    ) external returns (LotId lotId) {
        _requireOperator(sites[siteId].operator);
        uint32 tdpW = models[modelId].tdpW;
        require(tdpW != 0, Registry_UnknownModel(modelId));
        require(
            gpuCount != 0 && costAssets != 0 && commissionedAt != 0 && identityRoot != 0,
            Registry_BadLot(gpuCount, costAssets, commissionedAt, identityRoot)
        );
        lotId = LotId.wrap(++lotCount);
        Lot memory entry = Lot(siteId, msg.sender, gpuCount, tdpW, modelId, costAssets, commissionedAt, identityRoot);
        _book.lots[lotId] = entry;
        uint40 index = uint40(++_book.rootCount);
        Standing storage standing = _book.standings[lotId];
        (standing.rootIndex, standing.firstRootIndex) = (index, index);
        standing.revokedCount = _revokedCounts[msg.sender];
        emit LotRegistered(lotId, siteId, msg.sender, entry);
    }

    /// @notice Moves the caller's lot to another of its sites. Levels 3 and 4 are voided, because nobody has metered or
    /// seen the lot there.
    function moveLot(LotId lotId, SiteId siteId) external {
        Lot storage entry = _requireOwn(lotId);
        _requireOperator(sites[siteId].operator);
        Standing storage standing = _book.standings[lotId];
        (standing.changeCount, standing.revokedCount) = (uint40(changeCount(lotId)) + 1, _revokedCounts[msg.sender]);
        entry.siteId = siteId;
        emit LotMoved(lotId, siteId);
        _voidWithGrace(lotId, 3);
        _voidWithGrace(lotId, 4);
    }

    /// @notice Replaces devices of the caller's lot, by a new identity root. Levels 1 and 2 are voided, because nobody
    /// has seen or attested the new devices. The lot answers for the old ones for `formerRootSec`. If a lien binds
    /// them, they stay bound. A device that stays must keep its index; at another index it counts as new.
    function swapDevices(LotId lotId, bytes32 identityRoot) external {
        Lot storage entry = _requireOwn(lotId);
        require(identityRoot != 0 && identityRoot != entry.identityRoot, Registry_BadRoot(lotId, identityRoot));
        _book.endRoot(lotId, entry.identityRoot);
        entry.identityRoot = identityRoot;
        Standing storage standing = _book.standings[lotId];
        standing.rootIndex = uint40(++_book.rootCount);
        ++standing.changeCount;
        emit DevicesSwapped(lotId, identityRoot);
        _voidWithGrace(lotId, 1);
        _voidWithGrace(lotId, 2);
    }

    /// @notice Retires the caller's lot permanently. Its lien must be neither held nor offered. Its devices may be in
    /// another lot from then on. The lot answers for them for `formerRootSec`.
    function retireLot(LotId lotId) external {
        bytes32 identityRoot = _requireOwn(lotId).identityRoot;
        Lien memory lien = _book.liens[lotId];
        require(lien.holder == address(0), Registry_LienHeld(lotId, lien.holder));
        require(lien.offeredTo == address(0), Registry_LienOffered(lotId, lien.offeredTo));
        _book.endRoot(lotId, identityRoot);
        _book.standings[lotId].isRetired = true;
        emit LotRetired(lotId);
    }

    // Duplicates

    /// @inheritdoc IRegistry
    function proveDuplicate(
        Identified calldata a,
        Identified calldata b,
        address bountyTo
    ) external returns (LotId faultLotId) {
        faultLotId = _book.prove(a, b, bountyTo);
        _setBack(faultLotId, 1, LEVEL_COUNT);
    }

    /// @inheritdoc ICopies
    function proveCopy(
        Identified[] calldata a,
        Identified[] calldata b,
        address bountyTo
    ) external returns (LotId faultLotId) {
        faultLotId = _book.proveCopy(a, b, bountyTo);
        _setBack(faultLotId, 1, LEVEL_COUNT);
    }

    // Liens

    /// @notice Offers the lot's lien to `to`. This replaces an earlier offer; zero withdraws it.
    function offerLien(LotId lotId, address to) external {
        _requireOwn(lotId);
        Lien storage lien = _book.liens[lotId];
        require(lien.holder == address(0), Registry_LienHeld(lotId, lien.holder));
        lien.offeredTo = to;
        emit LienOffered(lotId, to);
    }

    /// @inheritdoc IRegistry
    function takeLien(LotId lotId) external {
        Lien storage lien = _book.liens[lotId];
        require(lien.holder == address(0), Registry_LienHeld(lotId, lien.holder));
        require(lien.offeredTo == msg.sender, Registry_LienNotOffered(lotId, msg.sender, lien.offeredTo));
        Standing storage standing = _book.standings[lotId];
        require(!standing.isFrozen, RegistryBooks.Registry_Frozen(lotId));
        ++standing.lienCount;
        _book.liens[lotId] = Lien(address(0), msg.sender, 0);
        _book.bind(lotId);
        emit LienTaken(lotId, msg.sender);
    }

    /// @inheritdoc IRegistry
    function releaseLien(LotId lotId) external {
        _requireHolder(lotId);
        _endLien(lotId, address(0));
    }

    /// @inheritdoc IRegistry
    function passLien(LotId lotId, address to) external {
        _requireHolder(lotId);
        require(to != address(0), Registry_NoRecipient(lotId));
        _endLien(lotId, to);
        emit LienOffered(lotId, to);
    }

    /// @inheritdoc IRegistry
    function passLot(LotId lotId, address to) external {
        Lot storage entry = _requireLive(lotId);
        Lien memory lien = _book.liens[lotId];
        if (lien.holder == address(0)) {
            _requireOperator(entry.operator);
            require(lien.offeredTo == address(0), Registry_LienOffered(lotId, lien.offeredTo));
        } else {
            _requireHolder(lotId);
        }
        require(to != address(0), Registry_NoRecipient(lotId));
        _book.sales[lotId].push(Sale(uint48(block.timestamp), uint48(_book.rootCount), entry.operator));
        entry.operator = to;
        emit LotPassed(lotId, to, msg.sender);
        if (lien.holder != address(0)) _endLien(lotId, address(0));
    }

    // Views

    /// @inheritdoc IRegistry
    function lot(LotId lotId) external view returns (Lot memory) {
        return _book.requireLot(lotId);
    }

    /// @inheritdoc IRegistry
    function evidenceClass(LotId lotId) external view returns (uint8 level) {
        while (level < LEVEL_COUNT && _book.isInForce(lotId, level + 1)) ++level;
    }

    /// @inheritdoc IRegistry
    function valuedEvidenceClass(LotId lotId) external view returns (uint8 level) {
        Standing storage standing = _book.standings[lotId];
        if (standing.isFrozen || standing.isRetired) return 0;
        uint64[LEVEL_COUNT] storage valuedUntil = _valuedUntil[lotId];
        while (level < LEVEL_COUNT && valuedUntil[level] > block.timestamp) ++level;
    }

    /// @notice The attestation of one level of a lot; all zero when it was never attested or is void.
    function attestations(
        LotId lotId,
        uint8 level
    ) external view returns (address auditor, uint64 expiresAt, bytes32 evidenceHash) {
        Attestation storage entry = _book.attestations[lotId][level];
        return (entry.auditor, entry.expiresAt, entry.evidenceHash);
    }

    /// @notice When a level of a lot's evidence expires; 0 when it was never attested or is void.
    function levelExpiresAt(LotId lotId, uint8 level) external view returns (uint64) {
        return _book.attestations[lotId][level].expiresAt;
    }

    /// @inheritdoc IRegistry
    function isFrozen(LotId lotId) external view returns (bool) {
        return _book.standings[lotId].isFrozen;
    }

    /// @inheritdoc IRegistry
    function isRetired(LotId lotId) external view returns (bool) {
        return _book.standings[lotId].isRetired;
    }

    /// @inheritdoc IRetirements
    function retiredAt(LotId lotId) external view returns (uint64) {
        return _book.standings[lotId].isRetired ? _book.formers[lotId][_book.lots[lotId].identityRoot].endedAt : 0;
    }

    /// @notice How many times a lot has changed since its registration in a way that matters to an auditor: by a swap
    /// of devices, by a move, or by the revocation of a node of the site's operator.
    function changeCount(LotId lotId) public view returns (uint64) {
        Standing storage standing = _book.standings[lotId];
        uint40 revokedCount = _revokedCounts[sites[_book.lots[lotId].siteId].operator];
        return uint64(standing.changeCount) + revokedCount - standing.revokedCount;
    }

    /// @inheritdoc ITenures
    function tenureOf(LotId lotId) external view returns (uint64 tenureIndex) {
        return uint64(_book.sales[lotId].length);
    }

    /// @inheritdoc ITenures
    function tenureAt(LotId lotId, uint256 timeAt) external view returns (uint64 tenureIndex, address operator) {
        Sale[] storage sales = _book.sales[lotId];
        uint256 index = RegistryBooks.tenureBy(sales, timeAt, true);
        return (uint64(index), index == sales.length ? _book.requireLot(lotId).operator : sales[index].seller);
    }

    /// @inheritdoc ITenures
    function tenureAtFault(LotId lotId) external view returns (uint64 tenureIndex) {
        return _book.tenureAtFault[lotId];
    }

    /// @inheritdoc ITenures
    function tenureAtProof(LotId lotId) external view returns (uint64 tenureIndex) {
        return _book.tenureAtProof[lotId];
    }

    /// @notice The number of identity roots so far: one for each registration and each swap.
    function rootCount() external view returns (uint64) {
        return _book.rootCount;
    }

    /// @notice The index of the lot's identity root among all roots, by age.
    function rootIndex(LotId lotId) external view returns (uint64) {
        return _book.standings[lotId].rootIndex;
    }

    /// @inheritdoc IRegistry
    function duplicateOf(LotId lotId) external view returns (Duplicate memory) {
        return _book.duplicates[lotId];
    }

    /// @notice Whether a lien that is held on a lot binds the devices that were swapped out of it with a former root.
    /// Another lot that takes them in is at fault.
    function isBound(LotId lotId, bytes32 identityRoot) external view returns (bool) {
        uint256 lienIndex = _book.bindings[lotId][identityRoot].lienIndex;
        return lienIndex != 0 && _book.lienEnds[lotId][lienIndex].endedAt == 0;
    }

    /// @inheritdoc IRegistry
    function isNodeKey(NodeId nodeId, bytes32 publicX, bytes32 publicY) external view returns (bool) {
        address operator = address(_operators.upperLookup(NodeId.unwrap(nodeId)));
        NodeId keyId = nodes[operator][Identity.keyHash(publicX, publicY)].nodeId;
        return NodeId.unwrap(keyId) != 0 && NodeId.unwrap(keyId) == NodeId.unwrap(nodeId);
    }

    /// @inheritdoc IRegistry
    function formerRootSec() external pure returns (uint64) {
        return Duplicates.FORMER_ROOT_SEC;
    }

    /// @inheritdoc IRegistry
    function lienHolder(LotId lotId) external view returns (address) {
        return _book.liens[lotId].holder;
    }

    /// @notice The address to which the lot's lien is offered, or zero.
    function lienOfferedTo(LotId lotId) external view returns (address) {
        return _book.liens[lotId].offeredTo;
    }

    /// @inheritdoc IRegistry
    function country(LotId lotId) external view returns (bytes2) {
        return sites[_book.requireLot(lotId).siteId].country;
    }

    // Internal

    function _requireOperator(address operator) private view {
        require(msg.sender == operator, Registry_NotOperator(msg.sender, operator));
    }

    function _requireHolder(LotId lotId) private view {
        address holder = _book.liens[lotId].holder;
        require(holder == msg.sender, Registry_NotLienHolder(lotId, msg.sender, holder));
    }

    function _requireLive(LotId lotId) private view returns (Lot storage entry) {
        entry = _book.requireLot(lotId);
        require(!_book.standings[lotId].isRetired, Registry_Retired(lotId));
    }

    /// @dev A live lot of the caller; reverts for any other.
    function _requireOwn(LotId lotId) private view returns (Lot storage entry) {
        entry = _requireLive(lotId);
        _requireOperator(entry.operator);
    }

    /// @dev Ends a lien and offers it to `to`. Devices that were swapped out under it stay bound for a while longer.
    function _endLien(LotId lotId, address to) private {
        _book.lienEnds[lotId][_book.standings[lotId].lienCount] = LienEnd(uint64(block.timestamp), _book.rootCount);
        _book.liens[lotId] = Lien(to, address(0), 0);
        emit LienReleased(lotId, msg.sender);
    }

    function _requireSeen(LotId lotId, Seen calldata seen) private view {
        Lot storage entry = _book.lots[lotId];
        (bytes32 identityRoot, SiteId siteId, uint64 count) = (entry.identityRoot, entry.siteId, changeCount(lotId));
        require(
            seen.identityRoot == identityRoot &&
                SiteId.unwrap(seen.siteId) == SiteId.unwrap(siteId) &&
                seen.changeCount == count,
            Registry_NotAsSeen(lotId, identityRoot, siteId, count)
        );
    }

    function _attestUpTo(LotId lotId, uint8 attestedClass, uint64 expiresAt, bytes32 evidenceHash) private {
        require(attestedClass != 0, Registry_BadLevel(attestedClass));
        for (uint8 level = 1; level <= attestedClass; ++level) _attest(lotId, level, expiresAt, evidenceHash);
    }

    function _attest(LotId lotId, uint8 level, uint64 expiresAt, bytes32 evidenceHash) private {
        _requireLive(lotId);
        require(level != 0 && level <= LEVEL_COUNT, Registry_BadLevel(level));
        require(expiresAt > block.timestamp, Registry_AttestationExpired(lotId, expiresAt, block.timestamp));
        _endGrace(lotId, level);
        _book.attestations[lotId][level] = Attestation(msg.sender, expiresAt, evidenceHash);
        _valuedUntil[lotId][level - 1] = expiresAt;
        if (level <= 2) _book.noteAttested(lotId);
        emit Attested(lotId, level, expiresAt, msg.sender, evidenceHash);
    }

    /// @dev Voids a level for a swap or a move. Only a level in force gets a grace, so a second swap prolongs nothing.
    function _voidWithGrace(LotId lotId, uint8 level) private {
        bool wasInForce = _book.isInForce(lotId, level);
        uint64 untilAt = uint64(Math.min(_book.attestations[lotId][level].expiresAt, block.timestamp + GRACE_SEC));
        _void(lotId, level);
        if (wasInForce) _setGrace(lotId, level, untilAt);
    }

    function _setGrace(LotId lotId, uint8 level, uint64 untilAt) private {
        _valuedUntil[lotId][level - 1] = untilAt;
        emit GraceSet(lotId, level, untilAt);
    }

    /// @dev Ends the grace of a level, if it is void and has one.
    function _endGrace(LotId lotId, uint8 level) private {
        if (_book.attestations[lotId][level].expiresAt != 0 || _valuedUntil[lotId][level - 1] == 0) return;
        _setGrace(lotId, level, 0);
    }

    /// @dev Lets a revocation or a freeze act on values at once: it ends the graces of its levels, and is counted.
    function _setBack(LotId lotId, uint8 level, uint8 lastLevel) private {
        for (; level <= lastLevel; ++level) _endGrace(lotId, level);
        ++setbackCount[_book.liens[lotId].holder];
    }

    function _void(LotId lotId, uint8 level) private {
        if (_book.attestations[lotId][level].expiresAt == 0) return;
        delete _book.attestations[lotId][level];
        _valuedUntil[lotId][level - 1] = 0;
        emit AttestationVoided(lotId, level, msg.sender);
    }

    function _isCapital(bytes1 letter) private pure returns (bool) {
        return letter >= "A" && letter <= "Z";
    }
}
