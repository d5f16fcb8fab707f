package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.outbox.OutboxHeaders;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Sends generated messages directly and through the outbox, and compares what the sender and the consumer see. */
final class Differential {

    private static final long SEED = Long.getLong("differential.seed", 1);
    private static final int MESSAGES = Integer.getInteger("differential.messages", 30);
    private static final int[] CHARACTERS =
            "aZ0 _-.'\"\\%\n\0üж漢😀".codePoints().toArray();
    private static final String REJECTED = "rejected";

    /** One broker with one configuration of its template. */
    interface Subject {

        /** Sends the message that the generator determines, and describes what the sender can observe afterwards. */
        String send(Random random) throws Exception;

        /** Consumes and describes the messages since the last call, without the documented differences. */
        List<String> receive(int expected) throws Exception;
    }

    private Differential() {}

    static void compare(BrokerCases application, Subject subject) throws Exception {
        List<String> sentDirectly = sendAll(subject);
        int accepted = MESSAGES - Collections.frequency(sentDirectly, REJECTED);
        List<String> receivedDirectly = subject.receive(accepted);
        List<String> sent = new ArrayList<>();
        application.work.both(() -> sent.addAll(sendAll(subject)));

        String replay = "-Ddifferential.seed=" + SEED + " -Ddifferential.messages=" + MESSAGES;
        assertThat(accepted).as(replay).isGreaterThan(MESSAGES / 2);
        assertSame(sent, sentDirectly, "the sender, " + replay);
        application.awaitRows(0);
        assertThat(application.concordat.publishedMessages()).as(replay).hasSize(accepted);
        assertSame(
                subject.receive(accepted).stream().sorted().toList(),
                receivedDirectly.stream().sorted().toList(),
                "the consumer, " + replay);
    }

    private static void assertSame(List<String> actual, List<String> direct, String description) {
        assertThat(actual).as(description).hasSameSizeAs(direct);
        IntStream.range(0, actual.size())
                .forEach(i -> assertThat(actual.get(i)).as(description).isEqualTo(direct.get(i)));
    }

    private static List<String> sendAll(Subject subject) {
        return new Random(SEED)
                .longs(MESSAGES)
                .mapToObj(seed -> {
                    try {
                        return subject.send(new Random(seed));
                    } catch (Exception e) {
                        return REJECTED;
                    }
                })
                .toList();
    }

    static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    static String text(Random random) {
        int[] points = random.ints(random.nextInt(12), 0, CHARACTERS.length)
                .map(i -> CHARACTERS[i])
                .toArray();
        return new String(points, 0, points.length);
    }

    static byte[] bytes(Random random) {
        byte[] bytes = new byte[pick(random, List.of(0, 1, 30, 9_000))];
        random.nextBytes(bytes);
        return bytes;
    }

    static Object primitive(Random random) {
        return pick(
                random,
                List.<Object>of(
                        text(random),
                        "12",
                        random.nextBoolean(),
                        (byte) random.nextInt(),
                        (short) random.nextInt(),
                        random.nextInt(),
                        random.nextLong(),
                        random.nextFloat(),
                        random.nextDouble(),
                        -0.0));
    }

    /** Describes a value with its type. */
    static String describe(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case byte[] bytes -> bytes.length + " bytes #" + Arrays.hashCode(bytes);
            case List<?> list ->
                list.stream().map(Differential::describe).toList().toString();
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .filter(entry -> !isAdded(entry.getKey().toString()))
                        .map(entry -> entry.getKey() + "=" + describe(entry.getValue()))
                        .sorted()
                        .toList()
                        .toString();
            default -> value.getClass().getSimpleName() + " " + value;
        };
    }

    static boolean isAdded(String header) {
        return header.equals(OutboxHeaders.MESSAGE_ID) || header.equals("traceparent");
    }
}
