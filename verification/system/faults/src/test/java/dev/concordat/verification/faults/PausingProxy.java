package dev.concordat.verification.faults;

import dev.concordat.verification.support.TcpRelay;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A loopback TCP proxy in front of a database server, which can delay a statement or its response. Thread-safe. */
final class PausingProxy implements AutoCloseable {

    private final List<Pause> pauses = new CopyOnWriteArrayList<>();
    private final TcpRelay relay;

    /** The messages at which a connection can pause. */
    enum Point {
        /** A local transaction begins on a pooled connection. On PostgreSQL, this is its first write. */
        BEGIN("autocommit=0|" + Purchase.FIRST_PART),
        /** The next purchase writes its second part. Further purchases pass. */
        SECOND_PART(Purchase.SECOND_PART),
        /** The server has prepared a branch, and the service has not received the response. */
        PREPARED("prepare transaction '|xa prepare '"),
        /** The service has the decision, and the server has not received it. */
        COMMIT("(?:commit prepared|xa commit) '[^']*");

        private final Pattern request;

        Point(String request) {
            this.request = Pattern.compile(request);
        }
    }

    private record Pause(
            Point point,
            CompletableFuture<Boolean> reached,
            CompletableFuture<Boolean> resumed,
            Set<String> delayedCommits) {

        /** Fails a commit that is already delayed, because its retries would use up the service's pool for phase two. */
        void rejectRetry(String statement) throws IOException {
            if (point == Point.COMMIT && !delayedCommits.add(statement)) {
                throw new IOException("already delayed: " + statement);
            }
        }

        void block() {
            if (reached.complete(true) || point != Point.SECOND_PART) {
                resumed.join();
            }
        }
    }

    PausingProxy(int serverPort) {
        relay = TcpRelay.to(TcpRelay.loopback(serverPort), connection -> new Pauser());
    }

    int port() {
        return relay.port();
    }

    /** Pauses connections at the point until {@link #resume}. The future completes when the next one has paused. */
    CompletableFuture<Boolean> pauseAt(Point point) {
        Pause pause =
                new Pause(point, new CompletableFuture<>(), new CompletableFuture<>(), ConcurrentHashMap.newKeySet());
        // The newest comes first, because an earlier one at the same point blocks.
        pauses.addFirst(pause);
        return pause.reached();
    }

    /** Delivers the delayed messages, even those whose sender has died. */
    void resume() {
        pauses.forEach(pause -> pause.resumed().complete(true));
        pauses.clear();
    }

    @Override
    public void close() {
        resume();
        relay.stopListening();
    }

    private final class Pauser implements TcpRelay.Hook {
        private final List<Pause> beforeResponse = new CopyOnWriteArrayList<>();

        @Override
        public boolean onRequest(byte[] chunk) throws IOException {
            String request = TcpRelay.text(chunk);
            for (Pause pause : pauses) {
                Matcher statement = pause.point().request.matcher(request);
                if (statement.find()) {
                    pause.rejectRetry(statement.group());
                    if (pause.point() == Point.PREPARED) {
                        beforeResponse.add(pause);
                    } else {
                        pause.block();
                    }
                }
            }
            return true;
        }

        @Override
        public boolean onResponse(byte[] chunk) {
            beforeResponse.forEach(Pause::block);
            return true;
        }
    }
}
