package dev.concordat.verification.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.sample.driver.Findings;
import dev.concordat.verification.stack.Stack;
import dev.concordat.verification.stack.StackPlan;
import dev.concordat.verification.stack.StackPorts;
import dev.concordat.verification.support.InstalledPostgres;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.PostgresSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of cluster.md for consistent backups as printed there, while the sample is under load. */
@Tag("campaign")
class ConsistentBackupIT {

    private static final Path REPOSITORY =
            Path.of(System.getProperty("test.repository", "../../..")).toAbsolutePath();
    private static final List<String> DATABASES = List.of("bank_a", "bank_b", "transfer");
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int CLIENTS = 3;

    @TempDir
    private Path directory;

    private final JsonClient http = new JsonClient();
    private final Map<String, String> variables = new HashMap<>();
    private final AtomicInteger transfers = new AtomicInteger();
    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void stopCommands() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void dumpsAndRestorePointsHoldWholeTransfers() throws Exception {
        try (Stack stack = prepare()) {
            assumeTrue(Files.exists(stack.postgres().binaries().resolve("pg_dump")), "needs an installed PostgreSQL");
            // The old server's WAL directory serves as the archive.
            run(
                    "psql -c \"alter system set wal_keep_size = '1GB'\" -c 'select pg_reload_conf()'; pg_basebackup -c fast --no-sync -D base");
            stack.startCoordinators();
            stack.startServices();
            Set<String> earlier = backUpUnderLoad(stack);
            int all = stack.ledgers().recorded().size();

            recoverToRestorePoint(stack);
            runPerDatabase("rollback prepared");
            int atRestorePoint = assertWholeTransfers(stack, earlier, all);

            runPerDatabase("pg_restore");
            int inDumps = assertWholeTransfers(stack, earlier, atRestorePoint);

            run(documented("mv $DATA_DIR"));
            stack.startCoordinators();
            stack.startServices();
            await().atMost(LIMIT).until(() -> transfer(stack, 1));
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(assertWholeTransfers(stack, earlier, Integer.MAX_VALUE))
                            .isGreaterThan(inDumps));
        }
    }

    private Stack prepare() throws IOException {
        List<String> consent = List.of("--concordat.participant.snapshots=true");
        StackPorts ports = StackPorts.free(1);
        StackPlan plan = new StackPlan(
                REPOSITORY,
                Path.of("target/e2e-logs/backup"),
                ports,
                Map.of(
                        "bank-a",
                        consent,
                        "bank-b",
                        consent,
                        "transfer",
                        consent,
                        "n1",
                        List.of("--concordat.data-dir=" + directory.resolve("n1"))));
        Files.createSymbolicLink(
                directory.resolve("concordat-coordinator.jar"),
                REPOSITORY.resolve("coordinator/target/concordat-coordinator.jar"));
        Stack stack = InstalledPostgres.preferredIn(() -> Stack.prepare(
                plan, new PostgresSite(List.of(), "127.0.0.1", ports.postgres(), directory.resolve("pg"), null, null)));
        variables.put(
                "PATH",
                stack.postgres().binaries() + ":" + System.getProperty("java.home") + "/bin:" + System.getenv("PATH"));
        variables.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
        variables.put("C", stack.coordinators().getFirst().url().toString());
        variables.put("ARCHIVE", directory.resolve("old/pg_wal").toString());
        variables.putAll(
                Map.of("PGHOST", "127.0.0.1", "PGPORT", String.valueOf(ports.postgres()), "PGUSER", "postgres"));
        variables.putAll(Map.of(
                "PGDATA",
                "pg/data",
                "DATA_DIR",
                "n1",
                "ROLE",
                stack.bankDatabase(0).user()));
        return stack;
    }

    /** Takes both kinds of backup, kills all processes, and returns the transfers that preceded the backups. */
    private Set<String> backUpUnderLoad(Stack stack) throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            IntStream.rangeClosed(1, CLIENTS)
                    .forEach(account -> clients.execute(() -> {
                        while (running.get()) {
                            transfers.addAndGet(transfer(stack, account) ? 1 : 0);
                        }
                    }));
            try {
                awaitMoreTransfers();
                Set<String> earlier = stack.ledgers().recorded();
                dump(stack);
                runPerDatabase("grant execute");
                variables.put(
                        "POINT",
                        find("recovery_target_name = '(.+)'", snapshot("--restore-point", "recovery_target_name")));
                awaitMoreTransfers();
                stack.processes().forEach(JavaProcess::kill);
                return earlier;
            } finally {
                running.set(false);
            }
        }
    }

    private void dump(Stack stack) throws Exception {
        String output = snapshot("--timeout", "Ctrl-C");
        Process command = processes.getLast();
        for (String database : DATABASES) {
            // Without the snapshots, each dump would have transfers that the previous one lacks.
            awaitMoreTransfers();
            variables.put("DB", database);
            variables.put("SNAPSHOT", find("(?m)^" + database.replace('_', '-') + " .*--snapshot=(\\S+)", output));
            run(documented("pg_dump"));
        }
        // SIGTERM takes the same path as Ctrl-C, which a background process ignores.
        command.destroy();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(
                                http.get(stack.coordinators().getFirst().url().resolve("/actuator/prometheus"))
                                        .text())
                        .containsPattern("(?m)^concordat_cuts_open\\S* 0"));
    }

    private void recoverToRestorePoint(Stack stack) throws Exception {
        stack.postgres().stop();
        run("mv $PGDATA old; mv base $PGDATA");
        run(documented("recovery.signal"));
        stack.postgres().restart();
        await().atMost(LIMIT)
                .until(() ->
                        run("psql -Atc 'select pg_is_in_recovery()'").strip().equals("f"));
    }

    private static int assertWholeTransfers(Stack stack, Set<String> earlier, int fewerThan) {
        Findings findings = stack.ledgers().audit();
        assertThat(findings.violations()).isEmpty();
        assertThat(findings.recorded()).containsAll(earlier).hasSizeLessThan(fewerThan);
        return findings.recorded().size();
    }

    private boolean transfer(Stack stack, int account) {
        return http.post(
                                stack.transfer().url().resolve("/transfers"),
                                "{\"from\":\"bank-a/%d\",\"to\":\"bank-b/%d\",\"amount\":\"0.01\"}"
                                        .formatted(account, account),
                                Map.of("Idempotency-Key", UUID.randomUUID().toString()))
                        .status()
                == 201;
    }

    private void awaitMoreTransfers() {
        int target = transfers.get() + 3 * CLIENTS;
        await().atMost(LIMIT).until(() -> transfers.get() >= target);
    }

    /** Returns the output of the command, which is repeated if it fails, as the page says. */
    private String snapshot(String option, String lastLine) {
        return await().atMost(LIMIT)
                .pollInSameThread()
                .until(
                        () -> {
                            Process process = start("exec " + documented(option));
                            await().atMost(LIMIT)
                                    .until(() -> !process.isAlive()
                                            || output(process).contains(lastLine));
                            System.out.println(output(process));
                            return output(process);
                        },
                        output -> output.contains(lastLine));
    }

    /** Returns the page's only shell block with this text. */
    private static String documented(String text) throws IOException {
        List<String> blocks = Pattern.compile("(?s)```sh\n(.*?)```")
                .matcher(Files.readString(REPOSITORY.resolve("docs/operating/cluster.md")))
                .results()
                .map(block -> block.group(1).strip())
                .filter(block -> block.contains(text))
                .toList();
        assertThat(blocks).hasSize(1);
        return blocks.getFirst();
    }

    private static String find(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return matcher.group(1);
    }

    private void runPerDatabase(String text) throws Exception {
        for (String database : DATABASES) {
            variables.put("DB", database);
            run(documented(text));
        }
    }

    private String run(String script) throws Exception {
        Process process = start(script);
        assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .as("%s", script)
                .isTrue();
        assertThat(process.exitValue()).as("%s%n%s", script, output(process)).isZero();
        return output(process);
    }

    private Process start(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-eu", "-o", "pipefail", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(processes.size() + ".out").toFile());
        builder.environment().putAll(variables);
        processes.add(builder.start());
        return processes.getLast();
    }

    private String output(Process process) throws IOException {
        return Files.readString(directory.resolve(processes.indexOf(process) + ".out"));
    }
}
