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
    private List<OperatorAction> saved = List.of();

    ActionFile(Path file, JsonMapper mapper) {
        this.file = file;
        this.mapper = mapper;
    }

    synchronized List<OperatorAction> read() {
        try {
            if (Files.exists(file)) {
                saved = List.of(mapper.readValue(Files.readString(file), OperatorAction[].class));
            }
        } catch (IOException | JacksonException unreadable) {
            log.atWarn()
                    .addKeyValue("file", file)
                    .setCause(unreadable)
                    .log("Could not read the file of operator actions");
        }
        return saved;
    }

    /**
     * Saves the actions if they changed.
     *
     * @param unrecorded read under the lock, so that the last writer saves the newest list
     */
    synchronized void save(Supplier<List<OperatorAction>> unrecorded) {
        List<OperatorAction> actions = unrecorded.get();
        if (actions.equals(saved)) {
            return;
        }
        saved = actions;
        try {
            Path temporary = file.resolveSibling(file.getFileName() + ".new");
            Files.writeString(temporary, mapper.writeValueAsString(actions), CREATE, TRUNCATE_EXISTING, WRITE, SYNC);
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            log.atWarn().addKeyValue("file", file).setCause(e).log("Could not save the file of operator actions");
        }
    }
}
