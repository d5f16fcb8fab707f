package dev.concordat.verification.support;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.tukaani.xz.XZInputStream;

/** Unpacks the PostgreSQL binaries from the class path, once per version and user. */
final class PostgresBinaries {

    private PostgresBinaries() {}

    /**
     * Returns the directory that contains {@code bin/initdb} and {@code bin/postgres}; see {@link InstalledPostgres}.
     */
    static Path unpacked() throws IOException {
        Optional<Path> installed = InstalledPostgres.selected();
        return installed.isPresent() ? installed.get() : bundled();
    }

    private static Path bundled() throws IOException {
        String name = "postgres-" + system() + "-" + machine() + ".txz";
        URL archive = PostgresBinaries.class.getResource("/" + name);
        if (archive == null) {
            throw new IllegalStateException("no PostgreSQL binaries for this platform on the class path: " + name
                    + "; start a Docker engine, or add the profile of your platform to verification/support/pom.xml");
        }
        Path home = Path.of(System.getProperty("java.io.tmpdir"))
                .resolve("concordat-postgres-%s-%s".formatted(System.getProperty("user.name"), versionOf(archive)));
        if (!Files.exists(home)) {
            unpack(archive, home);
        }
        return home;
    }

    /** Reads the version from the jar's file name. */
    private static String versionOf(URL archive) {
        String url = archive.toString();
        int jar = url.lastIndexOf(".jar");
        return jar < 0 ? "unknown" : url.substring(url.lastIndexOf('-', jar) + 1, jar);
    }

    /**
     * Unpacks into a sibling directory and renames it, because several JVMs may unpack concurrently and a partial
     * installation must never be used.
     */
    private static void unpack(URL archive, Path home) throws IOException {
        Path staging = Files.createTempDirectory(home.getParent(), home.getFileName() + ".");
        try (InputStream raw = archive.openStream();
                var tar = new TarArchiveInputStream(new XZInputStream(new BufferedInputStream(raw)))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                extract(tar, entry, staging);
            }
        }
        Files.setPosixFilePermissions(staging, PosixFilePermissions.fromString("rwxr-xr-x"));
        try {
            Files.move(staging, home, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException e) {
            Directories.delete(staging);
            if (!Files.exists(home)) {
                throw e;
            }
        }
    }

    private static void extract(TarArchiveInputStream tar, TarArchiveEntry entry, Path root) throws IOException {
        Path target = root.resolve(entry.getName()).normalize();
        if (!target.startsWith(root)) {
            throw new IOException("entry leaves the archive: " + entry.getName());
        }
        if (entry.isDirectory()) {
            Files.createDirectories(target);
            return;
        }
        Files.createDirectories(target.getParent());
        if (entry.isSymbolicLink()) {
            Files.createSymbolicLink(target, Path.of(entry.getLinkName()));
            return;
        }
        Files.copy(tar, target);
        boolean executable = (entry.getMode() & 0100) != 0;
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString(executable ? "rwxr-xr-x" : "rw-r--r--"));
    }

    private static String system() {
        String name = System.getProperty("os.name").toLowerCase(Locale.ROOT);
        return name.contains("mac") ? "darwin" : name.replace(' ', '_');
    }

    private static String machine() {
        String arch = System.getProperty("os.arch");
        return switch (arch) {
            case "amd64" -> "x86_64";
            case "aarch64" -> "arm_64";
            default -> arch;
        };
    }
}
