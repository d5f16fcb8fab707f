package dev.concordat.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.cli.audit.rules.Finding.Description;
import dev.concordat.verification.support.ClosedPort;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests argument parsing and the output that needs no running coordinator. */
@Tag("slow")
class ShellTest {

    private static final String ID = "01M7Z66XP0TCR9DVA21MSKNSQF";

    /** The exit code and output of a command. */
    private record CommandResult(int code, String out, String err) {}

    private static CommandResult run(Map<String, String> environment, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Shell.run(
                List.of(words),
                environment,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new CommandResult(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static CommandResult run(String line) {
        return run(Map.of(), line.split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"help", "--help", "-h"})
    void helpListsEveryCommand(String word) {
        CommandResult help = run(word);

        assertThat(help.code()).isZero();
        for (String command :
                List.of("status", "list", "show", "retry", "resolve", "cluster", "backup", "doctor", "audit", "lost")) {
            assertThat(help.out()).containsPattern("(?m)^  " + command + " ");
            assertThat(run(command + " --help").out())
                    .as(command)
                    .contains("--coordinator", "--json")
                    .isEqualTo(run("help " + command).out());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            statsu                                           | There is no command statsu. Did you mean status?
            show                                             | show: ID is missing.
            show 123                                         | show: This is not a transaction id
            show 01M7Z66XP0TCR9DVA21MSKNSQF more             | show: There is no argument more.
            show 01M7Z66XP0TCR9DVA21MSKNSQF --jsn            | Did you mean --json?
            resolve 01M7Z66XP0TCR9DVA21MSKNSQF 1 --reason=x  | resolve: --outcome=committed|aborted is missing.
            resolve 01M7Z66XP0TCR9DVA21MSKNSQF 1 --outcome=committed | resolve: --reason=TEXT is missing.
            resolve 01M7Z66XP0TCR9DVA21MSKNSQF 1 --outcome=committed --reason= | --reason is blank
            resolve 01M7Z66XP0TCR9DVA21MSKNSQF 1 --outcome=maybe --reason=x | Write committed or aborted
            backup                                           | backup: --to=FILE is missing.
            backup --to=/                                    | is a directory
            status --coordinator=:8700                       | is not the address of a coordinator
            status --coordinator=                            | is not the address of a coordinator
            list --older-than=5                              | --older-than=5 is not a duration
            status --token=hunter2                           | CONCORDAT_TOKEN
            status hunter2=                                  | There is no argument hunter2.
            """)
    void reportsAnInvalidCommandInOneLine(String line, String reason) {
        CommandResult refused = run(line);

        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err().lines()).singleElement().asString().contains(reason);
    }

    @Test
    void namesTheUnreachableCoordinator() {
        CommandResult refused = run("status --coordinator=" + ClosedPort.URL);

        assertThat(refused.code()).isEqualTo(1);
        assertThat(refused.err().lines())
                .singleElement()
                .asString()
                .contains("No coordinator answers (" + ClosedPort.URL + ": no connection)");
    }

    @Test
    void rejectsThePlaceholderOfACopiedCommandAsReason() {
        CommandResult refused =
                run(Map.of(), "resolve", ID, "1", "--outcome=aborted", "--reason=" + Description.REASON_PLACEHOLDER);

        assertThat(refused.err()).contains("--reason is blank");
    }

    @Test
    void doesNotEchoSecrets() {
        assertThat(run("status --token=hunter2").err()).doesNotContain("hunter2");
        assertThat(run("status --coordinator=http://x:hunter2@" + ClosedPort.ADDRESS)
                        .err())
                .doesNotContain("hunter2");
        assertThat(run("status --tokn=hunter2").err()).doesNotContain("hunter2");
        assertThat(run(Map.of("CONCORDAT_TOKEN", "hunter2\nx"), "status").err())
                .doesNotContain("hunter2")
                .contains("CONCORDAT_TOKEN");
    }

    @Test
    void acceptsShortFormsOfDurations() {
        assertThat(ListCommand.duration("90s")).isEqualTo("PT1M30S");
        assertThat(ListCommand.duration("PT5M")).isEqualTo("PT5M");
        assertThat(ListCommand.duration("1d")).isEqualTo("PT24H");
    }
}
