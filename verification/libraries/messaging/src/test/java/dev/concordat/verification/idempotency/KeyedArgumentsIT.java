package dev.concordat.verification.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.LongNode;
import dev.concordat.participant.IdempotencyKeyReusedException;
import dev.concordat.participant.ResultUnavailableException;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.servlet.http.Cookie;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.IntBuffer;
import java.security.Principal;
import java.time.Clock;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.AbstractList;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Currency;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.apache.activemq.command.ActiveMQMapMessage;
import org.apache.catalina.realm.GenericPrincipal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationEvent;
import org.springframework.http.RequestEntity;
import org.springframework.http.ResponseEntity;
import org.springframework.mock.web.MockMultipartFile;
import org.springframework.mock.web.MockPart;
import org.xml.sax.InputSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Which arguments repeat a call, and which reuse its key. */
@Tag("slow")
class KeyedArgumentsIT extends KeyedShop {

    record Money(int amount, @Nullable Object currency) {}

    record Points(int amount, @Nullable Object currency) {}

    interface Before {
        record Order(int items, int discount) {}

        record Refund(int cents) {}

        class Parcel {
            int grams = 5;
            boolean insured = true;
        }
    }

    interface After {
        record Order(int items, int discount, boolean express, List<String> tags, Optional<String> note) {}

        record Refund(int cents, @Nullable String reason) {
            public Refund {
                reason = reason == null ? "other" : reason;
            }
        }

        class Parcel {
            int grams = 5;
            boolean insured = true;
            boolean tracked = true;
            DayOfWeek delivery = DayOfWeek.MONDAY;
            Money fee = new Money(1, "EUR");
        }
    }

    static class Placed extends ApplicationEvent {
        private static final long serialVersionUID = 1L;
        final int order;

        Placed(int order, long millis) {
            super("shop", Clock.fixed(Instant.ofEpochMilli(millis), ZoneOffset.UTC));
            this.order = order;
        }
    }

    static class Basket extends ArrayList<String> {
        private static final long serialVersionUID = 1L;
        final int discount;

        Basket(int discount) {
            this.discount = discount;
        }
    }

    static class Sourced extends ApplicationEvent {
        private static final long serialVersionUID = 1L;

        Sourced(Object source) {
            super(source);
        }
    }

    static class Price extends BigDecimal {
        private static final long serialVersionUID = 1L;
        final String currency = "EUR";

        Price(String amount) {
            super(amount);
        }
    }

    static class Declined extends Exception {
        private static final long serialVersionUID = 1L;
        final int code = 5;

        Declined(String message) {
            super(message);
        }
    }

    static class Lines extends AbstractList<String> {
        private final List<String> items = List.of("pen");
        final int discount;

        Lines(int discount) {
            this.discount = discount;
        }

        @Override
        public String get(int index) {
            return items.get(index);
        }

        @Override
        public int size() {
            return items.size();
        }
    }

    static class Tags extends AbstractSet<String> {
        private final List<String> items;
        final String owner;

        Tags(String owner, String... items) {
            this.owner = owner;
            this.items = List.of(items);
        }

        @Override
        public Iterator<String> iterator() {
            return items.iterator();
        }

        @Override
        public int size() {
            return items.size();
        }
    }

    static class Upload {
        int hash;

        Upload(int hash) {
            this.hash = hash;
        }
    }

    static final class Code {
        private final String text;
        private int hash;

        Code(String text, boolean hashed) {
            this.text = text;
            this.hash = hashed ? text.hashCode() : 0;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Code code && code.text.equals(text);
        }

        @Override
        public int hashCode() {
            if (hash == 0) {
                hash = text.hashCode();
            }
            return hash;
        }
    }

    record Cart(int id) {
        class Line {
            int cart() {
                return id;
            }
        }
    }

    private static IntSupplier lambda(int amount, Object service) {
        return () -> amount + service.toString().length();
    }

    private static IntSupplier anonymous(int amount, Object service) {
        return new IntSupplier() {
            @Override
            public int getAsInt() {
                return amount + service.toString().length();
            }
        };
    }

    static class Person {
        final int age;
        final Set<Person> friends = new HashSet<>();

        Person(int age) {
            this.age = age;
        }
    }

