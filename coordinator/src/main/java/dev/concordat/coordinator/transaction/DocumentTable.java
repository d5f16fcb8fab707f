package dev.concordat.coordinator.transaction;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The {@linkplain Document documents} by key and by due time. Immutable. */
public record DocumentTable(TreePMap<String, Document> byKey, SortedIndex<LogTime, String> byDueTime) {

    public static final DocumentTable EMPTY = new DocumentTable(TreePMap.empty(), SortedIndex.empty());

    public @Nullable Document find(String key) {
        return byKey.get(key);
    }

    /** Returns the keys of the documents that are due at {@code time}, the most overdue first. */
    public List<String> dueAt(LogTime time, int limit) {
        return byDueTime.entries().entrySet().stream()
                .takeWhile(entry -> !time.isBefore(entry.getKey()))
                .flatMap(entry -> entry.getValue().stream())
                .limit(limit)
                .toList();
    }

    /** Stores the document, or deletes the key if it is null. */
    public DocumentTable with(String key, @Nullable Document document) {
        Document previous = find(key);
        SortedIndex<LogTime, String> others = previous == null ? byDueTime : byDueTime.minus(previous.dueAt(), key);
        return document == null
                ? new DocumentTable(byKey.minus(key), others)
                : new DocumentTable(byKey.plus(key, document), others.plus(document.dueAt(), key));
    }

    DocumentTable apply(Command.WriteDocument write) {
        return Document.versionOf(find(write.key())) == write.expectedVersion()
                ? with(write.key(), write.document())
                : this;
    }
}
