package dev.concordat.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NestedJarClassLoaderTest {

    @TempDir
    private Path directory;

    @Test
    void findsTheSameClassesAsAUrlClassLoader() throws Exception {
        URL[] jars = {
            jar("application", "split.Replaced"),
            jar("first", "split.One", "split.Replaced", "split.Three"),
            jar("second", "split.Two", "other.Four")
        };
        try (URLClassLoader standard = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader());
                NestedJarClassLoader loader = new NestedJarClassLoader(standard)) {
            for (String name : List.of("split.One", "split.Replaced", "split.Two", "split.Three", "other.Four")) {
                Class<?> expected = standard.loadClass(name);
                Class<?> actual = loader.loadClass(name);

                assertThat(actual.getClassLoader()).isSameAs(loader);
                assertThat(actual.getSuperclass()).isSameAs(Object.class);
                assertThat(actual.getDeclaredFields()[0].getName())
                        .isEqualTo(expected.getDeclaredFields()[0].getName());
                assertThat(actual.getPackage().getImplementationVersion())
                        .isNotNull()
                        .isEqualTo(expected.getPackage().getImplementationVersion());
            }
            assertThat(loader.resources("split/Replaced.class")).hasSize(2);
            assertThatThrownBy(() -> loader.loadClass("split.Missing")).isInstanceOf(ClassNotFoundException.class);
        }
    }

    /** Writes a jar whose name is also its version and the name of the only field of each class. */
    private URL jar(String name, String... classes) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, name);
        Path file = directory.resolve(name + ".jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest)) {
            for (String type : classes) {
                jar.putNextEntry(new JarEntry(type.replace('.', '/') + ".class"));
                jar.write(ClassFile.of()
                        .build(ClassDesc.of(type), builder -> builder.withField(name, ClassDesc.ofDescriptor("I"), 0)));
            }
        }
        return URI.create("jar:" + file.toUri() + "!/").toURL();
    }
}
