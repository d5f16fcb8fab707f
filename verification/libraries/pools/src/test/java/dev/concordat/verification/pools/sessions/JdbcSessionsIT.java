package dev.concordat.verification.pools.sessions;

import static org.assertj.core.api.Assertions.fail;

import dev.concordat.verification.pools.Server;
import dev.concordat.verification.pools.sessions.Comparison.Outcome;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares generated JDBC programs with and without the starter. The package's documentation has the details. */
@Tag("slow")
@Tag("randomized")
class JdbcSessionsIT {

    private static final int PROGRAMS_PER_SERVICE = 100 * Integer.getInteger("test.factor", 1);

    @Tag("postgresql")
    @ParameterizedTest(name = "declared={0}")
    @ValueSource(booleans = {false, true})
    void programsBehaveAsWithoutTheStarterOnPostgres(boolean declares) throws SQLException {
        compare(new Setup.Service(Server.POSTGRESQL, declares));
    }

    @Tag("mysql")
    @ParameterizedTest(name = "declared={0}")
    @ValueSource(booleans = {false, true})
    void programsBehaveAsWithoutTheStarterOnMySql(boolean declares) throws SQLException {
        compare(new Setup.Service(Server.MARIADB, declares));
    }

    private static void compare(Setup.Service service) throws SQLException {
        Long replayed = Long.getLong("sessions.seed");
        long[] seeds =
                replayed == null ? LongStream.range(0, PROGRAMS_PER_SERVICE).toArray() : new long[] {replayed};
        try (Comparison comparison = new Comparison(service)) {
            for (long seed : seeds) {
                Program program = ProgramGenerator.generate(service, seed);
                Optional<String> found = findDifference(comparison, program);
                if (found.isPresent()) {
                    Program shortest = program.shrink(
                            candidate -> findDifference(comparison, candidate).isPresent());
                    fail(report(seed, findDifference(comparison, shortest).orElse(found.get())));
                }
            }
        }
    }

    /** Returns the program with the results of both runs, if they differ. */
    private static Optional<String> findDifference(Comparison comparison, Program program) {
        try {
            Outcome expected = comparison.runReference(program);
            Outcome actual = comparison.runWithStarter(program);
            if (expected.equals(actual)) {
                return Optional.empty();
            }
            comparison.evictSessions();
            return Optional.of(describe(program, expected, actual));
        } catch (SQLException e) {
            throw new IllegalStateException("Could not inspect the database after " + program, e);
        }
    }

    private static String describe(Program program, Outcome expected, Outcome actual) {
        StringJoiner lines = new StringJoiner("\n").add(program.setup().toString());
        List<Step> steps = program.steps();
        for (int index = 0; index < steps.size(); index++) {
            lines.add(line(
                    (index + 1) + " " + steps.get(index),
                    expected.results().getOrDefault(index, ""),
                    actual.results().getOrDefault(index, "")));
        }
        lines.add(program.aborts() ? "global abort" : "global commit");
        expected.end()
                .forEach((name, value) -> lines.add(
                        line(name, value, Objects.requireNonNull(actual.end().get(name)))));
        return lines.toString();
    }

    private static String line(String subject, Object expected, Object actual) {
        return "%-28s %s%s"
                .formatted(subject, expected, expected.equals(actual) ? "" : "  BUT WITH THE STARTER: " + actual);
    }

    private static String report(long seed, String description) {
        String mysql = System.getProperty("test.mysql", "");
        return """
                The program of seed %d behaves differently with the starter. Its shortest failing form is:
                %s
                Replay: mvn -pl verification/libraries/pools -am -Dtest=none -Dit.test=JdbcSessionsIT -Dsessions.seed=%d%s verify""".formatted(seed, description, seed, mysql.isEmpty() ? "" : " -Dtest.mysql=" + mysql);
    }
}
