package dev.concordat.verification.resources;

import dev.concordat.participant.branch.BranchKey;
import dev.concordat.participant.spi.CommitOutcome;
import dev.concordat.participant.spi.Enlister;
import dev.concordat.participant.spi.Enlistment;
import dev.concordat.participant.spi.ParticipantResource;
import dev.concordat.participant.spi.PreparedBranch;
import dev.concordat.participant.spi.RollbackOutcome;
import dev.concordat.participant.spi.VoteOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A store of texts in a directory, written against the public SPI alone. A branch has a work file and later an outcome file. Each is
 * created once and atomically; an empty work file is a tombstone.
 */
class FileResource implements ParticipantResource {

    private static final String WORK = ".work";
    private static final String OUTCOME = ".outcome";
    private static final String COMMITTED = "committed";

    private final Path directory;
    private final Enlister enlister;

    FileResource(Path directory, Enlister enlister) {
        this.directory = directory;
        this.enlister = enlister;
    }

    void add(String text) {
        try (Enlistment enlistment = enlister.enlist(this, "add").orElseThrow()) {
            if (!create(file(enlistment.branch(), WORK), enlistment.timeLeft() + " " + text)) {
                throw new IllegalStateException("branch " + enlistment.branch() + " exists already");
            }
            enlistment.prepared();
        }
    }

    /** Returns the committed texts. */
    List<String> texts() {
        return branches().stream()
                .filter(branch -> read(file(branch, OUTCOME)).equals(COMMITTED))
                .map(this::textOf)
                .toList();
    }

    String textOf(BranchKey branch) {
        return read(file(branch, WORK)).replaceFirst("\\S* ", "");
    }

    @Override
    public String name() {
        return "files";
    }

    @Override
    public VoteOutcome vote(BranchKey branch) {
        create(file(branch, WORK), "");
        return hasWork(branch) && !read(file(branch, OUTCOME)).equals("aborted")
                ? VoteOutcome.prepared()
                : VoteOutcome.refused("not prepared");
    }

    @Override
    public CommitOutcome commit(BranchKey branch) {
        return hasWork(branch) && finish(branch, COMMITTED)
                ? CommitOutcome.done()
                : CommitOutcome.hazard("not prepared");
    }

    @Override
    public RollbackOutcome rollback(BranchKey branch) {
        create(file(branch, WORK), "");
        return finish(branch, "aborted") ? RollbackOutcome.done() : RollbackOutcome.retry("committed");
    }

    @Override
    public List<PreparedBranch> inDoubt() {
        return branches().stream()
                .filter(branch -> hasWork(branch) && !Files.exists(file(branch, OUTCOME)))
                .map(branch -> new PreparedBranch(
                        branch,
                        Duration.ofMillis(System.currentTimeMillis()
                                - file(branch, WORK).toFile().lastModified()),
                        Duration.parse(read(file(branch, WORK)).replaceFirst(" .*", ""))))
                .toList();
    }

    private boolean hasWork(BranchKey branch) {
        return !read(file(branch, WORK)).isEmpty();
    }

    private boolean finish(BranchKey branch, String outcome) {
        create(file(branch, OUTCOME), outcome);
        return read(file(branch, OUTCOME)).equals(outcome);
    }

    private Path file(BranchKey branch, String suffix) {
        return directory.resolve(branch.toString().replace('/', '+') + suffix);
    }

    private List<BranchKey> branches() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(WORK))
                    .map(name -> BranchKey.parse(name.replace(WORK, "").replace('+', '/')))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean create(Path file, String content) {
        try {
            Path draft = Files.writeString(Files.createTempFile(directory, "draft", null), content);
            try {
                Files.createLink(file, draft);
                return true;
            } catch (FileAlreadyExistsException e) {
                return false;
            } finally {
                Files.delete(draft);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
