package dev.concordat.verification.responses.app;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the steps of the kind {@code WRITE} write. */
public final class Payloads {

    static final String INCLUDED = "included";
    static final String TEXT = "{\"name\":\"Zoë 漢\"}";
    static final String EMOJI = "\uD83D\uDE00";
    static final int PART = 1_000;

    private Payloads() {}

    /** Returns bytes whose period divides no buffer size, so that a lost or repeated block shows. */
    static byte[] content(int size) {
        byte[] content = new byte[size];
        for (int i = 0; i < size; i++) {
            content[i] = (byte) ('a' + i % 23);
        }
        return content;
    }

    public static String ascii(int size) {
        return new String(content(size), StandardCharsets.US_ASCII);
    }

    /** Returns the bytes of each of the step's calls, with one character per byte. {@code charset} is that of the writer. */
    public static Stream<String> parts(HandlerStep step, Charset charset) {
        return switch (step.action()) {
            case BYTES -> Stream.of(ascii(step.number()));
            case BYTES_IN_PARTS -> split(ascii(step.number()));
            case SINGLE_BYTES -> IntStream.range(0, step.number()).mapToObj(i -> Character.toString(i & 0xff));
            case CHARS -> Stream.of(encode(ascii(step.number()), charset));
            case CHARS_IN_PARTS -> split(ascii(step.number())).map(part -> encode(part, charset));
            case TEXT -> Stream.of(encode(TEXT.repeat(step.number()), charset));
            case EMOJI -> Stream.of(encode(EMOJI, charset));
            case INCLUDE -> Stream.of(INCLUDED);
            default -> throw new IllegalArgumentException(step + " writes nothing");
        };
    }

    private static Stream<String> split(String text) {
        return IntStream.iterate(0, start -> start < text.length(), start -> start + PART)
                .mapToObj(start -> text.substring(start, Math.min(start + PART, text.length())));
    }

    private static String encode(String text, Charset charset) {
        return new String(text.getBytes(charset), StandardCharsets.ISO_8859_1);
    }
}
