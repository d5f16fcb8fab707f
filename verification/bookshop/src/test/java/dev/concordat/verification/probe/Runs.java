package dev.concordat.verification.probe;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The registry of runs in flight for this JVM's services. Their events are recorded locally, or at the {@link Desk} in
 * another process.
 */
final class Runs {

    private static final Map<String, Journal> JOURNALS = new ConcurrentHashMap<>();

    private static volatile @Nullable Line desk;

    private Runs() {}

    /** Sends all further events of this process to a remote {@link Desk}. */
    static void keptAt(Line line) {
        desk = line;
    }

    static void begin(Journal journal) {
        JOURNALS.put(journal.run(), journal);
    }

    static void end(Journal journal) {
        JOURNALS.remove(journal.run());
    }

    /** Reports a moment of a TCC branch or message, if this process can be killed. */
    static void reached(Moment moment, String run, String mark) {
        Line line = desk;
        if (line != null) {
            line.say(new Word.Effect(moment, run, mark));
        }
    }

    static Notes of(String run) {
        Line line = desk;
        if (line != null) {
            return new RemoteNotes(run, line);
        }
        Journal journal = JOURNALS.get(run);
        if (journal == null) {
            throw new IllegalArgumentException("no run " + run);
        }
        return journal;
    }
}
