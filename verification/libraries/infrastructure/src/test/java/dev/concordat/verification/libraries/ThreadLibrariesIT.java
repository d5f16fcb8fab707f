package dev.concordat.verification.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.threads.BranchScopePropagator;
import io.github.resilience4j.bulkhead.ThreadPoolBulkhead;
import io.github.resilience4j.bulkhead.ThreadPoolBulkheadConfig;
import io.github.resilience4j.timelimiter.TimeLimiter;
import java.net.URL;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.aspectj.weaver.loadtime.WeavingURLClassLoader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.aspectj.AnnotationAsyncExecutionAspect;
import org.springframework.util.function.ThrowingConsumer;

/** Tests the libraries whose threads get the context only if the application arranges it. */
@Tag("campaign")
class ThreadLibrariesIT extends ShopFixture {

    @Test
    void bulkheadParticipatesOnlyWithThePropagator() throws Exception {
        var config = ThreadPoolBulkheadConfig.custom()
                .contextPropagator(new BranchScopePropagator())
                .build();
        try (var plain = ThreadPoolBulkhead.ofDefaults("plain");
                var propagating = ThreadPoolBulkhead.of("propagating", config)) {
            assertRejected(id ->
                    plain.submit(() -> notes.add(id)).toCompletableFuture().get());
            assertParticipates(
                    NOTES,
                    id -> propagating
                            .submit(() -> notes.add(id))
                            .toCompletableFuture()
                            .get());
        }
    }

    @Test
    void timeLimiterParticipatesOnlyOnAWrappedExecutor() {
        TimeLimiter limiter = TimeLimiter.of(LIMIT);
        try (ExecutorService plain = Executors.newSingleThreadExecutor()) {
            ExecutorService wrapped = GlobalTransactionContext.wrap(plain);

            assertRejected(id -> limiter.executeFutureSupplier(() -> plain.submit(() -> notes.add(id))));
            assertParticipates(NOTES, id -> limiter.executeFutureSupplier(() -> wrapped.submit(() -> notes.add(id))));
        }
    }

    @Test
    void wovenAsyncMethodParticipatesOnlyOnAnExecutorBean(@Autowired BeanFactory beans) throws Exception {
        URL[] classes = {
            AsyncMethods.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (var parent = new FilteredClassLoader(AsyncMethods.class);
                var weaver = new WeavingURLClassLoader(classes, parent);
                ExecutorService plain = Executors.newSingleThreadExecutor()) {
            AnnotationAsyncExecutionAspect.aspectOf().setBeanFactory(beans);
            AnnotationAsyncExecutionAspect.aspectOf().setExecutor(plain);
            Submitter woven = weaver.loadClass(AsyncMethods.class.getName())
                    .asSubclass(Submitter.class)
                    .getConstructor()
                    .newInstance();

            assertRejected(id -> woven.onDefaultExecutor(() -> notes.add(id)).get());
            assertParticipates(
                    NOTES,
                    id -> assertThat(woven.onBean(() -> notes.add(id)).get()).isNotSameAs(Thread.currentThread()));
        }
    }

    private void assertRejected(ThrowingConsumer<String> write) {
        assertThatThrownBy(() -> commit(() -> write.accept(aborted)))
                .hasStackTraceContaining("GlobalTransactionContext.wrap");
    }

    /** Runs work and returns its thread. It is public because another class loader defines the implementation. */
    public interface Submitter {
        Future<Thread> onDefaultExecutor(Runnable work);

        Future<Thread> onBean(Runnable work);
    }

    public static class AsyncMethods implements Submitter {

        @Async
        @Override
        public Future<Thread> onDefaultExecutor(Runnable work) {
            return run(work);
        }

        @Async("applicationTaskExecutor")
        @Override
        public Future<Thread> onBean(Runnable work) {
            return run(work);
        }

        private static Future<Thread> run(Runnable work) {
            work.run();
            return CompletableFuture.completedFuture(Thread.currentThread());
        }
    }
}
