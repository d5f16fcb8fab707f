package dev.concordat.verification.benchmark;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** The running subjects of one comparison, in the order of their table. */
final class Subjects implements AutoCloseable {

    private final Settings settings;
    private final Map<String, Subject> started = new LinkedHashMap<>();

    Subjects(Settings settings) {
        this.settings = settings;
    }

    /** Starts the subject if it is the first one, which is the baseline, or if the settings select it. */
    void add(String name, Supplier<Subject> subject) {
        if (started.isEmpty() || settings.wants(name)) {
            started.put(name, subject.get());
        }
    }

    Map<String, Subject> byName() {
        return Collections.unmodifiableMap(started);
    }

    @Override
    public void close() {
        started.values().forEach(Subject::close);
    }
}
