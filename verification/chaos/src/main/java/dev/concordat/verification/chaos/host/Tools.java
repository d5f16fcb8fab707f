package dev.concordat.verification.chaos.host;

import dev.concordat.verification.stack.host.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compiles and locates the small C programs for faults that Java cannot inject. */
public final class Tools {

    private final Path directory;

    private Tools(Path directory) {
        this.directory = directory;
    }

    /** Checks this machine's prerequisites, and returns one sentence for each that is missing. */
    public static List<String> missing() {
        List<String> missing = new ArrayList<>();
        if (!System.getProperty("user.name").equals("root")) {
            missing.add("Hosts, disks and their faults are made by root only.");
        }
        checkInstalled(missing, "ip", "iproute2");
        checkInstalled(missing, "ss", "iproute2");
        checkInstalled(missing, "iptables-restore", "iptables");
        checkInstalled(missing, "nsenter", "util-linux");
        checkInstalled(missing, "fsfreeze", "util-linux");
        checkInstalled(missing, "mkfs.ext4", "e2fsprogs");
        checkInstalled(missing, "gcc", "gcc libc6-dev");
        if (!Files.exists(Path.of("/usr/include/libnetfilter_queue/libnetfilter_queue.h"))) {
            missing.add("libnetfilter_queue is not there: apt-get install libnetfilter-queue-dev");
        }
        return missing;
    }

    private static void checkInstalled(List<String> missing, String tool, String packages) {
        if (!Shell.tryRun("sh", "-c", "command -v " + tool)) {
            missing.add(tool + " is not there: apt-get install " + packages);
        }
    }

    /** Compiles the programs into the given directory. */
    public static Tools compile(Path directory) {
        Tools tools = new Tools(directory);
        tools.compile("powercut.c", "-o", "powercut");
        tools.compile("netdelay.c", "-o", "netdelay", "-lnetfilter_queue");
        tools.compile("faults.c", "-shared", "-fPIC", "-o", "faults.so", "-ldl");
        return tools;
    }

    /** Returns the program that simulates a power failure of a mounted file system. */
    Path powercut() {
        return directory.resolve("powercut");
    }

    /** Returns the program that delays packets. */
    Path netdelay() {
        return directory.resolve("netdelay");
    }

    /** Returns the library to preload for clock and disk faults. */
    public Path faults() {
        return directory.resolve("faults.so");
    }

    private void compile(String source, String... options) {
        Path file = directory.resolve(source);
        try (InputStream text = Tools.class.getResourceAsStream(source)) {
            if (text == null) {
                throw new IllegalStateException(source + " is not on the class path");
            }
            Files.createDirectories(directory);
            Files.write(file, text.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command = new ArrayList<>(List.of("gcc", "-O2", "-Wall", file.toString()));
        for (int i = 0; i < options.length; i++) {
            boolean output = i > 0 && options[i - 1].equals("-o");
            command.add(output ? directory.resolve(options[i]).toString() : options[i]);
        }
        Shell.runWithInput("", command);
    }
}
