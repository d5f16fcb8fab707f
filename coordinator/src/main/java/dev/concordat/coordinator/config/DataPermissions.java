package dev.concordat.coordinator.config;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps other users out of the data directory, whose log holds the names, ids and saga data of transactions. Does nothing on
 * a file system without Unix modes.
 */
final class DataPermissions {

    private static final Logger LOGGER = LoggerFactory.getLogger(DataPermissions.class);

    /** The directory may also contain what belongs to its volume, such as {@code lost+found}. */
    private static final String OWN_FILES = "{node.*,raft,raft.*,feature.level*,restored.from*}";

    private static final String MODE = "unix:mode";
    private static final int ALL_BITS = 0b111_111_111_111;
    private static final int SET_GROUP_ID = 0b010_000_000_000;
    private static final int STICKY = 0b001_000_000_000;
    private static final int GROUP = 0b111_000;
    private static final int OTHERS = 0b111;

    private DataPermissions() {}

    /** Creates the directory for its owner only, if it is missing. New parents get the usual mode. */
    static void create(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (parent != null && hasModes(directory) && !Files.exists(directory)) {
            Files.createDirectories(parent);
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else {
            Files.createDirectories(directory);
        }
    }

    /**
     * Restricts the directory and the node's files. Call it once the log is open, because a directory that was named by
     * mistake must stay as it is.
     *
     * <p>The root of a volume often belongs to another user, so that only the files can be restricted. If it also has the
     * set-group-ID bit, as with Kubernetes's {@code fsGroup}, the volume belongs to that group, which keeps its access.
     */
    static void restrict(Path directory) {
        if (!hasModes(directory)) {
            return;
        }
        try {
            Path root = directory.toRealPath();
            int mode = modeOf(root);
            boolean restricted = (mode & STICKY) == 0 && remove(root, GROUP | OTHERS);
            restrictEntries(root, OWN_FILES, !restricted && (mode & SET_GROUP_ID) != 0 ? OTHERS : GROUP | OTHERS);
        } catch (IOException e) {
            LOGGER.atWarn()
                    .addKeyValue("data-dir", directory)
                    .setCause(e)
                    .log("Could not restrict the data directory to its owner");
        }
    }

    private static void restrictEntries(Path directory, String glob, int bits) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            for (Path entry : entries) {
                if (!Files.isSymbolicLink(entry)
                        && remove(entry, bits)
                        && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    restrictEntries(entry, "*", bits);
                }
            }
        }
    }

    /** Returns false if the file has gone or belongs to another user, or if its mount has a fixed mode. */
    private static boolean remove(Path file, int bits) {
        try {
            int mode = modeOf(file);
            if ((mode & bits) != 0) {
                Files.setAttribute(file, MODE, mode & ~bits);
            }
            return true;
        } catch (IOException e) {
            LOGGER.atDebug().addKeyValue("file", file).setCause(e).log("Could not change the mode of a file");
            return false;
        }
    }

    private static int modeOf(Path file) throws IOException {
        return (Integer) Files.getAttribute(file, MODE) & ALL_BITS;
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
