package dev.concordat.participant.internal.spring.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.TestDefaults;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.TransactionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/** Tests asynchronous work that is rejected, is cancelled or fails. */
@Timeout(20)
class AsyncEdgeCasesTest {

    /** A bean with one asynchronous and one synchronous method. */
    interface Desk {
        CompletableFuture<String> later();

        String now();
    }

    private final List<Optional<BranchScope>> seen = new ArrayList<>();
    private final List<Runnable> given = new ArrayList<>();
    private final BranchScope scope = TestDefaults.scope(
            TransactionId.of(0, new byte[TransactionId.RANDOM_BYTES]),
            BranchRegistry.ofInitiator(new ParticipantName("travel"), false),
            Duration.ofMillis(1),
            System::nanoTime);

    private final class FailingDesk implements Desk {
        @Override
        @Async
        public CompletableFuture<String> later() {
            seen.add(BranchScope.current());
            throw new IllegalStateException("failed");
        }

        @Override
        public String now() {
            return "now";
        }
    }

    private Desk desk(Executor executor) {
        ProxyFactory factory = new ProxyFactory(new FailingDesk());
        factory.addAdvisor(new AsyncAnnotationAdvisor(new TaskExecutorAdapter(executor), null));
        return (Desk) new AsyncPostProcessor(call -> false).postProcessAfterInitialization(factory.getProxy(), "desk");
    }

    @Test
    void rejectionRestoresTheCallersThread() {
        Desk desk = desk(task -> {
            throw new RejectedExecutionException("full");
        });
        try (BranchScope.Binding bound = scope.bind()) {
            assertThatThrownBy(desk::later).isInstanceOf(RejectedExecutionException.class);
            assertThat(BranchScope.current()).containsSame(scope);
        }
    }

    @Test
    void failureRestoresTheWorkerThread() {
        Desk desk = desk(given::add);
        try (BranchScope.Binding bound = scope.bind()) {
            var unused = desk.later();
        }

        given.get(0).run();

        assertThat(seen).containsExactly(Optional.of(scope));
        assertThat(BranchScope.current()).isEmpty();
    }

    @Test
    void workCancelledBeforeItStartsIsNotAwaited() {
        Desk desk = desk(given::add);
        try (BranchScope.Binding bound = scope.bind()) {
            desk.later().cancel(true);
        }

        scope.tasks().awaitAll();

        assertThat(scope.branches().rollbackCause()).isEmpty();
    }

    @Test
    void synchronousMethodPropagatesNoContext() {
        Desk desk = desk(given::add);
        try (BranchScope.Binding bound = scope.bind()) {
            assertThat(desk.now()).isEqualTo("now");
        }

        assertThat(scope.tasks().wasAnySubmitted()).isFalse();
    }
}
