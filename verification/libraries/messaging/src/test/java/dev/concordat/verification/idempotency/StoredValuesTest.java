package dev.concordat.verification.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import dev.concordat.participant.internal.feature.json.ExactJson;
import dev.concordat.protocol.internal.json.Json;
import java.lang.reflect.Constructor;
import java.time.Instant;
import java.time.LocalDate;
import java.util.AbstractList;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.BeanUtils;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;

/** Reads the values of keys, TCC branches and saga steps after a deployment. This module has both versions of Jackson. */
@ParameterizedClass
@MethodSource("mappers")
@Tag("slow")
class StoredValuesTest {

    private final Json mapper;
    private final ExactJson json;

    StoredValuesTest(Json mapper) {
        this.mapper = mapper;
        this.json = new ExactJson(() -> mapper);
    }

    static Stream<Arguments> mappers() throws ClassNotFoundException {
        return Stream.of(
                adapter(
                        "Jackson2Json",
                        com.fasterxml.jackson.databind.json.JsonMapper.builder()
                                .findAndAddModules()
                                .disable(
                                        com.fasterxml.jackson.databind.DeserializationFeature
                                                .FAIL_ON_UNKNOWN_PROPERTIES)
                                .build()),
                adapter(
                        "Jackson2Json",
                        com.fasterxml.jackson.databind.json.JsonMapper.builder()
                                .findAndAddModules()
                                .disable(com.fasterxml.jackson.databind.SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                                .build()),
                adapter("Jackson3Json", new tools.jackson.databind.json.JsonMapper()),
                adapter(
                        "Jackson3Json",
                        tools.jackson.databind.json.JsonMapper.builder()
                                .enable(tools.jackson.databind.DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                                .build()));
    }

    @Test
    void valueOverTheLimitIsRefusedBeforeItsRestIsRead() {
        AtomicInteger reads = new AtomicInteger();
        List<String> gigabyte = new AbstractList<>() {
            @Override
            public String get(int index) {
                reads.incrementAndGet();
                return "x".repeat(1_000);
            }

            @Override
            public int size() {
                return 1_000_000;
            }
        };

        assertThatThrownBy(() -> json.write(gigabyte, List.class, "result", "later", IllegalArgumentException::new))
                .hasMessageContaining("exceeds 1048576 characters");
        assertThat(reads).hasValueLessThan(1_100);
    }

    @Test
    void valueAtTheLimitIsStored() {
        String longest = "x".repeat(ExactJson.MAX_LENGTH - 2);

        assertThat(json.write(longest, String.class, "result", "later", IllegalArgumentException::new)
                        .strip()
                        .length())
                .isEqualTo(ExactJson.MAX_LENGTH);
        assertThatThrownBy(
                        () -> json.write(longest + "x", String.class, "result", "later", IllegalArgumentException::new))
                .hasMessageContaining("exceeds");
    }

    private static Arguments adapter(String name, Object mapper) throws ClassNotFoundException {
        Constructor<?> constructor =
                Class.forName(Json.class.getPackageName() + "." + name).getDeclaredConstructors()[0];
        Json adapter = (Json) BeanUtils.instantiateClass(constructor, mapper);
        return Arguments.argumentSet(name, adapter);
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Charge(@Nullable String chargeId, int cents) {}

    record Aliased(@JsonAlias("id") String chargeId, int cents) {}

    record Booking(List<Charge> charges, Map<String, Charge> refunds) {}

    record Wrapper(@JsonAlias("old") Charge charge) {}

    enum Status {
        @JsonAlias("SETTLED")
        PAID,
        @JsonEnumDefaultValue
        UNKNOWN
    }

    record Defaulted(
            @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
            Status status) {}

    record Nulled(
            @JsonFormat(with = JsonFormat.Feature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
            Status status) {}

    record Tags(
            @JsonFormat(with = JsonFormat.Feature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
            List<String> tags) {}

    record Payment(Status status, LocalDate day) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Card.class, name = "card"),
        @JsonSubTypes.Type(value = Cash.class, name = "cash")
    })
    interface Means {}

    record Card(@Nullable String token) implements Means {}

    record Cash(String id) implements Means {}

    record Mixed(List<Means> means) {}

    record Payer(String id) {}

    record Split(Payer first, Charge second) {}

    record Shared(List<Payer> payers, Charge charge) {}

    record Moved(String token, Payer payer) {}

    record OldGetter(String chargeId) {
        public String getId() {
            return chargeId;
        }
    }

    record Labels(Set<String> labels) {}

    record Tagged(Tags post) {}

    public static class Computed {
        public int cents;
        public boolean express;

        public String getTrace() {
            return UUID.randomUUID().toString();
        }

        public long getNow() {
            return System.nanoTime();
        }
    }

    record Linked(@Nullable String chargeId, int cents) {
        public String getLink() {
            return ServletUriComponentsBuilder.fromCurrentRequest().toUriString();
        }
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    public static class Person {
        public double height;
        public @Nullable Person partner;
        public Set<Person> friends = new HashSet<>();
    }

    record Small(@JsonAlias("old") byte value) {}

    record Rounded(double value) {}

    record Dated(Date value) {}

    record Timed(Instant departure) {}

    record Keyed(Map<Integer, String> value) {}

    record ByStatus(Map<Status, Integer> value) {}

    record Flat(String note, @JsonUnwrapped(prefix = "p_") Payer payer) {}

    public static class Open {
        public @Nullable String chargeId;
        private final Map<String, Object> others = new HashMap<>();

        @JsonAnySetter
        void put(String name, Object value) {
            others.put(name, value);
        }

        @JsonAnyGetter
        Map<String, Object> others() {
            return others;
        }
    }

    @JsonInclude(JsonInclude.Include.NON_NULL)
    public static class Sparse extends Open {}

    public static class WithoutGetter {
        public int cents;

        @Nullable
        String chargeId;

        public void setChargeId(String chargeId) {
            this.chargeId = chargeId;
        }
    }

    /** Is written differently each time, as with encryption. */
    record Salted(String secret) {
        @JsonCreator
        static Salted parse(String text) {
            return new Salted(text.substring(text.indexOf(':') + 1));
        }

        @JsonValue
        String format() {
            return UUID.randomUUID() + ":" + secret;
        }
    }

    record Login(
            Salted token,

            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) @Nullable
            String pin) {}

    record Invoice(@Nullable String status) {
        public boolean isPaid() {
            return "paid".equals(status);
        }
    }

    record Cents(int cents) {
        public int getEuros() {
            return cents / 100;
        }
    }

    record FullName(String first, String last) {
        public String getName() {
            return first + " " + last;
        }
    }

    record Many(@Nullable List<String> ids) {
        public @Nullable String getId() {
            return ids == null ? null : ids.get(0);
        }
    }

    record Aging(int cents, @Nullable String note) {
        public int getDays() {
            return 2;
        }
    }

    record ReadOnly(
            @JsonProperty(access = JsonProperty.Access.READ_ONLY)
            String id) {}

    public static class WithoutSetter {
        int amount;

        public int getCents() {
            return amount;
        }
    }

    record Quoted(
            @JsonFormat(shape = JsonFormat.Shape.STRING) long value) {}

    record Departure(
            @JsonFormat(shape = JsonFormat.Shape.STRING) Instant value) {}

    record NeverNull(@Nullable List<String> tags) {
        NeverNull {
            tags = tags == null ? List.of() : tags;
        }
    }

    private static Arguments stored(String text, Class<?> type, Object expected) {
        return Arguments.of(text.replace('\'', '"'), type, expected);
    }

    static Stream<Arguments> incompatible() {
        return Stream.of(
                stored("{'id':'c1','cents':5}", Charge.class, "unknown $.id and lacks chargeId"),
                stored("  {'id':'c1','cents':5}", Charge.class, "unknown $.id and lacks chargeId"),
                stored("{'chargeId':'c1','amount':0}", Charge.class, "unknown $.amount and lacks cents"),
                stored("{'charges':[{'id':'c1','cents':5}],'refunds':{}}", Booking.class, "$.charges[*].id"),
                stored("{'charges':[],'refunds':{'a':{'id':'c1','cents':5}}}", Booking.class, "$.refunds.a.id"),
                stored("{'old':{'id':'c1','cents':5}}", Wrapper.class, "$.charge.id"),
                stored("{'id':'c1','amount':5}", Aliased.class, "$.amount"),
                stored("{'means':[{'@type':'cash','id':'a'},{'@type':'card','id':'b'}]}", Mixed.class, "lacks token"),
                stored("{'means':[{'@type':'cash','id':'a'},{'@type':'card','id':'a'}]}", Mixed.class, "lacks token"),
                stored(
                        "{'means':[" + "{'@type':'cash','id':'a'},".repeat(40) + "{'@type':'card','id':'a'}]}",
                        Mixed.class,
                        "lacks token"),
                stored(
                        "{'payers':[" + "{'id':'a'},".repeat(40) + "{'id':'a'}],'charge':{'id':'a'}}",
                        Shared.class,
                        "$.charge.id"),
                stored("{'first':{'id':'a'},'second':{'id':'a'}}", Split.class, "$.second.id"),
                stored(
                        "{'charge':{'chargeId':'c1','cents':5}}",
                        Charge.class,
                        "unknown $.charge and lacks cents, chargeId"),
                stored("{'id':'a','payer':{}}", Moved.class, "unknown $.id and lacks $.payer.id, token"),
                stored("{'token':'t','id':'a','payer':{}}", Moved.class, "unknown $.id and lacks $.payer.id"),
                stored("{'payer':{'id':'a','token':'t'}}", Moved.class, "unknown $.payer.token and lacks $.token"),
                stored("{'old':'t','payer':{'id':'a','token':null}}", Moved.class, "unknown $.old and lacks token"),
                stored("{'id':'c1'}", OldGetter.class, "unknown $.id and lacks chargeId"),
                stored("{'labels':['a','a']}", Labels.class, "$.labels[*] has another type"),
                stored("{'chargeId':7,'cents':5}", Charge.class, "$.chargeId has another type"),
                stored("{'chargeId':true,'cents':5}", Charge.class, "$.chargeId has another type"),
                stored("{'chargeId':'c1','cents':'5'}", Charge.class, "$.cents has another type"),
                stored("{'chargeId':'c1','cents':5.5}", Charge.class, "$.cents has another type"),
                stored("{'chargeId':'c1','cents':null}", Charge.class, "$.cents has another type"),
                stored("{'chargeId':{},'cents':5}", Charge.class, "chargeId"),
                stored("{'status':'OPEN'}", Defaulted.class, "$.status"),
                stored("{'status':'OPEN'}", Nulled.class, "$.status"),
                stored("{'status':1}", Nulled.class, "$.status"),
                stored("{'tags':'a'}", Tags.class, "$.tags"),
                stored("{'status':'PAID','day':'2026-01-01T10:00:00'}", Payment.class, "day"),
                stored("{'id':'c1','cents':5,'link':'/1'}", Linked.class, "lacks chargeId"),
                stored("{'value':200}", Small.class, "$.value has another type"),
                stored("{'old':'5'}", Small.class, "$.value has another type"),
                stored("{'value':0.12345678901234567891}", Rounded.class, "$.value has another type"),
                stored("{'value':'2026-01-01T10:00:00.123456Z'}", Dated.class, "$.value has another type"),
                stored("{'departure':'2026-01-01T10:00:00+02:00'}", Timed.class, "departure"),
                stored("{'status':'1'}", Settled.class, "status"),
                stored("{'value':{'01':'a'}}", Keyed.class, "$.value.01 has another type"),
                stored("{'value':{'1':'a','01':'a'}}", Keyed.class, "$.value.01 has another type"),
                stored("{'id':'c1'}", Open.class, "unknown $.id and lacks chargeId"),
                stored("{'id':'c1','cents':5}", WithoutGetter.class, "unknown $.id and lacks chargeId"),
                stored("{'note':'n','p_key':'a'}", Flat.class, "unknown $.p_key and lacks p_id"),
                stored("{'paid':true}", Invoice.class, "unknown $.paid and lacks status"),
                stored("{'cents':5}", Offer.class, "unknown $.cents and lacks price"),
                stored("{'euros':50}", Cents.class, "unknown $.euros and lacks cents"),
                stored("{'paid':true}", ReadOnlyFlag.class, "$.paid"),
                stored("{'id':'a'}", Many.class, "$.id"),
                stored("{'token':'t','key':'a','payer':{}}", Moved.class, "unknown $.key and lacks $.payer.id"),
                stored("{'id':'a'}", ReadOnly.class, "$.id"),
                stored("{'key':'a'}", ReadOnly.class, "unknown $.key and lacks id"),
                stored("{'cents':5}", WithoutSetter.class, "$.cents is no longer read"),
                stored("{'value':1767261600000}", Departure.class, "$.value has another type"),
                stored(
                        "{'means':[{'id':'a','@type':'cash','removed':1},{'@type':'card'}]}",
                        Mixed.class,
                        "lacks token"),
                stored("'5'", Long.class, "$ has another type"));
    }

    @ParameterizedTest
    @MethodSource("incompatible")
    void renamedOrRetypedFieldFailsByName(String text, Class<?> type, String problem) {
        assertThatIllegalStateException()
                .isThrownBy(() -> json.read(text, type))
                .withMessageContaining(problem);
    }

    static Stream<Arguments> compatible() {
        return Stream.of(
                stored("{'chargeId':'c1'}", Charge.class, new Charge("c1", 0)),
                stored("{'cents':5}", Charge.class, new Charge(null, 5)),
                stored("{'chargeId':'c1','cents':5,'removed':{'a':[1]}}", Aliased.class, new Aliased("c1", 5)),
                stored("{'id':'c1','cents':5}", Aliased.class, new Aliased("c1", 5)),
                stored("{'id':'c1'}", Aliased.class, new Aliased("c1", 0)),
                stored("{'id':'c1','cents':5,'removed':1}", Aliased.class, new Aliased("c1", 5)),
                stored(
                        "{'charges':[{'cents':5}],'refunds':{},'removed':1}",
                        Booking.class,
                        new Booking(List.of(new Charge(null, 5)), Map.of())),
                stored("{'chargeId':'c1','cents':5,'link':'/1'}", Linked.class, new Linked("c1", 5)),
                stored("{'labels':['b','a']}", Labels.class, new Labels(Set.of("a", "b"))),
                stored(
                        "{'tags':['a','a'],'post':{'tags':['a','a']}}",
                        Tagged.class,
                        new Tagged(new Tags(List.of("a", "a")))),
                stored("{'token':'t','id':'b','payer':{'id':'a'}}", Moved.class, new Moved("t", new Payer("a"))),
                stored("{'cents':5,'days':1}", Aging.class, new Aging(5, null)),
                stored("{'cents':5,'total':5}", Gross.class, new Gross(5, null)),
                stored("{'cents':0,'countdown':'1 day'}", Offer.class, new Offer(null)),
                stored("{'value':5}", Quoted.class, new Quoted(5)),
                stored("{'tags':null}", NeverNull.class, new NeverNull(List.of())),
                stored("{'value':5.000000000}", Departure.class, new Departure(Instant.ofEpochSecond(5))),
                stored("{'departure':'1970-01-01T00:00:05Z'}", Timed.class, new Timed(Instant.ofEpochSecond(5))),
                stored("{'value':'1970-01-01T09:00:00.000+09:00'}", Dated.class, new Dated(Date.from(Instant.EPOCH))),
                stored("{'value':1767261600000}", Dated.class, new Dated(Date.from(Instant.ofEpochSecond(1767261600)))),
                stored(
                        "{'status':'PAID','day':[2026,1,2]}",
                        Payment.class,
                        new Payment(Status.PAID, LocalDate.of(2026, 1, 2))),
                stored("{'old':5}", Small.class, new Small((byte) 5)),
                stored("{'value':1.50}", Rounded.class, new Rounded(1.5)),
                stored("{'value':{'2':'b','1':'a'},'removed':1}", Keyed.class, new Keyed(Map.of(1, "a", 2, "b"))),
                stored("{'value':{'SETTLED':1}}", ByStatus.class, new ByStatus(Map.of(Status.PAID, 1))),
                stored("{'p_id':'a','note':'n','removed':1}", Flat.class, new Flat("n", new Payer("a"))),
                stored("{'token':'1:a','removed':1}", Login.class, new Login(new Salted("a"), null)),
                stored(
                        "{'means':[{'id':'a','@type':'cash','removed':1},{'@type':'card','token':null}]}",
                        Mixed.class,
                        new Mixed(List.of(new Cash("a"), new Card(null)))),
                stored("{'status':'SETTLED'}", Settled.class, new Settled(Status.PAID)));
    }

    record Settled(Status status) {}

    @ParameterizedTest
    @MethodSource("compatible")
    void addedRemovedOrAliasedFieldReads(String text, Class<?> type, Object expected) {
        assertThat(json.read(text, type)).isEqualTo(expected);
    }

    private String write(Object value) {
        return json.write(value, value.getClass(), "value", "later", IllegalArgumentException::new);
    }

    record Secret(
            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) @Nullable
            String key) {}

    record Amount(int cents) {}

    record Sale(String id, Amount charge) {}

    record Flag(boolean paid) {}

    record ReadOnlyFlag(
            @JsonProperty(access = JsonProperty.Access.READ_ONLY)
            boolean paid) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Offer(@Nullable Integer price) {
        public int getCents() {
            return price == null ? 0 : price;
        }

        public @Nullable String getCountdown() {
            return null;
        }
    }

    record Count(long value) {}

    record Name(String name) {}

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    @JsonPropertyOrder({"from", "to"})
    record Route(String from, String to) {}

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    @JsonPropertyOrder({"to", "from"})
    record Reversed(String to, String from) {}

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    @JsonPropertyOrder({"start", "to", "via"})
    record Detour(
            @JsonAlias("from") String start,
            String to,
            @Nullable String via) {}

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Net(int cents) {
        public int getTotal() {
            return cents;
        }

        public boolean isComplete() {
            return true;
        }
    }

    @JsonIgnoreProperties(ignoreUnknown = true)
    record Gross(int cents, @Nullable Integer fee) {
        public int getTotal() {
            return cents + (fee == null ? 1 : fee);
        }

        public boolean isComplete() {
            return fee != null;
        }
    }

    record Guarded(
            String note,
            int cents,

            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) @Nullable
            String key) {}

