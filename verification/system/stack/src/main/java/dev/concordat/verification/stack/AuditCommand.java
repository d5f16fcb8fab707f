package dev.concordat.verification.stack;

import dev.concordat.sample.driver.BuiltJar;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the coordinator jar's {@code audit} command in a separate process, as an operator would. Thread-safe. */
public final class AuditCommand {

    private static final long LIMIT_SECONDS = 90;
    private static final List<String> AUDIT = List.of("audit", "--settle=PT1S");

    private final Path jar;
    private final String coordinators;
    private final List<String> databases;
    private final String password;

    private AuditCommand(Path jar, String coordinators, List<String> databases, String password) {
        this.jar = jar;
        this.coordinators = coordinators;
        this.databases = databases;
        this.password = password;
    }

    /** Creates the command for all coordinators and databases of a stack. */
    public static AuditCommand of(Stack stack) {
        return new AuditCommand(
                BuiltJar.COORDINATOR.in(stack.repository()),
                stack.coordinators().stream().map(node -> node.url().toString()).collect(Collectors.joining(",")),
                stack.databases().stream().map(AuditCommand::argument).toList(),
                stack.bankDatabase(0).password());
    }

    /** Creates the command for databases that have the same password. */
    public static AuditCommand of(Path jar, URI coordinator, List<Database> databases) {
        return new AuditCommand(
                jar,
                coordinator.toString(),
                databases.stream().map(AuditCommand::argument).toList(),
                databases.getFirst().password());
    }

    /** On MariaDB and MySQL, each database has its own user. */
    private static String argument(Database database) {
        boolean isPostgres = database.url().startsWith("jdbc:postgresql:");
        return "--database=" + database.url() + (isPostgres ? "" : "&user=" + database.user());
    }

    /**
     * The result of the command.
     *
     * @param code the exit code
     * @param out the standard output
     * @param err the standard error output
     */
    public record Result(int code, String out, String err) {

        /** Parses the output of a run with {@code --json}. */
        public JsonNode json() {
            return new JsonMapper().readTree(out);
        }

        /** Returns the severity and rule of each finding for a transaction. */
        public List<String> findings(String transaction) {
            return json().path("findings")
                    .valueStream()
                    .filter(finding -> finding.path("transaction").asString("").equals(transaction))
                    .map(finding -> finding.path("severity").asString() + " "
                            + finding.path("rule").asString())
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    /** Runs the audit as the given database role, passing the password in the environment. */
    public Result run(String user, String... extraArguments) {
        return run(AUDIT, user, coordinators, extraArguments);
    }

    /** Runs the {@code lost} command, which lists the transactions that a restore has lost. */
    public Result lost(String user, String... extraArguments) {
        return run(List.of("lost"), user, coordinators, extraArguments);
    }

    /** Runs the audit against the given coordinator URLs. */
    public Result runAt(String urls, String user, String... extraArguments) {
        return run(AUDIT, user, urls, extraArguments);
    }

    private Result run(List<String> command, String user, String urls, String... extraArguments) {
        List<String> commandLine = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC"));
        commandLine.addAll(UnpackedJar.of(jar).arguments());
        commandLine.addAll(command);
        commandLine.addAll(List.of("--coordinator=" + urls, "--user=" + user));
        commandLine.addAll(databases);
        commandLine.addAll(List.of(extraArguments));
        try {
            Path out = Files.createTempFile("concordat-audit-", ".out");
            Path err = Files.createTempFile("concordat-audit-", ".err");
            ProcessBuilder builder =
                    new ProcessBuilder(commandLine).redirectOutput(out.toFile()).redirectError(err.toFile());
            builder.environment().put("PGPASSWORD", password);
            Process process = builder.start();
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException("the audit did not end: " + Files.readString(err));
            }
            Result result = new Result(process.exitValue(), Files.readString(out), Files.readString(err));
            Files.delete(out);
            Files.delete(err);
            return result;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
