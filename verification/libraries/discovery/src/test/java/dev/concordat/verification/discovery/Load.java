package dev.concordat.verification.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionTemplate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.web.client.RestClient;

/** Runs global transactions that add a number to one service and its negative to another, until it is closed or one fails. */
final class Load implements AutoCloseable {

    private static final int CALLERS = 2;
    private static final int PROGRESS = 20;

    private final ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    private final AtomicInteger ids = new AtomicInteger();
    private final Set<Integer> committed = ConcurrentHashMap.newKeySet();
    private final List<RuntimeException> failures = new CopyOnWriteArrayList<>();
    private volatile boolean running = true;

    Load(ApplicationContext initiator, ApplicationContext callee) {
        GlobalTransactionTemplate transactions = initiator.getBean(GlobalTransactionTemplate.class);
        Ledger.Entries local = initiator.getBean(Ledger.Entries.class);
        RestClient remote = initiator
                .getBean(RestClient.Builder.class)
                .baseUrl("http://127.0.0.1:" + callee.getEnvironment().getProperty("local.server.port"))
                .build();
        for (int caller = 0; caller < CALLERS; caller++) {
            threads.execute(() -> repeat(id -> transactions.execute(transaction -> {
                remote.post().uri("/entries/{id}", id).retrieve().toBodilessEntity();
                local.add(-id);
                return id;
            })));
        }
    }

    private void repeat(IntConsumer transaction) {
        try {
            while (running) {
                int id = ids.incrementAndGet();
                transaction.accept(id);
                committed.add(id);
            }
        } catch (RuntimeException e) {
            failures.add(e);
        }
    }

    /** Waits for further commits, and fails if any transaction has failed. */
    void awaitProgress() {
        int target = committed.size() + PROGRESS;
        await().atMost(Workspace.LIMIT).until(() -> !failures.isEmpty() || committed.size() >= target);
        assertThat(failures).isEmpty();
    }

    /** Stops the load and returns the committed numbers in order. */
    List<Integer> finish() {
        close();
        assertThat(failures).isEmpty();
        return committed.stream().sorted().toList();
    }

    @Override
    public void close() {
        running = false;
        threads.close();
    }
}
