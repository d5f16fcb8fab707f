package dev.concordat.participant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.internal.recovery.UnfitDatabaseException;
import dev.concordat.participant.testapp.Journeys;
import dev.concordat.participant.testapp.Notes;
import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.PostgresServer;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a participant's background work: inquiries, leases and database checks. */
@Tag("slow")
@Tag("postgresql")
class RecoveryIT {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final StubCoordinator coordinator = new StubCoordinator();

    @AfterEach
    void stop() {
        coordinator.close();
    }

    @Test
    void inDoubtBranchWaitsForTheOutcomeAndFinishesAfterARestart() throws Exception {
        Database database = PostgresServer.shared().createDatabase();
        try (RunningNotes first = RunningNotes.start(database, "bank", coordinator)) {
            first.bean(Journeys.class).run(() -> first.bean(Notes.class).write("a"));
            assertThat(first.prepared()).hasSize(1);
        }
        coordinator.respondWith(request -> StubCoordinator.answering(request, "pending"));
        try (RunningNotes second = RunningNotes.start(
                database,
                "bank",
                coordinator,
                "concordat.recovery.grace=0s",
                "concordat.recovery.interval=50ms",
                "concordat.recovery.start-wait=1s")) {
            await().atMost(LIMIT)
                    .until(() -> coordinator.requests().stream()
                                    .filter(request -> request.path().endsWith("/outcomes"))
                                    .count()
                            > 3);
            assertThat(second.prepared()).hasSize(1);

            coordinator.respondWith(request -> StubCoordinator.answering(request, "commit"));

            await().atMost(LIMIT).until(() -> second.prepared().isEmpty());
            assertThat(second.notes()).containsExactly("a");
        }
    }

    @Test
    void inquiryMarksATimedOutBranchAsExpired() throws Exception {
        coordinator.respondWith(request ->
                StubCoordinator.answering(request, request.body().contains("\"expired\":true") ? "abort" : "pending"));
        try (RunningNotes bank = RunningNotes.start(
                "bank",
                coordinator,
                "concordat.timeout=6s",
                "concordat.recovery.grace=0s",
                "concordat.recovery.interval=50ms")) {
            GlobalTransactionTemplate template = bank.bean(GlobalTransactionTemplate.class);
            template.execute(transaction -> {
                bank.bean(Notes.class).write("a");
                return null;
            });

            await().atMost(LIMIT).until(() -> bank.prepared().isEmpty());
            assertThat(bank.notes()).isEmpty();
            assertThat(bank.fence()).containsExactly("1 tombstone");
        }
    }

    @Test
    void foreignPreparedTransactionsAreNeverTouched() {
        coordinator.respondWith(request -> StubCoordinator.answering(request, "abort"));
        try (RunningNotes bank = RunningNotes.start(
                "bank", coordinator, "concordat.recovery.grace=0s", "concordat.recovery.interval=50ms")) {
            for (String gid : new String[] {
                "somebody-else",
                "concordat:other:01M3250V000000000000000000:1:bank:0",
                "concordat:concordat:01M3250V000000000000000000:1:ledger:0"
            }) {
                bank.execute("begin; insert into note values ('" + gid + "'); prepare transaction '" + gid + "'");
            }
            bank.execute("begin; insert into note values ('ours');"
                    + " prepare transaction 'concordat:concordat:01M3250V000000000000000000:1:bank:0'");

            await().atMost(LIMIT).until(() -> bank.prepared().size() == 3);
            assertThat(bank.prepared()).noneMatch(gid -> gid.contains(":concordat:01M3250V000000000000000000:1:bank"));
            bank.clear();
        }
    }

    @Test
    void instanceRegistersAndDeregisters() {
        try (RunningNotes bank = RunningNotes.start(
                "bank", coordinator, "concordat.participant.instance=one", "concordat.coordinator.token=secret")) {
            await().atMost(LIMIT)
                    .until(() -> coordinator.requests().stream()
                            .anyMatch(request -> request.method().equals("PUT")
                                    && request.path().equals("/v1/participants/bank/instances/one")
                                    && request.authorization().equals("Bearer secret")
                                    && request.body()
                                            .contains("\"url\":\"http://127.0.0.1:" + bank.port() + "/concordat\"")
                                    && request.body().contains("\"ttl\":\"PT15S\"")));
        }
        assertThat(coordinator.requests()).anyMatch(request -> request.method().equals("DELETE"));
    }

    @Test
    void applicationStartsWithoutAnyCoordinator() {
        coordinator.close();
        try (RunningNotes bank = RunningNotes.start("bank", coordinator)) {
            bank.bean(Notes.class).write("plain");
            assertThat(bank.notes()).containsExactly("plain");
        }
    }

    @Test
    void missingFenceTableFailsStartupWithARemedy() {
        assertThatThrownBy(
                        () -> RunningNotes.start("bank", coordinator, "concordat.participant.initialize-schema=never")
                                .close())
                .isInstanceOf(UnfitDatabaseException.class)
                .satisfies(cause -> assertThat(((UnfitDatabaseException) cause)
                                .findings()
                                .get(0)
                                .remedy())
                        .contains("classpath:db/participant-flyway"));
    }

    @Test
    void rejectsNewBranchesWhenSlotsAreLow() {
        try (RunningNotes bank = RunningNotes.start("bank", coordinator, "concordat.participant.slot-reserve=100000")) {
            assertThatThrownBy(() -> bank.bean(Journeys.class)
                            .run(() -> bank.bean(Notes.class).write("a")))
                    .isInstanceOf(BranchRefusedException.class)
                    .hasMessageContaining("max_prepared_transactions");
        }
    }
}
