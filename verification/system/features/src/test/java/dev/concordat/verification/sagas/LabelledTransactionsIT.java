package dev.concordat.verification.sagas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.participant.GlobalTransactionContext;
import dev.concordat.participant.GlobalTransactional;
import dev.concordat.participant.tcc.TccBranch;
import dev.concordat.protocol.TransactionId;
import dev.concordat.verification.site.Applications;
import dev.concordat.verification.site.SharedServers;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.json.JsonMapper;

/** Checks what operators see of a service's transactions: their labels and steps at a real coordinator, and their timer. */
class LabelledTransactionsIT {

    @AutoClose
    private static final ConfigurableApplicationContext SERVICE = Applications.start(
            Applications.settings("labelled", SharedServers.shared().createDatabase("labelled")),
            Seats.class,
            Trips.class);

    private static final SimpleMeterRegistry METERS = new SimpleMeterRegistry();

    private final Trips trips = SERVICE.getBean(Trips.class);
    private final String number = UUID.randomUUID().toString();

    record Trip(String number) {}

    @BeforeAll
    static void bindMeters() {
        SERVICE.getBean("concordatTransactionMeters", MeterBinder.class).bindTo(METERS);
    }

    static class Seats {

        @TccBranch(name = "hold-seat", cancel = "cancel")
        public void hold() {}

        void cancel() {}
    }

    static class Trips {

        private final Seats seats;

        Trips(Seats seats) {
            this.seats = seats;
        }

        @GlobalTransactional(name = "book", label = "#p0.number", noRollbackFor = UnsupportedOperationException.class)
        public void book(@Nullable Trip trip, Runnable work) {
            seats.hold();
            work.run();
        }

        @GlobalTransactional(name = "request", label = "'trip-' + #p0", saga = true)
        public TransactionId request(String number) {
            seats.hold();
            return GlobalTransactionContext.current().orElseThrow().suspend();
        }
    }

    private static List<Long> counts(String name, String... outcomes) {
        return Stream.of(outcomes)
                .map(outcome -> METERS.find("concordat.global.transactions")
                        .tags("name", name, "outcome", outcome)
                        .timer())
                .map(timer -> timer == null ? 0 : timer.count())
                .toList();
    }

    @Test
    void commitsAndAbortsAreFoundByTheirLabelAndTimedByTheirName() {
        Trip trip = new Trip(number);

        trips.book(trip, () -> {});
        trips.book(null, () -> {});
        for (RuntimeException failure : List.of(new IllegalStateException(), new UnsupportedOperationException())) {
            assertThatThrownBy(() -> trips.book(trip, () -> {
                        throw failure;
                    }))
                    .isSameAs(failure);
        }

        assertThat(JsonMapper.shared()
                        .readTree(Applications.get("/v1/transactions?label=" + number))
                        .findValuesAsString("decision"))
                .containsExactlyInAnyOrder("commit", "abort", "commit");
        assertThat(counts("book", "committed", "aborted")).containsExactly(3L, 1L);
    }

    @Test
    void suspendedSagaHasItsLabelAndTheNameOfItsStep() {
        TransactionId id = trips.request(number);

        assertThat(Applications.get("/v1/transactions?status=suspended&label=TRIP-" + number))
                .contains(id.value(), "\"name\":\"hold-seat\"", "\"stepState\":\"done\"");
        assertThat(counts("request", "suspended", "committed")).containsExactly(1L, 0L);
    }
}
