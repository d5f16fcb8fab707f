package dev.concordat.participant.internal.jdbc.connection;

import java.sql.SQLException;

/**
 * Decides where an operation on an application's connection runs. Pure: {@link StatementFacts} supplies the facts, and
 * {@link StatementRouter} executes the result. A fact is requested only if the result depends on it, because some need a
 * connection, a query or a stack walk.
 */
final class StatementPlan {

    /** What the application is about to do. */
    enum Operation {
        /** Create a statement, which belongs to one physical connection from then on. */
        CREATE,
        EXECUTE,
        SAVEPOINT,
        UNWRAP,
        /** Other work that cannot move to another connection, such as a catalog query or the update of a result set. */
        DIRECT
    }

    /** Where the operation runs. */
    enum Placement {
        /** On the current connection as it is. A later operation decides. */
        UNDECIDED,
        /** Outside any branch, under the service's policy for such writes. */
        PLAIN,
        /** In the connection's own session and outside any transaction, because it only sets variables. */
        SESSION_SET_UP,
        /** As a statement that commits immediately. */
        INDEPENDENT_STATEMENT,
        /** In a new local transaction that commits regardless of the global one. */
        INDEPENDENT_TRANSACTION,
        /** In auto-commit mode, where the server rejects writes. */
        GUARDED_STATEMENT,
        /** In a local transaction that is no branch, where the server rejects writes. */
        GUARDED_TRANSACTION,
        /** In a new branch that votes at its local commit. */
        EARLY_BRANCH,
        /** In the held transaction, until the local transaction ends. */
        HELD_TRANSACTION,
        /** In the held transaction, for this operation only. */
        HELD_STATEMENT,
        /** In the branch or held work that the connection has open. */
        CURRENT_BRANCH,
        /** Not in the open branch, which would miss what is held, or release a lock too early. Leave it, and decide again. */
        LEAVE_BRANCH,
        REFUSED_HELD_ELSEWHERE,
        REFUSED_FOREIGN_BRANCH,
        REFUSED_SESSION_CHANGE,
        /** The query cannot join the held transaction, and would miss its writes. */
        REFUSED_STALE_QUERY,
        REFUSED_UNWRAP
    }

    /** What a placement can depend on. */
    enum Fact {
        /** The thread has a scope, which may be read-only. */
        IN_SCOPE,
        /** The scope may not write. */
        READ_ONLY_SCOPE,
        /** The scope's local transactions may be held open. */
        CONVERSATION,
        /** The scope's statements join even without a local transaction. */
        JOINS_STATEMENTS,

        IN_EARLY_BRANCH,
        IN_HELD_WORK,
        IN_INDEPENDENT_TRANSACTION,
        /** The open branch belongs to another scope than the thread's. */
        FOREIGN_BRANCH,
        AUTO_COMMIT,
        /** The application has begun a local transaction. A pool that has auto-commit off has not. */
        DECLARED_TRANSACTION,
        DECLARED_READ_ONLY,
        /** A local transaction that begins now commits independently. */
        INDEPENDENT_WORK,
        /** The caller is in one of the independent packages. */
        LIBRARY_CALLER,
        /** The caller is a synchronization of a local transaction that has rolled back, and left no work in this service. */
        AFTER_ROLLBACK,

        /** The statement seems to leave nothing behind, such as a write or a lock. */
        QUERY,
        CHANGES_SESSION,
        /** The statement only sets variables, and no local transaction is active, as on borrowing and closing. */
        SETS_UP_SESSION,
        /** The statement has no text yet, and no local transaction is active. */
        MAY_SET_UP_SESSION,
        /** The statement may take a lock that read-only mode allows, such as an advisory lock. */
        TAKES_LOCK,
        /** The statement sets the characteristics of the next transaction. */
        PRECEDES_TRANSACTION,

        /** This instance holds a transaction that suits the connection. */
        HELD,
        /** A call of the scope has left work at another instance of this service. */
        CALLED_BACK_ELSEWHERE,
        /** Another instance holds the transaction in the connection's database. */
        HELD_ELSEWHERE,
        /** At the connection's isolation level, the server detects that a write conflicts with a read. */
        READS_CONFLICT,
        /** The database participates, and the connection can write there. */
        PRIMARY,
        REPLICA,
        READ_ONLY_ACCOUNT,
        READ_ONLY_POOL,
        /** The pool's local transactions never begin a held one. */
        RESERVE_POOL
    }

    /** The situation of one operation. */
    @FunctionalInterface
    interface Facts {
        boolean test(Fact fact) throws SQLException;
    }

    private final Operation operation;
    private final Facts facts;

    private StatementPlan(Operation operation, Facts facts) {
        this.operation = operation;
        this.facts = facts;
    }

    static Placement decide(Operation operation, Facts facts) throws SQLException {
        return new StatementPlan(operation, facts).decide();
    }

