package dev.concordat.participant.propagation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.internal.adapter.contextpropagation.BranchScopeAccessor;
import dev.concordat.participant.internal.adapter.reactor.ContextlessPipelines;
import dev.concordat.participant.internal.adapter.reactor.ReactorPropagation;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.internal.transaction.context.Handover;
import dev.concordat.participant.internal.transaction.context.ScopePolicy;
import dev.concordat.participant.internal.transaction.context.Signatures;
import io.micrometer.context.ContextRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.HttpStatus;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.adapter.JdkFlowAdapter;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/** Checks which context the work of a pipeline has on Reactor's threads, depending on who subscribes. */
@Timeout(60)
class ReactorSubscriptionsTest {

    private enum Work {
        PARTICIPATES,
        REJECTED,
        INDEPENDENT
    }

    @AutoClose
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    private final CompletableFuture<Work> work = new CompletableFuture<>();

    static class Listener {
        @EventListener
        Mono<Void> on(Mono<?> pipeline) {
            return pipeline.then();
        }
    }

    private void start() {
        ContextRegistry.getInstance().registerThreadLocalAccessor(new BranchScopeAccessor());
        context.register(ReactorPropagation.class, ContextlessPipelines.class, Listener.class);
        context.refresh();
    }

    /** Runs the body in a transaction, waits as its decision does, and returns the cause of its abort. */
    private String inTransaction(Runnable body) {
        return inTransaction(ScopePolicy.DEFAULT, body);
    }

    private String inTransaction(ScopePolicy policy, Runnable body) {
        start();
        try (BoundTransaction transaction = new BoundTransaction(policy)) {
            body.run();
            transaction.scope.tasks().awaitAll();
            return transaction.abortCause();
        }
    }

    private void doWork() {
        Work unscoped = Handover.lacksContext(true) ? Work.REJECTED : Work.INDEPENDENT;
        work.complete(BranchScope.current().isPresent() ? Work.PARTICIPATES : unscoped);
    }

    private Mono<Long> pipeline() {
        return Mono.delay(Duration.ofMillis(1)).doOnNext(tick -> doWork());
    }

    @Test
    void aSubscriptionByMethodReferenceParticipatesAndIsAwaited() {
        inTransaction(() -> List.of(pipeline()).forEach(Mono::subscribe));

        assertThat(work).isCompletedWithValue(Work.PARTICIPATES);
    }

    @Test
    void anEventListenersPipelineParticipatesAndIsAwaited() {
        inTransaction(() -> context.publishEvent(pipeline()));

        assertThat(work).isCompletedWithValue(Work.PARTICIPATES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFrameworksSubscriptionParticipatesUnlessPropagationIsLimited(boolean joins) {
        inTransaction(
                new ScopePolicy(joins, null, Signatures.NONE),
                () -> DataBufferUtils.subscriberInputStream(pipeline().then(Mono.<DataBuffer>empty()), 1));

        assertThat(work.join()).isEqualTo(joins ? Work.PARTICIPATES : Work.INDEPENDENT);
    }

    @Test
    void replacingTheContextKeepsTheTransaction() {
        inTransaction(() -> pipeline()
                .contextWrite(old -> Context.of("a", 1))
                .subscribeOn(Schedulers.boundedElastic())
                .block());

        assertThat(work.join()).isEqualTo(Work.PARTICIPATES);
    }

    @Test
    void aFlowAdapterKeepsTheTransaction() {
        inTransaction(() -> JdkFlowAdapter.flowPublisherToFlux(JdkFlowAdapter.publisherToFlowPublisher(pipeline()))
                .blockLast());

        assertThat(work.join()).isEqualTo(Work.PARTICIPATES);
    }

    @Test
    void aSharedSourceDoesNotLendItsTransactionToOtherSubscribers() {
        inTransaction(() -> {
            Sinks.One<String> token = Sinks.one();
            Mono<String> shared =
                    token.asMono().publishOn(Schedulers.parallel()).cache();
            shared.subscribe();
            GlobalTransactionContext.outside(() -> {
                        shared.subscribe(value -> doWork());
                    })
                    .run();
            token.tryEmitValue("token").orThrow();
        });

        assertThat(work.join()).isEqualTo(Work.INDEPENDENT);
    }

    @Test
    void aMethodReferenceDoesNotHideALostContext() {
        start();
        CompletableFuture.supplyAsync(pipeline()::block).join();

        assertThat(work.join()).isEqualTo(Work.REJECTED);
    }

    @Test
    void aSchedulerDoesNotHideALostContext() {
        start();
        CompletableFuture.runAsync(() -> Schedulers.boundedElastic().schedule(this::doWork))
                .join();

        assertThat(work.join()).isEqualTo(Work.REJECTED);
    }

    @Test
    void aStageOfAFutureFromOutsideATransactionHasNoContext() {
        start();
        Sinks.One<String> value = Sinks.one();
        CompletableFuture<Boolean> stage =
                value.asMono().then(pipeline()).toFuture().thenApply(tick -> Handover.lacksContext(true));
        value.tryEmitEmpty().orThrow();

        assertThat(work.join()).isEqualTo(Work.INDEPENDENT);
        assertThat(stage.join()).isTrue();
    }

    @Test
    void outsideAppliesToACallThatTheTransactionAssembled() {
        start();
        try (BoundTransaction transaction = new BoundTransaction()) {
            WebClient client = new BranchPropagationFilter(transaction.calls)
                    .instrument(WebClient.builder()
                            .exchangeFunction(request -> Mono.just(ClientResponse.create(HttpStatus.OK)
                                    .body(request.headers().toString())
                                    .build()))
                            .build());
            Mono<String> headers = pipeline()
                    .then(client.post().uri(BoundTransaction.HOTEL).retrieve().bodyToMono(String.class));

            GlobalTransactionContext.outside(() -> {
                        assertThat(headers.block()).doesNotContain("Concordat");
                    })
                    .run();
            assertThat(headers.block()).contains("Concordat");
        }
    }

    @Test
    void theDecisionWaitsForAFuture() {
        inTransaction(() -> {
            var unused = pipeline().toFuture();
        });

        assertThat(work).isCompletedWithValue(Work.PARTICIPATES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailureAbortsUnlessItHasACallback(boolean handled) {
        String cause = inTransaction(() -> Mono.error(new IllegalStateException("declined"))
                .subscribe(value -> {}, handled ? failure -> {} : null, null));

        assertThat(cause).isEqualTo(handled ? "none" : "failed-work");
    }

    @Test
    void threadLocalsAreNotRestoredForEachElement() {
        AtomicInteger reads = new AtomicInteger();
        ContextRegistry.getInstance()
                .registerThreadLocalAccessor("counted", reads::incrementAndGet, value -> {}, () -> {});
        try {
            inTransaction(() -> Flux.range(0, 1_000)
                    .flatMap(number -> Mono.just(number).map(String::valueOf))
                    .blockLast());
        } finally {
            ContextRegistry.getInstance().removeThreadLocalAccessor("counted");
        }

        assertThat(reads).hasValueLessThan(1_000);
    }
}
