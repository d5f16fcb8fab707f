package dev.concordat.coordinator.transaction;

import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A global transaction. Each phase has its own record, which offers only the transitions that are legal in it:
 *
 * <pre>
 * Active ─┬─ commit ─▶ Committing ─ last acknowledgement ─▶ Committed
 *         └─ abort ──▶ Aborting ─── last acknowledgement ─▶ Aborted
 * </pre>
 */
public sealed interface GlobalTransaction permits Active, Decided {

    Header header();

    Branches branches();

    Timeline timeline();

    Status status();

    default TransactionId id() {
        return header().id();
    }

    default boolean isSaga() {
        return header().kind().isSaga();
    }

    /** Whether the transaction is known and belongs to a principal other than {@code principal}. */
    static boolean isOwnedByOther(@Nullable GlobalTransaction transaction, @Nullable String principal) {
        return transaction != null && !transaction.header().isModifiableBy(principal);
    }

    /** Returns the participants of its branches, and those where an operator's abort found work. */
    default List<ParticipantName> participants() {
        OperatorAbort abort = header().operatorAbort();
        return Stream.concat(
                        branches().all().stream().map(Branch::participant),
                        abort == null ? Stream.empty() : abort.participants().stream())
                .distinct()
                .toList();
    }
}
