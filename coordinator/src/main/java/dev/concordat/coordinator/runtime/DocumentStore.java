package dev.concordat.coordinator.runtime;

import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Document;
import dev.concordat.coordinator.transaction.LogTime;
import java.util.concurrent.ThreadLocalRandom;

/** Writes replicated documents by compare-and-set. Methods block and throw like those of {@link LogAccess}. */
public final class DocumentStore {

    private final LogAccess log;

    public DocumentStore(LogAccess log) {
        this.log = log;
    }

    /**
     * Stores the content if the document still has the expected version.
     *
     * @return false if another write came first, or has already replaced this one
     */
    public boolean write(String key, long expectedVersion, LogTime dueAt, String content) {
        Document document = new Document(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE), dueAt, content);
        return apply(new Command.WriteDocument(key, expectedVersion, document));
    }

    /** Deletes the document if it still has the expected version, and returns whether it is gone. */
    public boolean delete(String key, long expectedVersion) {
        return apply(new Command.WriteDocument(key, expectedVersion, null));
    }

    private boolean apply(Command.WriteDocument write) {
        log.apply(write);
        return Document.versionOf(log.applied().documents().find(write.key())) == Document.versionOf(write.document());
    }
}
