package dev.concordat.verification.benchmark;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The running subjects of one comparison, in the order of their table. */
final class Subjects implements AutoCloseable {

    private final Settings settings;
    private final Map<String, Subject> started = new LinkedHashMap<>();
    private final List<Processes> owned = new ArrayList<>();

    /** Child processes that subjects use. */
    interface Processes extends AutoCloseable {
        @Override
        void close();
    }

    Subjects(Settings settings) {
        this.settings = settings;
    }

    /** Starts the subject if it is the first one, which is the baseline, or if the settings select it. */
    void add(String name, Supplier<Subject> subject) {
        if (started.isEmpty() || settings.includes(name)) {
            started.put(name, subject.get());
        }
    }

    /** Starts the subject only if the settings name it. */
    void addIfSelected(String name, Supplier<Subject> subject) {
        if (settings.subjects().contains(name)) {
            add(name, subject);
        }
    }

    /** Returns the processes, which only some subjects need, and stops them after the subjects. */
    <T extends Processes> T register(T processes) {
        owned.add(processes);
        return processes;
    }

    Map<String, Subject> byName() {
        return Collections.unmodifiableMap(started);
    }

    @Override
    public void close() {
        started.values().forEach(Subject::close);
        owned.reversed().forEach(Processes::close);
    }
}
