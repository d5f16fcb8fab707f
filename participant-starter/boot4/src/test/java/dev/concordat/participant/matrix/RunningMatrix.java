package dev.concordat.participant.matrix;

import dev.concordat.participant.testapp.RunningNotes;
import dev.concordat.participant.testapp.ServiceClient;
import dev.concordat.participant.testapp.StubCoordinator;
import dev.concordat.participant.testapp.VotingRounds;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The running application, with access to its database after every decision has been executed. */
final class RunningMatrix implements AutoCloseable {

    private final StubCoordinator coordinator = new StubCoordinator();
    private final RunningNotes application;

    RunningMatrix(String... properties) {
        Stream<String> standard = Stream.of(
                "spring.main.sources=" + MatrixConfiguration.class.getName(),
                // With Resilience4j too.
                "spring.autoconfigure.exclude=",
                "spring.cache.type=simple",
                "resilience4j.retry.instances.matrix.max-attempts=2",
                "resilience4j.retry.instances.matrix.wait-duration=1ms",
                "resilience4j.thread-pool-bulkhead.instances.matrix.max-thread-pool-size=1",
                "resilience4j.thread-pool-bulkhead.instances.matrix.core-thread-pool-size=1");
        application = RunningNotes.start(
                "matrix",
                coordinator,
                Stream.concat(standard, Stream.of(properties)).toArray(String[]::new));
    }

    <T> T bean(Class<T> type) {
        return application.bean(type);
    }

    <T> T create(Class<T> type) {
        return application.create(type);
    }

    StubCoordinator coordinator() {
        return coordinator;
    }

    String url(String path) {
        return application.url(path);
    }

    ServiceClient client() {
        return application.client();
    }

    int prepared() {
        return application.prepared().size();
    }

    void clear() {
        // An abort does not list the branch of a call in flight, and the stub decides no inquiry.
        application.abortUnfinished();
        application.clear();
        application.execute("truncate card");
        coordinator.reset();
        coordinator.respondWith(new VotingRounds(Map.of("matrix", application)));
    }

    /** Finishes the prepared branches as orders and inquiries would, and returns the committed rows. */
    List<String> settledRows() {
        for (String gid : application.prepared()) {
            boolean committed = coordinator.decisions().stream()
                    .anyMatch(request -> request.path().endsWith("/commit")
                            && gid.contains(request.path().replaceAll("/v1/transactions/|/commit", "")));
            application.execute((committed ? "commit" : "rollback") + " prepared '" + gid + "'");
        }
        return application.query("select text from card order by text");
    }

    @Override
    public void close() {
        application.close();
        coordinator.close();
    }
}
