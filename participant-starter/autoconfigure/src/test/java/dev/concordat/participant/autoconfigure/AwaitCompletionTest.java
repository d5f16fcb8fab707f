package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.BranchesHeader;
import dev.concordat.protocol.internal.ListenerReport;
import dev.concordat.protocol.internal.OutcomeMarker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests how long a method waits after the decision. */
class AwaitCompletionTest {

    public static class Bookings {

        @GlobalTransactional(awaitCompletion = "0s")
        public void atDecision() {
            byDefault();
        }

        @GlobalTransactional(awaitCompletion = "PT1M")
        public void atCompletion() {
            byDefault();
        }

        @GlobalTransactional
        public void withListeners(String markerTag) {
            BranchRegistry registry = BranchScope.current().orElseThrow().branches();
            registry.calls()
                    .recordResponse(
                            registry.calls().open(),
                            BranchesHeader.parse("\"1\";participant=\"hotel\";vote=prepared, \"1." + markerTag
                                    + "\";participant=\"hotel\";vote=prepared"));
        }

        @GlobalTransactional
        public void byDefault() {
            BranchRegistry registry = BranchScope.current().orElseThrow().branches();
            registry.calls()
                    .recordResponse(
                            registry.calls().open(), BranchesHeader.parse("\"1\";participant=\"hotel\";vote=prepared"));
        }
    }

    private static boolean waits(String property, Consumer<Bookings> call) {
        try (StubCoordinator coordinator = new StubCoordinator()) {
            coordinator.respondWith(request -> request.body().contains("\"decision\"")
                    ? new StubCoordinator.Response(200, "{\"status\":\"committing\",\"decision\":\"commit\"}")
                    : StubCoordinator.committing(request));
            run(coordinator, call, "concordat.await-completion=" + property);
            return coordinator.decisions().stream()
                    .anyMatch(request -> request.body().contains("\"completion\""));
        }
    }

    private static void run(StubCoordinator coordinator, Consumer<Bookings> call, String... properties) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ConcordatAutoConfiguration.class))
                .withBean(Bookings.class)
                .withPropertyValues(
                        "spring.application.name=travel",
                        "concordat.propagation.accept-unsigned=true",
                        "concordat.coordinator.urls=" + coordinator.url())
                .withPropertyValues(properties)
                .run(context -> call.accept(context.getBean(Bookings.class)));
    }

    @Test
    @Tag("slow")
    void methodReturnsOnlyAfterACommitOfThreeSeconds() {
        try (StubCoordinator coordinator = new StubCoordinator()) {
            run(coordinator, bookings -> {
                CompletableFuture<String> status =
                        new CompletableFuture<String>().completeOnTimeout("committed", 3, TimeUnit.SECONDS);
                coordinator.respondWith(request -> request.body().contains("\"decision\"")
                                || request.path().endsWith("/commit")
                        ? new StubCoordinator.Response(
                                200, "{\"status\":\"" + status.getNow("committing") + "\",\"decision\":\"commit\"}")
                        : StubCoordinator.committing(request));

                bookings.byDefault();

                assertThat(status).isDone();
            });
        }
    }

    @Test
    void doesNotWaitForAHazard() {
        try (StubCoordinator coordinator = new StubCoordinator()) {
            coordinator.respondWith(request -> new StubCoordinator.Response(200, """
                    {"status":"committing","decision":"commit",
                     "branches":[{"branch":"1","participant":"hotel","state":"hazard"}]}"""));

            run(coordinator, Bookings::byDefault);

            assertThat(coordinator.decisions())
                    .filteredOn(request -> request.body().contains("\"completion\""))
                    .hasSize(1);
        }
    }

    private static long listenerQueries(
            StubCoordinator.Response response, Consumer<Bookings> call, String... properties) {
        try (StubCoordinator coordinator = new StubCoordinator()) {
            coordinator.respondWith(request ->
                    request.path().equals(ListenerReport.PATH) ? response : StubCoordinator.committing(request));
            run(coordinator, call, properties);
            return coordinator.requests().stream()
                    .filter(request -> request.path().equals(ListenerReport.PATH))
                    .count();
        }
    }

    @Test
    @Tag("slow")
    void queriesOnlyListenersThatACalleeWillReport() {
        StubCoordinator.Response pending = new StubCoordinator.Response(200, "{\"complete\":false}");
        Consumer<Bookings> reported = bookings -> bookings.withListeners(OutcomeMarker.tag(7));

        assertThat(listenerQueries(pending, reported)).isBetween(2L, 30L);
        assertThat(listenerQueries(pending, reported, "concordat.await-completion=0s"))
                .isZero();
        assertThat(listenerQueries(pending, Bookings::byDefault)).isZero();
        assertThat(listenerQueries(new StubCoordinator.Response(404, "{}"), reported))
                .as("a proxy that does not forward the path")
                .isOne();
    }

    @Test
    void waitsForTheDecisionBudgetByDefault() {
        assertThat(awaitCompletionWith(Map.of())).hasSeconds(15);
        assertThat(awaitCompletionWith(Map.of("concordat.coordinator.decision-budget", "7s")))
                .hasSeconds(7);
        assertThat(awaitCompletionWith(Map.of("concordat.await-completion", "0s")))
                .isZero();
    }

    private static Duration awaitCompletionWith(Map<String, String> settings) {
        return new Binder(new MapConfigurationPropertySource(settings))
                .bindOrCreate("concordat", ConcordatProperties.class)
                .awaitCompletion();
    }

    @Test
    void attributeOverridesThePropertyInBothDirections() {
        assertThat(waits("1m", Bookings::byDefault)).isTrue();
        assertThat(waits("1m", Bookings::atDecision)).isFalse();
        assertThat(waits("0s", Bookings::atCompletion)).isTrue();
    }

    @Test
    void optionsKeepTheWaitAndRejectANegativeOne() {
        GlobalTransactionOptions options = GlobalTransactionOptions.DEFAULTS.withAwaitCompletion(Duration.ZERO);

        assertThat(options.withName("a").withLocks("b").awaitCompletion()).isZero();
        assertThatThrownBy(() -> options.withAwaitCompletion(Duration.ofMillis(-1)))
                .hasMessageContaining("negative");
    }
}
