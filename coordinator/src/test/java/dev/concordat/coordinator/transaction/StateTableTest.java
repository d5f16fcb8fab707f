package dev.concordat.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.concordat.protocol.AbortReason;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests every kind of command in every phase against the table in state-table.txt. */
class StateTableTest {

    private static final Path TABLE = Path.of(System.getProperty("basedir", "."), "src/test/resources/state-table.txt");
    private static final Duration LONGEST = Duration.ofSeconds(Long.MAX_VALUE, 999_999_999);
    private static final Duration SHORTEST = Duration.ofSeconds(Long.MIN_VALUE);
    private static final LogTime END = new LogTime(Long.MAX_VALUE);
    private static final LogTime BEGINNING = new LogTime(Long.MIN_VALUE);

    @Test
    void everyCommandInEveryPhaseMatchesTheDocumentedTable() throws IOException {
        List<String> documented = Files.readString(TABLE)
                .lines()
                .filter(line -> line.startsWith("|"))
                .toList();

        assertThat(String.join("\n", documented)).isEqualTo(String.join("\n", table()));
    }

    private static List<String> table() {
        Map<String, CoordinatorState> states = StateTableCases.states();
        List<String> table = new ArrayList<>();
        table.add("| command | " + String.join(" | ", states.keySet()) + " |");
        table.add("|---|" + "---|".repeat(states.size()));
        StateTableCases.commands()
                .forEach((name, command) -> table.add("| " + name + " | "
                        + states.values().stream()
                                .map(state -> StateTableCases.cell(state, command))
                                .collect(Collectors.joining(" | "))
                        + " |"));
        return table;
    }

    @Test
    void everyKindOfCommandAndEveryPhaseIsInTheTable() {
        Set<Class<?>> commands = StateTableCases.commands().values().stream()
                .map(Object::getClass)
                .collect(Collectors.toSet());
        Set<Class<?>> phases = StateTableCases.states().values().stream()
                .flatMap(state -> state.table().byId().values().stream())
                .map(Object::getClass)
                .collect(Collectors.toSet());

        assertThat(commands).containsExactlyInAnyOrderElementsOf(leaves(Command.class));
        assertThat(phases).containsExactlyInAnyOrderElementsOf(leaves(GlobalTransaction.class));
    }

    private static List<Class<?>> leaves(Class<?> type) {
        return RandomRunTest.leaves(type).toList();
    }

    @Test
    void applyNeverThrowsForAnyTimestampIdentifierOrDuration() {
        List<Command> commands = Stream.concat(StateTableCases.commands().values().stream(), extreme().stream())
                .toList();
        for (CoordinatorState state : StateTableCases.states().values()) {
            for (LogTime timestamp : List.of(BEGINNING, LogTime.ZERO, TransactionFixtures.START, END)) {
                CoordinatorState alone = state;
                CoordinatorState all = state;
                for (Command command : commands) {
                    CoordinatorState before = all;
                    assertThatCode(() -> Protocol.apply(alone, command, timestamp))
                            .as(command + " at " + timestamp)
                            .doesNotThrowAnyException();
                    assertThatCode(() -> Protocol.apply(before, command, timestamp))
                            .as(command + " at " + timestamp + " after others")
                            .doesNotThrowAnyException();
                    all = Protocol.apply(before, command, timestamp).state();
                    StepChecks.indexes(all.table());
                }
            }
        }
    }

    private static List<Command> extreme() {
        List<Command> extreme = new ArrayList<>();
        ParticipantName bank = new ParticipantName("bank");
        BranchId branch = new BranchId("1");
        for (TransactionId id : List.of(
                TransactionFixtures.ID, TransactionFixtures.id(0, 1), TransactionFixtures.id((1L << 48) - 1, 1))) {
            for (Duration duration : List.of(SHORTEST, Duration.ZERO, LONGEST)) {
                extreme.add(new Command.Begin(id, null, duration, null));
                extreme.add(new Command.Register(bank, "b", "", duration));
            }
            extreme.add(new Command.Enlist(id, TransactionFixtures.refused("7"), null));
            extreme.add(new Command.DecideCommit(id, List.of(TransactionFixtures.manyPrepared(200))));
            extreme.add(new Command.DecideCommit(id, List.of()));
            extreme.add(new Command.DecideAbort(
                    id, AbortReason.REQUESTED, "", List.of(TransactionFixtures.manyPrepared(200))));
            extreme.add(new Command.DecideCommit(id, List.of(TransactionFixtures.prepared("1"))));
            extreme.add(new Command.ReportHazard(id, branch, "x".repeat(10_000)));
            extreme.add(new Command.ReportFailure(id, branch, "x".repeat(10_000), BEGINNING));
            extreme.add(new Command.ReportFailure(id, branch, "", END));
            extreme.add(new Command.AbortIfExpired(id));
            extreme.add(new Command.Retry(id, null));
            extreme.add(new Command.Acknowledge(id, branch));
        }
        extreme.add(new Command.AdoptPolicy(new Policy(Duration.ofMillis(1), Duration.ofMillis(1))));
        extreme.add(new Command.AdoptPolicy(new Policy(Duration.ofMillis(1), LONGEST)));
        extreme.add(new Command.AdoptPolicy(new Policy(Duration.ofMillis(Long.MAX_VALUE), LONGEST)));
        return extreme;
    }
}
