package dev.concordat.verification.services;

import java.util.ArrayList;
import java.util.List;

/** Closes what was added, last first. */
final class Resources implements AutoCloseable {

    private final List<AutoCloseable> open = new ArrayList<>();

    synchronized <T extends AutoCloseable> T add(T resource) {
        open.add(resource);
        return resource;
    }

    @Override
    public synchronized void close() {
        if (open.isEmpty()) {
            return;
        }
        try {
            open.removeLast().close();
        } catch (Exception e) {
            throw new IllegalStateException("could not close a resource", e);
        } finally {
            close();
        }
    }
}
