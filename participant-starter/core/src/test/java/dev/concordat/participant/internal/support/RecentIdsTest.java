package dev.concordat.participant.internal.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentIdsTest {

    private long now;
    private final RecentIds<Integer> ids = new RecentIds<>(Duration.ofNanos(10), () -> now);

    private void putRange(int from, int to) {
        IntStream.range(from, to).forEach(id -> ids.put("id" + id, id));
    }

    @Test
    void remembersExactlyTheNewestTenThousandIds() {
        putRange(0, 10_000);
        assertThat(ids.hasEvicted()).isFalse();
        putRange(10_000, 25_000);

        assertThat(ids.hasEvicted()).isTrue();
        assertThat(IntStream.range(0, 26_000)
                        .boxed()
                        .flatMap(id -> ids.get("id" + id).stream())
                        .toList())
                .isEqualTo(IntStream.range(15_000, 25_000).boxed().toList());
    }

    @Test
    void repeatedIdEvictsNoOther() {
        putRange(0, 2);
        IntStream.range(0, 20_000).forEach(value -> ids.put("id1", value));

        assertThat(ids.get("id0")).contains(0);
        assertThat(ids.get("id1")).contains(19_999);
    }

    @Test
    void oldIdThatIsStoredAgainOutlastsItsFirstEntry() {
        putRange(0, 9_999);
        ids.put("id0", -1);
        assertThat(ids.get("id0")).contains(-1);

        putRange(10_000, 15_000);

        assertThat(ids.get("id0")).contains(-1);
    }

    @Test
    void idExpiresUnlessItIsStoredAgain() {
        putRange(0, 2);
        now = 9;
        putRange(1, 2);
        assertThat(ids.get("id0")).contains(0);

        now = 10;

        assertThat(ids.get("id0")).isEmpty();
        assertThat(ids.get("id1")).contains(1);
    }
}
