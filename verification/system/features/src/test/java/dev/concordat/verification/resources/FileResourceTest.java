package dev.concordat.verification.resources;

import dev.concordat.participant.spi.Enlister;
import dev.concordat.test.spi.ParticipantResourceContract;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;

/** Runs the SPI's contract against a resource that uses nothing but the SPI. */
class FileResourceTest extends ParticipantResourceContract<FileResource> {

    @TempDir
    Path directory;

    @Override
    protected FileResource instance(Enlister enlister) {
        return new FileResource(directory, enlister);
    }

    @Override
    protected void work(FileResource resource, String item) {
        resource.add(item);
    }

    @Override
    protected int timesCommitted(String item) {
        return Collections.frequency(
                instance((resource, operation) -> Optional.empty()).texts(), item);
    }
}
