package dev.concordat.coordinator.cli;

import dev.concordat.coordinator.cli.audit.rules.Verdict;
import dev.concordat.coordinator.cli.client.ClientFailure;
import dev.concordat.coordinator.cli.client.Paragraph;
import dev.concordat.coordinator.log.BackupCodec;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Saves the coordinators' state to a file that can be restored. */
@Command(
        name = "backup",
        description = {
            "save the coordinators' state to a file, and verify that it can be restored",
            "The file gets its final name only when it is complete."
        })
final class BackupCommand implements ShellCommand {

    private static final long KILOBYTE = 1024;

    @Option(names = "--to", required = true, paramLabel = "FILE", description = "the file to write")
    private Path to = Path.of("");

    @Option(names = "--force", description = "overwrite an existing file")
    private boolean force;

    /** The JSON output. */
    record Document(String file, long bytes) {}

    @Override
    public Verdict run(Session session) {
        Path target = to.toAbsolutePath().normalize();
        Path directory = target.getParent();
        if (directory == null || Files.isDirectory(target)) {
            throw new ClientFailure(to + " is a directory", "Name a file in it");
        }
        if (!Files.isDirectory(directory)) {
            throw new ClientFailure("There is no directory " + directory, "Create it first");
        }
        if (!force && Files.exists(target)) {
            throw fileExistsFailure();
        }
        try {
            Path partFile = Files.createTempFile(directory, "." + target.getFileName(), ".part");
            try {
                session.coordinators()
                        .download(
                                "v1/cluster/backup",
                                partFile,
                                bytes -> session.err().println(bytes / KILOBYTE + " KB so far"));
                if (!BackupCodec.isIntact(partFile)) {
                    throw new ClientFailure("The download is damaged or truncated, and was discarded", "Try again");
                }
                moveIntoPlace(partFile, target);
                Document document = new Document(target.toString(), Files.size(target));
                session.print(document, () -> text(document));
                return Verdict.CLEAN;
            } finally {
                Files.deleteIfExists(partFile);
            }
        } catch (IOException e) {
            throw new ClientFailure(
                    "The file " + to + " cannot be written: " + e,
                    "Check the write permission and the free disk space");
        }
    }

    private ClientFailure fileExistsFailure() {
        return new ClientFailure("There is a file " + to, "Name another one, or replace it by --force");
    }

    private void moveIntoPlace(Path partFile, Path target) throws IOException {
        try (FileChannel file = FileChannel.open(partFile, StandardOpenOption.WRITE)) {
            file.force(true);
        }
        if (force) {
            Files.move(partFile, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            return;
        }
        try {
            // A link, unlike a move, never replaces a file that was created in the meantime.
            Files.createLink(target, partFile);
        } catch (FileAlreadyExistsException e) {
            throw fileExistsFailure();
        } catch (UnsupportedOperationException e) {
            Files.move(partFile, target);
        }
    }

    private static String text(Document document) {
        return "Saved and checked: " + document.file() + ", " + (document.bytes() + KILOBYTE - 1) / KILOBYTE + " KB.\n"
                + Paragraph.of(
                        "It contains every decision made before now, and is for recovery from the loss of all"
                                + " nodes; see docs/operating/cluster.md, Backup and restore.",
                        "");
    }
}
