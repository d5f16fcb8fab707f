package dev.concordat.verification.services.app;

import dev.concordat.verification.services.plan.Plan.ValueKind;
import dev.concordat.verification.services.store.Customer;
import java.math.BigDecimal;
import java.net.URI;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** An argument or result, of which one component is set. */
public record Value(
        Line line,
        Customer customer,
        Map<String, List<Line>> lines,
        BigDecimal amount,
        OffsetDateTime time,
        Currency currency,
        Locale locale,
        URI link) {

    public record Line(String product, long quantity) {}

    /** Creates a value. For one {@code seed}, the versions 0 and 1 differ in a single detail. */
    static Value of(ValueKind kind, int seed, int version, Supplier<Customer> entity) {
        Line line = new Line("book", version);
        int object = kind == ValueKind.JDK_OBJECT ? seed % 3 : -1;
        return new Value(
                kind == ValueKind.RECORD ? line : null,
                kind == ValueKind.ENTITY ? entity.get() : null,
                kind == ValueKind.COLLECTION ? new TreeMap<>(Map.of("a", List.of(), "b", List.of(line, line))) : null,
                kind == ValueKind.NUMBER ? new BigDecimal("12345678901234567890." + version + "0") : null,
                kind == ValueKind.TIME ? OffsetDateTime.of(2020, 2, 29, 1, 2, 3, version, ZoneOffset.ofHours(9)) : null,
                object == 0 ? Currency.getInstance(List.of("CHF", "USD").get(version)) : null,
                object == 1 ? List.of(Locale.UK, Locale.US).get(version) : null,
                object == 2 ? URI.create("urn:order:" + version) : null);
    }

    String render() {
        return customer != null
                ? customer.render()
                : Stream.of(line, lines, amount, time, currency, locale, link)
                        .filter(Objects::nonNull)
                        .toList()
                        .toString();
    }
}
