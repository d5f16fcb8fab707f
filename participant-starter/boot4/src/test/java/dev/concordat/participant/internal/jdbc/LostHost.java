package dev.concordat.participant.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.internal.transaction.branch.Order;
import dev.concordat.protocol.AbortResult;
import dev.concordat.protocol.CommitResult;
import dev.concordat.protocol.Vote;
import dev.concordat.verification.support.Database;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A failover after which the former primary never responds, while a service has open and prepared branches there. */
public final class LostHost {

    /** Less than the timeout of the transactions. */
    private static final Duration LIMIT = Duration.ofSeconds(40);

    private static final int POOL_SIZE = 16;

    /** As many as the pool has places for. */
    private static final int OPEN = 8;

    private LostHost() {}

    /** Runs the failover, after which the table {@code note} has the texts "prepared" and "later". */
    public static void verify(Database database, int primaryPort, int successorPort, Runnable promote) {
        try (MovingHost host = new MovingHost(primaryPort);
                PooledService service = new PooledService(Map.of("bank", host.route(database)), POOL_SIZE)) {
            BranchKey prepared = service.call(insert("prepared"), "bank").get(0);
            List<BranchKey> open = IntStream.range(0, OPEN)
                    .mapToObj(n -> service.hold(insert("open " + n), "bank"))
                    .toList();

            host.drop();
            // The first one gets no order, as if its initiator were still working.
            List<CompletableFuture<Object>> votes = open.stream()
                    .skip(1)
                    .map(key -> service.sendAsync(Order.PREPARE, key))
                    .toList();
            CompletableFuture<Object> commit = service.sendAsync(Order.COMMIT, prepared);
            assertThat(commit).failsWithin(LIMIT).withThrowableThat().withMessageContaining("database");
            assertThat(service.health().getDetails().toString()).contains("databaseProblem=the database");
            promote.run();
            host.moveTo(successorPort);

            await().atMost(LIMIT).until(() -> votes.stream().allMatch(CompletableFuture::isDone));
            assertThat(votes).noneMatch(vote -> !vote.isCompletedExceptionally() && vote.join() == Vote.PREPARED);
            assertThat(service.deliver(Order.COMMIT, prepared)).isEqualTo(CommitResult.DONE);
            await().atMost(LIMIT).until(() -> service.heldTransactions() == 0);
            BranchKey later = await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> service.hold(insert("later"), "bank"), Objects::nonNull);
            assertThat(service.deliver(Order.PREPARE, later)).isEqualTo(Vote.PREPARED);
            assertThat(service.deliver(Order.COMMIT, later)).isEqualTo(CommitResult.DONE);
            assertThat(open)
                    .allSatisfy(
                            key -> assertThat(service.deliver(Order.ABORT, key)).isEqualTo(AbortResult.DONE));
            assertThat(service.health().getDetails().toString()).doesNotContain("databaseProblem");
        }
    }

    private static String insert(String text) {
        return "insert into note (text) values ('" + text + "')";
    }
}
