package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.coordinator.log.ReplicatedLog;
import dev.concordat.coordinator.log.ReplicatedLogContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs the log contract against a single node, a leader and a follower. */
@Tag("slow")
class RatisLogContractTest {

    /**
     * Shares one cluster among all tests, because a start takes seconds. A test that closes its node gets a new one.
     */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Clustered extends ReplicatedLogContract {

        private Path directory = Path.of("");
        private final Map<String, RecordingObserver> observers = new TreeMap<>();
        private @Nullable InProcessCluster cluster;
        private String node = "";

        abstract int size();

        @BeforeAll
        void in(@TempDir Path ofTheClass) {
            directory = ofTheClass;
        }

        @BeforeEach
        void start() {
            if (cluster == null || !cluster.isRunning(node)) {
                stop();
                open();
            }
            // Another node may be the leader by now.
            node = isLeader() ? cluster().leader() : cluster().follower();
        }

        private void open() {
            InProcessCluster started = new InProcessCluster(newDirectory(), size());
            cluster = started;
            for (String name : started.nodes()) {
                RecordingObserver observer = new RecordingObserver();
                observers.put(name, observer);
                started.start(name, observer);
            }
        }

        @AfterAll
        void stop() {
            if (cluster != null) {
                cluster.close();
                assertThat(cluster.halts).isEmpty();
            }
        }

        private Path newDirectory() {
            try {
                return Files.createTempDirectory(directory, "cluster");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private InProcessCluster cluster() {
            return Objects.requireNonNull(cluster);
        }

        @Override
        protected ReplicatedLog log() {
            return cluster().log(node);
        }

        @Override
        protected RecordingObserver observer() {
            return Objects.requireNonNull(observers.get(node));
        }
    }

    @Nested
    class OneNode extends Clustered {
        @Override
        int size() {
            return 1;
        }

        @Override
        protected boolean isLeader() {
            return true;
        }
    }

    @Nested
    class Leader extends Clustered {
        @Override
        int size() {
            return 3;
        }

        @Override
        protected boolean isLeader() {
            return true;
        }
    }

    @Nested
    class Follower extends Clustered {
        @Override
        int size() {
            return 3;
        }

        @Override
        protected boolean isLeader() {
            return false;
        }
    }
}
