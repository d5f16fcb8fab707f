package dev.concordat.coordinator.lra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LraRulesTest {

    private LraTree tree = new LraTree("http://lb/lra-coordinator", 0, List.of(lra("top", null)), List.of());

    @Test
    void compensatesInReverseOrderAcrossClosedNestedLras() {
        join("top", "a", "compensate");
        nest("child", "top");
        join("child", "b", "compensate complete forget after");
        join("top", "c", "compensate");
        tree = LraRules.close(tree, "child");
        assertThat(runCallbacks()).containsExactly("complete b");

        tree = LraRules.cancel(tree, "top");

        assertThat(CallbackPlan.pending(tree)).hasSize(1);
        assertThat(runCallbacks()).containsExactly("compensate c", "compensate b", "compensate a", "after b");
        assertThat(tree.lras()).extracting(Lra::status).containsOnly(LraStatus.CANCELLED);
    }

    @Test
    void closingTheTopLevelLraMakesAClosedNestedLraFinal() {
        nest("child", "top");
        join("child", "a", "compensate complete forget after");
        tree = LraRules.close(tree, "child");
        runCallbacks();

        tree = LraRules.cancel(LraRules.close(tree, "top"), "child");

        assertThat(runCallbacks()).containsExactly("forget a", "after a");
        assertThat(tree.lras()).extracting(Lra::status).containsOnly(LraStatus.CLOSED);
    }

    @Test
    void aLateCompletionDoesNotCountAsACompensation() {
        nest("child", "top");
        join("child", "a", "compensate complete");
        tree = LraRules.close(tree, "child");
        LraCallback inFlight = CallbackPlan.pending(tree).getFirst();
        tree = LraRules.cancel(tree, "top");

        record(inFlight, CallbackResult.Kind.DONE);

        assertThat(runCallbacks()).containsExactly("compensate a");
    }

    @Test
    void aFailureReachesTheParentAndIsNeverDeletedAutomatically() {
        join("top", "a", "compensate");
        nest("child", "top");
        join("child", "b", "compensate forget");
        tree = LraRules.cancel(tree, "top");

        record(CallbackPlan.pending(tree).getFirst(), CallbackResult.Kind.FAILED);

        assertThat(runCallbacks()).containsExactly("compensate a", "forget b");
        assertThat(tree.root().status()).isEqualTo(LraStatus.FAILED_TO_CANCEL);
        assertThat(LraRules.dueAt(tree, Duration.ofHours(1))).isEqualTo(Lra.NEVER);
    }

    @Test
    void onlyListenersMayJoinWhileAnLraIsEnding() {
        join("top", "a", "compensate complete");
        tree = LraRules.close(tree, "top");

        join("top", "listener", "after");

        assertThatThrownBy(() -> join("top", "b", "compensate after")).hasMessageContaining("Closing");
        assertThat(runCallbacks()).containsExactly("complete a", "after listener");
    }

    @Test
    void aJoinOnlyShortensTheDeadlineAndARenewalReplacesIt() {
        Participant participant = participant("top", "a", "compensate", "");
        tree = LraRules.join(LraRules.join(tree, participant, 50), participant, 70);

        assertThat(LraRules.expire(tree, 49).root().isActive()).isTrue();
        assertThat(LraRules.expire(tree, 50).root().status()).isEqualTo(LraStatus.CANCELLING);
        assertThat(LraRules.expire(LraRules.renew(tree, "top", 200), 199).root().isActive())
                .isTrue();
    }

    @Test
    void anLraFromABackupDoesNotTimeOut() {
        assertThat(LraRules.expire(LraRules.afterRestore(tree, 7), 1_000).root().isActive())
                .isTrue();
    }

    @Test
    void limitsNesting() {
        IntStream.range(0, 16).forEach(i -> nest("n" + i, tree.lras().getLast().id()));
        assertThatThrownBy(() -> nest("deep", "n15")).hasMessageContaining("16 levels");

        IntStream.range(16, 128).forEach(i -> nest("n" + i, "top"));
        assertThatThrownBy(() -> nest("wide", "top")).hasMessageContaining("128 nested");
    }

    @Test
    void limitsParticipantsAndTheirText() {
        for (int i = 100; i < 356; i++) {
            tree = LraRules.join(tree, participant("top", "p" + i, "compensate", "x".repeat(501)), Lra.NEVER);
        }

        assertThat(tree.textLength()).isEqualTo(131_072);
        assertThatThrownBy(() -> join("top", "more", "compensate")).hasMessageContaining("256 participants");
        assertThatThrownBy(() -> LraRules.join(tree, participant("top", "p100", "compensate", "x".repeat(502)), 1))
                .hasMessageContaining("131072 characters");
        tree = LraRules.cancel(tree, "top");
        assertThat(runCallbacks()).hasSize(256).isSortedAccordingTo(Comparator.reverseOrder());
    }

    @ParameterizedTest
    @CsvSource({
        "COMPENSATE, 204, '', DONE",
        "COMPENSATE, 410, '', DONE",
        "COMPENSATE, 404, '', UNFINISHED",
        "COMPENSATE, 409, '', UNFINISHED",
        "COMPENSATE, 409, Completed, FAILED",
        "COMPENSATE, 200, Completed, FAILED",
        "COMPENSATE, 200, Compensated, DONE",
        "COMPENSATE, 200, FailedToCompensate, FAILED",
        "COMPENSATE, 200, Compensating, UNFINISHED",
        "STATUS, 200, Active, NOT_RECEIVED",
        "STATUS, 200, Completed, NOT_RECEIVED",
        "STATUS, 200, '\"Compensated\"', DONE",
        "STATUS, 503, FailedToCompensate, UNFINISHED",
        "STATUS, 409, FailedToCompensate, FAILED",
        "STATUS, 202, Completed, NOT_RECEIVED",
        "COMPENSATE, 202, Completed, UNFINISHED",
        "AFTER, 500, '', UNFINISHED"
    })
    void interpretsResponsesWhileCancelling(Relation relation, int code, String body, CallbackResult.Kind expected) {
        LraCallback callback =
                new LraCallback(tree.root().cancelling(), participant("top", "a", "compensate", ""), relation);

        assertThat(CallbackResult.interpret(callback, code, body)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "COMPLETE, 202, Completed, DONE",
        "COMPLETE, 200, Compensated, FAILED",
        "STATUS, 202, Completed, DONE",
        "STATUS, 202, Completing, UNFINISHED",
        "STATUS, 409, FailedToComplete, FAILED"
    })
    void interpretsHelidonsResponsesWhileClosing(
            Relation relation, int code, String body, CallbackResult.Kind expected) {
        LraCallback callback =
                new LraCallback(tree.root().closing(false), participant("top", "a", "compensate", ""), relation);

        assertThat(CallbackResult.interpret(callback, code, body)).isEqualTo(expected);
    }

    @Test
    void theHostOfALinkIsCaseInsensitive() {
        assertThat(Links.parse("<http://Hotel-1:80//Undo?A=B>; rel=compensate").identity())
                .isEqualTo("http://hotel-1:80/Undo?A=B");
    }

    @Test
    void readsAndWritesTheGoldenDocument() throws IOException {
        Links links = participant("top", "a", "compensate complete status forget after leave", "")
                .links();
        LraTree sample = new LraTree(
                tree.baseUrl(),
                7,
                Stream.of(LraStatus.values())
                        .map(status -> new Lra("id", "parent", "client", "shop", status, true, 1, 2, 3))
                        .toList(),
                Stream.of(Progress.State.values())
                        .map(state -> new Participant(
                                "p",
                                "id",
                                "shop",
                                links,
                                "data",
                                new Progress(
                                        state,
                                        true,
                                        false,
                                        4,
                                        5,
                                        "error",
                                        state == Progress.State.CALLED ? "http://a/job" : null)))
                        .toList());
        String golden = Files.readString(Path.of("src/test/resources/golden/lra-level8.json"));

        assertThat(LraStore.decode(golden)).isEqualTo(sample);
        assertThat(LraStore.encode(sample)).isEqualToIgnoringWhitespace(golden);
    }

    private static Lra lra(String id, @Nullable String parent) {
        return Lra.started(id, parent, "", "", 1, 100);
    }

    static Participant participant(String lra, String name, String relations, String data) {
        return new Participant(
                name, lra, "", Links.parse("<http://" + name + ">; rel=\"" + relations + "\""), data, Progress.INITIAL);
    }

    private void nest(String id, String parent) {
        tree = LraRules.nest(tree, lra(id, parent));
    }

    private void join(String lra, String name, String relations) {
        tree = LraRules.join(tree, participant(lra, name, relations, ""), Lra.NEVER);
    }

    private void record(LraCallback callback, CallbackResult.Kind kind) {
        tree = LraRules.settle(CallbackPlan.record(tree, callback, new CallbackResult(kind, "", null), 2), 2);
    }

    private List<String> runCallbacks() {
        List<String> sent = new ArrayList<>();
        while (!CallbackPlan.pending(tree).isEmpty()) {
            LraCallback next = CallbackPlan.pending(tree).getFirst();
            sent.add(next.relation().wireName() + " " + next.participant().id());
            record(next, CallbackResult.Kind.DONE);
        }
        return sent;
    }
}
