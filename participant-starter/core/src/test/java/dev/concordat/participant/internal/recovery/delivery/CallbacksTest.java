package dev.concordat.participant.internal.recovery.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.participant.internal.transaction.resource.OrderResult;
import dev.concordat.participant.internal.transaction.resource.PhaseTwo;
import dev.concordat.participant.internal.transaction.resource.StubResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Limits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which callback orders are accepted, from which senders, and the responses to them. */
class CallbacksTest {

    private static final String ID = "01JD7V9K2M3N4P5Q6R7S8T9VWX";

    private final List<String> done = new CopyOnWriteArrayList<>();
    private final PhaseTwo phaseTwo = new PhaseTwo(
            new StubResource() {
                @Override
                public OrderResult execute(Order order, BranchKey branch) {
                    done.add(order + " " + branch.branch());
                    return new OrderResult(CommitResult.RETRY, "busy");
                }

                @Override
                public void rollBackIfHeld(BranchKey branch) {
                    done.add("DISOWN " + branch.branch());
                }

                @Override
                public List<PreparedBranch> inDoubt() {
                    return List.of();
                }
            }.router(),
            1,
            Duration.ofSeconds(20));
    private final Callbacks callbacks =
            new Callbacks(TestDefaults.onlyCluster("main"), () -> List.of("secret", "next"), phaseTwo, "bank-0");

    @AfterEach
    void stop() {
        phaseTwo.close();
    }

    private static String order(String coordinator, int branches, String more) {
        return "{\"coordinator\":\"" + coordinator + "\"" + more + ",\"branches\":["
                + IntStream.rangeClosed(1, branches)
                        .mapToObj(number -> "{\"transaction\":\"" + ID + "\",\"branch\":\"" + number + "\"}")
                        .collect(Collectors.joining(","))
                + "]}";
    }

    private Callbacks.Response call(@Nullable String authorization, String body) {
        return callbacks.handle("commit", authorization, body.getBytes(StandardCharsets.UTF_8));
    }

    private Callbacks.Response call(String body) {
        return call("Bearer secret", body);
    }

    private static String text(Callbacks.Response response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    @Test
    void orderIsExecutedWithAResultPerBranch() {
        Callbacks.Response response = call(order("main", 1, ""));

        assertThat(response.status()).isEqualTo(200);
        assertThat(done).containsExactly("COMMIT 1");
        assertThat(text(response))
                .contains("\"transaction\":\"" + ID + "\"", "\"branch\":\"1\"", "\"retry\"", "\"busy\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Bearer other", "secret", ""})
    void rejectsAWrongToken(String authorization) {
        assertThat(call(authorization, order("main", 1, "")).status()).isEqualTo(401);
        assertThat(done).isEmpty();
    }

    @Test
    void acceptsEachConfiguredToken() {
        for (String token : List.of("secret", "next")) {
            assertThat(call("Bearer " + token, order("main", 1, "")).status()).isEqualTo(200);
        }
    }

    @Test
    void rejectsAMissingTokenUnlessNoneIsRequired() {
        assertThat(call(null, order("main", 1, "")).status()).isEqualTo(401);

        assertThat(new Callbacks(TestDefaults.onlyCluster("main"), null, phaseTwo, null)
                        .handle("commit", null, order("main", 1, "").getBytes(StandardCharsets.UTF_8))
                        .status())
                .isEqualTo(200);
    }

    @Test
    void rejectsAMalformedOrder() {
        assertThat(call("").status()).isEqualTo(400);
        assertThat(call("{}").status()).isEqualTo(400);
        assertThat(call("[").status()).isEqualTo(400);
        assertThat(text(call("["))).contains("invalid-request");
    }

    @Test
    void orderOfAnotherClusterIsNotExecuted() {
        assertThat(call(order("other", 1, "")).status()).isEqualTo(409);
        assertThat(done).isEmpty();
    }

    @Test
    void enforcesTheLimitsOfAnOrder() {
        assertThat(call(order("main", Limits.MAX_CALLBACK_BRANCHES, "")).status())
                .isEqualTo(200);
        assertThat(call(order("main", Limits.MAX_CALLBACK_BRANCHES + 1, "")).status())
                .isEqualTo(413);
        String longest = order("main", 1, "");
        String padded = longest + " ".repeat(Limits.MAX_BODY_BYTES - longest.length());
        assertThat(call(padded).status()).isEqualTo(200);
        assertThat(call(padded + " ").status()).isEqualTo(413);
    }

    @Test
    void branchHeldHereUnderAnotherInstancesNameIsEnded() {
        call(order("main", 1, ",\"instance\":\"bank-7\""));
        assertThat(done).containsExactly("DISOWN 1", "COMMIT 1");

        done.clear();
        call(order("main", 1, ",\"instance\":\"bank-0\""));
        assertThat(done).containsExactly("COMMIT 1");
    }
}