    static Stream<Arguments> changesThatOnlyTheSchemaShows() {
        return Stream.of(
                Arguments.of(new Payer("a"), Secret.class, "unknown $.id and lacks key"),
                Arguments.of(new Sale("a", new Amount(5)), Wrapper.class, "unknown $.id and lacks $.charge.chargeId"),
                Arguments.of(new Flag(true), ReadOnlyFlag.class, "$.paid"),
                Arguments.of(new Name("a b"), FullName.class, "unknown $.name and lacks first, last"),
                Arguments.of(new Count(1767261600000L), Dated.class, "$.value has another type"),
                Arguments.of(new Count[] {new Count(1767261600000L)}, Dated[].class, "$[*].value has another type"),
                Arguments.of(1767261600000L, Date.class, "$ has another type"),
                Arguments.of(new Route("a", "b"), Reversed.class, "[to, from]"));
    }

    @ParameterizedTest
    @MethodSource("changesThatOnlyTheSchemaShows")
    void changedClassFailsByNameAlthoughItAcceptsTheJson(Object stored, Class<?> type, String problem) {
        String text = write(stored);

        assertThatIllegalStateException()
                .isThrownBy(() -> json.read(text, type))
                .withMessageContaining(problem);
    }

    static Stream<Arguments> compatibleVersions() {
        return Stream.of(
                Arguments.of(new Net(5), new Gross(5, null)),
                Arguments.of(new Gross(5, 2), new Net(5)),
                Arguments.of(new Net(5), new Charge(null, 5)),
                Arguments.of(new Guarded("n", 5, null), new Secret(null)),
                Arguments.of(new Payer("a"), new Aliased("a", 0)),
                Arguments.of(new Small((byte) 5), new Count(5)),
                Arguments.of(new Route("a", "b"), new Detour("a", "b", null)));
    }

