package dev.concordat.coordinator.config;

import dev.concordat.coordinator.log.FeatureLevels;
import dev.concordat.coordinator.log.LogObserver;
import dev.concordat.coordinator.log.raft.DurableFiles;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.Effect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the last active feature level in a file next to the log, so that an older version is rejected at startup and
 * not in the middle of the replay. Correctness does not depend on the file: entries and snapshots carry their level,
 * and a node stops at one that is too high.
 */
final class FeatureLevelFile implements LogObserver {

    private static final Logger LOGGER = LoggerFactory.getLogger(FeatureLevelFile.class);
    private static final String NAME = "feature.level";

    private final Path file;
    private final AtomicInteger storedLevel = new AtomicInteger();

    FeatureLevelFile(Path dataDir) {
        this.file = dataDir.resolve(NAME);
    }

    /**
     * Checks that this version supports the stored feature level.
     *
     * @throws dev.concordat.coordinator.log.NewerLevelException if it does not
     */
    void check() {
        try {
            if (Files.exists(file)) {
                int level = Integer.parseInt(Files.readString(file).strip());
                FeatureLevels.require(level, "the cluster of this data directory");
                storedLevel.set(level);
            }
        } catch (IOException | NumberFormatException e) {
            LOGGER.atWarn()
                    .setCause(e)
                    .addKeyValue("file", file)
                    .log("Could not read the feature level of the data directory");
        }
    }

    @Override
    public void onApplied(long index, List<Effect> effects, CoordinatorState after) {
        int level = after.nodes().level();
        if (storedLevel.getAndSet(level) != level) {
            Thread.ofVirtual().name("level-file").start(this::write);
        }
    }

    private synchronized void write() {
        try {
            // Writers can overtake each other, so each writes the latest level.
            DurableFiles.writeString(file, storedLevel.toString());
        } catch (IOException e) {
            LOGGER.atWarn()
                    .setCause(e)
                    .addKeyValue("file", file)
                    .log("Could not record the feature level in the data directory");
        }
    }

    @Override
    public void onLeaderReady(long term) {}

    @Override
    public void onNotLeader() {}
}
