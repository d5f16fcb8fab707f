package dev.concordat.verification.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.concordat.verification.support.JavaProcess;
import dev.concordat.verification.support.Jcmd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Samples the resources of processes. The class histograms and metrics are kept, to find the cause of a leak. */
record ProcessSampler(Settings settings, Recorder recorder) {

    private static final long MEGABYTE = 1 << 20;

    void sampleJvm(JavaProcess process) throws IOException, InterruptedException {
        String name = process.name();
        String metrics = Requests.send("GET", process.url() + "/actuator/prometheus");
        // The command collects the garbage first.
        String histogram = Jcmd.run(ProcessHandle.of(process.pid()).orElseThrow(), List.of("GC.class_histogram"));
        Path details = Files.createDirectories(settings.output().resolve(name));
        Files.writeString(details.resolve(recorder.elapsed().toSeconds() + ".txt"), histogram + metrics);

        // The collector leaves some dead space in place, as filler objects.
        long heap = sum(histogram, "^Total +\\d+ +(\\d+)") - sum(histogram, " (\\d+)  \\S*jdk.internal.vm.Filler");
        long threads = sum(metrics, "^jvm_threads_live_threads\\S* (\\d+)");
        long descriptors = sum(metrics, "^process_files_open_files\\S* (\\d+)");
        assertThat(List.of(heap, threads, descriptors)).allMatch(value -> value > 0);
        recorder.sample(name + " live heap", heap, MEGABYTE);
        recorder.sample(name + " threads", threads, 6);
        recorder.sample(name + " virtual threads", sum(histogram, ": +(\\d+) +\\d+  java.lang.VirtualThread "), 15);
        recorder.sample(name + " descriptors", descriptors, 10);
        // The first occurrence of each kind of error adds a few series.
        recorder.sample(
                name + " metric series",
                metrics.lines().filter(line -> !line.startsWith("#")).count(),
                40);
    }

    void sampleDirectory(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            var sizes = files.mapToLong(file -> file.toFile().length()).summaryStatistics();
            recorder.sample(directory.getFileName() + " data files", sizes.getCount(), 4);
            recorder.sample(directory.getFileName() + " data bytes", sizes.getSum(), MEGABYTE / 2);
        }
    }

    /** Adds up the first group of all matches. */
    static long sum(String text, String pattern) {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .sum();
    }
}