    @ParameterizedTest
    @MethodSource("compatibleVersions")
    void compatibleClassReadsWhateverItsGettersReturn(Object stored, Object expected) {
        assertThat(json.read(write(stored), expected.getClass())).isEqualTo(expected);
    }

    @Test
    void storedTextIsPlainJsonForAnOlderStarter() {
        assertThat(mapper.readNullable(write(new Charge("c1", 5)), Charge.class))
                .isEqualTo(new Charge("c1", 5));
        assertThat(mapper.readNullable(write(5L), Long.class)).isEqualTo(5L);
    }

    @Test
    void textThatAnOperatorHasCorrectedIsReadWithoutItsSchema() {
        String corrected = write(new Count(5)).replace("5", "\"1970-01-01T00:00:05Z\"");

        assertThat(json.read(corrected, Departure.class)).isEqualTo(new Departure(Instant.ofEpochSecond(5)));
    }

    @Test
    void omittedNullIsNotTakenForANewField() {
        String withRemovedField = write(new Charge(null, 5)).replace("}", ",\"removed\":1}");

        assertThat(json.read(withRemovedField, Charge.class)).isEqualTo(new Charge(null, 5));
    }

    @Test
    void anySetterKeepsItsEntries() {
        assertThat(json.read("{\"note\":1,\"chargeId\":\"c1\"}", Open.class))
                .hasFieldOrPropertyWithValue("others", Map.of("note", 1));
        // The releases omitted null fields.
        assertThat(json.read("{\"note\":1}", Sparse.class)).hasFieldOrPropertyWithValue("others", Map.of("note", 1));
    }

