package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.jdbc.JdbcFixture;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.TransactionId;
import org.junit.jupiter.api.Test;

class DetachedBranchesTest {

    private static final TransactionId ID = TransactionId.of(1_800_000_000_000L, new byte[10]);

    private final DetachedBranches detached = new DetachedBranches();

    private static Gid gid(int branch) {
        return new Gid(JdbcFixture.OWNER, new BranchKey(ID, new BranchId(Integer.toString(branch))), Xid.PADDED);
    }

    @Test
    void entryProvesOneAttemptOfItsOwnBranch() {
        detached.record(gid(1), 7);

        assertThat(detached.remove(gid(2), 7)).isFalse();
        assertThat(detached.remove(gid(1), 7)).isTrue();
        assertThat(detached.remove(gid(1), 7)).isFalse();
    }

    @Test
    void entryProvesNothingInALaterEpoch() {
        detached.record(gid(1), 7);

        assertThat(detached.remove(gid(1), 8)).isFalse();
    }

    @Test
    void oldestBranchIsForgottenAtTheLimit() {
        for (int branch = 0; branch <= DetachedBranches.MAX_KEPT; branch++) {
            detached.record(gid(branch), 7);
        }

        assertThat(detached.remove(gid(0), 7)).isFalse();
        assertThat(detached.remove(gid(DetachedBranches.MAX_KEPT), 7)).isTrue();
    }
}
