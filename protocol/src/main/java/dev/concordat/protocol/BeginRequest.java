package dev.concordat.protocol;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Wire record: body of {@code POST /v1/transactions} and of {@code PUT /v1/sagas/{id}}. */
public record BeginRequest(
        @Nullable String name,
        @Nullable Duration timeout,
        @Nullable String label) {

    public BeginRequest(@Nullable String name, @Nullable Duration timeout) {
        this(name, timeout, null);
    }
}
