package dev.concordat.coordinator.simulation;

import dev.concordat.coordinator.log.SnapshotCodec;
import dev.concordat.coordinator.transaction.CoordinatorState;
import dev.concordat.coordinator.transaction.StateMachineVariant;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** A snapshot as the bytes that the log writes, sends and reads. */
final class Snapshot {

    private static final int CAPACITY = 2_048;

    private final CoordinatorState written;
    private final byte[] bytes;
    private final long size;

    /**
     * Encodes the state.
     *
     * @param size the number of entries that the state contains
     */
    Snapshot(CoordinatorState state, long size) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(CAPACITY);
        try {
            SnapshotCodec.write(state, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.written = state;
        this.bytes = out.toByteArray();
        this.size = size;
    }

    private Snapshot(Snapshot other, long size) {
        this.written = other.written;
        this.bytes = other.bytes;
        this.size = size;
    }

    /** Returns the number of entries that the snapshot contains. */
    long size() {
        return size;
    }

    /** Returns the same bytes, labelled with a later log position than they represent. */
    Snapshot mislabelled() {
        return new Snapshot(this, size + 1);
    }

    /** Returns the state that a node restores from the bytes (S18). */
    CoordinatorState restored(StateMachineVariant core) {
        CoordinatorState restored;
        try {
            restored = core.restarted(SnapshotCodec.read(new ByteArrayInputStream(bytes)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        SafetyChecks.require(restored.equals(written), () -> "S18: a snapshot does not restore the state");
        return restored;
    }
}
