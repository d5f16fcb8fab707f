package dev.concordat.participant.statements;

import dev.concordat.participant.LastWriterWins;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.Lob;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.SecondaryTable;
import java.math.BigDecimal;
import java.sql.Blob;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.stream.Stream;
import org.hibernate.annotations.ColumnTransformer;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.UpdateTimestamp;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

/** Entities without a version, in the mappings that {@link EntityUpdatesContract} needs. */
final class Goods {

    static final List<String> NAMES = Stream.of(
                    Stock.class,
                    Product.class,
                    Book.class,
                    Vehicle.class,
                    Bicycle.class,
                    Shelf.class,
                    Delivery.class,
                    Visit.class,
                    Cached.class)
            .map(Class::getName)
            .toList();

    private Goods() {}

    @Entity(name = "stock")
    static class Stock {
        @Id
        int id;

        int available = 10;
        int reserved;

        @ManyToOne(fetch = FetchType.LAZY)
        @Nullable
        Stock substitute;
    }

    @Entity(name = "product")
    @Inheritance(strategy = InheritanceType.JOINED)
    static class Product {
        @Id
        int id;

        int sold;
        Instant created = Instant.ofEpochSecond(1_700_000_000, 123_456_789);
        Price price = new Price(new BigDecimal("1.005"), "eur");
        byte[] thumbnail = {1, 2};

        @Column(columnDefinition = "float4")
        double weight = 0.1;

        @Lob
        String description = "long";

        @Lob
        @Nullable
        Blob picture;

        @JdbcTypeCode(SqlTypes.JSON)
        Label label = new Label();

        @Convert(converter = Salted.class)
        Secret secret = new Secret("pin");

        @ColumnTransformer(read = "grams / 1000", write = "? * 1000")
        @Column(name = "grams")
        int kilograms = 2;

        @Formula("sold * 2")
        int doubled;

        @UpdateTimestamp
        @Nullable
        Instant updated;
    }

    @Entity(name = "book")
    @SecondaryTable(name = "book_review")
    static class Book extends Product {
        int pages;

        @Column(table = "book_review")
        @Nullable
        Integer stars = 3;
    }

    @Embeddable
    record Price(BigDecimal amount, String currency) {
        Price {
            currency = currency.toUpperCase(Locale.ROOT);
        }
    }

    /** Has no {@code equals}. */
    public static class Label {
        public String text = "new";
    }

    /** Has no {@code equals}, and is stored differently each time. */
    static class Secret {
        final String text;

        Secret(String text) {
            this.text = text;
        }
    }

    static class Salted implements AttributeConverter<Secret, String> {
        @Override
        public String convertToDatabaseColumn(Secret secret) {
            return UUID.randomUUID() + ":" + secret.text;
        }

        @Override
        public Secret convertToEntityAttribute(String column) {
            return new Secret(column.substring(column.indexOf(':') + 1));
        }
    }

    @Entity(name = "vehicle")
    @Inheritance(strategy = InheritanceType.TABLE_PER_CLASS)
    static class Vehicle {
        @Id
        int id;

        int trips;
    }

    @Entity(name = "bicycle")
    static class Bicycle extends Vehicle {}

    @Embeddable
    record Place(String aisle, UUID site) {}

    @Entity(name = "shelf")
    @DynamicUpdate
    static class Shelf {
        @EmbeddedId
        Place place = new Place("a", new UUID(1, 1));

        int filled;
        int cleaned;
    }

    record DeliveryId(String truck, int tour) {}

    @Entity(name = "delivery")
    @IdClass(DeliveryId.class)
    static class Delivery {
        @Id
        String truck = "t";

        @Id
        int tour = 1;

        int stops;
        DayOfWeek weekday = DayOfWeek.MONDAY;
        Duration pause = Duration.ofMinutes(5);
        OffsetDateTime departure = OffsetDateTime.parse("2026-01-01T10:00:00.123456789+05:30");
        List<String> notes = List.of("fragile");

        @ManyToOne
        @Nullable
        Shelf source;
    }

    @Entity(name = "visit")
    @LastWriterWins
    static class Visit {
        @Id
        int id;

        int page;
    }

    @Entity(name = "cached")
    @Cacheable
    static class Cached {
        @Id
        int id;

        int hits;

        @Column(precision = 5, scale = 2)
        BigDecimal rate = new BigDecimal("1.005");
    }
}
