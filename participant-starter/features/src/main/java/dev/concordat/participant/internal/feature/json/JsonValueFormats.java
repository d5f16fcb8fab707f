package dev.concordat.participant.internal.feature.json;

import dev.concordat.protocol.internal.json.Json;
import dev.concordat.protocol.internal.json.JsonException;
import dev.concordat.protocol.internal.json.JsonInspector;
import java.math.BigDecimal;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Recognizes how Jackson writes numbers and times, so that a changed setting of the mapper is not taken for a changed type. */
final class JsonValueFormats {

    /** March 1973. A smaller number is more likely in seconds. */
    private static final long MIN_MILLIS = 100_000_000_000L;

    private static final int NANOS_SCALE = 9;

    private JsonValueFormats() {}

    /** Whether a field of this type can have been stored as the JSON value. */
    static boolean fits(@Nullable Object stored, Class<?> type, JsonInspector inspector) {
        if (stored == null) {
            return !type.isPrimitive();
        }
        Object token = JsonCensus.token(stored);
        if (type == Date.class) {
            return (token instanceof ZonedDateTime time && time.getNano() % 1_000_000 == 0)
                    || (stored instanceof Long millis && millis >= MIN_MILLIS);
        }
        boolean isTime = type.getPackageName().equals("java.time") && !type.isArray() && !type.isEnum();
        if (isTime
                && (stored instanceof List
                        || (stored instanceof BigDecimal seconds && seconds.scale() == NANOS_SCALE))) {
            return true;
        }
        try {
            Json json = Json.wire();
            return (isTime || ClassUtils.isAssignable(Number.class, type))
                    && token.equals(
                            JsonCensus.token(inspector.parse(json.write(json.readNullable(json.write(stored), type)))));
        } catch (JsonException otherType) {
            return false;
        }
    }
}
