package dev.concordat.participant.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.internal.transaction.branch.BranchRegistry;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.protocol.BranchesHeader;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests that a transaction's own wait for completion overrides the property. */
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
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(ConcordatAutoConfiguration.class))
                    .withBean(Bookings.class)
                    .withPropertyValues(
                            "spring.application.name=travel",
                            "concordat.propagation.accept-unsigned=true",
                            "concordat.coordinator.urls=" + coordinator.url(),
                            "concordat.await-completion=" + property)
                    .run(context -> call.accept(context.getBean(Bookings.class)));
            return coordinator.decisions().stream()
                    .anyMatch(request -> request.body().contains("\"completion\""));
        }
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
