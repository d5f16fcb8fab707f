package dev.concordat.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Wire record: body of {@code PUT /v1/transactions/{id}/locks}.
 *
 * @param names the locks to acquire, all or none
 * @param maxWait how long to wait for them; null for not at all. Its JSON name is {@code wait}
 * @param timeout the transaction's timeout, if this request begins it
 * @param name the transaction's name, if this request begins it
 * @param participant set by a callee, which acquires locks for a transaction that it does not own
 */
public record TransactionLocksRequest(
        List<String> names,
        @JsonProperty("wait") @Nullable Duration maxWait,
        @Nullable Duration timeout,
        @Nullable String name,
        @Nullable String participant) {}
