package dev.concordat.participant.internal.feature.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import dev.concordat.protocol.internal.json.Json;
import java.lang.reflect.Method;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;
import tools.jackson.databind.json.JsonMapper;

/** Tests common argument types in an application that sets {@code spring.jackson.time-zone}. */
class TccValueTypesTest {

    private static final ZonedDateTime BERLIN = ZonedDateTime.parse("2026-03-01T00:30:00+01:00[Europe/Berlin]");
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .defaultTimeZone(TimeZone.getTimeZone(BERLIN.getZone()))
            .build();
    private static final BeanFactory BEANS = new StaticListableBeanFactory(Map.of("mapper", MAPPER));
    private static final TccValues VALUES = new TccValues(() -> Json.ofApplication(BEANS));

    record Departure(
            @JsonFormat(pattern = "yyyy-MM-dd HH:mm:ssXXX") ZonedDateTime at) {}

    record Arrival(
            @JsonFormat(pattern = "yyyy-MM-dd HH:mm:ssXXX") Instant at) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Card.class))
    interface Payment {}

    record Card(long cents) implements Payment {}

    public static class Versioned {
        public long id = 1;
        long version;
        final List<String> lines = new ArrayList<>();
    }

    public static class Cart extends ArrayList<String> {
        private static final long serialVersionUID = 1L;
        public long discount;
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    public static class Person {
        public List<Person> friends = new ArrayList<>();
    }

    interface Generic<T> {
        void inherited(T value);
    }

    interface Tries extends Generic<List<Long>> {
        void zoned(ZonedDateTime value);

        void departure(Departure value);

        void arrival(Arrival value);

        void payments(List<Payment> value);

        void optional(Optional<Payment> value);

        void timestamp(Timestamp value);

        void versioned(Versioned value);

        void cart(Cart value);

        void sorted(SortedSet<Integer> value);

        void calendar(Calendar value);

        void person(Person value);
    }

    static Stream<Arguments> intact() {
        return Stream.of(
                Arguments.of("departure", new Departure(BERLIN)),
                Arguments.of("arrival", new Arrival(BERLIN.toInstant())),
                Arguments.of("payments", List.of(new Card(5))),
                Arguments.of("inherited", List.of(5L)),
                Arguments.of("optional", Optional.of(new Card(5))),
                Arguments.of("timestamp", Timestamp.valueOf("2026-03-01 00:30:00.123456")));
    }

    @ParameterizedTest
    @MethodSource("intact")
    void handlerGetsAnEqualValue(String method, Object value) {
        assertThat(roundTrip(method, value)).isEqualTo(value);
    }

    @Test
    void handlerGetsFieldsWithoutAccessors() {
        Versioned entity = new Versioned();
        entity.version = 3;
        entity.lines.add("seat");

        assertThat(roundTrip("versioned", entity)).usingRecursiveComparison().isEqualTo(entity);
    }

    @Test
    void readsAnOlderRecordInTheApplicationsTimeZone() {
        assertThat(read("zoned", List.of(MAPPER.writeValueAsString(BERLIN)))).isEqualTo(BERLIN);
    }

    @Test
    void readsTheStoredFormatsOfBothFallbacks() {
        assertThat(read("zoned", List.of(" \"2026-03-01T00:30:00+09:00[Asia/Tokyo]\"")))
                .hasToString("2026-03-01T00:30+09:00[Asia/Tokyo]");
        assertThat(read("versioned", List.of("  {\"id\":1,\"version\":3}"))).hasFieldOrPropertyWithValue("version", 3L);
    }

    @Test
    void comparesEachObjectOfAManyToManyGraphOnce() {
        List<Person> people = Stream.generate(Person::new).limit(15).toList();
        people.forEach(person -> person.friends.addAll(people));

        assertThat(((Person) roundTrip("person", people.get(0))).friends).hasSameSizeAs(people);
    }

    static Stream<Arguments> changed() {
        Cart cart = new Cart();
        cart.discount = 500;
        return Stream.of(
                Arguments.of("cart", cart, "value.discount would arrive as '0'"),
                Arguments.of("sorted", new TreeSet<>(List.of(1, 2)).descendingSet(), "in another order"),
                Arguments.of("calendar", new GregorianCalendar(TimeZone.getTimeZone("Asia/Tokyo")), "another value"));
    }

    @ParameterizedTest
    @MethodSource("changed")
    void rejectsAValueThatWouldChange(String method, Object value, String difference) {
        assertThatThrownBy(() -> roundTrip(method, value)).hasMessageContaining(difference);
    }

    private static Object roundTrip(String method, Object value) {
        return read(method, VALUES.writeArguments(named(method), new Object[] {value}));
    }

    private static Object read(String method, List<String> texts) {
        return Objects.requireNonNull(
                VALUES.readArguments(named(method), new StoredArguments(texts, List.of()).format())[0]);
    }

    private static TccMethod named(String name) {
        Method method = Stream.of(Tries.class.getMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        return new TccMethod(
                name, "tries", Tries.class, method, null, method, false, List.of(), new DefaultTransactionAttribute());
    }
}
