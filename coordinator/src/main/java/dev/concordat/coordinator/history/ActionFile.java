package dev.concordat.coordinator.history;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stores the operator actions that are not in the history yet, so that they survive a restart of this node. Its log may
 * be compacted before the history database is available again. A failure to read or write the file is only logged.
 * Thread-safe.
 */
final class ActionFile {

    private static final Logger log = LoggerFactory.getLogger(ActionFile.class);

    private final Path file;
    private final JsonMapper mapper;
    private List<Action> kept = List.of();

    ActionFile(Path file, JsonMapper mapper) {
        this.file = file;
        this.mapper = mapper;
    }

    synchronized List<Action> read() {
        try {
            if (Files.exists(file)) {
                kept = List.of(mapper.readValue(Files.readString(file), Action[].class));
            }
        } catch (IOException | JacksonException unreadable) {
            log.atWarn()
                    .addKeyValue("file", file)
                    .setCause(unreadable)
                    .log("Could not read the file of operator actions");
        }
        return kept;
    }

    /**
     * Saves the actions if they changed.
     *
     * @param unrecorded read under the lock, so that the last writer saves the newest list
     */
    synchronized void keep(Supplier<List<Action>> unrecorded) {
        List<Action> actions = unrecorded.get();
        if (actions.equals(kept)) {
            return;
        }
        kept = actions;
        try {
            Path draft = file.resolveSibling(file.getFileName() + ".new");
            Files.writeString(draft, mapper.writeValueAsString(actions), CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException full) {
            log.atWarn().addKeyValue("file", file).setCause(full).log("Could not save the file of operator actions");
        }
    }
}
