package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Name;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.ParsedSql;
import dev.concordat.participant.internal.jdbc.lostupdate.sql.TableRead;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks the targets of one execution, with one query for all that need it in a table. */
final class WriteCheck {

    /** Keeps a query within the 65,535 parameters of a statement, each of which it needs twice. */
    private static final int MAX_PARAMETERS = 30_000;

    /** Each row is tested against the conditions before its own. */
    private static final int MAX_TARGETS = 1_000;

    private final LostUpdateGuard shared;
    private final CheckSession session;
    private final History history;
    private final Origin origin;
    private final TransactionTrace transaction;

    WriteCheck(
            LostUpdateGuard shared,
            CheckSession session,
            History history,
            Origin origin,
            TransactionTrace transaction) {
        this.shared = shared;
        this.session = session;
        this.history = history;
        this.origin = origin;
        this.transaction = transaction;
    }

    void run(List<Target> targets) throws SQLException {
        Map<String, List<Target>> bySource = new LinkedHashMap<>(2);
        targets.forEach(target -> bySource.computeIfAbsent(target.statement().source(), any -> new ArrayList<>())
                .add(target));
        for (List<Target> ofTable : bySource.values()) {
            List<Expectation> expectations = expectations(ofTable);
            int size = Math.clamp(MAX_PARAMETERS / mostParameters(expectations), 1, MAX_TARGETS);
            for (int from = 0; from < expectations.size(); from += size) {
                check(expectations.subList(from, Math.min(expectations.size(), from + size)));
            }
        }
    }

    private List<Expectation> expectations(List<Target> targets) {
        Name table = targets.getFirst().table();
        List<Expectation> expectations = new ArrayList<>(0);
        boolean isCached = LibraryHints.isCached(table, this::parse);
        if ((!isCached && !history.hasRead(table)) || LibraryHints.isExempt(table, this::parse)) {
            return expectations;
        }
        List<OwnWrites> writes = history.writes();
        for (Target target : targets) {
            Recollection reads = history.recall(target, origin, transaction);
            if (isCached) {
                reads.addUncertain(
                        new RowShape(origin, table, false, List.of(), List.of(), Set.of(TableRead.ANY_COLUMN)));
                reads.addBaseline(LibraryHints.baseline(), origin);
            }
            Expectation expectation = Expectations.of(
                    target, reads, writes, transaction, session.sql().readsBehindLocks());
            if (!expectation.isEmpty() && target.condition().stream().allMatch(target.parameters()::canRepeat)) {
                expectations.add(expectation);
            }
        }
        return expectations;
    }

    private ParsedSql parse(String sql) {
        return shared.parse(sql, session.sql().syntax());
    }

    private static int mostParameters(List<Expectation> expectations) {
        int most = 1;
        for (Expectation expectation : expectations) {
            most = Math.max(
                    most,
                    expectation.target().condition().stream()
                            .mapToInt(part -> part.parameters().size())
                            .sum());
        }
        return most;
    }

    private void check(List<Expectation> expectations) throws SQLException {
        Name table = expectations.getFirst().target().table();
        Authorship authorship = new Authorship(session, table, history.writes(), transaction);
        for (Difference difference : lockAndCompare(table, expectations)) {
            if (authorship.isForeign(difference)) {
                throw new LostUpdateException(table.value(), null);
            }
        }
    }

    /**
     * A session that has read the columns and may update them can also run the check, so one trial suffices for all sessions. Any other
     * check may need a privilege that only some roles have.
     */
    private List<Difference> lockAndCompare(Name table, List<Expectation> expectations) throws SQLException {
        RowCheck check = new RowCheck(session, expectations);
        String kind = origin.session() + " " + check.trial();
        Optional<Boolean> accepted = shared.isAccepted(kind);
        if (accepted.equals(Optional.of(false))) {
            return List.of();
        }
        boolean needsPrivilege = expectations.stream()
                .anyMatch(each ->
                        each.target().statement().isDelete() || !each.unknown().isEmpty());
        try {
            Optional<List<Difference>> differences = check.run(accepted.isEmpty() || needsPrivilege);
            if (accepted.isEmpty()) {
                shared.recordTrial(kind, differences.isPresent());
            }
            return differences.orElse(List.of());
        } catch (SQLException e) {
            throw session.sql().isChangedSinceSnapshot(e) ? new LostUpdateException(table.value(), e) : e;
        }
    }
}
