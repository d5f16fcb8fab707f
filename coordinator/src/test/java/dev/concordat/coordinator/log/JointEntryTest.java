package dev.concordat.coordinator.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.coordinator.transaction.Reply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a node applies an entry whose parts come from different nodes. */
class JointEntryTest {

    private final Replica replica = new Replica("n1", 1, List.of());

    /** A follower that received no response resends its entry, and the leader may join both copies. */
    @Test
    void firstOfTwoDuplicatesInAnEntrySuppliesTheReplies() {
        Replica.PendingAppend pendingAppend = replica.registerAppend();
        LogEntry own = replica.entry(pendingAppend, begin(1));
        LogEntry ofAnother = new LogEntry("n2", 1, pendingAppend.sequence(), 1, LogTime.ZERO, begin(2));
        LogEntry joint = new LogEntry(
                ofAnother.origin(),
                1,
                ofAnother.sequence(),
                4,
                new LogTime(Samples.id(2).createdAtMillis()),
                begin(2),
                List.of(own, own));

        replica.apply(1, joint);

        assertThat(pendingAppend.replies().join())
                .singleElement()
                .isInstanceOfSatisfying(Reply.Accepted.class, reply -> {
                    assertThat(reply.transaction().id()).isEqualTo(Samples.id(1));
                    assertThat(reply.changed()).isTrue();
                });
        assertThat(replica.applied().state().table().size()).isEqualTo(2);
    }

    private static List<Command> begin(int number) {
        return List.of(new Command.Begin(Samples.id(number), null, Duration.ofMinutes(30), null));
    }
}
