package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.TraceParent;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.Origin;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The attributes that a transaction has in every phase.
 *
 * @param deadline present if the transaction was begun at the coordinator. A commit applied after it becomes an abort
 *     (R5)
 * @param owner the principal that may decide the transaction, or null if any caller that knows its id may
 * @param trace the trace that the decision belongs to; null before the decision, or if there was no trace
 * @param kind whether it is a saga
 * @param calls the number of a plain REST caller's calls that its commit contains; zero unless it is committed
 * @param initiator the service that began it, or null if that is unknown
 * @param label its business key
 * @param operatorAbort null unless an operator has aborted it
 */
public record Header(
        TransactionId id,
        @Nullable String name,
        @Nullable LogTime deadline,
        @Nullable String owner,
        @Nullable TraceParent trace,
        TransactionKind kind,
        int calls,
        @Nullable String initiator,
        @Nullable Label label,
        @Nullable OperatorAbort operatorAbort) {

    /**
     * The owner value in the command of an anonymous caller, which shares its token with others or needs none. Such a
     * caller owns no transactions and cannot decide those of other principals.
     */
    public static final String ANONYMOUS = "";

    public Header {
        owner = ANONYMOUS.equals(owner) ? null : owner;
    }

    /** Creates a header without an initiator. */
    public Header(
            TransactionId id,
            @Nullable String name,
            @Nullable LogTime deadline,
            @Nullable String owner,
            @Nullable TraceParent trace,
            TransactionKind kind,
            int calls) {
        this(id, name, deadline, owner, trace, kind, calls, null, null, null);
    }

    /** Creates the header of an ordinary, undecided transaction. */
    public Header(TransactionId id, @Nullable String name, @Nullable LogTime deadline, @Nullable String owner) {
        this(id, name, deadline, owner, null, TransactionKind.ORDINARY, 0);
    }

    static Header withoutBegin(TransactionId id, @Nullable String owner) {
        return new Header(id, null, null, owner);
    }

    Header withTrace(@Nullable TraceParent newTrace) {
        return newTrace == null
                ? this
                : new Header(id, name, deadline, owner, newTrace, kind, calls, initiator, label, operatorAbort);
    }

    Header withDeadline(LogTime newDeadline) {
        return new Header(id, name, newDeadline, owner, trace, kind, calls, initiator, label, operatorAbort);
    }

    Header withCalls(int committed) {
        return committed == calls
                ? this
                : new Header(id, name, deadline, owner, trace, kind, committed, initiator, label, operatorAbort);
    }

    Header withOwner(@Nullable String newOwner) {
        return new Header(id, name, deadline, newOwner, trace, kind, calls, initiator, label, operatorAbort);
    }

    /** Adds the origin unless there is an initiator, and its label. A name that was given at the begin stays. */
    Header withOrigin(@Nullable Origin origin) {
        if (origin == null) {
            return this;
        }
        Header named = initiator != null
                ? this
                : new Header(
                        id,
                        name == null ? origin.name() : name,
                        deadline,
                        owner,
                        trace,
                        kind,
                        calls,
                        origin.initiator(),
                        label,
                        operatorAbort);
        return named.withLabel(origin.label());
    }

    /** Adds the label unless there is one. */
    Header withLabel(@Nullable String text) {
        return text == null || label != null
                ? this
                : new Header(id, name, deadline, owner, trace, kind, calls, initiator, Label.of(text), operatorAbort);
    }

    /** Records the operator's abort, if there is one, together with the participants of these branches. */
    Header withAbort(@Nullable OperatorAbort abort, List<BranchSpec> branches) {
        return abort == null
                ? this
                : new Header(
                        id,
                        name,
                        deadline,
                        owner,
                        trace,
                        kind,
                        calls,
                        initiator,
                        label,
                        abort.withParticipantsOf(branches));
    }

    /** Whether this principal may change the transaction. Null means the coordinator or an operator. */
    boolean isModifiableBy(@Nullable String principal) {
        return owner == null || principal == null || owner.equals(principal);
    }
}
