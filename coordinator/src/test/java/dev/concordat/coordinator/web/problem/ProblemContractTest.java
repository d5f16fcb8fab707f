package dev.concordat.coordinator.web.problem;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.internal.coordinator.request.CommitBatchPlan;
import dev.concordat.participant.internal.coordinator.request.RequestResult;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that the starter's interpretation of each coordinator problem matches the guarantee of that problem. */
class ProblemContractTest {

    /** No request that decides gets {@code cut-unavailable}, and only a commit in a batch gets {@code votes-pending}. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"CUT_UNAVAILABLE", "VOTES_PENDING"})
    void exactlyTheProblemsWithRetryAfterMeanNothingWasDecided(Problem problem) {
        RequestResult reply = RequestResult.of(problem.status(), problem.type().toString(), "", "n1");

        assertThat(reply instanceof RequestResult.NotDelivered).isEqualTo(problem.hasRetryAfter());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CUT_UNAVAILABLE")
    void everyRejectionCountsAsADefiniteResponse(Problem problem) {
        RequestResult reply = RequestResult.of(problem.status(), problem.type().toString(), "", "n1");

        assertThat(reply instanceof RequestResult.Responded)
                .isEqualTo(problem.status() < 500 && problem.status() != 429);
    }

    @ParameterizedTest
    @EnumSource
    void onlyVotesPendingMakesTheStarterSendACommitOfABatchAlone(Problem problem) {
        RequestResult reply = CommitBatchPlan.resultFor(
                "t", "t", problem.status(), problem.type().toString(), "");

        assertThat(CommitBatchPlan.needsOwnRequest(reply)).isEqualTo(problem == Problem.VOTES_PENDING);
    }

    @Test
    void bareStatusNeverMapsToAProblemAboutATransaction() {
        assertThat(IntStream.range(400, 600)
                        .mapToObj(status -> ProblemAdvice.ofStatus(status).problem()))
                .containsOnly(
                        Problem.INVALID_REQUEST,
                        Problem.UNAUTHENTICATED,
                        Problem.FORBIDDEN,
                        Problem.NOT_FOUND,
                        Problem.METHOD_NOT_ALLOWED,
                        Problem.NOT_ACCEPTABLE,
                        Problem.TOO_LARGE,
                        Problem.UNSUPPORTED_MEDIA_TYPE,
                        Problem.INTERNAL_ERROR);
    }
}
