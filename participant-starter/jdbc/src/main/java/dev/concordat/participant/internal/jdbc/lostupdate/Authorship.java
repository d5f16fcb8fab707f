package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.dialect.RowVersions;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Fragment;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.springframework.jdbc.core.ResultSetExtractor;

/** Finds out whether a difference certainly comes from another transaction, and not from the caller's own writes. */
final class Authorship {

    private final CheckSession session;
    private final TransactionTrace current;
    private final SideEffects effects;

    Authorship(CheckSession session, Name table, List<OwnWrites> writes, TransactionTrace current) {
        this.session = session;
        this.current = current;
        this.effects = new SideEffects(session, table, writes);
    }

    boolean isForeign(Difference difference) throws SQLException {
        if (difference.target().statement().isDelete() && effects.mayBeView()) {
            // Its columns may be computed from the time or from other rows.
            return false;
        }
        return switch (difference.evidence()) {
            case Difference.Value(SeenRow read) ->
                selectsAllReadRows(difference, read) && isForeign(difference, read.readAt());
            case Difference.Added added -> isForeign(difference, added.read().readAt());
            // Both queries see this transaction's writes, but a snapshot lacks those of its inner transactions.
            case Difference.Lock lock ->
                !session.sql().readsBehindLocks() || !effects.mayExplain(difference, this::isConcurrent);
            case Difference.Version version -> !effects.mayExplain(difference, own -> !isCurrent(own));
        };
    }

    private boolean isForeign(Difference difference, TransactionTrace.Moment readAt) throws SQLException {
        if (effects.mayExplain(difference, own -> !isCurrent(own) && isUnseenBy(readAt, own))) {
            return false;
        }
        if (session.sql().readsBehindLocks()
                && readAt.transaction().equals(current)
                && !effects.hasWritten(difference.target(), current)
                && session.hasOneSnapshot()) {
            return differsFromPlainRead(difference);
        }
        if (effects.mayExplain(difference, own -> isCurrent(own) && isUnseenBy(readAt, own))) {
            return isProvedByRow(difference);
        }
        // The application may also have written through the driver's own connection.
        return effects.hasWritten(difference.target(), current)
                || !hasOwnVersion(difference.target()).orElse(false);
    }

    private boolean isCurrent(OwnWrites own) {
        return own.kind().transaction().equals(current);
    }

    private boolean isConcurrent(OwnWrites own) {
        return !isCurrent(own) && !own.kind().transaction().hasEndedBefore(current);
    }

    private static boolean isUnseenBy(TransactionTrace.Moment read, OwnWrites own) {
        TransactionTrace writer = own.kind().transaction();
        return writer.equals(read.transaction())
                ? own.lastAt().isAfter(read)
                : !writer.hasEndedBefore(read.transaction());
    }

    /** The read rows were recognized by keys that need not be unique, and the rest of the condition may exclude some. */
    private boolean selectsAllReadRows(Difference difference, SeenRow read) throws SQLException {
        Target target = difference.target();
        List<String> keys = target.keysKnownTo(read.shape());
        if (target.condition().size() == keys.size()) {
            return true;
        }
        return select("count(*)", target, target.condition(keys), rows -> rows.next() ? rows.getInt(1) : 0)
                .filter(count -> count == difference.stored().size())
                .isPresent();
    }

    private boolean isProvedByRow(Difference difference) throws SQLException {
        return session.sql().versions().isEmpty()
                ? !effects.mayExplain(difference, this::isConcurrent) && differsFromPlainRead(difference)
                : !effects.mayBeView() && !hasOwnVersion(difference.target()).orElse(true);
    }

    /** Returns empty if the rows do not name their writer. */
    private Optional<Boolean> hasOwnVersion(Target target) throws SQLException {
        RowVersions versions = session.sql().versions().orElse(null);
        return versions == null
                ? Optional.empty()
                : select(
                        "count(case when " + versions.isOwn() + " then 1 end)",
                        target,
                        target.condition(),
                        rows -> rows.next() && rows.getInt(1) > 0);
    }

    /** A plain read has this transaction's writes. If it lacks the locked version, that is another one's. */
    private boolean differsFromPlainRead(Difference difference) throws SQLException {
        Name column = difference.column();
        return session.run(null, StoredRows.query(List.of(difference.target()), column.text(), ""), StoredRows::read)
                .filter(plain -> difference.evidence() instanceof Difference.Added added
                        ? plain.size(0) < added.rows()
                        : StoredRows.differ(plain.values(0, column.value()), difference.stored()))
                .isPresent();
    }

    private <T> Optional<T> select(
            String item, Target target, List<Fragment> condition, ResultSetExtractor<T> extractor) throws SQLException {
        String start = "select " + item + " from " + target.statement().source();
        return session.run(
                start, new RowQuery().append(start + " where ").append(condition, target.parameters()), extractor);
    }
}
