package dev.concordat.verification.faults;

import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.Prepare;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

/** Keeps a branch prepared until the test decides it. */
@RestController
class StallController {

    private static final GlobalTransactionOptions EARLY_PREPARE =
            GlobalTransactionOptions.DEFAULTS.withPrepare(Prepare.ON_RETURN).withTimeout(Duration.ofMinutes(2));

    private final GlobalTransactionTemplate global;
    private final TransactionTemplate local;
    private final Entries entries;
    private final JdbcClient jdbc;
    private final Map<Long, CompletableFuture<Boolean>> decisions = new ConcurrentHashMap<>();

    StallController(GlobalTransactionTemplate global, TransactionTemplate local, Entries entries, JdbcClient jdbc) {
        this.global = global;
        this.local = local;
        this.entries = entries;
        this.jdbc = jdbc;
    }

    /** Writes an entry, and then ballast for that many seconds. Responds when the branch is prepared. */
    @PutMapping("/prepared/{purchase}/{seconds}")
    public void prepare(@PathVariable("purchase") long purchase, @PathVariable("seconds") int seconds) {
        CompletableFuture<Boolean> prepared = new CompletableFuture<>();
        CompletableFuture<Boolean> decision = new CompletableFuture<>();
        decisions.put(purchase, decision);
        CompletableFuture<Boolean> ended = CompletableFuture.supplyAsync(
                () -> global.execute(EARLY_PREPARE, transaction -> {
                    local.executeWithoutResult(status -> write(purchase, Duration.ofSeconds(seconds)));
                    prepared.complete(true);
                    if (!decision.join()) {
                        throw new IllegalStateException("aborted by the test");
                    }
                    return true;
                }),
                task -> new Thread(task).start());
        CompletableFuture.anyOf(prepared, ended).join();
    }

    private void write(long purchase, Duration ballast) {
        entries.add(purchase, "prepared");
        long start = System.nanoTime();
        while (System.nanoTime() - start < ballast.toNanos()) {
            jdbc.sql("insert into ballast (a) select md5(concat(n, ?)) from seed")
                    .param(System.nanoTime())
                    .update();
        }
    }

    @PutMapping("/decisions/{purchase}/{commit}")
    public void decide(@PathVariable("purchase") long purchase, @PathVariable("commit") boolean commit) {
        Objects.requireNonNull(decisions.remove(purchase)).complete(commit);
    }
}
