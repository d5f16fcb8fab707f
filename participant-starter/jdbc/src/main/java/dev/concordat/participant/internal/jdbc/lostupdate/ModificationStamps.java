package dev.concordat.participant.internal.jdbc.lostupdate;

import dev.concordat.participant.internal.jdbc.lostupdate.sql.Overwrite;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes the assignments that only record when, or by whom, a row was modified. */
final class ModificationStamps {

    private static final Pattern NAME = Pattern.compile(
            "(.*_|last)?(updated?|modified|modify|modification|changed|edited)_?(at|on|by|date|time|timestamp|ts)?");
    private static final long TOLERANCE_MILLIS = Duration.ofMinutes(1).toMillis();

    private ModificationStamps() {}

    /** {@code value} is null if it is unknown. */
    static boolean isStamp(Overwrite.Assignment assignment, @Nullable Object value, Instant now) {
        return assignment.origin() == Overwrite.Origin.CLOCK
                || isCloseTo(now, value)
                || NAME.matcher(assignment.column().value()).matches();
    }

    private static boolean isCloseTo(Instant now, @Nullable Object value) {
        return switch (value) {
            case Instant time -> Math.abs(time.getEpochSecond() - now.getEpochSecond()) * 1000.0 < TOLERANCE_MILLIS;
            case Timestamp time -> isCloseTo(now, time.toInstant());
            case OffsetDateTime time -> isCloseTo(now, time.toInstant());
            case ZonedDateTime time -> isCloseTo(now, time.toInstant());
            case LocalDateTime time ->
                isCloseTo(now, time.atZone(ZoneId.systemDefault())) || isCloseTo(now, time.atOffset(ZoneOffset.UTC));
            case Long millis -> isCloseTo(now, Instant.ofEpochMilli(millis));
            case null, default -> false;
        };
    }
}
