package dev.concordat.verification.soak;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.lock.DistributedLocks;
import dev.concordat.participant.lock.FencingTokens;
import dev.concordat.participant.lock.TimedLock;
import java.time.Duration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A service with the features that the sample lacks. It runs as a process; {@code peer} is the port of an instance to call. */
@EnableAutoConfiguration
@RestController
@EnableAsync
@EnableCaching
@Import({Items.class, Purchases.class, PurchaseLines.class, OrderEvents.class, Aborts.class})
public class OrderService {

    private static final Duration LOCK_TTL = Duration.ofSeconds(10);

    private final Items items;
    private final RestClient http;
    private final DistributedLocks locks;
    private final FencingTokens tokens;

    OrderService(Items items, RestClient.Builder http, DistributedLocks locks, FencingTokens tokens) {
        this.items = items;
        this.http = http.build();
        this.locks = locks;
        this.tokens = tokens;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(OrderService.class, arguments);
    }

    @PostMapping("/early-prepare")
    @GlobalTransactional(prepare = Prepare.ON_RETURN)
    public void earlyPrepare(String order, int peer) {
        items.add(order, 1);
        call(peer, "add", order, 2);
    }

    @PostMapping("/conversation")
    @GlobalTransactional
    public void conversation(String order, int peer) {
        call(peer, "add", order, 1);
        call(peer, "copy", order, 2);
    }

    @PostMapping("/one-phase")
    @GlobalTransactional
    @Transactional
    public void onePhase(String order) {
        items.add(order, 1);
        items.add(order, 2);
    }

    /** Releases one lock, and leaves another with a unique name to expire. */
    @PostMapping("/timed-locks")
    @Transactional
    public void timedLocks(String order) {
        if (locks.tryAcquire(order, LOCK_TTL).isEmpty()) {
            throw new IllegalStateException("The new lock " + order + " is already held");
        }
        try (TimedLock lock = locks.tryAcquire("orders", LOCK_TTL).orElseThrow()) {
            tokens.check(lock);
            items.add(order, 1);
            items.add(order, 2);
        }
    }

    @PostMapping("/saga")
    @GlobalTransactional(saga = true)
    public void saga(String order, int peer) {
        items.reserve(order, 1);
        call(peer, "reserve", order, 2);
    }

    @PostMapping("/cancelled-saga")
    @GlobalTransactional(saga = true)
    public void cancelledSaga(String order, int peer) {
        saga(order, peer);
        throw new Aborts.CancelledException();
    }

    /** The timeout exceeds {@code max-lifetime}, as that of a long saga does, and ends during the next burst. */
    @PostMapping("/suspend")
    @GlobalTransactional(saga = true, timeout = Settings.BURST_SECONDS + "s", locks = "#order")
    public String suspend(String order) {
        items.reserve(order, 1);
        return GlobalTransactionContext.current().orElseThrow().suspend().value();
    }

    @PostMapping("/resume")
    @GlobalTransactional(resume = "#saga", idempotencyKey = "#order", timeout = "10s")
    public void resume(String order, String saga) {
        items.reserve(order, 2);
    }

    private void call(int peer, String action, String order, int line) {
        http.post()
                .uri("http://127.0.0.1:" + peer + "/items/{action}?order={order}&line={line}", action, order, line)
                .retrieve()
                .toBodilessEntity();
    }
}
