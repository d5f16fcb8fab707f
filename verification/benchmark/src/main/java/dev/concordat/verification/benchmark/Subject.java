package dev.concordat.verification.benchmark;

import java.net.URI;
import java.util.List;
import java.util.Map;

/** An implementation under benchmark that moves money between two databases. Thread-safe. */
public interface Subject extends AutoCloseable {

    /** Moves one unit from an account in the first database to one in the second, and returns when both show it. */
    void transfer(int from, int to) throws Exception;

    /** Returns the subject's processes, other than this JVM and the databases, by their names in the table. */
    default Map<String, ProcessHandle> processes() {
        return Map.of();
    }

    /** Returns the URLs of the subject's coordinators. */
    default List<URI> coordinators() {
        return List.of();
    }

    @Override
    void close();
}
