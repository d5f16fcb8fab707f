package dev.concordat.coordinator.cli.client;

import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One cluster that a command addresses.
 *
 * @param id null if the user did not name it and its nodes did not report it
 */
public record ClusterTarget(@Nullable String id, List<URI> urls) {

    public ClusterTarget {
        urls = List.copyOf(urls);
    }

    /** Returns the id, or else the first URL. */
    public String label() {
        return id == null ? urls.getFirst().toString() : id;
    }
}