    /** Each of the people refers to all others, in an order that differs between calls. */
    private static Person network(int lastAge) {
        List<Person> people = IntStream.range(0, 40)
                .mapToObj(i -> new Person(i == 39 ? lastAge : i))
                .toList();
        people.forEach(person -> person.friends.addAll(people));
        return people.get(0);
    }

    private static Object nested(int innermost) {
        Object value = innermost;
        for (int depth = 0; depth < 500; depth++) {
            value = new Money(1, List.of(value, value));
        }
        return value;
    }

    private static MapMessage message(int amount) throws JMSException {
        MapMessage message = new ActiveMQMapMessage();
        message.setInt("amount", amount);
        return message;
    }

    private static JsonNode tree(Object cents, Object items) {
        return JsonMapper.shared().valueToTree(Map.of("cents", cents, "items", items));
    }

    record Refund(int cents) {}

    record Payee(String name, String iban) implements Principal {
        @Override
        public String getName() {
            return name;
        }
    }

    /** Is no bean, but has the collaborators of one. */
    static class Job {
        final Logger log = LoggerFactory.getLogger(UUID.randomUUID().toString());
        final transient UUID attempt = UUID.randomUUID();
        final Object input;

        Job(Object input) {
            this.input = input;
        }
    }

    static class Form {
        @Nullable
        List<String> lines;
    }

    private static Object request(String url) {
        return RequestEntity.post(URI.create(url)).body("a");
    }

    private static Object file(String name) {
        return new MockMultipartFile("file", name, null, new byte[1]);
    }

