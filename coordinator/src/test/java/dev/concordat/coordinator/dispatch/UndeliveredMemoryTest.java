package dev.concordat.coordinator.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.EntryCodec;
import dev.concordat.coordinator.log.LogEntry;
import dev.concordat.coordinator.log.Samples;
import dev.concordat.coordinator.transaction.BranchSpec;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LiveHeap;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Protocol;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.Vote;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import javax.management.JMException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Measures the leader's memory, in the state and in the plan, per transaction whose two participants are unreachable.
 */
@Isolated("counts everything that is alive in this JVM")
@Tag("slow")
class UndeliveredMemoryTest {

    private static final int COUNT = 50_000;
    private static final String WHY =
            "not called yet, the participant is unreachable: Connection refused (bank-a:8080)";

    @Test
    void undeliveredTransactionUsesAtMostOneKibibyte() throws JMException {
        long each = LiveHeap.of(UndeliveredMemoryTest::leading, 1_024L * COUNT) / COUNT;
        assertThat(each).isBetween(200L, 1_024L);
    }

    /** Returns the state and the plan of a leader. */
    private static List<Object> leading() {
        LogTime now = new LogTime(Samples.id(0).createdAtMillis());
        CoordinatorState state = CoordinatorState.empty();
        for (int i = 0; i < COUNT; i++) {
            TransactionId id = Samples.id(i);
            state = apply(
                    state, now, new Command.DecideCommit(id, List.of(branch("1", "bank-a"), branch("2", "bank-b"))));
            LogTime next = new LogTime(now.millis() + i);
            state = apply(state, now, new Command.ReportFailure(id, new BranchId("1"), WHY, next));
            state = apply(state, now, new Command.ReportFailure(id, new BranchId("2"), WHY, next));
        }
        DeliveryPlan plan = new DeliveryPlan(
                DispatchSettings.DEFAULT,
                new CircuitBreakers(CircuitSettings.DEFAULT, InstantSource.fixed(now.instant())),
                new Random(1));
        DeliveryTerm term = new DeliveryTerm(plan, state, now.millis());
        for (int read = 0; read < COUNT; read += BacklogScan.CHUNK_SIZE) {
            term.next(now.millis(), state);
        }
        assertThat(term.size()).isEqualTo(2 * COUNT);
        assertThat(state.countOutstanding()).isEqualTo(2 * COUNT);
        return List.of(state, term);
    }

    /**
     * Applies the command after encoding and decoding it, as every node does, so that it shares no strings with the
     * caller.
     */
    private static CoordinatorState apply(CoordinatorState state, LogTime now, Command command) {
        LogEntry entry = new LogEntry("n1", 1, 1, 2, now, List.of(command));
        LogEntry read = EntryCodec.decode(ByteBuffer.wrap(EntryCodec.encode(entry)));
        return Protocol.apply(state, read.commands().getFirst(), read.leaderTime())
                .state();
    }

    private static BranchSpec branch(String branch, String participant) {
        return new BranchSpec(new BranchId(branch), new ParticipantName(participant), null, Vote.PREPARED);
    }
}
