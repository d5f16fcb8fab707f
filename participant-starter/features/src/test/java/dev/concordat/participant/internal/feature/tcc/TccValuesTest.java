package dev.concordat.participant.internal.feature.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.concordat.participant.internal.feature.json.ValueComparison;
import dev.concordat.protocol.internal.json.Json;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;

/** Tests which arguments are stored, and which are rejected because a handler would get another value. */
class TccValuesTest {

    private static final Json JSON = Json.ofApplication(new DefaultListableBeanFactory());

    private final TccValues values = new TccValues(() -> JSON);

    public static class Payment {
        public long cents;
    }

    public static class CardPayment extends Payment {
        public String card = "4111";
    }

    public static class Fluent {
        private long cents;

        public long cents() {
            return cents;
        }
    }

    public static class Transient {
        public transient long cents;
    }

    public static class Cached {
        private @Nullable String label;

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public String getLabel() {
            if (label == null) {
                label = "computed";
            }
            return label;
        }
    }

    public static class Node {
        @JsonManagedReference
        public List<Node> children = new ArrayList<>();

        @JsonBackReference
        public @Nullable Node parent;
    }

    record Login(
            int id,

            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
            String pin) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Login login && login.id == id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    record Basket(Set<Payment> set, Map<Long, List<Payment>> map, Optional<Payment> optional) {}

    record Untyped(Map<String, Object> map) {}

    record Times(OffsetDateTime offset, ZonedDateTime zoned, Date date) {}

    /** Has a method for each declared type. */
    interface Tries {
        Payment charge();

        void run(Payment value);

        void run(Fluent value);

        void run(Transient value);

        void run(Cached value);

        void run(Node value);

        void run(Login value);

        void run(Basket value);

        void run(Untyped value);

        void run(Times value);

        void run(byte[] value);

        void run(BigDecimal value);
    }

    static Stream<Arguments> changed() {
        Transient notStored = new Transient();
        notStored.cents = 500;
        return Stream.of(
                Arguments.of(new CardPayment(), "Payment instead of " + CardPayment.class.getName()),
                Arguments.of(notStored, "value.cents would arrive as '0'"),
                Arguments.of(new Login(1, "secret"), "value.pin would arrive as null"),
                Arguments.of(new Basket(Set.of(new CardPayment()), Map.of(), Optional.empty()), "value.set[*]"),
                Arguments.of(
                        new Basket(Set.of(), Map.of(1L, List.of(new CardPayment())), Optional.empty()),
                        "value.map[*][0]"),
                Arguments.of(new Untyped(Map.of("id", 5L)), "java.lang.Integer instead of java.lang.Long"));
    }

    @ParameterizedTest
    @MethodSource("changed")
    void rejectsAValueThatWouldChange(Object value, String difference) {
        assertThatThrownBy(() -> values.writeArguments(methodFor(value), new Object[] {value}))
                .hasMessageContainingAll("argument 1", difference, "Use an id")
                .hasMessageNotContaining("secret");
    }

    static Stream<Object> intact() {
        Node parent = new Node();
        parent.children.add(new Node());
        parent.children.get(0).parent = parent;
        ZonedDateTime time = ZonedDateTime.parse("2026-03-01T00:30:00.123456789+01:00[Europe/Berlin]");
        return Stream.of(
                payment(5),
                new Cached(),
                parent,
                new byte[] {1},
                new BigDecimal("1.50"),
                new Basket(Set.of(payment(1)), Map.of(1L, List.of(payment(3))), Optional.of(payment(4))),
                new Untyped(Map.of("id", List.of(5, "a"))),
                new Times(time.toOffsetDateTime(), time, new Timestamp(5)));
    }

    @ParameterizedTest
    @MethodSource("intact")
    void storesAValueThatArrivesIntact(Object value) {
        TccMethod method = methodFor(value);

        String column = new StoredArguments(values.writeArguments(method, new Object[] {value}), List.of()).format();

        assertThat(JSON.write(values.readArguments(method, column)[0])).isEqualTo(JSON.write(value));
    }

    @Test
    void storesTheFieldsOfAClassWithFluentAccessors() {
        Fluent fluent = new Fluent();
        fluent.cents = 500;
        TccMethod method = methodFor(fluent);

        String column = new StoredArguments(values.writeArguments(method, new Object[] {fluent}), List.of()).format();

        assertThat(values.readArguments(method, column)[0]).hasFieldOrPropertyWithValue("cents", 500L);
    }

    @Test
    void handlerFailsIfAFieldOfTheResultWasRenamed() throws NoSuchMethodException {
        Method method = Tries.class.getMethod("charge");
        TccMethod charge = new TccMethod(
                "charge",
                "tries",
                Tries.class,
                method,
                null,
                method,
                false,
                List.of(),
                new DefaultTransactionAttribute());

        assertThatThrownBy(() -> values.readResult(charge, "{\"amount\":500}"))
                .hasMessageContainingAll("amount", "cents");
    }

    @Test
    void matchesTheElementsOfASetInAnyOrder() {
        assertThat(ValueComparison.difference(
                        "set",
                        new LinkedHashSet<>(List.of(payment(1), payment(2))),
                        new LinkedHashSet<>(List.of(payment(2), payment(1)))))
                .isEmpty();
    }

    private static Payment payment(long cents) {
        Payment payment = new Payment();
        payment.cents = cents;
        return payment;
    }

    private static TccMethod methodFor(Object value) {
        Method method = Stream.of(Tries.class.getMethods())
                .filter(each -> each.getParameterCount() == 1 && each.getParameterTypes()[0].isInstance(value))
                .findFirst()
                .orElseThrow();
        return new TccMethod(
                "pay", "tries", Tries.class, method, null, method, false, List.of(), new DefaultTransactionAttribute());
    }
}
