package dev.concordat.verification.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.TimedLock;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** Tests TCC handlers that take the timed lock of their try, whose release waits for them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LockedHandlersIT {

    private static final Duration WAIT = Duration.ofSeconds(30);

    @AutoClose
    private final ConfigurableApplicationContext service = Applications.start(
            Applications.settings("locked-handlers", SharedServers.shared().createDatabase("locked_handlers")),
            Stock.class);

    private final Stock stock = service.getBean(Stock.class);
    private final GlobalTransactionTemplate template = service.getBean(GlobalTransactionTemplate.class);

    static class Stock {

        private final ApplicationContext beans;
        private final List<String> steps = new CopyOnWriteArrayList<>();

        Stock(ApplicationContext beans) {
            this.beans = beans;
        }

        @TccBranch(name = "reserve", confirm = "confirm", cancel = "cancel")
        public void reserve(String item) {
            underLock("try", item);
        }

        void confirm(String item) {
            underLock("confirm", item);
        }

        void cancel(String item) {
            underLock("cancel", item);
        }

        public List<String> steps() {
            return steps;
        }

        private void underLock(String step, String item) {
            Lock lock = beans.getBean(LockRegistry.class).obtain(item);
            lock.lock();
            try {
                steps.add(step + " " + item);
            } finally {
                lock.unlock();
            }
        }
    }

    @Test
    void confirmAcquiresTheLockBeforeTheNextHolder() throws InterruptedException {
        template.execute(transaction -> {
            stock.reserve("apple");
            return true;
        });

        assertThat(stepsAtNextGrant("apple")).contains("try apple", "confirm apple");
    }

    @Test
    void cancelAcquiresTheLockBeforeTheNextHolder() throws InterruptedException {
        assertThatThrownBy(() -> template.execute(transaction -> {
                    stock.reserve("pear");
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");

        assertThat(stepsAtNextGrant("pear")).contains("try pear", "cancel pear");
    }

    private List<String> stepsAtNextGrant(String item) throws InterruptedException {
        TimedLock next = service.getBean(DistributedLocks.class)
                .tryAcquire(item, WAIT, WAIT)
                .orElseThrow();
        try (next) {
            return List.copyOf(stock.steps());
        }
    }
}
