package dev.concordat.verification.stack;

import dev.concordat.sample.driver.TransferClient;
import dev.concordat.sample.driver.TransferReply;
import dev.concordat.verification.support.ClosedPort;
import dev.concordat.verification.support.ColdStart;
import dev.concordat.verification.support.FileMutex;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.LocalPostgres;
import dev.concordat.verification.support.ProcessReaper;
import dev.concordat.verification.support.UnpackedJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Creates the AOT caches of a coordinator, a bank and the transfer service by running transfers, once per build of
 * their jars. A cache halves the CPU time of startup and of the first few hundred requests, which would otherwise be
 * interpreted. That matters when a killed bank restarts while clients keep all CPUs busy.
 */
final class TrainingRun {

    private static final String CACHE = "practice.aot";

    /** The system property of builds that start too few processes for the training run to pay off. */
    private static final String SKIP = "training.skip";

    /** The directory for the lock and for the logs, to which a failure message refers. */
    private static final String WORK_DIRECTORY = "verification/system/stack/target/practice";

    private static final int TRANSFERS = 200;
    private static final int ACCOUNTS = 50;
    private static final Duration CACHE_WRITE_TIMEOUT = Duration.ofMinutes(3);

    /** Set after a failure in this JVM, because a second attempt would fail too. */
    private static final AtomicBoolean HAS_FAILED = new AtomicBoolean();

    private final Path repository;
    private final StackPorts ports = StackPorts.free(1);

    private TrainingRun(Path repository) {
        this.repository = repository;
    }

    /**
     * Performs the training run if quick starts are enabled and this build has no caches yet. It takes a minute or two,
     * and other callers wait, also in other JVMs. If it fails, processes start without a cache.
     *
     * @param repository the root of the built source tree
     * @param progress receives progress messages, and the reason if the training run fails
     */
    static void runIfNeeded(Path repository, Consumer<String> progress) {
        if (!UnpackedJar.isEnabled() || Boolean.getBoolean(SKIP) || HAS_FAILED.get()) {
            return;
        }
        try {
            FileMutex.run(repository.resolve(WORK_DIRECTORY).resolve("lock"), () -> {
                List<UnpackedJar> jars = Commands.jars(repository).parallelStream()
                        .map(UnpackedJar::unpacked)
                        .toList();
                if (!jars.stream().allMatch(jar -> jar.hasCache(CACHE))) {
                    progress.accept("Creating the AOT cache with a training run, once per build. It"
                            + " takes a minute or two and halves later startup times.");
                    new TrainingRun(repository).train(progress);
                    for (UnpackedJar jar : jars) {
                        jar.publishCache(CACHE);
                    }
                }
                return jars;
            });
        } catch (IOException | RuntimeException e) {
            HAS_FAILED.set(true);
            progress.accept("The training run failed, so the processes start without an AOT cache: " + e);
        }
    }

    /** Returns the jar and options to start for a built jar. Call it after {@link #runIfNeeded}. */
    static UnpackedJar withCache(Path jar) {
        if (!UnpackedJar.isEnabled() || HAS_FAILED.get()) {
            return new UnpackedJar(jar, List.of());
        }
        UnpackedJar unpacked = UnpackedJar.unpacked(jar);
        return unpacked.hasCache(CACHE)
                ? unpacked.withCache(CACHE)
                : new UnpackedJar(unpacked.jar(), ColdStart.JVM_OPTIONS);
    }

    private void train(Consumer<String> progress) throws IOException {
        Path data = Files.createTempDirectory("concordat-practice-");
        // The second bank is not started. Transfers to it are aborted, which trains the abort path too.
        StackPlan plan = new StackPlan(
                repository,
                repository.resolve(WORK_DIRECTORY),
                ports,
                Map.of("transfer", List.of("--transfer.banks.bank-b=" + ClosedPort.URL)));
        Commands commands =
                new Commands(plan, data, jar -> UnpackedJar.unpacked(jar).forTraining(CACHE));
        try (ProcessReaper reaper = ProcessReaper.start(data);
                LocalPostgres postgres = LocalPostgres.start()) {
            List<JavaProcess> processes = List.of(
                            commands.coordinator(0),
                            commands.bank("bank-a", ports.bankA(), postgres.createDatabase("bank")),
                            commands.transfer(postgres.createDatabase("transfer")))
                    .stream()
                    .map(command -> new JavaProcess(command, plan.logs().resolve(command.name() + ".log"), reaper))
                    .toList();
            progress.accept("Training run 1/3: starting a coordinator, a bank and the transfer service");
            processes.forEach(JavaProcess::start);
            processes.forEach(JavaProcess::awaitReady);
            progress.accept("Training run 2/3: sending " + TRANSFERS + " transfers");
            transfer(processes.getLast());
            progress.accept("Training run 3/3: writing the AOT cache");
            processes.forEach(JavaProcess::terminate);
            processes.forEach(process -> process.awaitExit(CACHE_WRITE_TIMEOUT));
        }
    }

    /**
     * Sends the transfers, two of three within the same bank. Concurrent transfers use different accounts, so none
     * waits for a lock.
     */
    private static void transfer(JavaProcess service) {
        TransferClient client = new TransferClient(service.url());
        String run = UUID.randomUUID().toString();
        AtomicInteger next = new AtomicInteger();
        long done = IntStream.range(0, TRANSFERS)
                .parallel()
                .map(any -> next.getAndIncrement())
                .mapToObj(number -> client.send(
                        "{\"from\":\"bank-a/%d\",\"to\":\"%s/%d\",\"amount\":\"0.01\"}"
                                .formatted(
                                        1 + number % ACCOUNTS,
                                        number % 3 == 0 ? "bank-b" : "bank-a",
                                        1 + ACCOUNTS + number % ACCOUNTS),
                        run + "-" + number))
                .filter(TransferReply.Acknowledged.class::isInstance)
                .count();
        if (done == 0) {
            throw new IllegalStateException("the training run for the AOT cache moved no money");
        }
    }
}
