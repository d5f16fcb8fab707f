package dev.concordat.coordinator.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/**
 * The files of the manual, by their paths below {@code docs}. Those from elsewhere in the repository are in the folder {@link
 * #PROJECT}. Only a listed path is opened, so a request cannot reach another resource. Immutable.
 */
final class ManualFiles {

    static final String PROJECT = "project/";

    private static final String ROOT = "concordat-docs/";

    private final NavigableMap<String, Resource> files;

    ManualFiles(Map<String, Resource> files) {
        this.files = Collections.unmodifiableNavigableMap(new TreeMap<>(files));
    }

    /** Returns the files in this jar, which the POM's resources select. */
    static ManualFiles fromClasspath() {
        Map<String, Resource> files = new TreeMap<>();
        try {
            for (Resource file : new PathMatchingResourcePatternResolver(ManualFiles.class.getClassLoader())
                    .getResources("classpath:" + ROOT + "**")) {
                String url = file.getURL().toString();
                if (!url.endsWith("/") && file.isReadable()) {
                    files.put(url.substring(url.lastIndexOf(ROOT) + ROOT.length()), file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the manual of this build cannot be listed", e);
        }
        return new ManualFiles(files);
    }

    Optional<byte[]> read(String path) {
        return Optional.ofNullable(files.get(path)).map(file -> {
            try {
                return file.getContentAsByteArray();
            } catch (IOException e) {
                throw new UncheckedIOException(path + " of this build cannot be read", e);
            }
        });
    }

    /** Whether the path is that of a file or a folder. */
    boolean exists(String path) {
        return files.containsKey(path) || !below(path).isEmpty();
    }

    /** Returns the paths of all files below a folder. */
    List<String> below(String folder) {
        String prefix = folder.isEmpty() || folder.endsWith("/") ? folder : folder + "/";
        return List.copyOf(files.subMap(prefix, prefix + Character.MAX_VALUE).keySet());
    }

    /** Returns the path of a page that is named by its path, or by its file name alone as in alerts and the console. */
    Optional<String> findPage(String name) {
        if (!name.endsWith(".md")) {
            return Optional.empty();
        }
        return files.containsKey(name)
                ? Optional.of(name)
                : files.keySet().stream()
                        .filter(path -> path.endsWith("/" + name))
                        .findFirst();
    }
}
