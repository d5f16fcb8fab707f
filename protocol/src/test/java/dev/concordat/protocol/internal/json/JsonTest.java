package dev.concordat.protocol.internal.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import dev.concordat.protocol.CallbackRequest;
import dev.concordat.protocol.LeaseRequest;
import dev.concordat.protocol.PollRequest;
import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.ResolvableType;
import tools.jackson.databind.json.JsonMapper;

/** Both Jackson versions read and write the same JSON. */
class JsonTest {

    record Booking(
            BigDecimal totalPrice,
            LocalDate day,
            Instant at,
            @Nullable String note) {}

    record Guest(String firstName) {}

    static Stream<Json> wire() {
        return Stream.of(Jackson2Json.wire(), Jackson3Json.wire());
    }

    static Stream<Json> application() {
        DefaultListableBeanFactory none = new DefaultListableBeanFactory();
        return Stream.of(Jackson2Json.ofApplication(none), Jackson3Json.ofApplication(none));
    }

    @ParameterizedTest
    @MethodSource("wire")
    void omitsNullsAndWritesIsoDurations(Json json) {
        assertThat(json.write(new LeaseRequest("http://bücher", Duration.ofMillis(1500), null, null)))
                .isEqualTo("{\"url\":\"http://bücher\",\"ttl\":\"PT1.5S\"}");
    }

    @ParameterizedTest
    @MethodSource("wire")
    void ignoresUnknownFields(Json json) {
        assertThat(json.read("{\"coordinator\":\"ü\",\"branches\":[],\"later\":1}", CallbackRequest.class))
                .isEqualTo(new CallbackRequest("ü", List.of(), null));
    }

    @ParameterizedTest
    @MethodSource("wire")
    void rejectsMalformedDocuments(Json json) {
        for (String text : List.of("", "null", "{", "[]", "{\"slot\":1} x", "{\"slot\":null}", "{\"slot\":{}}")) {
            assertThatThrownBy(() -> json.read(text, PollRequest.class), text).isInstanceOf(JsonException.class);
        }
    }

    @ParameterizedTest
    @MethodSource("wire")
    void treeYieldsDefaultsForAbsentOrMistypedNodes(Json json) {
        JsonValue tree = json.tree("{\"a\":[{\"n\":7,\"big\":9000000000,\"up\":true,\"none\":null}]}");
        JsonValue first = tree.path("a").path(0);

        assertThat(tree.path("a")).hasSize(1);
        assertThat(first.path("n").asInt(0)).isEqualTo(7);
        assertThat(first.path("big").asLong(0)).isEqualTo(9_000_000_000L);
        assertThat(first.path("big").asInt(-1)).isEqualTo(-1);
        assertThat(first.path("up").asBoolean(false)).isTrue();
        assertThat(first.hasNonNull("none")).isFalse();
        assertThat(first.asString("object")).isEqualTo("object");
        assertThat(tree.path("a").path(1).path("n").asString("absent")).isEqualTo("absent");
        assertThat(json.tree(" ").path("a")).isEmpty();
        assertThat(json.tree("{\"a\": [1]}").toString()).isEqualTo("{\"a\":[1]}");
    }

    @ParameterizedTest
    @MethodSource("application")
    void valuesWrittenByOneVersionAreReadByBoth(Json writer) {
        List<Booking> bookings =
                List.of(new Booking(new BigDecimal("10.50"), LocalDate.of(2030, 1, 2), Instant.EPOCH, null));
        String text = writer.write(bookings);

        assertThat(application())
                .allSatisfy(reader -> assertThat(reader.readNullable(
                                text,
                                ResolvableType.forClassWithGenerics(List.class, Booking.class)
                                        .getType()))
                        .isEqualTo(bookings));
    }

    static class Audited {
        ZonedDateTime due = ZonedDateTime.parse("2026-01-01T00:00Z");
        Timestamp created = new Timestamp(0);

        @JsonIgnore
        String pin = "secret";
    }

    @ParameterizedTest
    @MethodSource("application")
    void copiesKeepExactTimesAndFieldsThatAreNotIgnored(Json json) {
        Json exact = json.withExactTimes().withAllFields();
        Audited value = new Audited();
        value.due = ZonedDateTime.parse("2026-03-01T00:30+01:00[Europe/Berlin]");
        value.created.setNanos(123_456_789);

        String text = exact.write(value, Audited.class);

        assertThat(text).doesNotContain(value.pin);
        assertThat(exact.read(text, Audited.class))
                .extracting("due", "created")
                .containsExactly(value.due, value.created);
        assertThat(json.write(value)).isEqualTo("{}");
    }

    @Test
    void valuesUseTheMapperBeanOfTheApplication() {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton(
                "two", new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE));
        beans.registerSingleton(
                "three",
                JsonMapper.builder()
                        .propertyNamingStrategy(tools.jackson.databind.PropertyNamingStrategies.KEBAB_CASE)
                        .build());

        assertThat(Jackson2Json.ofApplication(beans).write(new Guest("Ada"))).isEqualTo("{\"first_name\":\"Ada\"}");
        assertThat(Json.ofApplication(beans).write(new Guest("Ada"))).isEqualTo("{\"first-name\":\"Ada\"}");
    }
}
