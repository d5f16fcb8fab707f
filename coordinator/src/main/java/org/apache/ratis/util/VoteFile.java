package org.apache.ratis.util;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Properties;

/**
 * The contents of the file with a node's term and vote. The stored term never decreases, and the vote of a term never
 * changes.
 *
 * <p>In Ratis 3.3.1 a candidate writes its own vote without the server's lock (RATIS-2761). A slow write can therefore
 * end after the node has voted in a later term, and would erase that vote. Dropping the write is safe, because the
 * later vote has ended the candidacy.
 *
 * @param votedFor empty if the node has not voted in this term
 */
record VoteFile(long term, String votedFor) {

    static final String NAME = "raft-meta";

    /** Renames the temporary file to the target, or deletes it if it is out of date. */
    static synchronized void replace(Path temporary, Path target) throws IOException {
        if (Files.exists(target) && read(target).supersedes(read(temporary))) {
            Files.delete(temporary);
        } else {
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private boolean supersedes(VoteFile other) {
        return term > other.term || (term == other.term && !votedFor.isEmpty());
    }

    private static VoteFile read(Path file) throws IOException {
        Properties properties = new Properties();
        try (InputStream in = new FileInputStream(file.toFile())) {
            properties.load(in);
            return new VoteFile(
                    Long.parseLong(properties.getProperty("term", "0")), properties.getProperty("votedFor", ""));
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " is damaged", e);
        }
    }
}
