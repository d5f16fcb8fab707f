package dev.concordat.coordinator.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.coordinator.cli.Shell;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Printable;
import dev.concordat.coordinator.cli.client.Secrets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditOptionsTest {

    private static final String COORDINATOR = "--coordinator=http://127.0.0.1:8700";
    private static final String DATABASE = "--database=jdbc:postgresql://127.0.0.1:5432/bank_a";

    private static AuditOptions parse(String... arguments) {
        return AuditOptions.parse(List.of(arguments), new AuditArguments.ForAudit());
    }

    @Test
    void omittedOptionsHaveDefaults() {
        AuditOptions auditOptions = parse(COORDINATOR, DATABASE);

        assertThat(auditOptions.coordinators()).containsExactly(URI.create("http://127.0.0.1:8700/"));
        assertThat(auditOptions.databases()).containsOnlyKeys("bank_a");
        assertThat(auditOptions.cluster()).isEqualTo("concordat");
        assertThat(auditOptions.user()).isNull();
        assertThat(auditOptions.json()).isFalse();
        assertThat(auditOptions.since()).isEqualTo(Duration.ofHours(24));
        assertThat(auditOptions.settle()).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void theFenceRetentionDefaultsToTheStartersAndCanBeSwitchedOff() {
        assertThat(parse(COORDINATOR, DATABASE).fenceRetention()).isEqualTo(Duration.ofDays(7));
        assertThat(parse(COORDINATOR, DATABASE, "--fence-retention=off").fenceRetention())
                .isZero();
        assertThat(AuditOptions.parse(
                                List.of(COORDINATOR, DATABASE, "--fence-retention=PT12H"), new AuditArguments.ForLost())
                        .fenceRetention())
                .isEqualTo(Duration.ofHours(12));
    }

    @Test
    void parsesEveryOption() {
        AuditOptions auditOptions = parse(
                "--coordinator=http://n1:8700,https://n2/",
                "--coordinator=http://[::1]:8702",
                DATABASE,
                "--database=jdbc:postgresql://127.0.0.1/bank_b?currentSchema=bank&sslmode=require",
                "--cluster=west",
                "--user=auditor",
                "--since=PT1H",
                "--settle=PT0S",
                "--json");

        assertThat(auditOptions.coordinators())
                .containsExactly(
                        URI.create("http://n1:8700/"), URI.create("https://n2/"), URI.create("http://[::1]:8702/"));
        assertThat(auditOptions.databases()).containsOnlyKeys("bank_a", "bank_b");
        assertThat(auditOptions.cluster()).isEqualTo("west");
        assertThat(auditOptions.user()).isEqualTo("auditor");
        assertThat(auditOptions.json()).isTrue();
        assertThat(auditOptions.since()).isEqualTo(Duration.ofHours(1));
        assertThat(auditOptions.settle()).isZero();
    }

    @Test
    void distinguishesDatabasesOfTheSameNameByHost() {
        assertThat(parse(COORDINATOR, "--database=jdbc:postgresql://x/bank", "--database=jdbc:postgresql://y:1/bank")
                        .databases())
                .containsOnlyKeys("x/bank", "y:1/bank");
        assertThat(parse(
                                COORDINATOR,
                                "--database=jdbc:postgresql://x/bank?currentSchema=a",
                                "--database=jdbc:postgresql://x/bank?currentSchema=b")
                        .databases())
                .containsOnlyKeys("x/bank", "x/bank (2)");
    }

    @Test
    void aDatabaseGivenTwiceIsReadOnce() {
        assertThat(parse(COORDINATOR, DATABASE, DATABASE).databases()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --verbose                                    | no argument --verbose
            coordinator=http://127.0.0.1:8700            | no argument coordinator
            --password=x                                 | PGPASSWORD
            --token=x                                    | CONCORDAT_TOKEN
            --cluster=$(reboot)                          | is not a cluster id
            --since                                      | --since has no value
            --since=                                     | --since has no value
            --since=24                                   | ISO-8601
            --since=-PT1H                                | ISO-8601
            --since=P99999999999D                        | ISO-8601
            --settle=PT1H                                | ISO-8601
            --coordinator=127.0.0.1:8700                 | is not the address of a coordinator
            --coordinator=ftp://127.0.0.1:8700           | is not the address of a coordinator
            --coordinator=http://127.0.0.1:8700/v1       | is not the address of a coordinator
            --coordinator=,                              | is not the address of a coordinator
            --coordinator=http://a_b:8700                | is not the address of a coordinator
            --database=jdbc:h2://127.0.0.1/bank          | is not a JDBC URL of
            --database=jdbc:postgresql://127.0.0.1:5432/ | is not a JDBC URL of
            --database=bank_a                            | is not a JDBC URL of
            """)
    void rejectsInvalidArguments(String argument, String reason) {
        assertThatThrownBy(() -> parse(COORDINATOR, DATABASE, argument))
                .isInstanceOf(ClientFailure.class)
                .hasMessageContaining(reason);
    }

    @Test
    void lostCommandRejectsAuditOnlyOptions() {
        assertThat(AuditOptions.parse(List.of(COORDINATOR, DATABASE, "--token-file=t"), new AuditArguments.ForLost())
                        .tokenFile())
                .isEqualTo("t");
        assertThatThrownBy(() -> AuditOptions.parse(
                        List.of(COORDINATOR, DATABASE, "--settle=PT1S"), new AuditArguments.ForLost()))
                .hasMessageContaining("no argument --settle");
    }

    @Test
    void readsTheTokenFromTheFirstLineOfAFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "hunter2-hunter2\n");

        assertThat(Secrets.of(Map.of(), file.toString()).token()).isEqualTo("hunter2-hunter2");
        assertThat(Secrets.of(Map.of(Secrets.TOKEN, "another"), file.toString()).token())
                .isEqualTo("hunter2-hunter2");
        assertThatThrownBy(() -> Secrets.of(Map.of(), directory.resolve("none").toString()))
                .isInstanceOf(ClientFailure.class)
                .hasMessageContaining("--token-file=");
        Files.writeString(file, "\nhunter2");
        assertThatThrownBy(() -> Secrets.of(Map.of(), file.toString()))
                .isInstanceOf(ClientFailure.class)
                .hasMessageContaining("is no token");
        Files.writeString(file, "hunter2 \u00e9");
        assertThatThrownBy(() -> Secrets.of(Map.of(), file.toString()))
                .isInstanceOf(ClientFailure.class)
                .satisfies(failure -> assertThat(failure.getMessage()).doesNotContain("hunter2"));
    }

    @Test
    void ignoresByteOrderMarkAndBlanksAroundAToken(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "\uFEFFhunter2 \r\n");

        assertThat(Secrets.of(Map.of(), file.toString()).token()).isEqualTo("hunter2");
        assertThat(Secrets.of(Map.of(Secrets.TOKEN, "hunter2 \n")).token()).isEqualTo("hunter2");
    }

    @Test
    void acceptsDurationsWithUnitsAndATrailingComma() {
        AuditOptions auditOptions = parse(COORDINATOR + ",", DATABASE, "--since=2h", "--settle=500ms");

        assertThat(auditOptions.coordinators())
                .isEqualTo(parse(COORDINATOR, DATABASE).coordinators());
        assertThat(auditOptions.since()).isEqualTo(Duration.ofHours(2));
        assertThat(auditOptions.settle()).isEqualTo(Duration.ofMillis(500));
    }

    @Test
    void acceptsSeparateValuesAndRepeatedOptions() {
        AuditOptions auditOptions = AuditOptions.parse(
                List.of(COORDINATOR, DATABASE, "--log", "a", "--log=b,c", "--json", "--json"),
                new AuditArguments.ForLost());

        assertThat(auditOptions.logs()).containsExactly("a", "b,c");
        assertThat(auditOptions.json()).isTrue();
    }

    @Test
    void drainedNeedsNoDatabase() {
        AuditOptions auditOptions =
                AuditOptions.parse(List.of(COORDINATOR, "--quiet=2s"), new AuditArguments.ForDrained());

        assertThat(auditOptions.databases()).isEmpty();
        assertThat(auditOptions.quiet()).isEqualTo(Duration.ofSeconds(2));
    }

    @Test
    void namesMissingOptions() {
        assertThatThrownBy(() -> parse(DATABASE)).hasMessageContaining("--coordinator=");
        assertThatThrownBy(() -> parse(COORDINATOR)).hasMessageContaining("--database=");
        assertThatThrownBy(() -> parse(COORDINATOR, DATABASE, "--user=a", "--user=b"))
                .hasMessageContaining("2 times");
    }

    @Test
    void rejectsSecretsOnTheCommandLineWithoutEchoingThem() {
        for (String argument : List.of(
                "--database=jdbc:postgresql://127.0.0.1/bank?user=x&password=hunter2",
                "--database=jdbc:postgresql://x:hunter2@127.0.0.1/bank",
                "--database=jdbc:postgresql://x:a/hunter2@127.0.0.1/bank",
                "--database=jdbc:postgresql://x:hunter2?b@127.0.0.1/bank",
                "--database=jdbc:postgresql:x:hunter2@127.0.0.1/bank",
                "--database=jdbc:mysql://127.0.0.1/bank;Password=hunter2",
                "--coordinator=http://x:hunter2@127.0.0.1:8700",
                "--password=hunter2",
                "--token=hunter2")) {
            assertThatThrownBy(() -> parse(COORDINATOR, DATABASE, argument))
                    .as(argument)
                    .isInstanceOf(ClientFailure.class)
                    .satisfies(failure -> assertThat(failure.getMessage()).doesNotContain("hunter2"));
        }
        assertThat(new Secrets("hunter2", "hunter2", null).toString()).doesNotContain("hunter2");
    }

    @Test
    void rejectsAMalformedSecretWithoutEchoingIt() {
        for (String secret : List.of("hunter2\r\nx", "hunter2\nx", "\u001bhunter2")) {
            for (String name : List.of(Secrets.TOKEN, Secrets.PASSWORD)) {
                assertThatThrownBy(() -> Secrets.of(Map.of(name, secret)))
                        .isInstanceOf(ClientFailure.class)
                        .hasMessageContaining(name)
                        .satisfies(failure -> assertThat(failure.getMessage()).doesNotContain("hunter2"));
            }
        }
        assertThatThrownBy(() -> Secrets.of(Map.of(Secrets.TOKEN, "hünter2"))).isInstanceOf(ClientFailure.class);
        assertThat(Secrets.of(Map.of(Secrets.PASSWORD, "hünter 2")).password()).isEqualTo("hünter 2");
        assertThat(Secrets.of(Map.of(Secrets.TOKEN, "", Secrets.PASSWORD, "")))
                .isEqualTo(new Secrets(null, null, null));
    }

    @Test
    void escapesTerminalControlCharacters() {
        assertThat(Printable.of("a\u001b[2J\nb\u0085c\u202ed\u2028e é €"))
                .isEqualTo("a\\u{1b}[2J\\u{a}b\\u{85}c\\u{202e}d\\u{2028}e é €");
        assertThat(new ClientFailure("a\u001b[2J", "b")).hasMessage("a\\u{1b}[2J. b.");
    }

    @Test
    void helpSucceedsAndABadArgumentFailsWithOneLine() {
        CommandResult help = run("--help");
        assertThat(help.code()).isZero();
        assertThat(help.out()).startsWith("Usage: ").contains("--database", "PGPASSWORD", "CONCORDAT_TOKEN");

        CommandResult bad = run("--verbose");
        assertThat(bad.code()).isEqualTo(1);
        assertThat(bad.out()).isEmpty();
        assertThat(bad.err().lines()).hasSize(1);
        assertThat(bad.err()).startsWith("Concordat could not audit. ").contains("--help lists");
    }

    /** The exit code and output of a run. */
    private record CommandResult(int code, String out, String err) {}

    private static CommandResult run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Shell.run(
                Stream.concat(Stream.of("audit"), Stream.of(arguments)).toList(),
                Map.of(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new CommandResult(code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
