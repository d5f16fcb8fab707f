package dev.concordat.participant.internal.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Checks that the starter links against the Hibernate of Spring Boot 4.0, although it is compiled against that of the
 * newest Spring Boot.
 */
class OldestHibernateTest {

    /** Copied there by the build. */
    private static final Path JAR = Path.of("target", "oldest", "hibernate-core.jar");

    /** Takes Hibernate from the old jar, and everything else from the class path. */
    private static final class OldHibernate extends URLClassLoader {

        OldHibernate() throws IOException {
            super(new URL[] {JAR.toUri().toURL()}, OldestHibernateTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("org.hibernate.") || name.startsWith("org.hibernate.models.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Test
    void everyHibernateMethodThatTheStarterCallsExists() throws IOException, ClassNotFoundException {
        List<AccessTarget.MethodCallTarget> called = new ClassFileImporter()
                        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                        .importPackages("dev.concordat.participant.internal.hibernate")
                        .stream()
                        .flatMap(type -> type.getMethodCallsFromSelf().stream())
                        .map(call -> call.getTarget())
                        .filter(target -> target.getOwner().getName().startsWith("org.hibernate."))
                        .filter(target -> !target.getName().equals("getClass"))
                        .toList();
        assertThat(called).isNotEmpty();

        try (OldHibernate old = new OldHibernate()) {
            for (AccessTarget.MethodCallTarget target : called) {
                Method[] methods = old.loadClass(target.getOwner().getName()).getMethods();
                assertThat(Arrays.stream(methods).anyMatch(method -> matches(method, target)))
                        .as(target.getFullName())
                        .isTrue();
            }
        }
    }

    private static boolean matches(Method method, AccessTarget.MethodCallTarget target) {
        return method.getName().equals(target.getName())
                && method.getReturnType()
                        .getName()
                        .equals(target.getRawReturnType().getName())
                && Arrays.stream(method.getParameterTypes())
                        .map(Class::getName)
                        .toList()
                        .equals(target.getRawParameterTypes().stream()
                                .map(JavaClass::getName)
                                .toList());
    }
}
