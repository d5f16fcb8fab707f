package dev.concordat.verification.benchmark;

import java.net.URI;
import java.util.List;
import java.util.Map;

/** A way to move money between two databases. Thread-safe. */
interface Subject extends AutoCloseable {

    /** Takes one from an account of the first database and adds it to one of the second; returns when both show it. */
    void transfer(int from, int to) throws Exception;

    /** Processes that work for it, by what they are called in the table; beside this one and the databases. */
    default Map<String, ProcessHandle> processes() {
        return Map.of();
    }

    /** Where its coordinators answer. */
    default List<URI> coordinators() {
        return List.of();
    }

    @Override
    void close();
}
