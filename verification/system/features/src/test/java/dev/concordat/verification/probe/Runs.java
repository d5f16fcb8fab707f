package dev.concordat.verification.probe;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The registry of runs in flight for this JVM's services. Their events are recorded locally, or at the {@link EventServer} in
 * another process.
 */
final class Runs {

    private static final Map<String, Journal> JOURNALS = new ConcurrentHashMap<>();

    private static volatile @Nullable EventClient eventClient;

    private Runs() {}

    /** Sends all further events of this process to a remote {@link EventServer}. */
    static void reportTo(EventClient line) {
        eventClient = line;
    }

    static void begin(Journal journal) {
        JOURNALS.put(journal.run(), journal);
    }

    static void end(Journal journal) {
        JOURNALS.remove(journal.run());
    }

    /** Reports a moment of a TCC branch or message, if this process can be killed. */
    static void reached(KillPoint killPoint, String run, String mark) {
        EventClient line = eventClient;
        if (line != null) {
            line.send(new EventMessage.Effect(killPoint, run, mark));
        }
    }

    static RunRecorder of(String run) {
        EventClient line = eventClient;
        if (line != null) {
            return new RemoteRunRecorder(run, line);
        }
        Journal journal = JOURNALS.get(run);
        if (journal == null) {
            throw new IllegalArgumentException("no run " + run);
        }
        return journal;
    }
}
