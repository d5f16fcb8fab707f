package dev.concordat.participant.internal.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WeakIdentityMapTest {

    private final WeakIdentityMap<Object> map = new WeakIdentityMap<>();

    @Test
    void findsOnlyTheSameInstance() {
        List<String> key = map.attach(new ArrayList<>(), "value");

        assertThat(map.get(new ArrayList<>())).isNull();
        assertThat(map.get(key)).isEqualTo("value");
    }

    @Test
    void releasesTheValueOfACollectedKey() {
        WeakReference<Object> value = attachToAnUnreferencedKey();

        await().until(() -> {
            System.gc();
            attachToAnUnreferencedKey();
            return value.refersTo(null);
        });
    }

    private WeakReference<Object> attachToAnUnreferencedKey() {
        Object value = new Object();
        map.attach(new Object(), value);
        return new WeakReference<>(value);
    }
}
