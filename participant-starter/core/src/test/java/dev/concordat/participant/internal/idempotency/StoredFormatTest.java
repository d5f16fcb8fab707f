package dev.concordat.participant.internal.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.ResultUnavailableException;
import dev.concordat.participant.internal.json.ExactJson;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.Json;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.core.ResolvableType;
import org.springframework.http.ResponseEntity;

/** The hashes and results here are golden values: rows that a release has stored must still match. */
class StoredFormatTest {

    private static final TransactionId TRANSACTION = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);

    record Deposit(int cents, @Nullable Object note) {}

    record Withdrawal(int cents, @Nullable Object note) {}

    private static String hash(@Nullable Object... arguments) {
        return Fingerprint.of(Arrays.asList(arguments));
    }

    @Test
    void hashesAreStable() {
        assertThat(hash(new Deposit(5, null), "a", null, Set.of(2L, 1L)))
                .isEqualTo("cc18a1c700878d901bdffcbf6503bde8cea37144bbbcf3a1c97f44b81399b004");
    }

    @Test
    void equalDataHasOneHash() {
        assertThat(hash(new LinkedHashSet<>(List.of(1, 2)), new BigDecimal("1.0"), new byte[] {1}, new Object()))
                .isEqualTo(
                        hash(new LinkedHashSet<>(List.of(2, 1)), new BigDecimal("1.00"), new byte[] {1}, new Object()));
    }

    @Test
    void differentDataHasDifferentHashes() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(new Deposit(5, cycle));

        assertThat(List.of(
                        hash(new Deposit(5, null)),
                        hash(new Deposit(5, "")),
                        hash(new Withdrawal(5, null)),
                        hash("ab", "c"),
                        hash("a", "bc"),
                        hash(List.of(1, 2)),
                        hash(List.of(2, 1)),
                        hash(Map.of(1, 2)),
                        hash(Map.of(2, 1)),
                        hash(new UUID(0, 1)),
                        hash(new UUID(0, 2)),
                        hash(cycle)))
                .doesNotHaveDuplicates();
    }

    @Test
    void readsStoredResults() {
        StoredResults results =
                new StoredResults(new ExactJson(Json::wire), ResolvableType.forClass(Deposit.class), null);

        assertThat(results.read(TRANSACTION, "{}")).isNull();
        assertThat(results.read(TRANSACTION, "{\"value\":\"{\\\"cents\\\":5}\"}"))
                .isEqualTo(new Deposit(5, null));
        assertThat(
                        results.read(
                                TRANSACTION,
                                "{\"value\":\"[1]\",\"type\":[\"java.util.List\",\"java.lang.Long\"],\"response\":{\"status\":201,\"headers\":{\"A\":[\"b\"]}}}"))
                .isEqualTo(ResponseEntity.status(201).header("A", "b").body(List.of(1L)));
        assertThatThrownBy(() -> results.read(TRANSACTION, "{\"value\":\"1\",\"type\":[\"com.example.Renamed\"]}"))
                .isInstanceOf(ResultUnavailableException.class);
    }
}
