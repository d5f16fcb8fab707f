package dev.concordat.participant.internal.jdbc.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.protocol.BranchId;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.XaName;
import dev.concordat.protocol.internal.XaNames;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class XidTest {

    private static final Gid.Owner OWNER = new Gid.Owner("concordat", new ParticipantName("bank"));
    private static final BranchKey KEY = new BranchKey(TransactionId.of(1, new byte[10]), new BranchId("1.2"));

    /** Prepared branches of an older version must still be found. */
    @Test
    void formatIsStable() {
        assertThat(Xid.of(new Gid(OWNER, KEY, Duration.ofSeconds(30)), "orders").sql())
                .isEqualTo("'00000000010000000000000000:1.2','concordat:410a75829bc3e4b30848f7e708d996e5:bank',30000");
    }

    @ParameterizedTest
    @CsvSource({"false, 59, 1131376227", "true, 64, 2147483647"})
    void longestNamesFitTheServersLimits(boolean padded, int gtridLength, long formatId) {
        Gid.Owner owner = new Gid.Owner("c".repeat(53), new ParticipantName("p".repeat(63)));
        Gid gid = new Gid(
                owner,
                KEY.withBranch(new BranchId("b".repeat(32))),
                padded ? Xid.PADDED : Duration.ofMillis(XaNames.FORMAT_ID));

        XaName xid = Xid.of(gid, "s".repeat(64));

        assertThat(xid.gtrid()).hasSize(gtridLength);
        assertThat(xid.bqual()).hasSize(64);
        assertThat(xid.format()).isEqualTo(formatId);
        assertThat(xid.isPadded()).isEqualTo(padded);
    }

    /** The values are two timeouts of a starter up to 0.6, and what stands for unpadded and for padded names. */
    @ParameterizedTest
    @ValueSource(longs = {30_000, 2_147_483_647, 1_131_376_227, 2_147_483_648L})
    void nameIsRecognizedOnlyForItsClusterAndSchema(long millis) {
        Gid gid = new Gid(OWNER, KEY, Duration.ofMillis(millis));
        XaName xid = Xid.of(gid, "orders");

        assertThat(Xid.gid(xid, OWNER, "concordat", "orders")).contains(gid);
        assertThat(Xid.gid(xid, OWNER, "other", "orders")).isEmpty();
        assertThat(Xid.gid(xid, OWNER, "concordat", "stock")).isEmpty();
        assertThat(Xid.gid(new XaName("not:ours", xid.bqual(), 1), OWNER, "concordat", "orders"))
                .isEmpty();
    }
}
