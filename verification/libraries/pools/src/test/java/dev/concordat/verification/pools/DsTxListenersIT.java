package dev.concordat.verification.pools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.baomidou.dynamic.datasource.annotation.DsTxEventListener;
import com.baomidou.dynamic.datasource.tx.TransactionContext;
import dev.concordat.test.internal.coordinator.InMemoryCoordinator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.support.TransactionSynchronization;

/** Tests the listeners and synchronizations of dynamic-datasource's own transactions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class DsTxListenersIT {

    private final InMemoryCoordinator coordinator = new InMemoryCoordinator("concordat");
    private final ConfigurableApplicationContext context = start();
    private final RoutedShop.Notes notes = context.getBean(RoutedShop.Notes.class);
    private final List<String> received = new CopyOnWriteArrayList<>();

    record Event(List<String> received) {}

    static class Listeners {

        @DsTxEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void beforeCommit(Event event) {
            event.received().add("before");
        }

        @DsTxEventListener
        void afterCommit(Event event) {
            event.received().add("committed");
        }

        @DsTxEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        void afterRollback(Event event) {
            event.received().add("rolled back");
        }
    }

    private ConfigurableApplicationContext start() {
        return RoutedShop.start(RoutedShop.arguments(
                coordinator.url(),
                Map.of("master", RoutedDatabases.create(Server.POSTGRESQL)),
                "spring.main.sources=" + Listeners.class.getName(),
                "concordat.await-completion=1m"));
    }

    @BeforeEach
    void reset() {
        received.clear();
    }

    @AfterAll
    void stop() {
        try (coordinator) {
            context.close();
        }
    }

    private void publish() {
        context.publishEvent(new Event(received));
    }

    private void abortAndThenCommit(Runnable work) {
        assertThatThrownBy(() -> notes.global(() -> {
                    notes.acrossSources(work);
                    throw new IllegalStateException("planned");
                }))
                .hasMessage("planned");
        notes.global(() -> {
            notes.acrossSources(work);
            received.add("returned");
        });
    }

    private void assertReceives(String... events) {
        await().until(() -> received.size() >= events.length);
        assertThat(received).containsExactly(events);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void listenersFollowTheGlobalOutcome(boolean writes) {
        abortAndThenCommit(() -> {
            publish();
            if (writes) {
                notes.insert("event");
            }
        });

        assertReceives("before", "rolled back", "before", "returned", "committed");
    }

    @Test
    void synchronizationFollowsTheGlobalOutcome() {
        abortAndThenCommit(() -> {
            notes.insert("callback");
            TransactionContext.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    received.addAll(notes.find("callback"));
                }
            });
        });

        assertReceives("returned", "callback");
    }

    @Test
    void refusedCommitLeavesTheThreadsLaterListenersWorking() {
        assertThatThrownBy(() -> notes.global(() -> notes.acrossSources(() -> {
                    publish();
                    notes.insert("refused");
                    assertThatThrownBy(() -> notes.insert("x".repeat(200))).isNotNull();
                })))
                .isNotNull();

        notes.acrossSources(this::publish);

        assertReceives("before", "rolled back", "before", "committed");
    }
}
