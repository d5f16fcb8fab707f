package dev.concordat.coordinator.config;

import dev.concordat.coordinator.log.BackupHeader;
import dev.concordat.coordinator.log.raft.BackupRestorer;
import dev.concordat.coordinator.log.raft.RaftOptions;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.Limits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates a new cluster from a backup before the log is opened, if the properties request it. */
final class StartupRestore {

    private static final Logger LOGGER = LoggerFactory.getLogger(StartupRestore.class);
    private static final String FROM = "concordat.restore.from";

    private final ConcordatProperties properties;
    private final InstantSource clock;

    StartupRestore(ConcordatProperties properties, InstantSource clock) {
        this.properties = properties;
        this.clock = clock;
    }

    void run(RaftOptions options) {
        BackupRestorer backupRestorer = new BackupRestorer(options);
        @Nullable String from = properties.restore().from();
        if (from == null) {
            backupRestorer.requireFinished();
            return;
        }
        if (options.members().size() != 1) {
            throw new InvalidConfigurationException(
                    FROM,
                    "a restore creates a single-node cluster, but concordat.raft.members names "
                            + options.members().size() + " nodes",
                    "Restore one node without that property, and add the others to it afterwards");
        }
        Path backup = Path.of(from);
        if (!Files.isReadable(backup)) {
            throw new InvalidConfigurationException(FROM, backup + " cannot be read", "Name the file of a backup");
        }
        run(backupRestorer, backup);
    }

    private void run(BackupRestorer backupRestorer, Path backup) {
        try {
            if (backupRestorer.isRestoredFrom(backup)) {
                LOGGER.atInfo().addKeyValue("backup", backup).log("Already restored from this backup");
                return;
            }
        } catch (IOException e) {
            throw new InvalidConfigurationException(FROM, backup + " cannot be read", "Name the file of a backup");
        }
        Instant configured = properties.restore().lostUntil();
        LogTime lostUntil = configured == null
                ? new LogTime(clock.millis()).plus(Limits.MAX_AHEAD)
                : new LogTime(configured.toEpochMilli());
        BackupHeader header = backupRestorer.run(
                backup, properties.clusterId(), properties.raft().generation(), lostUntil);
        LOGGER.atWarn()
                .addKeyValue("backup", backup)
                .addKeyValue("taken", header.takenAt().instant())
                .addKeyValue("lost-until", lostUntil.instant())
                .log("Restored from a backup: decisions made after the backup are lost, and their branches"
                        + " stay in doubt");
    }
}
