package dev.concordat.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Fuzzes the parsers with nearly valid headers and identifiers. Each input is parsed or rejected with an {@link
 * IllegalArgumentException}, no parser loops, and a parsed value survives a round trip.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("randomized")
class HeaderFuzzTest {

    private static final String ID = "01ARYZ6S41ZZZZZZZZZZZZZZZZ";
    private static final String REQUEST = "\"" + ID + "\";timeout=29950;branch=\"1\"";
    private static final String RESPONSE =
            "\"1\";participant=\"bank-a\";vote=prepared, \"1.1\";participant=ledger;vote=\"read-only\"";

    private static final String[] PIECES = {
        ";timeout=99999999999",
        ";timeout=100000000000",
        ";timeout=999999999999999",
        "",
        "\"",
        "\\",
        "\\\"",
        ";",
        "=",
        ",",
        " ",
        "\t",
        "?1",
        "?",
        "-",
        ".",
        ":",
        "*",
        "\u0000",
        "\u00e4",
        "\u017f",
        "\u0131",
        "\ud834\udd1e",
        "\ud834",
        "999999999999999",
        "9999999999999999",
        "-1",
        "-0",
        "timeout",
        "branch=",
        ";timeout=1",
        ";branch=\"2\"",
        ";vote=refused",
        "participant",
        "\"2\"",
        ID,
        "1.5",
        "()",
        "a".repeat(70)
    };

    private static final Pattern ULID = Pattern.compile("[0-7][0-9A-HJKMNP-TV-Z]{25}", Pattern.CASE_INSENSITIVE);

    private interface Check {
        /** Returns whether the text was parsed. */
        boolean accepts(String text);
    }

    @Test
    void requestHeaderRoundTripsOrIsRejected() {
        fuzz(REQUEST, text -> roundTrips(text, TransactionHeader::parse, TransactionHeader::format));
    }

    @Test
    void responseHeaderRoundTripsOrIsRejected() {
        fuzz(RESPONSE, text -> roundTrips(text, BranchesHeader::parse, BranchesHeader::format));
    }

    @Test
    void onlyValidUlidsParseAsTransactionIds() {
        fuzz(ID, text -> {
            TransactionId id = orNull(text, TransactionId::parse);
            assertThat(id != null).isEqualTo(ULID.matcher(text).matches());
            assertThat(id == null ? null : id.value()).isEqualTo(id == null ? null : text.toUpperCase(Locale.ROOT));
            return id != null;
        });
    }

    @Test
    void branchIdRoundTripsOrIsRejected() {
        fuzz("1.2.a", text -> roundTrips(text, BranchId::new, BranchId::value));
    }

    @Test
    void participantNameRoundTripsOrIsRejected() {
        fuzz("bank-a", text -> roundTrips(text, ParticipantName::new, ParticipantName::value));
    }

    private static <T> boolean roundTrips(String text, Function<String, T> parser, Function<T, String> writer) {
        T read = orNull(text, parser);
        if (read != null) {
            assertThat(parser.apply(writer.apply(read))).isEqualTo(read);
        }
        return read != null;
    }

    private static <T> @Nullable T orNull(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException refused) {
            return null;
        }
    }

    private static void fuzz(String valid, Check check) {
        int inputs = Integer.getInteger("fuzz.inputs", 100_000 * Integer.getInteger("test.factor", 1));
        long first = Long.getLong("fuzz.seed", 1);
        int read = 0;
        for (long seed = first; seed < first + inputs; seed++) {
            String text = mutated(valid, new SplittableRandom(seed));
            try {
                read += check.accepts(text) ? 1 : 0;
            } catch (RuntimeException | AssertionError | StackOverflowError failure) {
                throw new AssertionError("'" + text + "'; replay it by -Dfuzz.inputs=1 -Dfuzz.seed=" + seed, failure);
            }
        }
        if (inputs >= 1_000) {
            assertThat(read).as("of %d, seed %d", inputs, first).isBetween(inputs / 50, inputs - inputs / 50);
        }
    }

    /** Applies up to three mutations, each of which deletes, duplicates, replaces or inserts a fragment. */
    private static String mutated(String valid, RandomGenerator random) {
        StringBuilder text = new StringBuilder(valid);
        for (int i = random.nextInt(4); i > 0; i--) {
            int at = random.nextInt(text.length() + 1);
            int end = Math.min(text.length(), at + random.nextInt(6));
            switch (random.nextInt(4)) {
                case 0 -> text.delete(at, end);
                case 1 -> text.insert(at, text.substring(at, end));
                case 2 -> text.replace(at, Math.min(text.length(), at + 1), PIECES[random.nextInt(PIECES.length)]);
                default -> text.insert(at, PIECES[random.nextInt(PIECES.length)]);
            }
        }
        return random.nextInt(10) == 0 ? text.toString().toLowerCase(Locale.ROOT) : text.toString();
    }
}
