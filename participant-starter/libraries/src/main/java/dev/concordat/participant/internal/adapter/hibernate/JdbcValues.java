package dev.concordat.participant.internal.adapter.hibernate;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.metamodel.mapping.ModelPart;
import org.jspecify.annotations.Nullable;

/** Converts and compares the column values of primary and foreign keys. */
final class JdbcValues {

    private JdbcValues() {}

    static List<@Nullable Object> of(ModelPart part, @Nullable Object value, SharedSessionContractImplementor session) {
        List<@Nullable Object> values = new ArrayList<>();
        part.breakDownJdbcValues(value, (index, jdbcValue, column) -> values.add(jdbcValue), session);
        return values;
    }

    static @Nullable Object read(JdbcMapping type, ResultSet row, int index, SharedSessionContractImplementor session)
            throws SQLException {
        return type.getJdbcValueExtractor().extract(row, index, session);
    }

    /** Returns an object whose {@code equals} compares the key's value. */
    static Object comparable(@Nullable Object key) {
        if (key instanceof byte[] bytes) {
            return ByteBuffer.wrap(bytes);
        }
        if (key instanceof BigDecimal number) {
            return number.stripTrailingZeros();
        }
        return key == null ? List.of() : key;
    }

    /** A collation can match keys that differ in case or padding. */
    static boolean mayMatch(@Nullable Object first, @Nullable Object second) {
        return (first instanceof String one && second instanceof String other)
                ? one.stripTrailing().equalsIgnoreCase(other.stripTrailing())
                : comparable(first).equals(comparable(second));
    }

    static boolean allMayMatch(List<Object> first, List<Object> second) {
        return IntStream.range(0, first.size()).allMatch(i -> mayMatch(first.get(i), second.get(i)));
    }
}