    @Test
    void fieldThatHasLostItsGetterReads() {
        assertThat(json.read("{\"chargeId\":\"c1\",\"cents\":5}", WithoutGetter.class))
                .hasFieldOrPropertyWithValue("chargeId", "c1");
    }

    @Test
    void computedPropertiesMayChange() {
        assertThat(json.read("{\"cents\":5,\"trace\":\"a\",\"now\":1}", Computed.class))
                .hasFieldOrPropertyWithValue("cents", 5);
        assertThat(json.read("{\"cents\":5,\"express\":true,\"removed\":1}", Computed.class))
                .hasFieldOrPropertyWithValue("cents", 5);
    }

    @Test
    void setsOfObjectsWithIdsMayComeBackInAnotherOrder() {
        List<Person> people = Stream.generate(Person::new).limit(6).toList();
        IntStream.range(0, people.size()).forEach(i -> {
            people.get(i).height = i + 0.5;
            people.get(i).partner = i % 2 == 0 ? people.get(i + 1) : null;
            people.get(i).friends.addAll(people);
        });
        String text = write(people.get(0));

        assertThat(Stream.generate(() -> json.read(text, Person.class)).limit(20))
                .allSatisfy(copy -> assertThat(copy).hasFieldOrPropertyWithValue("height", 0.5));
    }
}
