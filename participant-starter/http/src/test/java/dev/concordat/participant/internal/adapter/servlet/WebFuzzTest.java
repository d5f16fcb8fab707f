package dev.concordat.participant.internal.adapter.servlet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Gid;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.incoming.Withdrawal;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionHeader;
import jakarta.servlet.FilterChain;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tests that a participant accepts or rejects with a problem response any input from a caller, and never fails.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
@Tag("randomized")
class WebFuzzTest {

    private static final String ID = "01ARYZ6S41ZZZZZZZZZZZZZZZZ";
    private static final String HEADER = "\"" + ID + "\";timeout=29950;branch=\"1.2\"";
    private static final ParticipantName BANK = new ParticipantName("bank-a");
    private static final JsonMapper MAPPER = new JsonMapper();

    private static final String[] PIECES = {
        ";timeout=99999999999",
        ";timeout=100000000000",
        ";timeout=999999999999999",
        "",
        "\"",
        "\\",
        ";",
        "=",
        ",",
        ":",
        "{",
        "}",
        "[",
        "]",
        "null",
        "true",
        "1",
        "1e9999",
        "\u0000",
        "\u017f",
        "\u00e4",
        "\ud834",
        "?1",
        "99999999999",
        "100000000000",
        "999999999999999",
        "[".repeat(2_000),
        ID,
        "\\u0000",
        "9".repeat(2_000),
        "a".repeat(40)
    };

    private interface Check {
        /** Returns whether the input was accepted. */
        boolean accepts(String input) throws Exception;
    }

    @Test
    void aCallWithAnyHeaderIsServedOrRefused() {
        BranchContextFilter filter =
                new BranchContextFilter(TestDefaults.incomingCalls(BANK, scope -> null, Withdrawal.NONE));
        fuzz(HEADER, 60_000, header -> {
            MockHttpServletRequest request = new MockHttpServletRequest("POST", "/work");
            request.addHeader(TransactionHeader.NAME, header);
            MockHttpServletResponse response = new MockHttpServletResponse();
            boolean[] served = {false};
            FilterChain chain = (to, answer) -> served[0] = worked();

            filter.doFilter(request, response, chain);

            assertThat(response.getStatus()).isEqualTo(served[0] ? 200 : 400);
            boolean wellFormed = served[0] || response.getContentAsString().contains("id-from-the-future");
            assertThat(response.getHeader(BranchesHeader.NAME) != null).isEqualTo(wellFormed);
            if (!served[0]) {
                checkProblem(response.getContentAsByteArray(), 400);
            }
            assertThat(BranchScope.current()).isEmpty();
            return served[0];
        });
    }

    /** Builds the gid that a local transaction of the call needs, which includes the remaining timeout. */
    private static boolean worked() {
        BranchScope scope = BranchScope.current().orElseThrow();
        BranchKey key =
                new BranchKey(scope.transaction(), scope.branches().local().open());
        Gid.Owner owner = new Gid.Owner("c", BANK);
        Gid gid = new Gid(owner, key, Duration.ofMillis(scope.timeLeft().toMillis()));
        assertThat(Gid.parse(owner, gid.format())).contains(gid);
        return true;
    }

    private static void checkProblem(byte[] body, int status) {
        JsonNode problem = MAPPER.readTree(body);
        assertThat(problem.path("status").asInt()).isEqualTo(status);
        for (String field : List.of("type", "title", "detail")) {
            assertThat(problem.path(field).asString("")).as(field).isNotBlank();
        }
        assertThat(problem.path("detail").asString("")).doesNotContain("Exception", "java.");
    }

    private static void fuzz(String right, int usual, Check check) {
        int inputs = Integer.getInteger("fuzz.inputs", usual * Integer.getInteger("test.factor", 1));
        long first = Long.getLong("fuzz.seed", 1);
        int taken = 0;
        for (long seed = first; seed < first + inputs; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            String input = mutated(right, random);
            try {
                taken += check.accepts(input) ? 1 : 0;
            } catch (Exception | AssertionError | StackOverflowError failure) {
                throw new AssertionError("'" + input + "'; replay it by -Dfuzz.inputs=1 -Dfuzz.seed=" + seed, failure);
            }
        }
        if (inputs >= 1_000) {
            assertThat(taken).as("of %d, seed %d", inputs, first).isBetween(inputs / 50, inputs - inputs / 50);
        }
    }

    /** Deletes, duplicates or inserts up to three pieces. */
    private static String mutated(String right, RandomGenerator random) {
        StringBuilder text = new StringBuilder(right);
        for (int i = random.nextInt(4); i > 0; i--) {
            int at = random.nextInt(text.length());
            int end = Math.min(text.length(), at + random.nextInt(40));
            switch (random.nextInt(4)) {
                case 0 -> text.delete(at, Math.min(end, at + 6)).append(' ');
                case 1 -> text.insert(at, text.substring(at, end));
                case 2 ->
                    text.replace(at, at + 1, PIECES[random.nextInt(PIECES.length)])
                            .append(' ');
                default -> text.insert(at, PIECES[random.nextInt(PIECES.length)]);
            }
        }
        return text.toString();
    }
}
