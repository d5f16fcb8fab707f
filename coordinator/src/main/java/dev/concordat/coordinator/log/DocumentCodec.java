package dev.concordat.coordinator.log;

import dev.concordat.coordinator.log.wire.CommandRecord;
import dev.concordat.coordinator.log.wire.DocumentRecord;
import dev.concordat.coordinator.log.wire.SnapshotRecord;
import dev.concordat.coordinator.transaction.Command;
import dev.concordat.coordinator.transaction.Document;
import dev.concordat.coordinator.transaction.DocumentTable;
import dev.concordat.coordinator.transaction.LogTime;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts documents to and from their records in entries and snapshots. */
final class DocumentCodec {

    private DocumentCodec() {}

    static CommandRecord.WriteDocument encode(Command.WriteDocument write) {
        return CommandRecord.WriteDocument.newBuilder()
                .setExpectedVersion(write.expectedVersion())
                .setDocument(encode(write.key(), write.document()))
                .build();
    }

    private static DocumentRecord encode(String key, @Nullable Document document) {
        DocumentRecord.Builder to = DocumentRecord.newBuilder().setKey(key);
        if (document != null) {
            to.setVersion(document.version())
                    .setDueAtMillis(document.dueAt().millis())
                    .setContent(document.content());
        }
        return to.build();
    }

    static Command decode(CommandRecord.WriteDocument from) {
        DocumentRecord document = from.getDocument();
        return new Command.WriteDocument(
                document.getKey(),
                from.getExpectedVersion(),
                document.getVersion() == Document.ABSENT ? null : decode(document));
    }

    static Document decode(DocumentRecord from) {
        return new Document(from.getVersion(), new LogTime(from.getDueAtMillis()), from.getContent());
    }

    /** Writes the table to a snapshot, and returns the number of records. */
    static int write(DocumentTable table, OutputStream out) throws IOException {
        for (Map.Entry<String, Document> entry : table.byKey().entrySet()) {
            SnapshotRecord.newBuilder()
                    .setDocument(encode(entry.getKey(), entry.getValue()))
                    .build()
                    .writeDelimitedTo(out);
        }
        return table.byKey().size();
    }
}
