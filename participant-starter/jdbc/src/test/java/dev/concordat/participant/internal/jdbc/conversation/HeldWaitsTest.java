package dev.concordat.participant.internal.jdbc.conversation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.doAnswer;

import dev.concordat.participant.internal.jdbc.ConversationFixture;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.HeldEnlistment;
import dev.concordat.protocol.TransactionId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Tests waiting for a held connection that is being released, and for held transactions at shutdown. */
@ExtendWith(OutputCaptureExtension.class)
class HeldWaitsTest {

    private static final TransactionId OTHER = TransactionId.of(1, new byte[10]);
    private static final Duration LONG = Duration.ofSeconds(20);
    private static final Duration SHORT_WAIT = Duration.ofMillis(200);

    private final ConversationFixture fixture = new ConversationFixture(2);
    private final CountDownLatch rollingBack = new CountDownLatch(1);
    private final CountDownLatch isFree = new CountDownLatch(1);

    HeldWaitsTest() throws SQLException {}

    @AfterEach
    void close() {
        isFree.countDown();
        fixture.held.close();
    }

    /** Starts rolling back the transaction's only work, and returns before the server has responded. */
    private CompletableFuture<Void> undo() throws Exception {
        HeldWork first = fixture.begin(ConversationFixture.call("1"));
        doAnswer(call -> {
                    rollingBack.countDown();
                    isFree.await();
                    return null;
                })
                .when(fixture.current())
                .rollback();
        CompletableFuture<Void> undone = CompletableFuture.runAsync(() -> {
            try {
                first.rollBack();
            } catch (SQLException e) {
                throw new AssertionError(e);
            }
        });
        rollingBack.await();
        return undone;
    }

    @Test
    void newTransactionWaitsUntilTheFormerConnectionIsFree() throws Exception {
        CompletableFuture<Void> undone = undo();
        FutureTask<HeldWork> second = new FutureTask<>(() -> fixture.begin(ConversationFixture.call("2")));
        new Thread(second).start();
        await().during(SHORT_WAIT).until(() -> !second.isDone());

        isFree.countDown();

        assertThat(second.get().savepoint()).isNull();
        undone.get();
    }

    @Test
    void waitForTheFormerConnectionEndsAtTheTimeout() throws Exception {
        CompletableFuture<Void> undone = undo();

        assertThatThrownBy(() -> fixture.begin(ConversationFixture.initiator(ConversationFixture.ID, SHORT_WAIT)))
                .hasMessageContaining("it has timed out");

        isFree.countDown();
        undone.get();
    }

    @Test
    void waitForTheFormerConnectionEndsOnInterrupt() throws Exception {
        CompletableFuture<Void> undone = undo();
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> fixture.begin(ConversationFixture.call("2"))).hasMessageContaining("it has timed out");

        assertThat(Thread.interrupted()).isTrue();
        isFree.countDown();
        undone.get();
    }

    private HeldWork keep(BranchScope scope) throws SQLException {
        HeldWork work = fixture.begin(scope);
        work.commit();
        scope.enlistments().endAll(HeldEnlistment.Outcome.KEPT);
        return work;
    }

    @Test
    void drainWaitsForEachHeldTransaction(CapturedOutput output) throws Exception {
        HeldWork one = keep(ConversationFixture.call("1"));
        HeldWork another = keep(ConversationFixture.initiator(OTHER, LONG));
        CompletableFuture<Void> stopping = CompletableFuture.runAsync(() -> fixture.held.drain(LONG));

        fixture.held.vote(one.key());
        await().during(SHORT_WAIT).until(() -> !stopping.isDone());
        fixture.held.vote(another.key());

        stopping.get();
        assertThat(fixture.sent).doesNotContain("rollback");
        assertThat(output).doesNotContain("Rolling back held transactions because this instance is shutting down");
    }

    @Test
    void zeroDrainTimeoutRollsBackImmediatelyAndLogsTheBranches(CapturedOutput output) throws SQLException {
        HeldWork one = keep(ConversationFixture.call("1"));

        fixture.held.drain(Duration.ZERO);

        assertThat(fixture.sent).contains("rollback");
        assertThat(output)
                .contains(
                        "Rolling back held transactions because this instance is shutting down, count=1, branches=[branch "
                                + one.key().branch() + " of " + ConversationFixture.ID);
    }
}
