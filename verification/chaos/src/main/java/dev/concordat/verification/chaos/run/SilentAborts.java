package dev.concordat.verification.chaos.run;

import dev.concordat.verification.chaos.schedule.Fault;
import dev.concordat.verification.chaos.schedule.Target;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the aborts for silence that no fault of the initiator explains (R20). After such a fault, every abort in the rest of the
 * round is accepted. It reads the nodes' logs, because their counters start again with each process. Not thread-safe.
 */
final class SilentAborts {

    static final String MESSAGE = "Aborted a transaction because its initiator sent no heartbeat";

    private final Path logs;
    private final Set<String> seen = new HashSet<>();
    private final List<String> unexplained = new ArrayList<>();
    private boolean initiatorHit;

    /** Ignores what earlier runs have left in the logs. */
    SilentAborts(Path logs) {
        this.logs = logs;
        readNewLines();
    }

    void beforeFault(Fault fault) {
        if (!initiatorHit && hitsInitiator(fault)) {
            unexplained.addAll(readNewLines());
            initiatorHit = true;
        }
    }

    /** Returns the violations of the round. {@code initiatorExited} is whether it has ended without a fault. */
    List<String> endRound(boolean initiatorExited) {
        List<String> latest = readNewLines();
        List<String> violations = Stream.concat(unexplained.stream(), initiatorHit ? Stream.empty() : latest.stream())
                .filter(line -> !initiatorExited)
                .map(line -> "R20: aborted for silence, although no fault had hit the initiator: " + line)
                .toList();
        unexplained.clear();
        initiatorHit = false;
        return violations;
    }

    int count() {
        return seen.size();
    }

    private static boolean hitsInitiator(Fault fault) {
        return switch (fault) {
            case Fault.Kill kill -> hasInitiator(kill.targets());
            case Fault.Pause pause -> hasInitiator(pause.targets());
            case Fault.Restarts restarts -> hasInitiator(restarts.targets());
            case Fault.Partition partition -> hasInitiator(partition.side()) || hasInitiator(partition.others());
            case Fault.OneWay oneWay -> hasInitiator(oneWay.from()) || hasInitiator(oneWay.to());
            case Fault.Reset reset -> carriesHeartbeats(reset.targets());
            case Fault.Loss loss -> carriesHeartbeats(loss.targets());
            case Fault.Delay delay -> carriesHeartbeats(delay.targets());
            case Fault.Clock clock -> hasInitiator(clock.targets());
            case Fault.Ring ring -> false;
            case Fault.MuteLeader mute -> false;
            case Fault.Replace replace -> false;
            case Fault.Disk disk -> false;
        };
    }

    private static boolean hasInitiator(List<Target> targets) {
        return targets.contains(Target.TRANSFER);
    }

    /** A fault of a coordinator's packets hits the initiator's connections too. */
    private static boolean carriesHeartbeats(List<Target> targets) {
        return hasInitiator(targets) || targets.stream().anyMatch(Target::isCoordinator);
    }

    /** Reads Latin-1, in which the line of a killed process is valid too. */
    private List<String> readNewLines() {
        List<String> found = new ArrayList<>();
        if (!Files.isDirectory(logs)) {
            return found;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(logs, "n[0-9]*.log")) {
            for (Path file : files) {
                try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
                    lines.filter(line -> line.contains(MESSAGE))
                            .filter(seen::add)
                            .forEach(found::add);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }
}
