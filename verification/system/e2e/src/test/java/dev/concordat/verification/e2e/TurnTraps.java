package dev.concordat.verification.e2e;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;

/** Holds each of many turns at an exchange of its own, with all retries of that exchange. Thread-safe. */
final class TurnTraps implements FaultProxy.Interceptor {

    /** What happens to a held exchange. The sender never gets a response. */
    enum Fate {
        LOST_REQUEST,
        LATE_REQUEST,
        LOST_RESPONSE
    }

    /** One held exchange. */
    static final class Hold {

        private final BiPredicate<String, String> matches;
        private final Fate fate;
        private final CompletableFuture<FaultProxy.Forwarding> caught = new CompletableFuture<>();

        private Hold(BiPredicate<String, String> matches, Fate fate) {
            this.matches = matches;
            this.fate = fate;
        }

        boolean isCaught() {
            return caught.isDone();
        }

        /** Sends a late request to its target, and waits for the response. */
        void deliverIfLate() throws IOException, InterruptedException {
            if (fate == Fate.LATE_REQUEST) {
                caught.join().send();
            }
        }
    }

    private final List<Hold> holds = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Void> disconnected = new CompletableFuture<>();

    /** Holds the exchanges whose path and body match. */
    Hold hold(BiPredicate<String, String> matches, Fate fate) {
        Hold hold = new Hold(matches, fate);
        holds.add(hold);
        return hold;
    }

    /** Breaks the held connections, and lets all further exchanges pass. */
    void disconnectAll() {
        holds.clear();
        CompletableFuture<Void> held = disconnected;
        disconnected = new CompletableFuture<>();
        held.complete(null);
    }

    @Override
    public FaultProxy.Reply exchange(String path, String body, FaultProxy.Forwarding forwarding)
            throws IOException, InterruptedException {
        CompletableFuture<Void> end = disconnected;
        Hold hold = holds.stream()
                .filter(candidate -> candidate.matches.test(path, body))
                .findFirst()
                .orElse(null);
        if (hold == null) {
            return forwarding.send();
        }
        if (hold.fate == Fate.LOST_RESPONSE) {
            forwarding.send();
        }
        hold.caught.complete(forwarding);
        end.join();
        throw new IOException("a trap broke the connection");
    }
}
