package dev.concordat.verification.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.concordat.verification.faults.Customers.Caller;
import dev.concordat.verification.faults.PausingProxy.Point;
import dev.concordat.verification.stack.Cluster;
import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.NeedsLocalMySql;
import dev.concordat.verification.support.Nginx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects faults into one {@link Shop}, and audits it after each. Every case has both kinds of {@link Caller}. {@code -Dcrash.ways=all} runs
 * all cases, and CI a selection.
 */
@Tag("slow")
@Tag("crash")
@NeedsLocalMySql
class HeldBranchFaultsIT {

    private static final boolean FULL = !System.getProperty("crash.ways", "").isEmpty();
    private static final int ROUNDS = FULL ? 6 : 2;

    @AutoClose
    private static Shop shop;

    @AutoClose
    private static Customers customers;

    private static Audit audit;

    @BeforeAll
    static void start() throws IOException {
        assumeTrue(Nginx.isInstalled(), "nginx is not installed");
        shop = new Shop();
        customers = new Customers(shop);
        customers.buyUntilCommitted();
        audit = new Audit(shop, customers);
        audit.verify();
    }

    @AfterEach
    void shopRecoversAndPassesTheAudit() {
        customers.resume();
        customers.buyUntilCommitted();
        audit.verify();
    }

    static Stream<Role> roles() {
        return Stream.of(Role.values()).filter(role -> FULL || role != Role.ORDER);
    }

    /** Every other kill waits until several branches are prepared, which the server then has to recover. */
    @ParameterizedTest
    @MethodSource("roles")
    void databaseKillsUnderLoadLoseNoCommit(Role role) {
        ShopService victim = shop.service(role);
        customers.underLoad(() -> {
            for (int round = 0; round < ROUNDS; round++) {
                customers.awaitCommits(12);
                if (round % 2 == 0) {
                    Future<Boolean> paused = victim.proxy().pauseAt(Point.COMMIT);
                    await().atMost(Shop.LIMIT)
                            .until(() -> paused.isDone() && victim.server().preparedBranches() >= 5);
                }
                Fault.KILL_DATABASE.during(victim, shop::resume);
            }
        });
    }

    /**
     * HikariCP lends a closed connection only within half a second of its last use. Closing it at the begin has the same
     * effect on a machine of any speed.
     */
    @ParameterizedTest
    @MethodSource("roles")
    void closedPooledConnectionsCauseNoPartialCommit(Role role) {
        ShopService victim = shop.service(role);
        for (int round = 0; round < ROUNDS / 2; round++) {
            for (Caller caller : Caller.values()) {
                customers.buyUntilCommitted(caller, shop.calleeUrls());
                Fault.CLOSE_CONNECTIONS.during(victim, () -> customers.buy(caller));
                customers.buyUntilCommitted(caller, shop.calleeUrls());
                long id = customers.beginAndPause(caller, shop.calleeUrls(), victim, Point.BEGIN);
                Fault.CLOSE_CONNECTIONS.during(victim, shop::resume);
                customers.response(id);
            }
        }
    }

    static Stream<Arguments> faults() {
        return FULL
                ? roles().flatMap(role -> Stream.of(Fault.values()).map(fault -> Arguments.of(role, fault)))
                : Stream.of(
                        Arguments.of(Role.STOCK, Fault.KILL_INSTANCE),
                        Arguments.of(Role.PAYMENT, Fault.FREEZE_DATABASE));
    }

    /** One fault hits three purchases of each caller. It lasts until the other services have given up their held branches. */
    @ParameterizedTest
    @MethodSource("faults")
    void purchasesStayAtomicBetweenCallsDuringTheVoteAndAfterIt(Role role, Fault fault) {
        ShopService victim = shop.service(role);
        // The initiator prepares its own branch before the voting round.
        ShopService voter = role == Role.ORDER ? shop.service(Role.STOCK) : victim;
        List<String> calls = shop.holderUrls();
        long plainBetweenCalls = customers.beginAndPausePlainCaller(calls);
        long betweenCalls =
                customers.beginAndPause(Caller.INITIATOR, calls, shop.service(Role.ORDER), Point.SECOND_PART);
        long decided = customers.beginAndPause(Caller.INITIATOR, calls, victim, Point.COMMIT);
        // The same pause keeps this decision from the victim's database.
        long plainDecided = customers.buyUntilCommitted(Caller.PLAIN, calls);
        customers.beginAndPause(Caller.INITIATOR, calls, voter, Point.PREPARED);
        customers.beginAndPause(Caller.PLAIN, calls, victim, Point.PREPARED);

        fault.during(victim, () -> {
            customers.resume();
            shop.services().stream().filter(other -> other.role() != role).forEach(Audit::awaitNoConversation);
        });

        assertThat(audit.verify()).contains(decided, plainDecided).doesNotContain(betweenCalls, plainBetweenCalls);
    }

    static Stream<Boolean> leaderKilled() {
        return FULL ? Stream.of(false, true) : Stream.of(true);
    }

    /**
     * A third purchase, of a plain caller, has no duplicate and commits with calls that two leaders have recorded. A slow election
     * can abort any of them for another reason. The case is then repeated.
     */
    @ParameterizedTest(name = "killed, not frozen: {0}")
    @MethodSource("leaderKilled")
    void newLeaderRejectsTheReceiptsOfADuplicatedCall(boolean killed) {
        List<String> calls = new ArrayList<>(shop.holderUrls());
        // Before the stock service holds a branch, so that its second instance does not forward the repeat.
        calls.add(1, shop.duplicatingUrl());
        List<String> responses = List.of();
        String spanningResponse = "";
        for (int attempt = 0; attempt < 5; attempt++) {
            JavaProcess leader = awaitLeader(shop.coordinators());
            long spanning = customers.beginAndPausePlainCaller(shop.holderUrls());
            List<Long> duplicated = Stream.of(Caller.values())
                    .map(caller -> customers.beginAndPause(caller, calls, shop.service(Role.PAYMENT), Point.PREPARED))
                    .toList();
            BiConsumer<JavaProcess, Runnable> fault = killed ? Fault::whileKilled : Fault::whileFrozen;
            fault.accept(leader, () -> {
                awaitLeader(shop.coordinators().stream()
                        .filter(node -> !node.equals(leader))
                        .toList());
                customers.resume();
                duplicated.forEach(customers::response);
                customers.response(spanning);
            });
            assertThat(audit.verify()).doesNotContainAnyElementsOf(duplicated);
            responses = duplicated.stream().map(customers::response).toList();
            spanningResponse = customers.response(spanning);
            if (spanningResponse.equals(ShopController.COMMITTED)
                    && responses.stream().allMatch(response -> response.contains("lost-call"))) {
                break;
            }
        }
        assertThat(responses)
                .allSatisfy(response ->
                        assertThat(response).startsWith(ShopController.ABORTED).contains("lost-call"));
        assertThat(spanningResponse).isEqualTo(ShopController.COMMITTED);
    }

    private static JavaProcess awaitLeader(List<JavaProcess> candidates) {
        return await().atMost(Shop.LIMIT)
                .until(new Cluster(candidates)::leader, Optional::isPresent)
                .orElseThrow();
    }
}
