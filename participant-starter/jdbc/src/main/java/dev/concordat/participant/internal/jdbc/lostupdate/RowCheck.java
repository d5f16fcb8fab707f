package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.dialect.RowVersions;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.TableRead;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Locks the rows of several targets of one table with one query, and compares them with what is expected. */
final class RowCheck {

    private final CheckSession session;
    private final List<Expectation> expectations;
    private final List<Target> targets;
    private final String columns;

    RowCheck(CheckSession session, List<Expectation> expectations) {
        this.session = session;
        this.expectations = expectations;
        this.targets = expectations.stream().map(Expectation::target).toList();
        Map<String, String> names = new TreeMap<>();
        for (Expectation expectation : expectations) {
            Stream.concat(expectation.read().keySet().stream(), expectation.unknown().stream())
                    .forEach(column -> names.put(column.value(), column.text()));
        }
        if (names.isEmpty()) {
            names.put(Difference.NO_COLUMN.value(), Difference.NO_COLUMN.text());
        }
        this.columns = names.containsKey(TableRead.ANY_COLUMN)
                ? targets.getFirst().statement().alias() + ".*"
                : String.join(", ", names.values());
    }

    /** Returns a query that needs the same privileges and kind of table. */
    String trial() {
        return "select 0, " + columns + " from "
                + targets.getFirst().statement().source() + session.sql().lockClause();
    }

    /** Returns empty if the server rejects the check. */
    Optional<List<Difference>> run(boolean withTrial) throws SQLException {
        String trial = withTrial ? trial() : null;
        List<Difference> differences = findNewerVersions();
        StoredRows before = null;
        if (expectations.stream().anyMatch(each -> !each.unknown().isEmpty()) || session.cannotTellOwnWrites()) {
            before = select(trial, "").orElse(null);
            if (before == null) {
                return Optional.empty();
            }
            trial = null;
        }
        StoredRows locked = select(trial, session.sql().lockClause()).orElse(null);
        if (locked != null && mayMissReplacedRows(locked)) {
            locked = select(null, session.sql().lockClause()).orElse(null);
        }
        if (locked == null) {
            return Optional.empty();
        }
        for (int index = 0; index < expectations.size(); index++) {
            if (before != null) {
                compareWithPlainRead(index, before, locked, differences);
            }
            compareWithApplication(index, locked, differences);
        }
        return Optional.of(differences);
    }

    /** A query that has waited for the delete of rows lacks those that replace them, but the following write finds them. */
    private boolean mayMissReplacedRows(StoredRows locked) {
        return !session.sql().readsBehindLocks()
                && IntStream.range(0, expectations.size())
                        .anyMatch(index -> expectations.get(index).expectsMoreRowsThan(locked.size(index)));
    }

    /** Precedes the lock, because the columns of a change that arrives during the wait can be compared. */
    private List<Difference> findNewerVersions() throws SQLException {
        List<Difference> differences = new ArrayList<>(0);
        List<Expectation> dated =
                expectations.stream().filter(each -> each.baseline() != null).toList();
        RowVersions versions = session.sql().versions().orElse(null);
        if (dated.isEmpty() || versions == null) {
            return differences;
        }
        Baseline latest = dated.stream()
                .map(each -> Objects.requireNonNull(each.baseline()))
                .reduce((first, second) -> second.time() - first.time() > 0 ? second : first)
                .orElseThrow();
        List<Target> rows = dated.stream().map(Expectation::target).toList();
        String trial = "select " + versions.isOwn() + " from "
                + rows.getFirst().statement().source();
        session.run(trial, StoredRows.query(rows, versions.isCommittedAfter(latest.snapshot()), ""), result -> {
            while (result.next()) {
                if (result.getBoolean(2)) {
                    Expectation changed = dated.get(result.getInt(1));
                    differences.add(new Difference(
                            changed.target(),
                            changed.unknown().getFirst(),
                            Types.OTHER,
                            List.of(),
                            new Difference.Version()));
                }
            }
            return differences;
        });
        return differences;
    }

    private Optional<StoredRows> select(@Nullable String trial, String lockClause) throws SQLException {
        return session.run(trial, StoredRows.query(targets, columns, lockClause), StoredRows::read);
    }

    private void compareWithPlainRead(int index, StoredRows before, StoredRows locked, List<Difference> differences) {
        Expectation expectation = expectations.get(index);
        List<Name> compared = expectation.unknown().contains(Expectation.ALL_COLUMNS)
                ? locked.columns().stream()
                        .map(name -> new Name(null, name, name))
                        .toList()
                : Stream.concat(expectation.unknown().stream(), expectation.read().keySet().stream())
                        .distinct()
                        .toList();
        for (Name column : compared) {
            List<Long> stored = locked.values(index, column.value());
            if (StoredRows.differ(before.values(index, column.value()), stored)) {
                differences.add(new Difference(
                        targets.get(index), column, locked.typeOf(column.value()), stored, new Difference.Lock()));
            }
        }
    }

    /** A join repeats rows, so only the distinct ones count. */
    private void compareWithApplication(int index, StoredRows locked, List<Difference> differences) {
        RowCount count = expectations.get(index).count();
        if (count != null && locked.size(index) > count.rows()) {
            Difference.Added added = new Difference.Added(count, locked.size(index));
            differences.add(new Difference(targets.get(index), Difference.NO_COLUMN, Types.OTHER, List.of(), added));
        }
        expectations.get(index).read().forEach((column, rows) -> {
            List<Long> stored = locked.values(index, column.value());
            Map<Long, Long> read = new HashMap<>();
            rows.forEach(row -> read.put(row.fingerprint(), row.value(column.value())));
            if (StoredRows.differ(read.values(), stored)) {
                differences.add(new Difference(
                        targets.get(index),
                        column,
                        locked.typeOf(column.value()),
                        stored,
                        new Difference.Value(rows.getFirst())));
            }
        });
    }
}
