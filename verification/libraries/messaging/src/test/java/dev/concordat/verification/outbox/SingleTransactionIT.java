package dev.concordat.verification.outbox;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.UnknownOutcomeException;
import dev.concordat.test.ConcordatTest;
import dev.concordat.test.ConcordatTester;
import dev.concordat.test.PublishedMessage;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;

/** Tests messages and listeners with  the test kit. */
@SpringBootTest(properties = "spring.autoconfigure.exclude=" + Shop.JPA)
@ConcordatTest(stubbedBrokers = true)
@Import(SingleTransactionIT.Listeners.class)
@DirtiesContext
@Tag("slow")
class SingleTransactionIT {

    private static final Database DATABASE = PostgresServer.shared().createDatabase();

    @Autowired
    private ConcordatTester concordat;

    @Autowired
    private Shop.Work work;

    @Autowired
    private RabbitTemplate rabbit;

    @Autowired
    private ApplicationEventPublisher events;

    record Placed(List<String> outcomes) {}

    static class Listeners {

        @TransactionalEventListener
        void afterCommit(Placed event) {
            event.outcomes().add("committed");
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        void afterRollback(Placed event) {
            event.outcomes().add("rolled back");
        }
    }

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Shop.use(DATABASE, registry);
    }

    private void sendInEveryWay() {
        rabbit.convertAndSend("1");
        work.local(() -> rabbit.convertAndSend("2"));
        work.readOnly(() -> rabbit.convertAndSend("3"));
        rabbit.convertAndSend("4");
        work.local(() -> rabbit.convertAndSend("5"));
    }

    @Test
    void messagesOfOneRequestCommitInOneBranchAndInOrder() {
        work.global(this::sendInEveryWay);

        assertThat(concordat.transactions().get(0).branches()).hasSize(1);
        assertThat(concordat.publishedMessages())
                .extracting(PublishedMessage::text)
                .containsExactly("1", "2", "3", "4", "5");
    }

    @Test
    void abortPublishesNothing() {
        concordat.abortNextCommit();

        assertThatThrownBy(() -> work.global(this::sendInEveryWay))
                .isInstanceOf(GlobalTransactionAbortedException.class);

        assertThat(concordat.publishedMessages()).isEmpty();
    }

    private void placeWithUnknownOutcome(List<String> outcomes) {
        assertThatThrownBy(() -> work.global(() -> {
                    events.publishEvent(new Placed(outcomes));
                    rabbit.convertAndSend("placed");
                }))
                .isInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void listenerWaitsUntilAnUnknownOutcomeIsResolved() {
        List<String> outcomes = new CopyOnWriteArrayList<>();

        concordat.loseNextCommitRequest();
        placeWithUnknownOutcome(outcomes);
        await().until(() -> outcomes.size() == 1);
        concordat.loseNextCommitResponse();
        placeWithUnknownOutcome(outcomes);
        await().until(() -> outcomes.size() == 2);

        assertThat(outcomes).containsExactly("rolled back", "committed");
    }

    @Test
    void listenerWaitsUntilItsDatabaseShowsTheCommit() {
        List<String> outcomes = new CopyOnWriteArrayList<>();

        concordat.holdPhaseTwo();
        work.global(() -> {
            events.publishEvent(new Placed(outcomes));
            rabbit.convertAndSend("placed");
        });
        assertThat(outcomes).isEmpty();
        concordat.releasePhaseTwo();

        await().until(() -> outcomes.equals(List.of("committed")));
    }
}
