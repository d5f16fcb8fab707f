package dev.concordat.participant.internal.jdbc.dialect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlCacheTest {

    private final AtomicInteger parses = new AtomicInteger();
    private final SqlCache<Integer> cache = new SqlCache<>(sql -> parses.incrementAndGet());

    @Test
    void parsesAUsualTextOnce() {
        assertThat(List.of(cache.get("select 1"), cache.get("select 1"))).containsOnly(1);
    }

    @ParameterizedTest
    @CsvSource({"16000, 65", "20000, 0"})
    void keepsAtMostAMillionCharactersOnTheHeap(int length, int kept) {
        List<WeakReference<String>> texts = IntStream.range(0, 200)
                .mapToObj(number -> {
                    String sql = number + " ".repeat(length);
                    cache.get(sql);
                    return new WeakReference<>(sql);
                })
                .toList();

        await().untilAsserted(() -> {
            System.gc();
            assertThat(texts).filteredOn(text -> text.get() != null).hasSize(kept);
        });
    }
}
