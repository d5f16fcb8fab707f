package dev.concordat.participant.internal.recovery.lifecycle;

import dev.concordat.participant.internal.recovery.BackgroundWork;
import dev.concordat.participant.internal.recovery.CoordinatorContact;
import dev.concordat.participant.internal.recovery.delivery.OrderDelivery;
import dev.concordat.participant.internal.transaction.branch.OwningCluster;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Runs phase two and recovery for as long as application code can use a transaction. They start with the first lifecycle phase, or
 * earlier with the first branch. When the context closes they stop only after the beans that use a DataSource are destroyed.
 */
public final class ParticipantLifecycle
        implements SmartLifecycle, ApplicationListener<ApplicationContextEvent>, DisposableBean {

    /** Before web servers, listener containers and schedulers. */
    private static final int PHASE = Integer.MIN_VALUE + 1_000;

    private static final int TASKS = 3;

    private final ApplicationContext context;
    private final LocalDatabases databases;
    private final CoordinatorContact contact;
    private final Runnable resolver;
    private final Supplier<@Nullable OrderDelivery> deliveryFactory;
    private final Runnable onStarted;
    private final Duration interval;
    private volatile @Nullable BackgroundWork work;
    private volatile @Nullable OrderDelivery orderDelivery;
    private volatile boolean closing;

    /**
     * Creates a lifecycle that is not running yet.
     *
     * @param deliveryFactory creates a delivery for each start; returns null if this service cannot participate
     * @param onStarted runs when the web server has its port
     */
    public ParticipantLifecycle(
            ApplicationContext context,
            LocalDatabases databases,
            CoordinatorContact contact,
            Runnable resolver,
            Supplier<@Nullable OrderDelivery> deliveryFactory,
            Runnable onStarted,
            Duration interval) {
        this.context = context;
        this.databases = databases;
        this.contact = contact;
        this.resolver = resolver;
        this.deliveryFactory = deliveryFactory;
        this.onStarted = onStarted;
        this.interval = interval;
    }

    /** Returns the delivery; null before the start and after the stop. */
    @Nullable
    public OrderDelivery delivery() {
        return orderDelivery;
    }

    public void ifRunning(Consumer<OrderDelivery> action) {
        OrderDelivery running = orderDelivery;
        if (running != null) {
            action.accept(running);
        }
    }

    /** Starts, if a branch begins while beans are still being created, and registers this instance. */
    public void beforeFirstBranch(OwningCluster cluster) {
        if (!closing) {
            start();
        }
        ifRunning(running -> running.renewForBranch(cluster));
    }

    @Override
    public synchronized void start() {
        if (work != null) {
            return;
        }
        BackgroundWork scheduler = new BackgroundWork(TASKS);
        work = scheduler;
        orderDelivery = deliveryFactory.get();
        ifRunning(OrderDelivery::start);
        contact.setRenewal(cluster -> ifRunning(running -> running.renewForBranch(cluster)));
        scheduler.repeat("resolve branches in doubt", interval, resolver);
        databases.schedule(scheduler, interval);
    }

    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        if (!context.equals(event.getApplicationContext())) {
            return;
        }
        if (event instanceof ContextRefreshedEvent) {
            onStarted.run();
            ifRunning(OrderDelivery::renewAsync);
        } else if (event instanceof ContextClosedEvent) {
            closing = true;
        }
    }

    @Override
    public void stop() {
        if (closing) {
            drainWith(OrderDelivery::drain);
        } else {
            destroy();
        }
    }

    @Override
    public synchronized void destroy() {
        BackgroundWork running = work;
        if (running != null) {
            drainWith(OrderDelivery::stop);
            running.close();
            orderDelivery = null;
            work = null;
        }
    }

    private void drainWith(Consumer<OrderDelivery> step) {
        databases.setDraining(true);
        try {
            ifRunning(step);
        } finally {
            databases.setDraining(false);
        }
    }

    @Override
    public boolean isRunning() {
        return work != null;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
