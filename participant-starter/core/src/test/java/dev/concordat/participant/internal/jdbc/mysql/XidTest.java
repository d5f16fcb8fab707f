package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class XidTest {

    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));
    private static final BranchKey KEY = new BranchKey(TransactionId.of(1, new byte[10]), new BranchId("1.2"));

    /** Prepared branches of an older version must still be found. */
    @Test
    void formatIsStable() {
        assertThat(Xid.of(new Gid(OWNER, KEY, Duration.ofSeconds(30)), "orders").sql())
                .isEqualTo("'00000000010000000000000000:1.2','concordat:410a75829bc3e4b30848f7e708d996e5:bank',30000");
    }

    @Test
    void longestNamesFitTheServersLimits() {
        Gid.Owner owner = new Gid.Owner("c".repeat(53), new ParticipantName("p".repeat(63)));

        Xid xid = Xid.of(new Gid(owner, KEY.withBranch(new BranchId("b".repeat(32))), Xid.GID_TIMEOUT), "s".repeat(64));

        assertThat(xid.gtrid()).hasSizeLessThanOrEqualTo(64);
        assertThat(xid.bqual()).hasSize(64);
        assertThat(xid.format()).isEqualTo(1_131_376_227);
    }

    @Test
    void nameIsRecognizedOnlyForItsClusterAndSchema() {
        Gid gid = new Gid(OWNER, KEY, Duration.ofSeconds(30));
        Xid xid = Xid.of(gid, "orders");

        assertThat(xid.gid(OWNER, "concordat", "orders")).contains(gid);
        assertThat(xid.gid(OWNER, "other", "orders")).isEmpty();
        assertThat(xid.gid(OWNER, "concordat", "stock")).isEmpty();
        assertThat(new Xid("not:ours", xid.bqual(), 1).gid(OWNER, "concordat", "orders"))
                .isEmpty();
    }
}
