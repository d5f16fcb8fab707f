package dev.concordat.participant.internal.recovery.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.inOrder;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.concordat.participant.internal.jdbc.datasource.BranchAdmission;
import dev.concordat.participant.internal.jdbc.datasource.DataSourceRegistry;
import dev.concordat.participant.internal.jdbc.datasource.RegisteredDatabases;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import dev.concordat.participant.internal.recovery.delivery.OrderDelivery;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.InOrder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.support.StaticApplicationContext;

class ParticipantLifecycleTest {

    private static final int LIMIT = 10_000;

    private final ApplicationContext context = new StaticApplicationContext();
    private final DataSourceRegistry registry = mock();
    private final BranchAdmission admission = mock();
    private final Runnable resolver = mock();
    private final Runnable started = mock();
    private final OrderDelivery orderDelivery = mock();
    private final ParticipantLifecycle lifecycle = new ParticipantLifecycle(
            context,
            new RegisteredDatabases(registry),
            new CoordinatorContact(Duration.ZERO),
            resolver,
            () -> orderDelivery,
            started,
            Duration.ofMillis(20));

    ParticipantLifecycleTest() {
        when(registry.admission()).thenReturn(admission);
    }

    @AfterEach
    void stop() {
        lifecycle.destroy();
    }

    @Test
    void repeatsRecoveryAndTheDatabaseChecks() {
        lifecycle.start();

        verify(resolver, timeout(LIMIT).atLeast(2)).run();
        verify(registry, timeout(LIMIT).atLeast(2)).checkDatabases();
        verify(admission, timeout(LIMIT).atLeast(2)).scanOnShortage();
    }

    @Test
    void theFirstBranchStartsDeliveryOnce() {
        lifecycle.beforeFirstBranch(OwningCluster.STANDARD);
        lifecycle.start();

        InOrder order = inOrder(orderDelivery);
        order.verify(orderDelivery, times(1)).start();
        order.verify(orderDelivery).renewForBranch(OwningCluster.STANDARD);
        order.verifyNoMoreInteractions();
    }

    @Test
    void registersTheUrlWhenItsOwnContextIsRefreshed() {
        lifecycle.start();
        lifecycle.onApplicationEvent(new ContextRefreshedEvent(new StaticApplicationContext()));
        verify(started, never()).run();

        lifecycle.onApplicationEvent(new ContextRefreshedEvent(context));

        InOrder order = inOrder(started, orderDelivery);
        order.verify(started).run();
        order.verify(orderDelivery).renewAsync();
    }

    @Test
    void aClosingContextKeepsDeliveryUntilItsBeansAreDestroyed() {
        lifecycle.start();
        lifecycle.onApplicationEvent(new ContextClosedEvent(context));

        lifecycle.stop();
        verify(orderDelivery).drain();
        verify(orderDelivery, never()).stop();

        lifecycle.destroy();
        verify(orderDelivery).stop();
    }

    @Test
    void aStoppedContextRegistersAgainWhenItRestarts() {
        lifecycle.start();
        lifecycle.stop();
        verify(orderDelivery).stop();
        assertThat(lifecycle.isRunning()).isFalse();

        lifecycle.start();

        verify(orderDelivery, times(2)).start();
    }
}
