package dev.concordat.participant.internal.jdbc.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.jdbc.connection.StatementPlan.Fact;
import dev.concordat.participant.internal.jdbc.connection.StatementPlan.Operation;
import dev.concordat.participant.internal.jdbc.connection.StatementPlan.Placement;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows the whole plan as a table. */
class StatementPlanTest {

    /** The scope, the operations, the further facts that are true, and the placement. */
    private static final String TABLE = """
            single | CREATE EXECUTE   | AUTO_COMMIT                                                  | HELD_STATEMENT
            single | CREATE EXECUTE   | AUTO_COMMIT QUERY HELD                                       | HELD_STATEMENT
            single | CREATE           | AUTO_COMMIT QUERY                                            | UNDECIDED
            single | EXECUTE          | AUTO_COMMIT QUERY                                            | GUARDED_STATEMENT
            single | EXECUTE          | AUTO_COMMIT DECLARED_TRANSACTION                             | HELD_STATEMENT
            single | EXECUTE          | AUTO_COMMIT DECLARED_READ_ONLY                               | GUARDED_STATEMENT
            single | EXECUTE          | AFTER_ROLLBACK                                               | INDEPENDENT_TRANSACTION
            single | EXECUTE          | AUTO_COMMIT AFTER_ROLLBACK                                   | INDEPENDENT_STATEMENT
            single | EXECUTE          | AUTO_COMMIT READ_ONLY_ACCOUNT                                | GUARDED_STATEMENT
            single | EXECUTE          | AUTO_COMMIT REPLICA                                          | GUARDED_STATEMENT
            single | EXECUTE          | AUTO_COMMIT REPLICA HELD                                     | HELD_STATEMENT
            single | EXECUTE          | AUTO_COMMIT LIBRARY_CALLER HELD                              | INDEPENDENT_STATEMENT
            single | EXECUTE          | AUTO_COMMIT INDEPENDENT_WORK HELD                            | GUARDED_STATEMENT
            single | CREATE EXECUTE   | AUTO_COMMIT CHANGES_SESSION                                  | REFUSED_SESSION_CHANGE
            single | CREATE           | AUTO_COMMIT CHANGES_SESSION SETS_UP_SESSION HELD             | UNDECIDED
            single | EXECUTE          | AUTO_COMMIT CHANGES_SESSION SETS_UP_SESSION HELD             | SESSION_SET_UP
            single | CREATE           | QUERY DECLARED_TRANSACTION MAY_SET_UP_SESSION                | UNDECIDED
            single | CREATE           | QUERY DECLARED_TRANSACTION MAY_SET_UP_SESSION HELD           | HELD_STATEMENT
            single | UNWRAP DIRECT    | AUTO_COMMIT                                                  | GUARDED_STATEMENT
            single | UNWRAP           | AUTO_COMMIT HELD                                             | REFUSED_UNWRAP
            single | UNWRAP           | AUTO_COMMIT HELD LIBRARY_CALLER                              | INDEPENDENT_STATEMENT

            single | CREATE EXECUTE   | QUERY                                                        | HELD_STATEMENT
            single | EXECUTE          | QUERY DECLARED_READ_ONLY                                     | EARLY_BRANCH
            single | EXECUTE          | QUERY DECLARED_READ_ONLY HELD                                | HELD_STATEMENT
            single | CREATE EXECUTE   |                                                              | HELD_TRANSACTION
            single | CREATE EXECUTE   | DECLARED_TRANSACTION QUERY                                   | HELD_TRANSACTION
            single | CREATE EXECUTE   | DECLARED_TRANSACTION DECLARED_READ_ONLY                      | EARLY_BRANCH
            single | CREATE EXECUTE   | DECLARED_TRANSACTION DECLARED_READ_ONLY HELD                 | HELD_TRANSACTION
            single | CREATE EXECUTE   | DECLARED_TRANSACTION INDEPENDENT_WORK HELD                   | INDEPENDENT_TRANSACTION
            single | EXECUTE          | IN_INDEPENDENT_TRANSACTION QUERY HELD                        | PLAIN
            single | EXECUTE DIRECT   | IN_HELD_WORK HELD                                            | CURRENT_BRANCH
            single | EXECUTE          | IN_EARLY_BRANCH                                              | CURRENT_BRANCH
            single | CREATE EXECUTE   | IN_EARLY_BRANCH HELD                                         | LEAVE_BRANCH
            single | EXECUTE          | DECLARED_TRANSACTION DECLARED_READ_ONLY TAKES_LOCK PRIMARY   | HELD_TRANSACTION
            single | EXECUTE          | IN_EARLY_BRANCH TAKES_LOCK PRIMARY                           | LEAVE_BRANCH
            single | EXECUTE          | IN_EARLY_BRANCH TAKES_LOCK                                   | CURRENT_BRANCH
            single | EXECUTE          | IN_EARLY_BRANCH HELD FOREIGN_BRANCH                          | REFUSED_FOREIGN_BRANCH
            single | CREATE EXECUTE   | CALLED_BACK_ELSEWHERE HELD_ELSEWHERE                         | REFUSED_HELD_ELSEWHERE
            single | EXECUTE          | CALLED_BACK_ELSEWHERE HELD_ELSEWHERE INDEPENDENT_WORK        | INDEPENDENT_TRANSACTION
            single | EXECUTE          | CALLED_BACK_ELSEWHERE                                        | HELD_TRANSACTION

            single | CREATE EXECUTE   | AUTO_COMMIT QUERY PRIMARY READS_CONFLICT                     | HELD_STATEMENT
            single | EXECUTE          | AUTO_COMMIT QUERY PRIMARY                                    | GUARDED_STATEMENT
            single | EXECUTE          | AUTO_COMMIT QUERY REPLICA READS_CONFLICT                     | GUARDED_STATEMENT
            single | EXECUTE          | AUTO_COMMIT QUERY PRIMARY READS_CONFLICT READ_ONLY_POOL      | GUARDED_STATEMENT
            single | EXECUTE          | AUTO_COMMIT QUERY PRIMARY READS_CONFLICT RESERVE_POOL        | GUARDED_STATEMENT
            single | CREATE EXECUTE   | DECLARED_READ_ONLY PRIMARY READS_CONFLICT                    | HELD_TRANSACTION
            single | EXECUTE          | READ_ONLY_ACCOUNT READS_CONFLICT                             | EARLY_BRANCH
            held   | EXECUTE          | DECLARED_READ_ONLY PRIMARY READS_CONFLICT                    | EARLY_BRANCH

            held   | CREATE SAVEPOINT |                                                              | HELD_TRANSACTION
            held   | EXECUTE DIRECT   |                                                              | HELD_TRANSACTION
            held   | CREATE SAVEPOINT | AUTO_COMMIT HELD                                             | UNDECIDED
            held   | EXECUTE UNWRAP   | AUTO_COMMIT HELD                                             | GUARDED_STATEMENT
            held   | EXECUTE          | AUTO_COMMIT QUERY                                            | GUARDED_STATEMENT
            held   | EXECUTE          | AUTO_COMMIT QUERY HELD                                       | REFUSED_STALE_QUERY
            held   | EXECUTE          | AUTO_COMMIT QUERY HELD INDEPENDENT_WORK                      | GUARDED_STATEMENT
            held   | EXECUTE          | AUTO_COMMIT QUERY HELD LIBRARY_CALLER                        | INDEPENDENT_STATEMENT
            held   | EXECUTE          | DECLARED_READ_ONLY                                           | EARLY_BRANCH
            held   | EXECUTE          | REPLICA                                                      | EARLY_BRANCH
            held   | EXECUTE          | READ_ONLY_ACCOUNT                                            | EARLY_BRANCH
            held   | EXECUTE          | RESERVE_POOL                                                 | EARLY_BRANCH
            held   | EXECUTE          | RESERVE_POOL HELD                                            | HELD_TRANSACTION
            held   | EXECUTE          | IN_EARLY_BRANCH HELD                                         | CURRENT_BRANCH
            held   | CREATE SAVEPOINT | IN_HELD_WORK HELD                                            | UNDECIDED

            early  | CREATE SAVEPOINT |                                                              | UNDECIDED
            early  | EXECUTE UNWRAP   |                                                              | EARLY_BRANCH
            early  | EXECUTE          | PRECEDES_TRANSACTION                                         | UNDECIDED
            early  | EXECUTE UNWRAP   | IN_EARLY_BRANCH                                              | CURRENT_BRANCH
            early  | EXECUTE UNWRAP   | AUTO_COMMIT                                                  | GUARDED_STATEMENT
            early  | EXECUTE          | INDEPENDENT_WORK READ_ONLY_SCOPE                             | INDEPENDENT_TRANSACTION
            early  | EXECUTE          | READ_ONLY_SCOPE                                              | GUARDED_TRANSACTION

            none   | CREATE SAVEPOINT |                                                              | UNDECIDED
            none   | EXECUTE UNWRAP   |                                                              | PLAIN
            none   | EXECUTE DIRECT   | AUTO_COMMIT                                                  | PLAIN
            none   | EXECUTE          | IN_HELD_WORK FOREIGN_BRANCH                                  | REFUSED_FOREIGN_BRANCH
            """;

