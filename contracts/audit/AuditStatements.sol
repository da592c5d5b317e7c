// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IAccessManager} from "@openzeppelin/contracts/access/manager/IAccessManager.sol";
import {EIP712} from "@openzeppelin/contracts/utils/cryptography/EIP712.sol";

import {isSignedBy} from "../accounts.sol";
import {EPOCH_SEC} from "../units.sol";

/// @title A public list of signed statements by auditors about periods of a contract's history.
///
/// Statements
/// - A statement names the hours that were audited and, by `headHash`, the report of the last hour. It is about that
///   history only: if another report is stored on-chain for that hour, the statement says nothing about it. Each report
///   names the one before, so this one hash commits to all reports before it.
/// - The findings are a document that is published elsewhere; `findingsHash` is its keccak256.
/// - No other contract reads these records: a statement moves no money, and changes no value and no evidence class.
///
/// Recording
/// - Anyone can record a statement that an auditor signed (EIP-712; for a contract wallet by ERC-1271), once. The
///   signer must have the auditor's role at that time. If it loses the role later, its statements stay recorded.
/// - An auditor can withdraw its own statement permanently at any time, with or without the role, and whether or not
///   the statement is recorded.
///
/// Roles
/// - The AccessManager says who is an auditor. Nobody administers this contract.
contract AuditStatements is EIP712 {
    enum Opinion {
        Unqualified, // everything that was audited is correct
        Qualified, // correct, except for what the findings name
        Adverse, // not correct
        Disclaimer // the auditor could not form an opinion
    }

    enum State {
        None,
        Recorded,
        Withdrawn
    }

    struct Statement {
        address auditor;
        address subject; // the audited contract: a facility, the markets, the telemetry
        uint64 fromEpoch; // the first hour that was audited
        uint64 toEpoch; // the last one
        bytes32 headHash; // of the report of the last hour
        bytes32 findingsHash;
        Opinion opinion;
        uint64 signedAt;
    }

    bytes32 public constant STATEMENT_TYPEHASH = keccak256(
        "Statement(address auditor,address subject,uint64 fromEpoch,uint64 toEpoch,bytes32 headHash,"
        "bytes32 findingsHash,uint8 opinion,uint64 signedAt)"
    );

    /// @notice The AccessManager that says which accounts are auditors. They have the role `auditorRoleId`.
    IAccessManager public immutable accessManager;
    uint64 public immutable auditorRoleId;

    /// @notice The state of a statement.
    mapping(bytes32 statementHash => State) public stateOf;

    event Recorded(
        bytes32 indexed statementHash,
        address indexed auditor,
        address indexed subject,
        Statement statement
    );
    /// `reasonHash` is the hash of the published reason.
    event Withdrawn(bytes32 indexed statementHash, address indexed auditor, bytes32 reasonHash);

    error AuditStatements_NotAuditor(address account);
    error AuditStatements_BadSignature(bytes32 statementHash, address auditor);
    error AuditStatements_BadEpochs(uint64 fromEpoch, uint64 toEpoch);
    /// The statement was signed before its last hour was over.
    error AuditStatements_NotOver(uint64 toEpoch, uint256 overAt, uint64 signedAt);
    error AuditStatements_InFuture(uint64 signedAt, uint256 nowAt);
    error AuditStatements_WrongState(bytes32 statementHash, State state);

    constructor(IAccessManager accessManager_, uint64 auditorRoleId_) EIP712("Rackbond Audit Statements", "1") {
        (accessManager, auditorRoleId) = (accessManager_, auditorRoleId_);
    }

    // Verbs

    /// @notice Records a statement that an auditor signed. Anyone may call.
    function record(Statement calldata statement, bytes calldata signature) external returns (bytes32 statementHash) {
        statementHash = hashOf(statement);
        State state = stateOf[statementHash];
        require(state == State.None, AuditStatements_WrongState(statementHash, state));
        _requireSound(statement);
        (bool isAuditor, ) = accessManager.hasRole(auditorRoleId, statement.auditor);
        require(isAuditor, AuditStatements_NotAuditor(statement.auditor));
        require(
            isSignedBy(statement.auditor, statementHash, signature),
            AuditStatements_BadSignature(statementHash, statement.auditor)
        );
        stateOf[statementHash] = State.Recorded;
        emit Recorded(statementHash, statement.auditor, statement.subject, statement);
    }

    /// @notice Withdraws the caller's own statement permanently. If it was not recorded yet, it can no longer be
    /// recorded.
    function withdraw(Statement calldata statement, bytes32 reasonHash) external {
        require(msg.sender == statement.auditor, AuditStatements_NotAuditor(msg.sender));
        bytes32 statementHash = hashOf(statement);
        State state = stateOf[statementHash];
        require(state != State.Withdrawn, AuditStatements_WrongState(statementHash, state));
        stateOf[statementHash] = State.Withdrawn;
        emit Withdrawn(statementHash, statement.auditor, reasonHash);
    }

    // Views

    /// @notice The EIP-712 hash of a statement. It identifies the statement, and its auditor signs it.
    function hashOf(Statement calldata statement) public view returns (bytes32 statementHash) {
        return _hashTypedDataV4(keccak256(abi.encode(STATEMENT_TYPEHASH, statement)));
    }

    // Internal

    /// @dev Reverts if the hours are in the wrong order, if the last hour was not over at the signature, or if the
    /// signature's time is in the future.
    function _requireSound(Statement calldata statement) private view {
        (uint64 fromEpoch, uint64 toEpoch) = (statement.fromEpoch, statement.toEpoch);
        require(fromEpoch <= toEpoch, AuditStatements_BadEpochs(fromEpoch, toEpoch));
        uint256 overAt = (uint256(toEpoch) + 1) * EPOCH_SEC;
        uint64 signedAt = statement.signedAt;
        require(overAt <= signedAt, AuditStatements_NotOver(toEpoch, overAt, signedAt));
        require(signedAt <= block.timestamp, AuditStatements_InFuture(signedAt, block.timestamp));
    }
}
