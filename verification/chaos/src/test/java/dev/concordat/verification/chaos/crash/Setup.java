package dev.concordat.verification.chaos.crash;

import java.util.List;
import java.util.stream.Stream;

/**
 * The configuration of a {@link CrashFixture}.
 *
 * @param rules agent rules in addition to those of the crash points
 * @param disks whether each coordinator gets its own disk, which requires root
 * @param ignoresFsync whether these disks only pretend to flush
 * @param arguments additional arguments for each coordinator
 */
record Setup(List<String> rules, boolean disks, boolean ignoresFsync, List<String> arguments) {

    static final Setup DEFAULT = new Setup(List.of(), false, false, List.of());

    Setup {
        rules = List.copyOf(rules);
        arguments = List.copyOf(arguments);
    }

    Setup withDisks() {
        return new Setup(rules, true, ignoresFsync, arguments);
    }

    Setup withDisksIgnoringFsync() {
        return new Setup(rules, true, true, arguments);
    }

    Setup with(String argument) {
        return new Setup(
                rules,
                disks,
                ignoresFsync,
                Stream.concat(arguments.stream(), Stream.of(argument)).toList());
    }

    Setup withMutation(String rule) {
        return new Setup(List.of(rule), disks, ignoresFsync, arguments);
    }
}
