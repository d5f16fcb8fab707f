package dev.concordat.coordinator.log;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.concordat.coordinator.log.wire.BackupHeaderRecord;
import dev.concordat.coordinator.log.wire.BackupTrailerRecord;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.LogTime;
import dev.concordat.protocol.internal.Sha256;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads and writes backups: a header, the snapshot, and a trailing digest of both, which detects truncation. */
public final class BackupCodec {

    private static final int FORMAT = 1;
    private static final byte[] MAGIC = "concordat backup\n".getBytes(StandardCharsets.US_ASCII);

    /** The trailer's length prefix, the digest's field tag and length, and the digest. */
    private static final int TRAILER_BYTES = 1 + 2 + 32;

    private static final int BUFFER_BYTES = 64 * 1024;

    private BackupCodec() {}

    /** A completely read backup. */
    public record Backup(BackupHeader header, CoordinatorState state) {}

    /** Writes a backup. The caller buffers and closes the stream. Needs no lock, because the state is immutable. */
    public static void write(BackupHeader header, CoordinatorState state, OutputStream out) throws IOException {
        DigestOutputStream digested = new DigestOutputStream(out, Sha256.newDigest());
        digested.write(MAGIC);
        BackupHeaderRecord.newBuilder()
                .setFormat(FORMAT)
                .setLevel(header.level())
                .setCluster(header.cluster())
                .setGeneration(header.generation())
                .setNode(header.node())
                .setIndex(header.index())
                .setTerm(header.term())
                .setTakenAtMillis(header.takenAt().millis())
                .build()
                .writeDelimitedTo(digested);
        SnapshotCodec.write(state, digested);
        byte[] digest = digested.getMessageDigest().digest();
        BackupTrailerRecord.newBuilder()
                .setDigest(ByteString.copyFrom(digest))
                .build()
                .writeDelimitedTo(out);
        out.flush();
    }

    /**
     * Reads a backup.
     *
     * @throws NewerLevelException if this version is too old for it
     * @throws UnreadableLogException if the input is not a backup, is incomplete or damaged, or has an unknown format
     */
    public static Backup read(InputStream in) throws IOException {
        DigestInputStream digested = new DigestInputStream(in, Sha256.newDigest());
        if (!Arrays.equals(digested.readNBytes(MAGIC.length), MAGIC)) {
            throw new UnreadableLogException("it is not a backup of a coordinator");
        }
        try {
            BackupHeader header = header(DelimitedReader.next(digested));
            CoordinatorState state = SnapshotCodec.read(digested);
            byte[] digest = digested.getMessageDigest().digest();
            byte @Nullable [] trailer = DelimitedReader.next(in);
            if (trailer == null
                    || !MessageDigest.isEqual(
                            BackupTrailerRecord.parseFrom(trailer).getDigest().toByteArray(), digest)) {
                throw new UnreadableLogException("it is cut short or damaged: its digest does not match");
            }
            if (in.read() >= 0) {
                throw new UnreadableLogException("it is damaged: something follows its end");
            }
            return new Backup(header, state);
        } catch (InvalidProtocolBufferException e) {
            throw new UnreadableLogException("it is cut short or damaged", e);
        }
    }

    /**
     * Whether the trailing digest matches everything before it. The content is not parsed, so a version can verify a
     * backup that it is too old to read.
     */
    public static boolean isIntact(Path file) throws IOException {
        MessageDigest digest = Sha256.newDigest();
        long content = Files.size(file) - TRAILER_BYTES;
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            byte[] magic = in.readNBytes(MAGIC.length);
            digest.update(magic);
            byte[] buffer = new byte[BUFFER_BYTES];
            for (long remaining = content - magic.length; remaining > 0; ) {
                int read = in.read(buffer, 0, (int) Math.min(remaining, buffer.length));
                if (read < 0) {
                    return false;
                }
                digest.update(buffer, 0, read);
                remaining -= read;
            }
            byte[] trailer = in.readNBytes(TRAILER_BYTES);
            byte[] expected = digest.digest();
            return Arrays.equals(magic, MAGIC)
                    && trailer.length == TRAILER_BYTES
                    && Arrays.equals(
                            trailer, TRAILER_BYTES - expected.length, TRAILER_BYTES, expected, 0, expected.length);
        }
    }

    private static BackupHeader header(byte @Nullable [] record) throws InvalidProtocolBufferException {
        BackupHeaderRecord from =
                record == null ? BackupHeaderRecord.getDefaultInstance() : BackupHeaderRecord.parseFrom(record);
        if (from.getFormat() < 1) {
            throw new UnreadableLogException("it is cut short or damaged: it has no header");
        }
        if (from.getFormat() > FORMAT) {
            throw new UnreadableLogException("it has form " + from.getFormat() + ", and this build knows forms up to "
                    + FORMAT + ": use the build that wrote it, or a newer one");
        }
        FeatureLevels.require(from.getLevel(), "the backup");
        return new BackupHeader(
                from.getLevel(),
                from.getCluster(),
                from.getGeneration(),
                from.getNode(),
                from.getIndex(),
                from.getTerm(),
                new LogTime(from.getTakenAtMillis()));
    }
}
