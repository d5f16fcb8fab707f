package dev.concordat.verification.chaos.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class ResponseClassifierTest {

    private final JsonMapper json = new JsonMapper();

    @Test
    void committingResponseToACommitIsADecision() {
        assertThat(of(Operation.COMMIT, 200, "", "{\"status\":\"committing\",\"decision\":\"commit\"}"))
                .isEqualTo(ObservedResult.COMMITTED);
    }

    @Test
    void abortedResponseToACommitIsADecision() {
        assertThat(of(Operation.COMMIT, 409, "transaction-aborted", "{}")).isEqualTo(ObservedResult.ABORTED);
    }

    @Test
    void commitResponseWithoutADecisionIsUnexpected() {
        assertThat(of(Operation.COMMIT, 200, "", "{\"status\":\"active\"}")).isEqualTo(ObservedResult.UNEXPECTED);
    }

    @Test
    void committedResponseToAnAbortIsADecision() {
        assertThat(of(Operation.ABORT, 409, "transaction-committed", "{}")).isEqualTo(ObservedResult.COMMITTED);
    }

    @Test
    void acceptedEnlistmentMeansUndecided() {
        assertThat(of(Operation.ENLIST, 201, "", "{\"branch\":\"1\"}")).isEqualTo(ObservedResult.ACTIVE);
        assertThat(of(Operation.ENLIST, 200, "", "{\"branch\":\"1\"}")).isEqualTo(ObservedResult.ACTIVE);
    }

    @Test
    void enlistmentRejectedAsTooLateMeansDecided() {
        assertThat(of(Operation.ENLIST, 409, "transaction-decided", "{}")).isEqualTo(ObservedResult.DECIDED);
        assertThat(of(Operation.COMMIT, 409, "transaction-decided", "{}")).isEqualTo(ObservedResult.UNEXPECTED);
    }

    @Test
    void unavailablePromisesThatNothingWasDecided() {
        assertThat(of(Operation.COMMIT, 503, "unavailable", "{}")).isEqualTo(ObservedResult.REFUSED);
    }

    @Test
    void rejectionWithoutCoordinatorProblemTypeMeansUnknown() {
        assertThat(of(Operation.COMMIT, 503, "", "{}")).isEqualTo(ObservedResult.UNKNOWN);
        assertThat(of(Operation.COMMIT, 429, "", "{}")).isEqualTo(ObservedResult.UNKNOWN);
    }

    @Test
    void missingResponseMeansUnknown() {
        assertThat(of(Operation.COMMIT, 0, "", "{}")).isEqualTo(ObservedResult.UNKNOWN);
    }

    @Test
    void anInternalErrorIsNotInTheContract() {
        assertThat(of(Operation.COMMIT, 500, "internal", "{}")).isEqualTo(ObservedResult.UNEXPECTED);
    }

    private ObservedResult of(Operation operation, int status, String slug, String body) {
        return ResponseClassifier.classify(operation, status, slug, json.readTree(body));
    }
}
