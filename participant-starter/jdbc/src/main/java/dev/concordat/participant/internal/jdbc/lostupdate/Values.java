package dev.concordat.participant.internal.jdbc.lostupdate;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.text.Normalizer;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.util.Arrays;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reduces values to fingerprints. Those of a column are the same in a driver's text and binary protocols. Those of a parameter equal the
 * column's for the types that keys usually have.
 */
final class Values {

    /** The fingerprint of {@code NULL}, and of a key that cannot be compared. */
    static final long NONE = 0;

    /** MySQL sends no more digits of a {@code FLOAT} as text. */
    private static final MathContext FLOAT_DIGITS = new MathContext(6, RoundingMode.HALF_EVEN);

    private static final Pattern ACCENTS = Pattern.compile("\\p{M}+");
    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private Values() {}

    /** Reads a column of the current row, whose {@link Types type} is given. */
    static long ofColumn(ResultSet row, int column, int type) {
        try {
            return of(read(row, column, type));
        } catch (SQLException | RuntimeException unconvertible) {
            // Such as an amount of money, or a time of more than 24 hours.
            return ofText(row, column);
        }
    }

    private static long ofText(ResultSet row, int column) {
        try {
            return of(row.getString(column));
        } catch (SQLException | RuntimeException unreadable) {
            // Then the application cannot depend on the value either.
            return NONE;
        }
    }

    private static @Nullable Object read(ResultSet row, int column, int type) throws SQLException {
        return switch (type) {
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY, Types.BLOB -> row.getBytes(column);
            case Types.DATE -> row.getObject(column, LocalDate.class);
            case Types.TIME -> time(row, column);
            case Types.TIMESTAMP, Types.TIMESTAMP_WITH_TIMEZONE -> row.getObject(column, OffsetDateTime.class);
            case Types.ARRAY -> elements(row.getArray(column));
            case Types.CHAR -> withoutPadding(row.getString(column));
            case Types.BIT, Types.BOOLEAN, Types.OTHER -> withValueSemantics(row, column);
            default -> isNumber(type) ? row.getObject(column) : row.getString(column);
        };
    }

    private static @Nullable String elements(@Nullable Array array) throws SQLException {
        return array == null ? null : Arrays.deepToString((Object[]) array.getArray());
    }

    private static @Nullable String withoutPadding(@Nullable String text) {
        return text == null ? null : text.stripTrailing();
    }

    /** PostgreSQL's driver reports the same type for a time with a zone. */
    private static @Nullable Object time(ResultSet row, int column) throws SQLException {
        try {
            return row.getObject(column, LocalTime.class);
        } catch (SQLException hasZone) {
            return row.getObject(column, OffsetTime.class);
        }
    }

    private static @Nullable Object withValueSemantics(ResultSet row, int column) throws SQLException {
        Object value = row.getObject(column);
        return value instanceof Blob || value instanceof Clob ? row.getBytes(column) : value;
    }

    static boolean isNumber(int type) {
        return switch (type) {
            case Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT, Types.NUMERIC, Types.DECIMAL -> true;
            case Types.REAL, Types.FLOAT, Types.DOUBLE -> true;
            default -> false;
        };
    }

    static boolean isTimestamp(int type) {
        return type == Types.TIMESTAMP || type == Types.TIMESTAMP_WITH_TIMEZONE;
    }

    /** Returns the text of a parameter that can be compared with a column, and otherwise null. */
    static @Nullable String keyOf(@Nullable Object parameter) {
        boolean comparable = parameter instanceof Number
                || parameter instanceof String
                || parameter instanceof UUID
                || parameter instanceof byte[]
                || parameter instanceof Boolean
                || parameter instanceof LocalDate
                || parameter instanceof java.sql.Date;
        return parameter != null && comparable ? text(parameter) : null;
    }

    /** Returns a key without the differences that a collation may ignore. */
    static String loosen(String key) {
        String decomposed = Normalizer.normalize(key.stripTrailing().toLowerCase(Locale.ROOT), Normalizer.Form.NFD);
        return decomposed.chars().allMatch(character -> character < 0x80)
                ? decomposed
                : ACCENTS.matcher(decomposed).replaceAll("");
    }

    static long of(@Nullable Object value) {
        if (value == null) {
            return NONE;
        }
        String text = text(value);
        long hash = FNV_OFFSET;
        for (int index = 0; index < text.length(); index++) {
            hash = (hash ^ text.charAt(index)) * FNV_PRIME;
        }
        return hash;
    }

    static long combine(long first, long second) {
        return (Long.rotateLeft(first, 23) ^ second) * FNV_PRIME;
    }

    private static String text(Object value) {
        return switch (value) {
            case String text -> text;
            case Boolean truth -> truth ? "1" : "0";
            case byte[] bytes -> new String(bytes, StandardCharsets.ISO_8859_1);
            case BigDecimal number -> number.stripTrailingZeros().toPlainString();
            case Float number when Float.isFinite(number) -> text(new BigDecimal(number.doubleValue(), FLOAT_DIGITS));
            case OffsetDateTime time -> time.toEpochSecond() + "." + time.getNano();
            default -> value.toString();
        };
    }
}
