package dev.concordat.participant.internal.adapter.hibernate;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.JdbcMapping;
import org.hibernate.type.BasicType;
import org.hibernate.type.descriptor.java.JavaType;
import org.hibernate.type.descriptor.java.spi.FormatMapperBasedJavaType;
import org.jspecify.annotations.Nullable;

/** Compares a basic attribute with its column, which it reads and converts as Hibernate did for the loaded state. */
record AttributeComparison(JdbcMapping type) implements ComparedColumn.Comparison {

    /** Repeats what the application's code did to a value while it was loaded. */
    interface Normalizer {
        @Nullable
        Object apply(@Nullable Object stored);
    }

    @Override
    public boolean differs(@Nullable Object loaded, ResultSet row, int index, SharedSessionContractImplementor session)
            throws SQLException {
        return differs(loaded, row, index, session, stored -> stored);
    }

    boolean differs(
            @Nullable Object loaded,
            ResultSet row,
            int index,
            SharedSessionContractImplementor session,
            Normalizer normalizer)
            throws SQLException {
        Object stored = read(row, index, session);
        if (areEqual(loaded, stored)) {
            return false;
        }
        if (stored != null) {
            // The loaded state is such a copy. It proves nothing if even a second reading differs from it, or if it is
            // the instance that the application can modify.
            Object copy = ((BasicType<?>) type).deepCopy(stored, session.getFactory());
            if (isShared(stored, copy) || !areEqual(copy, read(row, index, session)) || areEqual(loaded, copy)) {
                return false;
            }
        }
        return !areEqual(loaded, normalizer.apply(stored));
    }

    private @Nullable Object read(ResultSet row, int index, SharedSessionContractImplementor session)
            throws SQLException {
        return type.convertToDomainValue(JdbcValues.read(type, row, index, session));
    }

    @SuppressWarnings("ReferenceEquality") // Whether the type makes copies.
    private static boolean isShared(Object value, @Nullable Object copy) {
        boolean isImmutable = value instanceof Enum
                || value instanceof Record
                || (value.getClass().getName().startsWith("java.")
                        && !(value instanceof Collection || value instanceof Map));
        return value == copy && !isImmutable;
    }

    /** A class without {@code equals} is compared by what its converter or its JSON mapping would store. */
    private boolean areEqual(@Nullable Object first, @Nullable Object second) {
        if (first == null || second == null) {
            return first == null && second == null;
        }
        if (((BasicType<?>) type).isEqual(first, second)) {
            return true;
        }
        if (first instanceof Double one && second instanceof Double other) {
            return isWidened(one, other) || isWidened(other, one);
        }
        return Objects.deepEquals(storedForm(first), storedForm(second));
    }

    /** A driver returns a single-precision column as 0.1 in its text protocol, and as 0.10000000149 in its binary one. */
    private static boolean isWidened(double widened, double parsed) {
        return widened == (float) widened && Double.parseDouble(Float.toString((float) widened)) == parsed;
    }

    @SuppressWarnings("unchecked") // The value is of that type.
    private @Nullable Object storedForm(Object value) {
        Object relational = type.convertToRelationalValue(value);
        JavaType<Object> javaType = (JavaType<Object>) type.getJdbcJavaType();
        return relational != null && javaType instanceof FormatMapperBasedJavaType
                ? javaType.toString(relational)
                : relational;
    }
}
