package dev.concordat.coordinator.cut;

import dev.concordat.protocol.DatabaseSnapshot;
import dev.concordat.protocol.TransactionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** A participant's database, whose export names repeat after a restart. A handle has the content in place of its hash. */
final class ExportingDatabase {

    final String name;
    final Set<TransactionId> visible = new TreeSet<>();
    final Set<TransactionId> ofOtherParticipants = new TreeSet<>();
    private final Map<String, Set<TransactionId>> exports = new HashMap<>();

    ExportingDatabase(String name) {
        this.name = name;
    }

    DatabaseSnapshot export() {
        String export = String.valueOf(exports.size());
        exports.put(export, new TreeSet<>(visible));
        return new DatabaseSnapshot(name, name, visible.toString(), null, export, null);
    }

    Optional<Set<TransactionId>> read(DatabaseSnapshot snapshot, boolean checksHash) {
        return Optional.ofNullable(exports.get(snapshot.export()))
                .filter(content -> !checksHash || content.toString().equals(snapshot.handle()));
    }

    void restart() {
        exports.clear();
    }
}
