package dev.concordat.participant.internal.transaction.initiator;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Propagation;
import dev.concordat.participant.internal.coordinator.client.TestClients;
import dev.concordat.participant.internal.transaction.context.BranchScope;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.StubCoordinator.Response;
import dev.concordat.protocol.ParticipantName;
import dev.concordat.protocol.Vote;
import jakarta.persistence.EntityManager;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tests what a global transaction leaves in the EntityManager of a web request. */
class RequestEntityManagerTest {

    private static final Duration BUDGET = Duration.ofSeconds(20);

    private final StubCoordinator coordinator = new StubCoordinator();
    private final PlatformTransactionManager manager = Mockito.mock();
    private final GlobalTransactionTemplate template = Initiators.template(
            Initiators.of(
                    TestClients.of(
                            TestClients.settings(List.of(URI.create(coordinator.url())), null, BUDGET, BUDGET, BUDGET)),
                    new InitiatorSettings(
                            new ParticipantName("travel"), Duration.ofMinutes(1), BUDGET, BUDGET, Duration.ZERO)),
            List.of(manager));

    @AfterEach
    void stop() {
        TransactionSynchronizationManager.setActualTransactionActive(false);
        TransactionSynchronizationManager.unbindResourceIfPossible("factory");
        coordinator.close();
    }

    private static GlobalTransactionOptions options(Propagation propagation) {
        return GlobalTransactionOptions.DEFAULTS.withPropagation(propagation);
    }

    /** Has the effect of a local transaction that prepares. */
    private static void prepare() {
        BranchScope scope = BranchScope.current().orElseThrow();
        scope.branches().local().recordVote(scope.branches().local().open(), Vote.PREPARED);
    }

    private static GlobalTransactionOptions toleratingIoExceptions() {
        return GlobalTransactionOptions.DEFAULTS.withRollbackRules(List.of(), List.of(IOException.class));
    }

    /** Binds an EntityManager as a web request does, which shares it among all of its transactions. */
    private static EntityManager entityManagerOfTheRequest() {
        EntityManager entities = Mockito.mock();
        Mockito.when(entities.isOpen()).thenReturn(true);
        TransactionSynchronizationManager.bindResource("factory", new EntityManagerHolder(entities));
        return entities;
    }

    @Test
    void requestEntityManagerIsClearedWithoutACommit() {
        EntityManager entities = entityManagerOfTheRequest();

        assertThatThrownBy(() -> template.execute(options(Propagation.REQUIRED), transaction -> {
                    prepare();
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");
        Mockito.verify(entities).clear();

        coordinator.respondWith(request -> new Response(200, "{\"status\":\"aborting\",\"decision\":\"abort\"}"));
        assertThatThrownBy(() -> template.execute(options(Propagation.REQUIRED), transaction -> {
                    prepare();
                    return "done";
                }))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        Mockito.verify(entities, Mockito.times(2)).clear();
    }

    @Test
    void requestEntityManagerIsKeptAfterACommit() {
        EntityManager entities = entityManagerOfTheRequest();

        template.execute(options(Propagation.REQUIRED), transaction -> {
            prepare();
            return "done";
        });
        assertThatThrownBy(() -> template.execute(toleratingIoExceptions(), transaction -> {
                    prepare();
                    throw new IOException("checked");
                }))
                .hasMessage("checked");

        Mockito.verify(entities, Mockito.never()).clear();
    }
}