    private Placement decide() throws SQLException {
        boolean mayJoin =
                (operation == Operation.CREATE || operation == Operation.EXECUTE) && is(Fact.JOINS_STATEMENTS);
        if (mayJoin && is(Fact.CALLED_BACK_ELSEWHERE) && !isIndependent() && is(Fact.HELD_ELSEWHERE)) {
            return Placement.REFUSED_HELD_ELSEWHERE;
        }
        if (is(Fact.IN_EARLY_BRANCH) || is(Fact.IN_HELD_WORK)) {
            return inBranch(mayJoin);
        }
        if (is(Fact.IN_SCOPE) && is(Fact.SETS_UP_SESSION)) {
            return isPreliminary() ? Placement.UNDECIDED : Placement.SESSION_SET_UP;
        }
        if (mayJoin && isPreliminary() && is(Fact.MAY_SET_UP_SESSION) && !isIndependent()) {
            return is(Fact.HELD) ? Placement.HELD_STATEMENT : Placement.UNDECIDED;
        }
        if (mayJoin && isOutsideLocalTransaction() && joinsAlone()) {
            return is(Fact.AUTO_COMMIT) && is(Fact.CHANGES_SESSION)
                    ? Placement.REFUSED_SESSION_CHANGE
                    : Placement.HELD_STATEMENT;
        }
        if (operation == Operation.UNWRAP
                && is(Fact.JOINS_STATEMENTS)
                && isOutsideLocalTransaction()
                && is(Fact.HELD)) {
            return Placement.REFUSED_UNWRAP;
        }
        // Only a conversation must enlist this early, because it may switch the connection.
        return isPreliminary() && (!is(Fact.CONVERSATION) || is(Fact.AUTO_COMMIT))
                ? Placement.UNDECIDED
                : withoutBranch();
    }

    private Placement inBranch(boolean mayJoin) throws SQLException {
        if (mayJoin
                && is(Fact.IN_EARLY_BRANCH)
                && !is(Fact.FOREIGN_BRANCH)
                && (is(Fact.HELD) || (is(Fact.TAKES_LOCK) && holdsReads()))) {
            return Placement.LEAVE_BRANCH;
        }
        if (isPreliminary()) {
            return Placement.UNDECIDED;
        }
        return is(Fact.FOREIGN_BRANCH) ? Placement.REFUSED_FOREIGN_BRANCH : Placement.CURRENT_BRANCH;
    }

    /** Whether a statement outside a local transaction runs in the held one. */
    private boolean joinsAlone() throws SQLException {
        if (!is(Fact.AUTO_COMMIT)) {
            // Anything but a query begins a local transaction, which the application has to commit.
            return is(Fact.QUERY) && (is(Fact.HELD) || canWrite());
        }
        if (is(Fact.QUERY)) {
            return is(Fact.HELD) || holdsReads();
        }
        return is(Fact.HELD) || canWrite();
    }

    private Placement withoutBranch() throws SQLException {
        if (!is(Fact.IN_SCOPE) || is(Fact.IN_INDEPENDENT_TRANSACTION)) {
            return Placement.PLAIN;
        }
        if (is(Fact.AUTO_COMMIT)) {
            if (is(Fact.LIBRARY_CALLER) || is(Fact.AFTER_ROLLBACK)) {
                return Placement.INDEPENDENT_STATEMENT;
            }
            return missesHeldWrites() ? Placement.REFUSED_STALE_QUERY : Placement.GUARDED_STATEMENT;
        }
        if (is(Fact.INDEPENDENT_WORK) || is(Fact.AFTER_ROLLBACK)) {
            return Placement.INDEPENDENT_TRANSACTION;
        }
        if (is(Fact.READ_ONLY_SCOPE)) {
            return Placement.GUARDED_TRANSACTION;
        }
        if (operation == Operation.EXECUTE && is(Fact.PRECEDES_TRANSACTION)) {
            return Placement.UNDECIDED;
        }
        return is(Fact.CONVERSATION) && (is(Fact.HELD) || holdsWrites() || holdsReads())
                ? Placement.HELD_TRANSACTION
                : Placement.EARLY_BRANCH;
    }

    private boolean missesHeldWrites() throws SQLException {
        return operation == Operation.EXECUTE
                && is(Fact.CONVERSATION)
                && !is(Fact.JOINS_STATEMENTS)
                && is(Fact.HELD)
                && is(Fact.QUERY)
                && !is(Fact.INDEPENDENT_WORK);
    }

    private boolean holdsWrites() throws SQLException {
        return !is(Fact.RESERVE_POOL) && canWrite();
    }

    /**
     * A reader holds nothing, unless it takes a lock, or the server would check a later write against its read, which it does
     * only within one transaction.
     */
    private boolean holdsReads() throws SQLException {
        return is(Fact.JOINS_STATEMENTS)
                && !is(Fact.RESERVE_POOL)
                && !is(Fact.READ_ONLY_POOL)
                && (is(Fact.TAKES_LOCK) || is(Fact.READS_CONFLICT))
                && is(Fact.PRIMARY);
    }

    private boolean canWrite() throws SQLException {
        return !is(Fact.DECLARED_READ_ONLY) && !is(Fact.READ_ONLY_ACCOUNT) && !is(Fact.REPLICA);
    }

    private boolean isPreliminary() {
        return operation == Operation.CREATE || operation == Operation.SAVEPOINT;
    }

    private boolean isOutsideLocalTransaction() throws SQLException {
        return (is(Fact.AUTO_COMMIT) || !is(Fact.DECLARED_TRANSACTION)) && !isIndependent();
    }

    private boolean isIndependent() throws SQLException {
        return is(Fact.IN_INDEPENDENT_TRANSACTION)
                || is(Fact.INDEPENDENT_WORK)
                || is(Fact.LIBRARY_CALLER)
                || is(Fact.AFTER_ROLLBACK);
    }

    private boolean is(Fact fact) throws SQLException {
        return facts.test(fact);
    }
}
