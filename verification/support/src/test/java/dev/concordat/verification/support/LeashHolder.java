package dev.concordat.verification.support;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A test program that registers a child process with a {@link ProcessReaper}, prints its pid and directory, and waits to
 * be killed.
 */
final class LeashHolder {

    private LeashHolder() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = Files.createTempDirectory("concordat-leash-");
        Process held = new ProcessBuilder("sleep", "300").start();
        ProcessReaper.start(directory).register(held);
        System.out.println(held.pid());
        System.out.println(directory);
        System.in.read();
    }
}