    /** The facts that need a physical connection or a query. */
    private static final Set<Fact> FROM_DATABASE =
            EnumSet.of(Fact.HELD_ELSEWHERE, Fact.READS_CONFLICT, Fact.PRIMARY, Fact.REPLICA, Fact.READ_ONLY_ACCOUNT);

    record Row(Operation operation, List<Fact> facts, Placement placement) {}

    static Stream<Row> rows() {
        return TABLE.lines()
                .filter(line -> !line.isBlank())
                .map(line -> line.split("\\|", -1))
                .flatMap(cells -> {
                    List<Fact> facts = words(factsOfScope(cells[0].strip()) + cells[2])
                            .map(Fact::valueOf)
                            .toList();
                    return words(cells[1])
                            .map(name -> new Row(Operation.valueOf(name), facts, Placement.valueOf(cells[3].strip())));
                });
    }

    private static String factsOfScope(String scope) {
        return switch (scope) {
            case "none" -> "";
            case "early" -> "IN_SCOPE";
            case "held" -> "IN_SCOPE CONVERSATION";
            case "single" -> "IN_SCOPE CONVERSATION JOINS_STATEMENTS";
            default -> throw new IllegalArgumentException(scope);
        };
    }

    private static Stream<String> words(String cell) {
        return Arrays.stream(cell.split(" ", -1)).filter(word -> !word.isEmpty());
    }

    @ParameterizedTest
    @MethodSource("rows")
    void placesTheOperation(Row row) throws SQLException {
        assertThat(StatementPlan.decide(row.operation(), row.facts()::contains)).isEqualTo(row.placement());
    }

    @Test
    void tableHasEveryOperationFactAndPlacement() {
        assertThat(rows().map(Row::operation)).contains(Operation.values());
        assertThat(rows().flatMap(row -> row.facts().stream())).contains(Fact.values());
        assertThat(rows().map(Row::placement)).contains(Placement.values());
    }

    @Test
    void databaseIsNotInspectedOutsideAConversationOrToJoinOne() throws SQLException {
        for (Row row : rows().toList()) {
            if (!row.facts().contains(Fact.CONVERSATION) || row.facts().contains(Fact.HELD)) {
                StatementPlan.decide(row.operation(), fact -> {
                    assertThat(fact).as("requested for %s", row).isNotIn(FROM_DATABASE);
                    return row.facts().contains(fact);
                });
            }
        }
    }
}
