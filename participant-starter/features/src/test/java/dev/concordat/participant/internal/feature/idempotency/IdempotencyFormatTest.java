package dev.concordat.participant.internal.feature.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.ResultUnavailableException;
import dev.concordat.participant.internal.feature.json.ExactJson;
import dev.concordat.participant.internal.idempotency.StoredFormatTest.Deposit;
import dev.concordat.protocol.TransactionId;
import dev.concordat.protocol.internal.json.Json;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.http.ResponseEntity;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.mock.web.MockMultipartFile;
import org.springframework.util.ObjectUtils;

/** The hashes and results here are golden values: rows that a release has stored must still match. */
class IdempotencyFormatTest {

    private static final TransactionId TRANSACTION = TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]);
    private static final Entities ENTITIES = new Entities(new DefaultListableBeanFactory());

    private final Properties golden = PropertiesLoaderUtils.loadAllProperties("golden/idempotency.properties");
    private final Properties owners = PropertiesLoaderUtils.loadAllProperties("golden/idempotency-owners.properties");
    private final ExactJson json = new ExactJson(Json::wire);
    private final StoredResults results =
            new StoredResults(json, ENTITIES, ResolvableType.forClass(Deposit.class), null);

    static class Cart {
        @Nullable
        List<String> items;
    }

    IdempotencyFormatTest() throws IOException {
        owners.putAll(PropertiesLoaderUtils.loadAllProperties("golden/idempotency-callers.properties"));
    }

    @SuppressWarnings("JavaUtilDate") // Applications pass dates.
    private static Map<String, List<?>> arguments() {
        Deposit shared = new Deposit(0, List.of());
        return Map.of(
                "plain", Arrays.asList(new Deposit(5, null), "a", null, Set.of(2L, 1L)),
                "defaults", Arrays.asList(shared, shared, new Deposit(0, Optional.empty())),
                "containers",
                        Arrays.asList(
                                Map.of("a", new int[] {1}, "b", new byte[] {2}),
                                new GenericMessage<>(Optional.of('c'))),
                "values",
                        Arrays.asList(
                                new BigDecimal("1.50"),
                                new Date(5),
                                LocalDate.of(2026, 1, 1),
                                DayOfWeek.MONDAY,
                                new UUID(0, 1)),
                "withoutEquals",
                        Arrays.asList(new Deposit(1, Currency.getInstance("EUR")), new Object(), (Runnable) () -> {}));
    }

    @Test
    void hashesAreStableInBothFormats() {
        arguments().forEach((name, arguments) -> {
            Fingerprint fingerprint = new Fingerprint(new ArrayList<@Nullable Object>(arguments), ENTITIES);

            assertThat(fingerprint.column()).isEqualTo(golden.getProperty("first." + name));
            assertThat(fingerprint.afterCall()).startsWith(golden.getProperty("second." + name));
        });
    }

    @Test
    void primitiveArrayHasTheHashesOfItsElements() {
        for (Object array : List.of(new long[0], new double[] {2.0, Double.NaN}, new char[] {'a'}, new boolean[2])) {
            Fingerprint streamed = new Fingerprint(List.of(new Deposit(1, array)), ENTITIES);
            Fingerprint boxed = new Fingerprint(List.of(new Deposit(1, ObjectUtils.toObjectArray(array))), ENTITIES);

            assertThat(streamed.column()).isEqualTo(boxed.column());
            assertThat(streamed.afterCall()).isEqualTo(boxed.afterCall());
            assertThat(streamed.fieldNames()).isEqualTo(boxed.fieldNames());
        }
    }

    @Test
    void longTextHasTheHashOfItsLengthAndCharacters() {
        String text = "a\u20ac\ud800".repeat(100);
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + Character.BYTES * text.length());
        bytes.putInt(text.length()).asCharBuffer().put(text);

        assertThat(Fingerprint.hash(Stream.of(text))).isEqualTo(Fingerprint.hash(bytes.rewind()));
    }

    @Test
    void collectionPastTheLimitIsRejectedWithoutReadingAnElement() {
        List<Object> large = new AbstractList<>() {
            @Override
            public Object get(int index) {
                throw new AssertionError("read");
            }

            @Override
            public int size() {
                return TooManyValuesException.MAX_VALUES;
            }
        };

        assertThatThrownBy(() -> new Fingerprint(List.of(large), ENTITIES))
                .hasMessageContainingAll("has not run", "1000000", "split the call");
    }

    @Test
    void argumentsAtTheLimitAreAcceptedAndAPrimitiveArrayCountsAsOneValue() {
        List<@Nullable Object> arguments =
                List.of(Collections.nCopies(TooManyValuesException.MAX_VALUES - 2, "a"), new int[9]);

        assertThat(new ValueGraph(arguments, ENTITIES, false).fitsFirstFormat()).isTrue();
    }

    @Test
    void callMayGrowItsArgumentsPastTheLimit() {
        Cart cart = new Cart();
        Fingerprint fingerprint = new Fingerprint(List.of(cart), ENTITIES);
        List<String> before = fingerprint.afterCall();

        cart.items = Collections.nCopies(TooManyValuesException.MAX_VALUES, "a");

        assertThat(fingerprint.afterCall()).isEqualTo(before);
    }

    @Test
    void largeUploadIsStreamedAndHasTheHashesOfItsBytes() {
        byte[] content = new byte[2 << 20];
        content[content.length - 1] = 1;
        MockMultipartFile upload = new MockMultipartFile("file", "scan.pdf", null, content) {
            @Override
            public byte[] getBytes() {
                throw new OutOfMemoryError();
            }
        };

        Fingerprint fingerprint = new Fingerprint(Arrays.asList(upload), ENTITIES);

        assertThat(fingerprint.column()).isEqualTo(new Fingerprint(List.of(content), ENTITIES).column());
        assertThat(fingerprint.afterCall())
                .isEqualTo(new Fingerprint(List.of(List.of("scan.pdf", content)), ENTITIES).afterCall());
    }

    @Test
    void exactHashIsStable() {
        Fingerprint fingerprint = new Fingerprint(Arrays.asList(new Deposit(0, List.of())), ENTITIES);

        assertThat(fingerprint.afterCall()).hasSize(2).endsWith(golden.getProperty("second.exact"));
    }

    @Test
    void hashOfACycleIsStable() {
        List<@Nullable Object> cycle = new ArrayList<>();
        cycle.add(new Deposit(5, cycle));

        assertThat(new Fingerprint(cycle, ENTITIES).afterCall()).startsWith(golden.getProperty("second.cycle"));
    }

    /** Static, because the fingerprint of an inner class includes its enclosing instance. */
    @SuppressWarnings("JavaUtilDate") // Libraries such as Hutool extend Date.
    private static final class DateTime extends Date {
        private static final long serialVersionUID = 1L;

        DateTime(long millis) {
            super(millis);
        }
    }

    @Test
    void subclassOfDateIsComparedByItsTime() {
        assertThat(new Fingerprint(Arrays.asList(new DateTime(1)), ENTITIES).afterCall())
                .isEqualTo(new Fingerprint(Arrays.asList(new DateTime(1)), ENTITIES).afterCall())
                .isNotEqualTo(new Fingerprint(Arrays.asList(new DateTime(2)), ENTITIES).afterCall());
    }

    @Test
    void resultIsStoredWithItsRequest() {
        var request = new StoredResults.Request(
                List.of("hash"),
                List.of("Deposit.cents"),
                new Origin("bank", "com.example.Bank", "pay", "1", "lambda"),
                null);
        String stored = golden.getProperty("result");

        String withoutSchema =
                results.write(TRANSACTION, new Deposit(5, null), request).replaceAll(" |\\\\[tnr]", "");
        assertThat(Json.wire().readNullable(withoutSchema, Map.class))
                .isEqualTo(Json.wire().readNullable(stored, Map.class));
        assertThat(StoredResults.request(stored)).isEqualTo(request);
        assertThat(results.read(TRANSACTION, stored)).isEqualTo(new Deposit(5, null));
    }

    @Test
    void ownersAreStable() {
        Map.of(
                        "named",
                        new Users.Named("ada"),
                        "unnamed",
                        new Users.Unnamed(new Deposit(5, null)),
                        "guest",
                        new Users.Guest())
                .forEach((name, user) -> {
                    var request = new StoredResults.Request(List.of("hash"), null, null, KeyOwner.of(user, ENTITIES));
                    String stored = owners.getProperty("owner." + name);

                    assertThat(results.write(TRANSACTION, null, request)).isEqualTo(stored);
                    assertThat(StoredResults.request(stored)).isEqualTo(request);
                });
    }

    @Test
    void rowIdsAreStable() {
        var call = new KeyedCall(
                "pay",
                "42",
                KeyOwner.of(new Users.Named("ada"), ENTITIES),
                new Fingerprint(List.of(), ENTITIES),
                null,
                new Origins(new DefaultListableBeanFactory()));

        assertThat(call.rowIds("bank"))
                .containsExactly(owners.getProperty("id.common"), owners.getProperty("id.personal"));
    }

    @Test
    void readsAStoredSchema() {
        record Retyped(int cents, @Nullable String note) {}
        String stored = golden.getProperty("withSchema");

        assertThat(json.read(stored, Deposit.class)).isEqualTo(new Deposit(5, null));
        assertThatThrownBy(() -> json.read(stored, Retyped.class)).hasMessageContaining("$.note has another type");
    }

    @Test
    void readsStoredResults() {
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
