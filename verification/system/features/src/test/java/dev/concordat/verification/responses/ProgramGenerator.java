package dev.concordat.verification.responses;

import dev.concordat.verification.responses.app.Action;
import dev.concordat.verification.responses.app.HandlerStep;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Generates a handler from a seed: headers, a body and an ending in the usual order, and some steps in any place. */
final class ProgramGenerator {

    /** The buffers of Tomcat, Undertow and Jetty, and the blocks in which the starter copies its file. */
    private static final List<Integer> BUFFERS = List.of(8 << 10, (16 << 10) - 20, 32 << 10, 64 << 10);

    /** The starter keeps this much in memory. */
    private static final int MEMORY_LIMIT = 1 << 20;

    private static final String[] TYPES = {
        "text/plain",
        "text/html",
        "text/csv;charset=UTF-8",
        "text/plain;charset=GBK",
        "application/json",
        "application/pdf",
        "application/octet-stream"
    };

    private final SplittableRandom random;
    private final List<HandlerStep> steps = new ArrayList<>();
    private final boolean usesWriter;

    private ProgramGenerator(long seed) {
        random = new SplittableRandom(seed);
        usesWriter = random.nextBoolean();
    }

    static Program generate(long seed) {
        return new ProgramGenerator(seed).program();
    }

    private Program program() {
        repeat(3, () -> steps.add(header()));
        if (chance(15)) {
            steps.add(HandlerStep.of(pick(Action.RETURN_RESOURCE, Action.RETURN_STREAM), size()));
        } else {
            addBody();
            addEnding();
        }
        return new Program(chance(8) ? "HEAD" : pick("GET", "POST"), List.copyOf(steps));
    }

    private void addBody() {
        if (chance(25)) {
            int size = size();
            int first = random.nextInt(size + 1);
            steps.add(HandlerStep.of(pick(Action.LENGTH, Action.LENGTH_HEADER), size));
            steps.add(write(first));
            steps.add(write(size - first));
        } else {
            repeat(3, () -> steps.add(write()));
        }
        repeat(2, () -> steps.add(random.nextInt(steps.size() + 1), anyStep()));
    }

    private void addEnding() {
        if (chance(60)) {
            steps.add(chance(60) ? HandlerStep.of(Action.CLOSE, output()) : chance(30) ? flush() : replacement());
            repeat(2, () -> steps.add(chance(50) ? write() : anyStep()));
        }
        if (chance(30)) {
            steps.add(HandlerStep.of(pick(Action.RETURN_STRING, Action.RETURN_OBJECT), ""));
        } else if (chance(10)) {
            steps.add(HandlerStep.of(Action.THROW, pick("handled", "unhandled")));
        }
    }

    private HandlerStep anyStep() {
        return switch (random.nextInt(10)) {
            case 0, 1 -> flush();
            case 2, 3 -> HandlerStep.of(pick(Action.RESET, Action.RESET_BUFFER), "");
            case 4 ->
                chance(50) ? HandlerStep.of(Action.LENGTH, size()) : HandlerStep.of(pick(Action.BYTES, Action.TEXT), 1);
            default -> header();
        };
    }

    private HandlerStep header() {
        return switch (random.nextInt(10)) {
            case 0 -> HandlerStep.of(Action.STATUS, pick(200, 201, 204, 304, 404, 503));
            case 1, 2, 3 -> HandlerStep.of(Action.CONTENT_TYPE, pick(TYPES));
            case 4 -> HandlerStep.of(Action.CONTENT_TYPE_HEADER, pick(TYPES));
            case 5 -> HandlerStep.of(Action.CHARSET, pick("UTF-8", "ISO-8859-1", "UTF-16BE"));
            case 6 -> HandlerStep.of(Action.LOCALE, pick("de-DE", "ja"));
            case 7 -> HandlerStep.of(pick(Action.COOKIE, Action.ATTACHMENT, Action.DATE_HEADER), random.nextInt(100));
            default ->
                HandlerStep.of(pick(Action.SET_HEADER, Action.ADD_HEADER, Action.INT_HEADER), random.nextInt(100));
        };
    }

    private HandlerStep write() {
        if (usesWriter) {
            return chance(50) ? text() : write(size());
        }
        return chance(15) ? HandlerStep.of(Action.INCLUDE, "") : write(size());
    }

    private HandlerStep text() {
        return chance(15) ? HandlerStep.of(Action.EMOJI, "") : HandlerStep.of(Action.TEXT, pick(1, 1, 1_000));
    }

    private HandlerStep write(int size) {
        if (usesWriter) {
            return HandlerStep.of(pick(Action.CHARS, Action.CHARS_IN_PARTS), size);
        }
        return HandlerStep.of(
                size < MEMORY_LIMIT / 8 && chance(20) ? Action.SINGLE_BYTES : pick(Action.BYTES, Action.BYTES_IN_PARTS),
                size);
    }

    private HandlerStep flush() {
        return HandlerStep.of(Action.FLUSH, pick("buffer", output()));
    }

    private HandlerStep replacement() {
        return switch (random.nextInt(5)) {
            case 0, 1 -> HandlerStep.of(Action.REDIRECT, pick("/text", "text?page=2", "http://localhost/text"));
            case 2 -> HandlerStep.of(Action.FORWARD, pick("/text", "/object"));
            default -> HandlerStep.of(Action.SEND_ERROR, pick(202, 403, 403, 500));
        };
    }

    private String output() {
        return usesWriter ? "writer" : "stream";
    }

    private int size() {
        if (chance(60)) {
            return pick(0, 1, 100, 2_000);
        }
        int limit = chance(25) ? pick(MEMORY_LIMIT, 2 * MEMORY_LIMIT) : BUFFERS.get(random.nextInt(BUFFERS.size()));
        return limit + pick(-1, 0, 1);
    }

    private void repeat(int most, Runnable action) {
        for (int left = random.nextInt(most + 1); left > 0; left--) {
            action.run();
        }
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
