package dev.concordat.verification.sagas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.concordat.participant.GlobalTransactionAbortedException;
import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactionOptions;
import dev.concordat.participant.GlobalTransactionTemplate;
import dev.concordat.participant.InvalidSagaIdException;
import dev.concordat.participant.Prepare;
import dev.concordat.participant.SagaOperations;
import dev.concordat.participant.TurnFailure;
import dev.concordat.participant.internal.feature.monitoring.HeartbeatSender;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import dev.concordat.verification.support.Database;
import dev.concordat.verification.support.Ports;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;

/** Lets turns fail and fall silent at real coordinators, and then resumes their sagas. */
@Tag("slow")
class FailedTurnIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Database DATABASE = database();
    private static final int PORT = Ports.free();
    private static final String AWAY = "@" + PORT + " ";

    @AutoClose
    private static final ConfigurableApplicationContext AGENCY = start(PORT);

    /** An instance whose heartbeats never arrive, like those of a process that is paused. */
    @AutoClose
    private static final ConfigurableApplicationContext SILENT = start(Ports.free());

    private final String trip = UUID.randomUUID().toString();
    private final Agency agency = AGENCY.getBean(Agency.class);
    private final GlobalTransactionTemplate global = AGENCY.getBean(GlobalTransactionTemplate.class);

    static {
        SILENT.getBean(HeartbeatSender.class).close();
    }

    private static Database database() {
        Database database = SharedServers.shared().createDatabase("failed_turns");
        SharedServers.execute(database, Bookings.SCHEMA);
        return database;
    }

    private static ConfigurableApplicationContext start(int port) {
        Map<String, String> settings = TripService.settings("failing-agency", DATABASE, port);
        settings.put("concordat.heartbeat-timeout", port == PORT ? "5s" : "3s");
        settings.put("logging.level.dev.concordat.aborts", "info");
        return Applications.start(settings, TripService.class, Agency.class);
    }

    private static GlobalTransactionOptions resume(String id) {
        return GlobalTransactionOptions.DEFAULTS.withResume(TransactionId.parse(id));
    }

    private static GlobalTransactionOptions alone(String id) {
        return resume(id).withOnFailure(TurnFailure.SUSPEND);
    }

    private String run(GlobalTransactionOptions options, String scripts) {
        return global.execute(options, saga -> agency.begin(trip, scripts));
    }

    @Test
    void failureUndoesOnlyItsTurnAndFreesItsKeyAndLocks() {
        String id = agency.beginLong(trip, "a, suspend");
        GlobalTransactionOptions keyed = alone(id).withIdempotencyKey(trip).withLocks(trip);

        assertThatThrownBy(() -> run(keyed, "b write " + AWAY + "c write, fail"))
                .hasMessageContaining("planned");
        global.execute(GlobalTransactionOptions.DEFAULTS.withLocks(trip), other -> true);
        assertThat(journal(trip)).containsExactly("try a", "try b", "try c", "cancel c after 0", "cancel b after 1");

        run(keyed, "d write " + AWAY + "write");
        run(keyed, "repeated");
        awaitJournalAfter(5, "try d", "write", "write", "confirm a", "confirm d");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void logDoesNotCallAFailedTurnAnAbort(CapturedOutput output) {
        String id = agency.beginLong(trip, "a, suspend");

        assertThatThrownBy(() -> run(alone(id), "fail")).hasMessageContaining("planned");
        assertThat(output)
                .contains("A turn of a saga failed, transaction=" + id)
                .doesNotContain("aborted, transaction=" + id);

        assertThatThrownBy(() -> run(resume(id), "fail")).hasMessageContaining("planned");
        assertThat(output).contains("Global transaction aborted, transaction=" + id);
    }

    @Test
    void malformedIdIsTheCallersMistake() {
        SagaOperations sagas = AGENCY.getBean(SagaOperations.class);

        assertThatThrownBy(() -> agency.resume(trip, "null", "a")).isInstanceOf(InvalidSagaIdException.class);
        assertThatThrownBy(() -> sagas.find("null")).isInstanceOf(InvalidSagaIdException.class);
        assertThatThrownBy(() -> sagas.abort("", "late")).isInstanceOf(InvalidSagaIdException.class);
        assertThat(journal(trip)).isEmpty();
    }

    @Test
    void turnThatCannotCommitOrSuspendIsUndoneAlone() {
        String id = agency.beginLong(trip, "a, suspend");

        assertThatThrownBy(() -> run(alone(id), "catch " + AWAY + "b fail ; read"))
                .isInstanceOf(GlobalTransactionAbortedException.class);
        assertThatThrownBy(() -> run(alone(id), "write, suspend"))
                .isInstanceOf(GlobalTransactionAbortedException.class)
                .hasMessageContaining("only in the turn that commits it");

        run(alone(id), "read");
        awaitJournalAfter(0, "try a", "try b", "cancel b after 0", "confirm a");
    }

    @Test
    void turnAfterAFailedConversationBeginsAnother() {
        String id = agency.beginLong(trip, "a, suspend");
        GlobalTransactionOptions conversation = alone(id).withPrepare(Prepare.ON_REQUEST);

        assertThatThrownBy(() -> run(conversation, "write " + AWAY + "write, fail"))
                .hasMessageContaining("planned");

        run(conversation, "write " + AWAY + "write");
        awaitJournalAfter(0, "try a", "write", "write", "confirm a");
    }

    @Test
    void checkedExceptionAfterSuspendKeepsTheTurn() {
        String id = agency.beginLong(trip, "suspend");

        assertThatThrownBy(() -> global.execute(alone(id), saga -> {
                    throw new IOException(agency.begin(trip, "a, suspend"));
                }))
                .isInstanceOf(IOException.class);

        run(alone(id), "read");
        awaitJournalAfter(0, "try a", "confirm a");
    }

    @Test
    void silentTurnIsUndoneAndNothingThatItDoesLaterTakesEffect() {
        List<String> lateScripts = List.of("read", "late", "write", "suspend", "fail");
        List<String> ids = lateScripts.stream()
                .map(script -> agency.beginLong(trip + script, "a, suspend"))
                .toList();
        CountDownLatch wake = new CountDownLatch(1);
        CountDownLatch paused = new CountDownLatch(ids.size());
        Function<String, String> tripOf = id -> trip + lateScripts.get(ids.indexOf(id));
        List<CompletableFuture<?>> late = ids.stream()
                .<CompletableFuture<?>>map(id -> inSilentInstance(keyed(id), () -> {
                    Agency there = SILENT.getBean(Agency.class);
                    there.begin(tripOf.apply(id), "b");
                    paused.countDown();
                    wake.await();
                    there.begin(tripOf.apply(id), lateScripts.get(ids.indexOf(id)));
                }))
                .toList();
        await().atMost(LIMIT).until(() -> paused.getCount() == 0);

        try {
            ids.forEach(id -> global.execute(keyed(id), saga -> agency.begin(tripOf.apply(id), "c, suspend")));
        } finally {
            wake.countDown();
        }

        // Each ends as a duplicate of the call that has taken over its key.
        assertThat(late).allSatisfy(turn -> assertThat(turn).succeedsWithin(LIMIT));
        for (String id : ids) {
            global.execute(resume(id), saga -> true);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(journal(tripOf.apply(id)))
                            .containsExactlyInAnyOrder(
                                    "try a", "try b", "cancel b after 0", "try c", "confirm a", "confirm c"));
        }
    }

    private static GlobalTransactionOptions keyed(String id) {
        return resume(id).withName("approve").withIdempotencyKey(id);
    }

    @Test
    void silentTurnWithoutWorkCannotCommitDuringTheNext() {
        String id = agency.beginLong(trip, "a, suspend");
        CountDownLatch wake = new CountDownLatch(1);
        CountDownLatch paused = new CountDownLatch(1);
        CompletableFuture<?> late = inSilentInstance(resume(id), () -> {
            paused.countDown();
            wake.await();
        });
        await().atMost(LIMIT).until(() -> paused.getCount() == 0);

        await().atMost(LIMIT)
                .ignoreExceptions()
                .pollInSameThread()
                .until(() -> global.execute(resume(id), saga -> {
                    agency.begin(trip, "b");
                    wake.countDown();
                    return late.handle((result, failure) -> true).join();
                }));

        assertThatThrownBy(late::join).hasMessageContaining("aborted (turn-cancelled)");
        awaitJournalAfter(0, "try a", "try b", "confirm a", "confirm b");
    }

    @Test
    void overdueTurnCannotWriteInTheConversationOfTheNext() {
        String id = agency.beginLong(trip, "a, suspend");
        GlobalTransactionOptions conversation = alone(id).withPrepare(Prepare.ON_REQUEST);
        CompletableFuture<Boolean> hung = new CompletableFuture<>();
        CompletableFuture<Boolean> wake = new CompletableFuture<>();
        CompletableFuture<?> late = CompletableFuture.runAsync(
                () -> global.execute(conversation.withTimeout(Duration.ofSeconds(1)), saga -> {
                    hung.complete(true);
                    wake.join();
                    return agency.begin(trip, "write");
                }),
                Thread::startVirtualThread);
        assertThat(hung).succeedsWithin(LIMIT);

        global.execute(conversation, saga -> {
            agency.begin(trip, AWAY + "write");
            wake.complete(true);
            assertThat(late).failsWithin(LIMIT);
            return agency.begin(trip, "write");
        });

        assertThatThrownBy(late::join).hasStackTraceContaining("belongs to an earlier turn");
        awaitJournalAfter(0, "try a", "write", "write", "confirm a");
    }

    @Test
    void silentFirstTurnAbortsItsSaga() {
        GlobalTransactionOptions saga =
                GlobalTransactionOptions.DEFAULTS.withSaga().withTimeout(Duration.ofDays(3));

        CompletableFuture<?> first = inSilentInstance(saga, () -> {
            SILENT.getBean(Agency.class).begin(trip, "a");
            awaitJournalAfter(0, "try a", "cancel a after 0");
            GlobalTransactionContext.current().orElseThrow().suspend();
        });

        assertThatThrownBy(first::join).hasMessageContaining("sent no heartbeat");
    }

    private interface Work {
        void run() throws InterruptedException;
    }

    private static CompletableFuture<?> inSilentInstance(GlobalTransactionOptions options, Work work) {
        return CompletableFuture.runAsync(
                () -> SILENT.getBean(GlobalTransactionTemplate.class).execute(options, saga -> {
                    try {
                        work.run();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                    return Objects.requireNonNull(saga).id().value();
                }),
                Thread::startVirtualThread);
    }

    private void awaitJournalAfter(int skipped, String... entries) {
        await().atMost(LIMIT)
                .untilAsserted(
                        () -> assertThat(journal(trip).stream().skip(skipped)).containsExactlyInAnyOrder(entries));
    }

    private static List<String> journal(String trip) {
        return SharedServers.query(DATABASE, "select entry from journal where trip = '" + trip + "' order by id");
    }
}
