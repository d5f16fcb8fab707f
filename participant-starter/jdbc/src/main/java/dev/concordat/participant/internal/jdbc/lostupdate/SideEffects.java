package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.dialect.RowLockSql;
import dev.concordat.participant.internal.jdbc.dialect.RowLockSql.Trait;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.ParsedSql;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Determines whether the caller's own statements may have changed a row of one table. It queries the catalog at most once. */
final class SideEffects {

    private final CheckSession session;
    private final Name table;
    private final List<OwnWrites> writes;
    private @Nullable Map<String, Set<Trait>> traits;
    private boolean hasQueried;

    SideEffects(CheckSession session, Name table, List<OwnWrites> writes) {
        this.session = session;
        this.table = table;
        this.writes = writes;
    }

    boolean mayBeView() throws SQLException {
        return mayHave(table.value(), Trait.VIEW);
    }

    /** Whether the transaction has certainly written the target's rows, so that its plain reads have their latest version. */
    boolean hasWritten(Target target, TransactionTrace transaction) {
        return writes.stream()
                .map(own -> own.writeOf(target))
                .anyMatch(write -> write != null && write.lastsIn(transaction));
    }

    /** Whether one of the selected writes may have caused the difference. */
    boolean mayExplain(Difference difference, Predicate<OwnWrites> selected) throws SQLException {
        for (OwnWrites own : writes) {
            if (selected.test(own) && (mayHaveWritten(own, difference) || mayReachTable(own.kind()))) {
                return true;
            }
        }
        return false;
    }

    /** An update also changes generated columns, which only a delete compares, and MySQL's automatic timestamps. */
    private static boolean mayHaveWritten(OwnWrites own, Difference difference) {
        Target target = difference.target();
        if (difference.evidence() instanceof Difference.Added) {
            return own.kind().names(target.table());
        }
        return own.mayHaveWritten(target)
                && (own.kind().assigned() == null
                        || own.assigns(difference.column().value())
                        || target.statement().keyColumns().stream().anyMatch(own::assigns)
                        || target.statement().isDelete()
                        || Values.isTimestamp(difference.type()));
    }

    private boolean mayReachTable(OwnWrites.Kind own) throws SQLException {
        if (own.effect() == ParsedSql.Effect.UNKNOWN) {
            return true;
        }
        for (String function : own.functions()) {
            if (mayHave(function, Trait.FUNCTION)) {
                return true;
            }
        }
        for (Name written : own.tables()) {
            if (mayHave(written.value(), Trait.TRIGGER) || mayShareRows(written) || mayCascade(own, written)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayShareRows(Name written) throws SQLException {
        return mayHave(written.value(), Trait.VIEW)
                || mayBeView()
                || (!written.value().equals(table.value())
                        && mayHave(written.value(), Trait.PARTITION)
                        && mayHave(table.value(), Trait.PARTITION));
    }

    /** A foreign key may also refer to its own table, but an update that keeps its keys is unlikely to change a referenced one. */
    private boolean mayCascade(OwnWrites.Kind own, Name written) throws SQLException {
        return own.effect() == ParsedSql.Effect.CHANGE
                && (own.assigned() == null || !written.value().equals(table.value()))
                && mayHave(table.value(), Trait.CASCADE);
    }

    private boolean mayHave(String name, Trait trait) throws SQLException {
        if (!hasQueried) {
            hasQueried = true;
            traits = query().orElse(null);
        }
        return traits == null
                || traits.getOrDefault(name, Set.of()).contains(trait)
                || traits.getOrDefault(RowLockSql.ANY_NAME, Set.of()).contains(trait);
    }

    private Optional<Map<String, Set<Trait>>> query() throws SQLException {
        Set<Name> tables = new HashSet<>(Set.of(table));
        Set<String> names = new HashSet<>();
        for (OwnWrites own : writes) {
            tables.addAll(own.kind().tables());
            names.addAll(own.kind().functions());
        }
        Set<String> schemas = new HashSet<>();
        for (Name each : tables) {
            names.add(each.value());
            Optional.ofNullable(each.qualifier()).ifPresent(schemas::add);
        }
        return session.traits(names, schemas);
    }
}
