package dev.concordat.coordinator.log.raft;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * Manages the file {@code node.id}, which records the node and cluster that a data directory belongs to, and whether
 * that node has ever participated. A node whose log was wiped, swapped or copied has lost its votes and must not vote
 * under its old name (S19). Thread-safe.
 */
final class NodeIdentity {

    private static final String FILE = "node.id";
    private static final String NODE = "node";
    private static final String CLUSTER = "cluster";
    private static final String JOINED = "joined";
    private static final String MEMBER = "member";

    private final RaftOptions options;
    private final Path file;

    NodeIdentity(RaftOptions options) {
        this.options = options;
        this.file = options.dataDir().resolve(FILE);
    }

    /**
     * Rejects a directory that belongs to another node or has lost its log. Writes the file if the directory is new.
     *
     * @throws LogStartException with the remedy
     */
    void check() throws IOException {
        Files.createDirectories(options.dataDir());
        boolean hasLog =
                Files.exists(options.raftDir().resolve(options.groupUuid().toString()));
        if (!Files.exists(file)) {
            if (hasLog) {
                throw new LogStartException(options.raftDir() + " holds a log, but " + file
                        + " does not identify its node. Restore that file from the same point in time, or" + remedy());
            }
            requireNoForeignFiles();
            write(false, false);
            return;
        }
        Properties stored = read();
        require(stored, NODE, options.node());
        require(stored, CLUSTER, options.cluster());
        if (!hasLog && Boolean.parseBoolean(stored.getProperty(JOINED))) {
            throw new LogStartException("node " + options.node() + " has taken part in cluster " + options.cluster()
                    + ", but its log in " + options.raftDir()
                    + " is gone. It could vote twice and lose what it acknowledged:" + remedy());
        }
    }

    /**
     * Rejects a directory with unrelated files. It was probably chosen by mistake, and a cleanup would delete the log.
     */
    private void requireNoForeignFiles() throws IOException {
        try (Stream<Path> files = Files.list(options.dataDir())) {
            List<String> foreign = files.map(path -> String.valueOf(path.getFileName()))
                    .filter(name -> !isCoordinatorFile(name) && !belongsToVolume(name))
                    .sorted()
                    .toList();
            if (!foreign.isEmpty()) {
                throw new LogStartException("node " + options.node() + " has no log in " + options.dataDir()
                        + " yet, but the directory contains other files: " + foreign.getFirst()
                        + (foreign.size() == 1 ? "" : " and " + (foreign.size() - 1) + " more")
                        + ". Use an empty or new directory.");
            }
        }
    }

    /** Whether a file system or an administrator may have put this file into an otherwise empty volume. */
    static boolean belongsToVolume(String name) {
        return name.startsWith(".") || name.equals("lost+found");
    }

    /** Whether the coordinator may create this file before its first start has finished. */
    private boolean isCoordinatorFile(String name) {
        return name.startsWith("node.")
                || name.startsWith("feature.level")
                || name.startsWith(BackupRestorer.MARKER)
                || name.equals(BackupRestorer.STAGING_DIR)
                || name.equals(String.valueOf(options.raftDir().getFileName()));
    }

    /** Whether a node has been started with this directory before, or a restore created it. */
    boolean hasParticipated() throws IOException {
        return Files.exists(options.raftDir()) || (Files.exists(file) && isFlagSet(JOINED));
    }

    /** Returns the id of the node that the directory belongs to; empty if it is new. */
    Optional<String> storedNode() throws IOException {
        return Files.exists(file) ? Optional.of(read().getProperty(NODE, "")) : Optional.empty();
    }

    /** Records that the node participates from now on. */
    synchronized void markJoined() throws IOException {
        if (!isFlagSet(JOINED)) {
            write(true, isFlagSet(MEMBER));
        }
    }

    /** Records that the node has been a member. If it is not a member later, it must have been removed. */
    synchronized void markMember() throws IOException {
        if (!isFlagSet(MEMBER)) {
            write(isFlagSet(JOINED), true);
        }
    }

    boolean wasMember() throws IOException {
        return isFlagSet(MEMBER);
    }

    private boolean isFlagSet(String flag) throws IOException {
        return Boolean.parseBoolean(read().getProperty(flag));
    }

    private String remedy() {
        return options.members().size() == 1 && !options.joining()
                ? " restore the whole data directory, or choose another concordat.data-dir and accept that every"
                        + " transaction of the old one is lost."
                : " remove the node from the cluster and add it under a new concordat.node-id with an empty"
                        + " concordat.data-dir.";
    }

    private void require(Properties stored, String key, String expected) {
        String value = stored.getProperty(key, "");
        if (key.equals(CLUSTER) && !value.equals(expected) && name(value).equals(name(expected))) {
            throw new LogStartException("the data directory " + options.dataDir() + " belongs to generation "
                    + generation(value) + " of cluster '" + name(value) + "', and this node is set to generation "
                    + generation(expected) + ". Set concordat.raft.generation to " + generation(value)
                    + ", as on every node of this cluster, or name another concordat.data-dir.");
        }
        if (!value.equals(expected)) {
            throw new LogStartException("the data directory " + options.dataDir() + " belongs to " + key + " '" + value
                    + "', not '" + expected + "'. Correct concordat.data-dir, concordat.node-id or"
                    + " concordat.cluster-id.");
        }
    }

    /** Strips the generation, which the log of a restored cluster appends to the cluster name. */
    private static String name(String cluster) {
        return cluster.replaceAll("/[0-9]+$", "");
    }

    private static String generation(String cluster) {
        return cluster.equals(name(cluster))
                ? "1"
                : cluster.substring(name(cluster).length() + 1);
    }

    private Properties read() throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(Files.readString(file)));
        return properties;
    }

    private void write(boolean joined, boolean member) throws IOException {
        Properties properties = new Properties();
        properties.setProperty(NODE, options.node());
        properties.setProperty(CLUSTER, options.cluster());
        properties.setProperty(JOINED, Boolean.toString(joined));
        properties.setProperty(MEMBER, Boolean.toString(member));
        StringWriter text = new StringWriter();
        properties.store(text, "Written by the coordinator; belongs to the log beside it.");
        DurableFiles.writeString(file, text.toString());
    }
}
