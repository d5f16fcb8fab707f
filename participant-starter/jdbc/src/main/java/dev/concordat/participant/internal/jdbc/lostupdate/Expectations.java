package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Overwrite;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which columns of one target need a check. It sends nothing. */
final class Expectations {

    private final Target target;
    private final Recollection reads;
    private final List<OwnWrites> writes;
    private final TransactionTrace current;
    private final boolean readsBehindLocks;
    private final Map<Name, List<SeenRow>> read = new LinkedHashMap<>();
    private final List<Name> unknown = new ArrayList<>();
    private @Nullable RowCount count;

    private Expectations(
            Target target,
            Recollection reads,
            List<OwnWrites> writes,
            TransactionTrace current,
            boolean readsBehindLocks) {
        this.target = target;
        this.reads = reads;
        this.writes = writes;
        this.current = current;
        this.readsBehindLocks = readsBehindLocks;
    }

    /** For {@code readsBehindLocks}, see {@link RowLockSql#readsBehindLocks}. */
    static Expectation of(
            Target target,
            Recollection reads,
            List<OwnWrites> writes,
            TransactionTrace current,
            boolean readsBehindLocks) {
        Expectations expectations = new Expectations(target, reads, writes, current, readsBehindLocks);
        if (!reads.isEmpty() && !target.checksVersion()) {
            if (target.statement().isDelete()) {
                expectations.addDeleted();
            } else {
                expectations.addAssigned();
            }
        }
        return expectations.result();
    }

    private Expectation result() {
        if (target.statement().mayInsert()) {
            // InnoDB's lock of a missing row blocks inserts next to it, and the keys of an upsert need not be unique.
            unknown.clear();
            read.values()
                    .removeIf(rows ->
                            rows.size() > 1 || !reads.hasAllKeys(rows.getFirst().shape()));
        }
        return new Expectation(target, read, unknown, unknown.isEmpty() ? null : reads.baseline(), count);
    }

    private void addDeleted() {
        List<Name> columns = reads.usedColumns().stream().filter(this::isNoKey).toList();
        columns.forEach(this::add);
        count = isLocked() ? null : reads.count();
        if (!unknown.isEmpty() || (columns.isEmpty() && reads.mayHaveReadAnything() && !isLocked())) {
            unknown.clear();
            unknown.add(Expectation.ALL_COLUMNS);
        }
    }

    private void addAssigned() {
        List<Overwrite.Assignment> assignments = target.statement().assignments().stream()
                .filter(each -> isNoKey(each.column()))
                .toList();
        for (Overwrite.Assignment assignment : assignments) {
            if (assignment.origin() != Overwrite.Origin.COLUMNS
                    && (!target.dependsOnOwnColumn() || isQuantity(assignment.column()))) {
                add(assignment.column());
            }
        }
        if (!read.isEmpty() || !unknown.isEmpty()) {
            ignoreStamps(assignments);
        }
    }

    /** Two writers of different columns both set the stamps. A statement that sets nothing else is about them, in the transaction of its read. */
    private void ignoreStamps(List<Overwrite.Assignment> assignments) {
        Instant now = Instant.now();
        List<Name> stamps = assignments.stream()
                .filter(each -> ModificationStamps.isStamp(each, target.newValue(each), now))
                .map(Overwrite.Assignment::column)
                .toList();
        if (stamps.size() < assignments.size() || target.dependsOnOwnColumn() || !reads.hasReadInCurrentTransaction()) {
            stamps.forEach(read::remove);
            unknown.removeAll(stamps);
        }
    }

    private boolean isNoKey(Name column) {
        return !target.statement().keyColumns().contains(column.value());
    }

    /** A statement that computes or tests one column sets the others on purpose, unless it writes back a number that it has read. */
    private boolean isQuantity(Name column) {
        List<SeenRow> rows = reads.latest(column.value());
        if (rows.isEmpty() || column.value().endsWith("_id")) {
            return false;
        }
        RowShape shape = rows.getFirst().shape();
        return Values.isNumber(
                shape.columns().get(shape.indexOf(column.value())).type());
    }

    private void add(Name column) {
        List<SeenRow> rows = reads.latest(column.value());
        SeenRow row = rows.isEmpty() ? null : rows.getFirst();
        if ((row != null && isProtected(row)) || isAssignedEarlier(column)) {
            return;
        }
        boolean isReliable = row != null && !row.readAt().maySeeUndoneWrite();
        if (isReliable) {
            read.put(column, rows);
        }
        boolean isExact = row != null && isReliable && reads.hasAllKeys(row.shape());
        if (!isExact && reads.mayHaveRead(column.value()) && !isLocked()) {
            unknown.add(column);
        }
    }

    /** Whether the row was locked by its read, or before it. */
    private boolean isProtected(SeenRow row) {
        return row.isLockedIn(current)
                || (row.readAt().transaction().equals(current)
                        && locks().anyMatch(lock -> row.readAt().isAfter(lock)));
    }

    /** Whether no change can arrive during a wait, and none has arrived since a snapshot. */
    private boolean isLocked() {
        return locks().findAny().isPresent();
    }

    /** Returns the locks on the target's rows after which a plain read returns their current version. */
    private Stream<TransactionTrace.Moment> locks() {
        return Stream.concat(reads.locks(), writes.stream().flatMap(this::lastingWrite))
                .filter(lock -> !readsBehindLocks || !current.hasReadBefore(lock));
    }

    private boolean isAssignedEarlier(Name column) {
        return writes.stream()
                .filter(each -> each.assigns(column.value()))
                .anyMatch(each -> lastingWrite(each).findAny().isPresent());
    }

    private Stream<TransactionTrace.Moment> lastingWrite(OwnWrites statements) {
        return Optional.ofNullable(statements.writeOf(target)).filter(moment -> moment.lastsIn(current)).stream();
    }
}
