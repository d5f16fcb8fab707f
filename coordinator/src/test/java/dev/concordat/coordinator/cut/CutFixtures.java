package dev.concordat.coordinator.cut;

import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.DatabaseRef;
import dev.concordat.protocol.GateView;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.time.Duration;
import java.util.List;

/** Commands and calls for the participants {@code a} and {@code b}. */
final class CutFixtures {

    static final LogTime START = new LogTime(1_750_000_000_000L);
    static final List<String> BOTH = List.of("a", "b");
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private CutFixtures() {}

    static Command register(String name, String channel, String database) {
        return new Command.Register(
                new ParticipantName(name),
                channel,
                "",
                Duration.ofHours(1),
                channel,
                List.of(new DatabaseRef(database, database)));
    }

    static BranchSpec branch(String id, String participant) {
        return new BranchSpec(new BranchId(id), new ParticipantName(participant), null, Vote.PREPARED);
    }

    static Command.DecideCommit commit(int number, BranchSpec... branches) {
        return new Command.DecideCommit(
                TransactionId.of(START.millis() + number, new byte[TransactionId.RANDOM_BYTES]), List.of(branches));
    }

    static CutCall take(List<String> participants, GateView... gates) {
        return new CutCall.Take(participants, TIMEOUT, null, List.of(gates), null);
    }
}
