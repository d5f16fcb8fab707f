package dev.concordat.protocol;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The {@code traceparent} of W3C Trace Context: the position of a request in a trace. It is stored as numbers because
 * many are retained.
 *
 * @param traceHigh first half of the trace id, which is not zero as a whole
 * @param traceLow second half
 * @param parent id of the calling span; not zero
 * @param flags one byte; the lowest bit is set if the trace is sampled
 */
public record TraceParent(long traceHigh, long traceLow, long parent, byte flags) {

    /** The header, and the field of a callback. */
    public static final String NAME = "traceparent";

    private static final int LENGTH = 55;
    private static final int TRACE = 3;
    private static final int PARENT = 36;
    private static final int FLAGS = 53;
    private static final HexFormat HEX = HexFormat.of();

    public TraceParent {
        if ((traceHigh | traceLow) == 0 || parent == 0) {
            throw new IllegalArgumentException("the ids of a trace and of a span are not zero");
        }
    }

    /**
     * Parses the value that a caller sent. A malformed value is ignored, as the standard requires.
     *
     * @return null if it is absent or not valid
     */
    public static @Nullable TraceParent read(@Nullable String text) {
        try {
            return text == null ? null : parse(text);
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }

    /**
     * Parses version 00, and the fields that later versions share with it.
     *
     * @throws IllegalArgumentException if it is not valid
     */
    public static TraceParent parse(String text) {
        boolean isVersion00 = text.startsWith("00");
        boolean hasValidLength =
                text.length() == LENGTH || (!isVersion00 && text.length() > LENGTH && text.charAt(LENGTH) == '-');
        if (!hasValidLength
                || text.charAt(TRACE - 1) != '-'
                || text.charAt(PARENT - 1) != '-'
                || text.charAt(FLAGS - 1) != '-') {
            throw new IllegalArgumentException("no traceparent");
        }
        requireLowerCase(text);
        if (HexFormat.fromHexDigits(text, 0, TRACE - 1) == 0xff) {
            throw new IllegalArgumentException("there is no version ff");
        }
        return new TraceParent(
                HexFormat.fromHexDigitsToLong(text, TRACE, TRACE + 16),
                HexFormat.fromHexDigitsToLong(text, TRACE + 16, PARENT - 1),
                HexFormat.fromHexDigitsToLong(text, PARENT, FLAGS - 1),
                (byte) HexFormat.fromHexDigits(text, FLAGS, LENGTH));
    }

    private static void requireLowerCase(String text) {
        for (int i = 0; i < LENGTH; i++) {
            if (text.charAt(i) >= 'A' && text.charAt(i) <= 'Z') {
                throw new IllegalArgumentException("a traceparent is in lower case");
            }
        }
    }

    /** Id of the whole trace, 32 hexadecimal digits, by which tracing systems find it. */
    public String traceId() {
        return HEX.toHexDigits(traceHigh) + HEX.toHexDigits(traceLow);
    }

    /** Returns the value in the format of version 00. */
    @Override
    public String toString() {
        return "00-" + traceId() + "-" + HEX.toHexDigits(parent) + "-" + HEX.toHexDigits(flags);
    }
}
