package dev.concordat.verification.conversations.bank;

import static dev.concordat.verification.conversations.bank.Transfer.LOCAL;
import static dev.concordat.verification.conversations.bank.Transfer.PAUSE;
import static dev.concordat.verification.conversations.bank.TransferController.COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.concordat.verification.site.ServiceProcess;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.JavaProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that three banks with default pools, JPA and open-in-view commit all transfers of many concurrent callers. */
@Tag("campaign")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConversationLoadIT {

    private static final int CALLERS = 64;
    private static final int ROUNDS = 2;

    private final Banks banks = new Banks(true);
    private final List<Database> databases =
            Stream.of("load_a", "load_b", "load_c").map(Banks::createDatabase).toList();
    private final List<JavaProcess> processes = databases.stream()
            .map(database -> banks.start(database.name(), database, Map.of()))
            .toList();

    ConversationLoadIT() throws IOException {}

    @BeforeAll
    void start() {
        processes.forEach(ServiceProcess::awaitReady);
    }

    @AfterAll
    void stop() {
        banks.close();
    }

    @BeforeEach
    void clear() {
        databases.forEach(database -> SharedServers.execute(database, "update account set postings = 0"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/prepared", "/plain"})
    void thirdServiceTransfersInBothDirections(String statement) {
        assertAllCommit(caller -> post(
                2,
                "/conversation",
                Transfer.of(caller, url(caller % 2) + statement, url((caller + 1) % 2) + statement)));

        assertPostings(ROUNDS, 0, 1);
    }

    @ParameterizedTest
    @CsvSource({
        "/conversation, false",
        "/conversation, true",
        "/one-local-transaction, false",
        "/one-local-transaction, true",
        "/read-then-conversation, false",
        "/read-then-one-local-transaction, false"
    })
    void twoServicesTransferToEachOther(String path, boolean callsFirst) {
        assertAllCommit(caller -> {
            String other = url((caller + 1) % 2);
            return post(
                    caller % 2,
                    path,
                    callsFirst ? Transfer.of(caller, other, LOCAL) : Transfer.of(caller, LOCAL, other));
        });

        assertPostings(ROUNDS, 0, 1);
    }

    @Test
    void threeServicesTransferInAllOrders() {
        assertAllCommit(caller -> {
            int direction = 1 + caller % 2;
            Transfer transfer =
                    Transfer.of(caller, LOCAL, url((caller + direction) % 3), url((caller + 2 * direction) % 3));
            return post(caller % 3, "/conversation", transfer);
        });

        assertPostings(ROUNDS, 0, 1, 2);
    }

    @Test
    void laterCallsAndPlainRequestsPassTheWaitingFirstCalls() {
        int paused = Banks.ACCOUNTS - 1;
        List<CompletableFuture<String>> outcomes = new ArrayList<>();
        outcomes.add(post(2, "/conversation", Transfer.of(paused, url(0), PAUSE, url(0))));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> post(2, "/paused/" + paused, "").join().equals("true"));
        // Four of these wait for the row of the paused transfer, and the others for a connection.
        IntStream.range(1, CALLERS)
                .forEach(caller -> outcomes.add(post(2, "/conversation", Transfer.of(paused, url(0)))));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> SharedServers.query(
                                        databases.getFirst(),
                                        "select pid from pg_stat_activity where datname = current_database()"
                                                + " and wait_event_type = 'Lock'")
                                .size()
                        == 4);

        assertThat(post(0, "/read", "").join()).isEqualTo(String.valueOf(Banks.ACCOUNTS));
        post(2, "/resume/" + paused, "").join();

        assertThat(outcomes.stream().map(CompletableFuture::join)).containsOnly(COMMITTED);
        assertThat(Banks.postings(databases.getFirst()).get(paused)).isEqualTo(CALLERS + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/key", "/key-in-conversation"})
    void callsWithDifferentKeysUpdateOneRow(String path) {
        List<CompletableFuture<String>> outcomes = IntStream.range(0, 16)
                .mapToObj(caller -> post(0, path, Transfer.of(0, LOCAL)))
                .toList();

        assertThat(outcomes.stream().map(CompletableFuture::join)).containsOnly(COMMITTED);
        assertThat(Banks.postings(databases.getFirst()).getFirst()).isEqualTo(16);
    }

    private String url(int bank) {
        return processes.get(bank).url().toString();
    }

    private CompletableFuture<String> post(int bank, String path, Object body) {
        return banks.post(processes.get(bank), path, body);
    }

    /** Each caller repeats its transfer, and stops at its first failure. */
    private static void assertAllCommit(IntFunction<CompletableFuture<String>> transfer) {
        List<CompletableFuture<String>> outcomes = IntStream.range(0, CALLERS)
                .mapToObj(caller -> repeat(transfer, caller, ROUNDS))
                .toList();
        assertThat(outcomes.stream().map(CompletableFuture::join)).containsOnly(COMMITTED);
    }

    private static CompletableFuture<String> repeat(
            IntFunction<CompletableFuture<String>> transfer, int caller, int rounds) {
        return transfer.apply(caller)
                .thenCompose(outcome -> rounds > 1 && outcome.equals(COMMITTED)
                        ? repeat(transfer, caller, rounds - 1)
                        : CompletableFuture.completedFuture(outcome));
    }

    private void assertPostings(int expected, int... inBanks) {
        for (int bank : inBanks) {
            assertThat(Banks.postings(databases.get(bank)).subList(0, CALLERS))
                    .isEqualTo(Collections.nCopies(CALLERS, expected));
        }
    }
}
