package dev.concordat.verification.benchmark.coordinator;

import dev.concordat.coordinator.health.NodeVitals;
import dev.concordat.coordinator.log.raft.RaftOptions;
import dev.concordat.coordinator.log.raft.RatisLog;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Creates the data directory of a node that died with undelivered decisions, by writing to its log directly. */
final class FilledLog {

    private static final int BATCH_SIZE = 50;

    private FilledLog() {}

    /**
     * Creates the directory of a single-node cluster. The participant's only instance is registered with the given
     * port.
     */
    static Path of(Path directory, int undelivered, String participant, int port) throws IOException {
        Path liveDirectory = directory.resolve("alive");
        Path crashCopy = directory.resolve("left");
        Files.createDirectories(liveDirectory);
        List<RaftOptions.Member> members = List.of(new RaftOptions.Member("n1", "127.0.0.1", Ports.free()));
        RaftOptions options = RaftOptions.of("n1", "concordat", liveDirectory, members, false);
        try (RatisLog log =
                RatisLog.open(options, List.of(), new NodeVitals(), (reason, cause) -> System.out.println(reason))) {
            log.append(List.of(new Command.Register(
                            new ParticipantName(participant), "i1", "http://127.0.0.1:" + port, Duration.ofHours(1))))
                    .join();
            for (int i = 0; i < undelivered; i += BATCH_SIZE) {
                log.append(commits(BATCH_SIZE, participant)).join();
            }
            copy(liveDirectory, crashCopy);
        }
        return crashCopy;
    }

    /** Returns commits of new transactions with two branches each. */
    static List<Command> commits(int count, String participant) {
        List<Command> commits = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            commits.add(new Command.DecideCommit(id(), List.of(branch("1", participant), branch("2", participant))));
        }
        return commits;
    }

    private static TransactionId id() {
        byte[] random = new byte[TransactionId.RANDOM_BYTES];
        ThreadLocalRandom.current().nextBytes(random);
        return TransactionId.of(System.currentTimeMillis(), random);
    }

    private static BranchSpec branch(String branch, String participant) {
        return new BranchSpec(new BranchId(branch), new ParticipantName(participant), null, Vote.PREPARED);
    }

    /** Copies the files as a killed process leaves them: every acknowledged entry is flushed. */
    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path file : all.toList()) {
                if (!file.endsWith("in_use.lock")) {
                    Files.copy(file, to.resolve(from.relativize(file).toString()));
                }
            }
        }
    }
}
