package dev.concordat.verification.chaos.crash;

import java.util.List;
import java.util.stream.Stream;

/**
 * The configuration of a {@link Rig}.
 *
 * @param rules agent rules in addition to those of the crash points
 * @param disks whether each coordinator gets its own disk, which requires root
 * @param lies whether these disks only pretend to flush
 * @param arguments additional arguments for each coordinator
 */
record Setup(List<String> rules, boolean disks, boolean lies, List<String> arguments) {

    static final Setup USUAL = new Setup(List.of(), false, false, List.of());

    Setup {
        rules = List.copyOf(rules);
        arguments = List.copyOf(arguments);
    }

    Setup withDisks() {
        return new Setup(rules, true, lies, arguments);
    }

    Setup withLyingDisks() {
        return new Setup(rules, true, true, arguments);
    }

    Setup with(String argument) {
        return new Setup(
                rules,
                disks,
                lies,
                Stream.concat(arguments.stream(), Stream.of(argument)).toList());
    }

    Setup brokenBy(String rule) {
        return new Setup(List.of(rule), disks, lies, arguments);
    }
}