    private static Object xml(String text) throws Exception {
        return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new InputSource(new StringReader(text)));
    }

    private static Arguments values(String name, Object first, Object equal, Object different) {
        return Arguments.argumentSet(name, first, equal, different);
    }

    static Stream<Arguments> values() throws Exception {
        Currency euro = Currency.getInstance("EUR");
        return Stream.of(
                values(
                        "currency",
                        new Money(100, euro),
                        new Money(100, euro),
                        new Money(100, Currency.getInstance("JPY"))),
                values("class", new Money(1, null), new Money(1, null), new Points(1, null)),
                values("enclosing class", new Refund(1), new Refund(1), new Before.Refund(1)),
                values("own principal", new Payee("Ada", "1"), new Payee("Ada", "1"), new Payee("Ada", "2")),
                values(
                        "server's principal",
                        new GenericPrincipal("Ada", List.of("a")),
                        new GenericPrincipal("Ada", List.of("b")),
                        new GenericPrincipal("Bob", List.of("a"))),
                values(
                        "position of an empty field",
                        List.of(new Money(1, null), new Money(1, List.of())),
                        List.of(new Money(1, null), new Money(1, List.of())),
                        List.of(new Money(1, List.of()), new Money(1, null))),
                values("URL", request("//a/1"), request("//b/1"), request("//a/2")),
                values(
                        "URL template",
                        RequestEntity.get("/{id}", 1).build(),
                        RequestEntity.get("/{id}", 1).build(),
                        RequestEntity.get("/{id}", 2).build()),
                values("file name", file("a"), file("a"), file("b")),
                values(
                        "part",
                        new MockPart("a", new byte[1]),
                        new MockPart("a", new byte[1]),
                        new MockPart("a", new byte[2])),
                values("cookie", new Cookie("a", "1"), new Cookie("a", "1"), new Cookie("a", "2")),
                values("XML", xml("<a b='1' c='2'>1</a>"), xml("<a c='2' b='1'>1</a>"), xml("<a b='1' c='2'>2</a>")),
                values("empty text", new Money(1, null), new Money(1, null), new Money(1, "")),
                values("empty field", new Money(1, null), new Money(1, null), new Money(1, Optional.empty())),
                values("empty list", new Money(1, List.of()), new Money(1, new ArrayList<>()), new Money(1, null)),
                values(
                        "empty element",
                        List.of(Optional.empty()),
                        List.of(Optional.empty()),
                        Collections.singletonList(null)),
                values("source", new Sourced(new Cart(1)), new Sourced(new Cart(1)), new Sourced(new Cart(2))),
                values(
                        "source without equals",
                        new Sourced(new Job(1)),
                        new Sourced(new Job(1)),
                        new Sourced(new Job(2))),
                values(
                        "part of a source",
                        new Sourced(List.of(new Upload(1))),
                        new Sourced(List.of(new Upload(1))),
                        new Sourced(List.of(new Upload(2)))),
                values("number with a field", new Price("1.0"), new Price("1.00"), new Price("2")),
                values("exception with a field", new Declined("a"), new Declined("a"), new Declined("b")),
                values(
                        "cause",
                        new Exception("a", new Declined("a")),
                        new Exception("a", new Declined("a")),
                        new Exception("a", new Declined("b"))),
                values("own list", new Lines(1), new Lines(1), new Lines(2)),
                values("own set", new Tags("Ada", "a", "b"), new Tags("Ada", "b", "a"), new Tags("Bob", "a", "b")),
                values("hash as data", new Upload(1), new Upload(1), new Upload(2)),
                values("hash as a cache", new Code("a", false), new Code("a", true), new Code("b", true)),
                values(
                        "buffer",
                        IntBuffer.wrap(new int[] {1}),
                        IntBuffer.wrap(new int[] {0, 1}, 1, 1),
                        IntBuffer.wrap(new int[] {2})),
                values("inner class", new Cart(1).new Line(), new Cart(1).new Line(), new Cart(2).new Line()),
                values(
                        "anonymous class",
                        anonymous(1, new Upload(1)),
                        anonymous(1, new Upload(1)),
                        anonymous(1, new Upload(2))),
                values(
                        "lambda in a field",
                        new Money(1, lambda(1, new Upload(1))),
                        new Money(1, lambda(1, new Upload(1))),
                        new Money(1, lambda(1, new Upload(2)))),
                values("number", new BigDecimal("1.0"), new BigDecimal("1.00"), new BigDecimal("1.01")),
                values("number types", List.of(100, 2.0), List.of(new BigDecimal("100.0"), 2L), List.of(100, 2.5)),
                values("not a number", Double.NaN, Double.NaN, Double.POSITIVE_INFINITY),
                values("JSON tree", tree(100, 2.0), tree(100L, 2), tree("100", 2)),
                values("Jackson 2 tree", IntNode.valueOf(1), LongNode.valueOf(1), LongNode.valueOf(2)),
                values("boundaries", List.of("ab", "c"), new ArrayList<>(List.of("ab", "c")), List.of("a", "bc")),
                values("set", new LinkedHashSet<>(List.of(1, 2)), new LinkedHashSet<>(List.of(2, 1)), Set.of(1, 3)),
                values("map", Map.of(1, 2), Collections.singletonMap(1, 2), Map.of(2, 1)),
                values(
                        "heap",
                        new PriorityQueue<>(List.of(1, 2, 3)),
                        new PriorityQueue<>(List.of(1, 3, 2)),
                        new PriorityQueue<>()),
                values("atomic", new AtomicLong(1), new AtomicLong(1), new AtomicLong(2)),
                values("reference", new AtomicReference<>("a"), new AtomicReference<>("a"), new AtomicReference<>("b")),
                values("pattern", Pattern.compile("a"), Pattern.compile("a"), Pattern.compile("b")),
                values("list with a field", new Basket(1), new Basket(1), new Basket(2)),
                values("event", new Placed(1, 1), new Placed(1, 2), new Placed(2, 1)),
                values("JMS body", message(1), message(1), message(2)),
                values("many to many", network(50), network(50), network(51)),
                values(
                        "record with a default",
                        new Before.Refund(1),
                        new After.Refund(1, null),
                        new After.Refund(1, "late")),
                values("shared and deep", nested(1), nested(1), nested(2)),
                values(
                        "added fields",
                        new Before.Order(1, 0),
                        new After.Order(1, 0, false, List.of(), Optional.empty()),
                        new After.Order(1, 0, true, List.of(), Optional.empty())));
    }

    @ParameterizedTest(name = "{argumentSetName}")
    @MethodSource("values")
    void equalValuesRepeatACallAndOthersAreRejected(Object first, Object equal, Object different) {
        assertThat(compareStrictly(first)).isOne();

        assertThat(compareStrictly(equal)).isOne();
        assertThatThrownBy(() -> compareStrictly(different)).isInstanceOf(IdempotencyKeyReusedException.class);
    }

    @Test
    void addedFieldWithItsInitialValueRepeatsACall() {
        After.Parcel later = new After.Parcel();
        later.delivery = DayOfWeek.FRIDAY;
        compare(new Before.Parcel());

        assertThat(compare(new After.Parcel())).isOne();
        assertThatThrownBy(() -> compare(later)).isInstanceOf(IdempotencyKeyReusedException.class);

        storeAsRelease("{\"value\":\"42\"}");
        assertThat(compare(new After.Parcel())).isEqualTo(42);
        assertThatThrownBy(() -> compare(later)).isInstanceOf(IdempotencyKeyReusedException.class);
    }

    @Test
    void fieldThatWasFalseDiffersFromItsInitialValue() {
        Before.Parcel uninsured = new Before.Parcel();
        uninsured.insured = false;
        compare(uninsured);

        assertThatThrownBy(() -> compare(new After.Parcel())).isInstanceOf(IdempotencyKeyReusedException.class);
    }

    @Test
    void olderInstanceAcceptsTheKeyOfANewerOne() {
        compare(new After.Order(1, 0, false, List.of(), Optional.empty()));

        assertThat(compare(new Before.Order(1, 0))).isOne();
    }

    @Test
    void sourceThatIsABeanIsNotCompared(@Autowired Publisher publisher) {
        compare(new Sourced(publisher));
        publisher.sent().add(key);

        assertThat(compare(new Sourced(publisher))).isOne();
    }

    @Test
    void collaboratorsOfASourceAreComparedByTheirBeanNames(@Autowired Publisher publisher) {
        compare(new Sourced(new Job(publisher)));
        publisher.sent().add(key);

        assertThat(compare(new Sourced(new Job(publisher)))).isOne();
        assertThatThrownBy(() -> compare(new Sourced(new Job(jdbc)))).isInstanceOf(IdempotencyKeyReusedException.class);
    }

    @Test
    void objectWhoseListTheCallInitializedRepeatsIt() {
        Form form = new Form();
        calls.count(key, form, () -> {
            form.lines = new ArrayList<>();
            return 7;
        });

        assertThat(compare(form)).isEqualTo(7);
        assertThat(compare(new Form())).isEqualTo(7);
    }

    @Test
    void streamIsComparedWithoutConsumingIt() {
        ByteArrayInputStream body = new ByteArrayInputStream(new byte[] {7});

        assertThat(calls.count(key, body, body::read)).isEqualTo(7);
        assertThatThrownBy(() -> compare(new ByteArrayInputStream(new byte[] {8})))
                .isInstanceOf(IdempotencyKeyReusedException.class);
    }

    /** Leaves the row as the last release wrote it; {@code IdempotencyFormatTest} pins the column's hash. */
    private void storeAsRelease(String value) {
        assertThat(jdbc.update("update concordat_idempotency set result = ? where idempotency_key = ?", value, key))
                .isOne();
    }

    @Test
    void keyOfTheLastReleaseReturnsItsResult() {
        compare(List.of(new Before.Order(1, 0), Currency.getInstance("EUR")));
        storeAsRelease("{\"value\":\"42\"}");

        assertThat(compare(List.of(new Before.Order(1, 0), Currency.getInstance("EUR"))))
                .isEqualTo(42);
        assertThat(compare(List.of(
                        new After.Order(1, 0, false, List.of(), Optional.empty()), Currency.getInstance("EUR"))))
                .isEqualTo(42);
        assertThatThrownBy(() -> compare(List.of(new Before.Order(2, 0), Currency.getInstance("EUR"))))
                .isInstanceOf(IdempotencyKeyReusedException.class);
    }

    @Test
    void keyOfTheLastReleaseReturnsItsResultForAnEntity() {
        Customer customer = new Customer();
        local.executeWithoutResult(status -> entities.persist(customer));
        compare("any hash of the entity's fields");
        storeAsRelease("{\"value\":\"42\"}");

        assertThat(compare(customer)).isEqualTo(42);
    }

    @Test
    void resultWithARenamedFieldIsUnavailable() {
        calls.withKey(key, null, () -> ResponseEntity.ok(new Money(5, "EUR")));
        jdbc.update(
                "update concordat_idempotency set result = replace(result, 'currency', 'unit') where idempotency_key = ?",
                key);

        assertThatThrownBy(() -> calls.withKey(key, null, () -> ResponseEntity.ok("ran again")))
                .isInstanceOf(ResultUnavailableException.class)
                .hasMessageContainingAll("unit", "currency", "@JsonAlias");
    }
}
