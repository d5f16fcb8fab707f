package dev.concordat.verification.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** A running Java Flight Recorder (JFR) recording. A JVM can have only one of these at a time. */
public final class FlightRecording {

    private static final String NAME = "name=figures";

    private final ProcessHandle jvm;

    private FlightRecording(ProcessHandle jvm) {
        this.jvm = jvm;
    }

    /** Records only the events that the settings name, such as {@code +jdk.FileForce#enabled=true}. */
    public static FlightRecording start(ProcessHandle jvm, List<String> settings)
            throws IOException, InterruptedException {
        List<String> commandLine = new ArrayList<>(List.of("JFR.start", NAME, "settings=none"));
        commandLine.addAll(settings);
        Jcmd.run(jvm, commandLine);
        return new FlightRecording(jvm);
    }

    /** Stops the recording and returns its events. */
    public List<RecordedEvent> stop() throws IOException, InterruptedException {
        Path file = Files.createTempFile("concordat-figures-", ".jfr");
        try {
            Jcmd.run(jvm, List.of("JFR.stop", NAME, "filename=" + file));
            return RecordingFile.readAllEvents(file);
        } finally {
            Files.delete(file);
        }
    }
}
